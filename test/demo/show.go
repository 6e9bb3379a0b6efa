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

// Bounds of --jobs. With fewer, the pool would not need several workers. More would not fit the example's maxPending.
const minJobs, maxJobs = 20, 10_000

// platform runs the example: as processes of this machine, or on a cluster.
type platform interface {
	pool(context.Context) (pool, error)
	// attacks returns the ways in which the demo ends two busy workers.
	attacks() [2]attack
	close() error
}

// demo is the running example.
type demo struct {
	*machine
	platform platform
	services services
	page     string // its URL
}

// show takes the pool from zero through the jobs and back to zero, checks the
// results, and plots the run. A failed run is plotted too.
func (d *demo) show(ctx context.Context, pictures []picture) (err error) {
	d.out.say("watch it on the dashboard: %s", d.page)
	// An interrupted run may have left jobs and workers. They stay out of the plot.
	leftovers := &watcher{observe: d.observe, out: d.out}
	if err := leftovers.until(ctx, "the pool to be at zero", timeline.Sample.AtZero); err != nil {
		return err
	}
	watch := &watcher{observe: d.observe, out: d.out}
	defer func() { err = errors.Join(err, d.plot(&watch.timeline)) }()
	if err := watch.holdZero(ctx, zeroHold); err != nil {
		return err
	}
	d.out.say("the pool is at zero: it has no worker and wants none")

	jobs := makeJobs(pictures, d.jobs)
	d.out.say("submit %d jobs made from %d pictures of Go's test data", len(jobs), len(pictures))
	begun := time.Now()
	faults, err := d.work(ctx, jobs, watch)
	if err != nil {
		return err
	}
	took := time.Since(begun)

	done := d.out.step("wait for the pool to return to zero")
	if err := watch.until(ctx, "the pool to return to zero", timeline.Sample.AtZero); err != nil {
		return err
	}
	d.out.keep()
	done()
	if err := errors.Join(d.judge(ctx, jobs, faults, took, watch.before.Requeued), watch.timeline.Check(minPeak)); err != nil {
		return err
	}
	d.out.say("  the pool rose from 0 to %d workers and returned to 0", watch.timeline.Rise())
	return nil
}

// work sends the jobs and kills two workers. It returns when every job is
// confirmed.
func (d *demo) work(ctx context.Context, jobs []job, watch *watcher) ([]*fault, error) {
	faults := d.planFaults(jobs)
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return d.send(ctx, jobs) })
	group.Go(func() error {
		return watch.until(ctx, "all jobs to be confirmed", func(s timeline.Sample) bool { return s.Confirmed >= len(jobs) })
	})
	for _, f := range faults {
		group.Go(func() error { return d.inject(ctx, f) })
	}
	err := group.Wait()
	for _, f := range faults {
		if !f.at.IsZero() {
			watch.timeline.Events = append(watch.timeline.Events, timeline.Event{At: f.at.Sub(watch.begun), Label: f.label})
		}
	}
	return faults, err
}

func (d *demo) send(ctx context.Context, jobs []job) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(senders)
	for i := range jobs {
		group.Go(func() error { return d.services.post(ctx, &jobs[i]) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	d.out.say("all %d jobs are accepted", len(jobs))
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
	path := m.path(plotFile)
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
func (d *demo) judge(ctx context.Context, jobs []job, faults []*fault, took time.Duration, requeuedBefore uint64) error {
	done := d.out.step(fmt.Sprintf("check %d jobs and results", len(jobs)))
	wrong := make([]error, len(jobs))
	group, checking := errgroup.WithContext(ctx)
	group.SetLimit(readers)
	for i := range jobs {
		group.Go(func() error {
			wrong[i] = retry(checking, readTries, func() error { return d.verify(checking, &jobs[i]) })
			return checking.Err()
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	done()
	var status producer.Status
	err := retry(ctx, readTries, func() (err error) {
		status, err = d.services.status(ctx)
		return err
	})
	if err != nil {
		return err
	}
	bad := 0
	for _, err := range wrong {
		if err != nil {
			bad++
			d.out.say("WRONG: %v", err)
		}
	}
	d.out.say("summary")
	d.out.say("  %d jobs in %.1f s, %.0f a second", len(jobs), took.Seconds(), float64(len(jobs))/took.Seconds())
	d.out.say("  %d are confirmed with the right result, %d are not", len(jobs)-bad, bad)
	for _, f := range faults {
		d.out.say("  %s %s: its job %s %.2f s later", f.what, f.worker, f.how, f.resumed.Seconds())
	}
	d.out.say("  %d jobs were requeued", status.Requeued-requeuedBefore)
	if bad > 0 {
		return fmt.Errorf("%d of %d jobs are not confirmed, or their results are wrong", bad, len(jobs))
	}
	return nil
}

// verify checks one job: that it is confirmed, and that its result is right.
func (d *demo) verify(ctx context.Context, j *job) error {
	state, err := d.services.state(ctx, j.id)
	if err != nil {
		return fmt.Errorf("job %s: %w", j.id, err)
	}
	if state.State != producer.Done {
		return fmt.Errorf("job %s is %s, wanted %s", j.id, state.State, producer.Done)
	}
	body, err := d.services.result(ctx, j.id)
	if err != nil {
		return err
	}
	if err := j.check(body); err != nil {
		return fmt.Errorf("%w (its picture is %s)", err, j.of.name)
	}
	return nil
}
