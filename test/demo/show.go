package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/test/demo/timeline"
)

const (
	// senders and readers are how many jobs and results are on their way at
	// once.
	senders = 16
	readers = 16
	// zeroHold is how long the pool must be at zero before the first job.
	zeroHold = 2 * time.Second
	// minPeak is the least number of ready workers that counts as a rise.
	minPeak = 2
	// plotFile is relative to the root of the repository.
	plotFile = "build/demo.svg"
)

// show takes the pool from zero through the jobs and back to zero, checks the
// results, and plots the run. A failed run is plotted too.
func (w *world) show(ctx context.Context, pictures []picture) (err error) {
	// An interrupted run may have left jobs and workers. They stay out of the plot.
	leftovers := &watcher{observe: w.observe, out: w.out}
	if err := leftovers.until(ctx, "the pool to be at zero", timeline.Sample.AtZero); err != nil {
		return err
	}
	watch := &watcher{observe: w.observe, out: w.out}
	defer func() { err = errors.Join(err, w.plot(&watch.timeline)) }()
	if err := watch.holdZero(ctx, zeroHold); err != nil {
		return err
	}
	w.out.say("the pool is at zero: no worker is desired or registered, and it has no pod")

	jobs := makeJobs(pictures, w.jobs)
	w.out.say("send %d jobs made from %d pictures of Go's test data", len(jobs), len(pictures))
	begun := time.Now()
	faults, err := w.work(ctx, jobs, watch)
	if err != nil {
		return err
	}
	took := time.Since(begun)

	done := w.out.step("wait for the pool to return to zero")
	if err := watch.until(ctx, "the pool to return to zero", timeline.Sample.AtZero); err != nil {
		return err
	}
	w.out.keep()
	done()
	if err := errors.Join(w.judge(ctx, jobs, faults, took, watch.before.Requeued), watch.timeline.Check(minPeak)); err != nil {
		return err
	}
	w.out.say("  the pool rose from 0 to %d workers and returned to 0", watch.timeline.Rise())
	return nil
}

// work sends the jobs and kills two workers. It returns when every job is
// confirmed.
func (w *world) work(ctx context.Context, jobs []job, watch *watcher) ([]*fault, error) {
	faults := w.planFaults(jobs)
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return w.send(ctx, jobs) })
	group.Go(func() error {
		return watch.until(ctx, "all jobs to be confirmed", func(s timeline.Sample) bool { return s.Confirmed >= len(jobs) })
	})
	for _, f := range faults {
		group.Go(func() error { return w.inject(ctx, f) })
	}
	err := group.Wait()
	for _, f := range faults {
		if !f.at.IsZero() {
			watch.timeline.Events = append(watch.timeline.Events, timeline.Event{At: f.at.Sub(watch.begun), Label: f.label})
		}
	}
	return faults, err
}

func (w *world) send(ctx context.Context, jobs []job) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(senders)
	for i := range jobs {
		group.Go(func() error { return w.post(ctx, &jobs[i]) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	w.out.say("all %d jobs are accepted", len(jobs))
	return nil
}

// plot prints the text plot and writes the SVG.
func (m *machine) plot(t *timeline.Timeline) error {
	svg, err := t.SVG()
	if err != nil {
		return fmt.Errorf("draw the plot: %w", err)
	}
	m.out.keep()
	m.out.say("unfinished jobs and ready workers\n\n%s", t.Text())
	path := filepath.Join(m.root, plotFile)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("write the plot: %w", err)
	}
	if err := os.WriteFile(path, svg, 0o644); err != nil {
		return fmt.Errorf("write the plot: %w", err)
	}
	m.out.say("the plot is in %s", plotFile)
	return nil
}

// judge checks every job and every result, and sums up.
func (w *world) judge(ctx context.Context, jobs []job, faults []*fault, took time.Duration, requeuedBefore uint64) error {
	done := w.out.step(fmt.Sprintf("check %d jobs and results", len(jobs)))
	wrong := make([]error, len(jobs))
	group, checking := errgroup.WithContext(ctx)
	group.SetLimit(readers)
	for i := range jobs {
		group.Go(func() error {
			wrong[i] = again(checking, func() error { return w.verify(checking, &jobs[i]) })
			return checking.Err()
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	done()
	var status producer.Status
	twice := 0
	err := again(ctx, func() (err error) {
		if status, err = w.status(ctx); err == nil {
			twice, err = w.countTwice(ctx, jobs)
		}
		return err
	})
	if err != nil {
		return err
	}
	bad := 0
	for _, err := range wrong {
		if err != nil {
			bad++
			w.out.say("WRONG: %v", err)
		}
	}
	w.out.say("summary")
	w.out.say("  %d jobs in %.1f s, %.0f a second; %d are confirmed with the right result, %d are not", len(jobs), took.Seconds(), float64(len(jobs))/took.Seconds(), len(jobs)-bad, bad)
	for _, f := range faults {
		w.out.say("  after %s %s its job %s %.2f s later", f.what, f.pod, f.how, f.resumed.Seconds())
	}
	w.out.say("  %d jobs came back from workers that ended; %d results came twice, from jobs that had run before their worker died", status.Requeued-requeuedBefore, twice)
	if bad > 0 {
		return fmt.Errorf("%d of %d jobs are not confirmed, or their results are wrong", bad, len(jobs))
	}
	return nil
}

// verify checks one job: that it is confirmed, and that its result is right.
func (w *world) verify(ctx context.Context, j *job) error {
	state, err := w.state(ctx, j.id)
	if err != nil {
		return fmt.Errorf("job %s: %w", j.id, err)
	}
	if state.State != producer.Done {
		return fmt.Errorf("job %s is %s, wanted %s", j.id, state.State, producer.Done)
	}
	body, err := w.result(ctx, j.id)
	if err != nil {
		return err
	}
	return j.check(body)
}

// countTwice counts results of these jobs that came more than once.
func (w *world) countTwice(ctx context.Context, jobs []job) (int, error) {
	results, err := w.results(ctx)
	if err != nil {
		return 0, err
	}
	ours := make(map[string]bool, len(jobs))
	for i := range jobs {
		ours[jobs[i].id] = true
	}
	twice := 0
	for _, r := range results {
		if ours[r.ID] && r.Count > 1 {
			twice++
		}
	}
	return twice, nil
}
