package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/test/demo/timeline"
)

const (
	// sampleInterval is the time between two samples.
	sampleInterval = 300 * time.Millisecond
	// stallTimeout ends a watch during which no job is confirmed.
	stallTimeout = 2 * time.Minute
)

// errGone marks an error of an observation after which the demo cannot go on.
var errGone = errors.New("the example has stopped")

// watcher samples the pool, records its timeline and draws the live table.
type watcher struct {
	observe func(context.Context) (observation, error)
	out     *report

	timeline timeline.Timeline
	// begun and before are the time and the totals of the first sample. The
	// producer's totals include earlier runs.
	begun  time.Time
	before producer.Status
}

// until takes samples until one reaches the goal.
func (w *watcher) until(ctx context.Context, goal string, reached func(timeline.Sample) bool) error {
	ticker := time.NewTicker(sampleInterval)
	defer ticker.Stop()
	stalled := time.NewTimer(stallTimeout)
	defer stalled.Stop()
	var last timeline.Sample
	for {
		o, err := w.observe(ctx)
		if errors.Is(err, errGone) {
			return err
		}
		if err == nil {
			s, err := w.record(&o)
			if err != nil || reached(s) {
				return err
			}
			if s.Confirmed > last.Confirmed {
				stalled.Reset(stallTimeout)
			}
			last = s
		}
		select {
		case <-ticker.C:
			continue
		case <-ctx.Done():
			err = errors.Join(context.Cause(ctx), err)
		case <-stalled.C:
			err = errors.Join(fmt.Errorf("no progress for %s", stallTimeout), err)
		}
		return fmt.Errorf("wait for %s: %s, last decision %q: %w", goal, last, last.Decision, err)
	}
}

// record adds a sample and draws it. It fails if the producer has lost jobs.
func (w *watcher) record(o *observation) (timeline.Sample, error) {
	now, s := time.Now(), o.sample()
	if w.begun.IsZero() {
		w.begun, w.before = now, o.producer
	}
	switch {
	case !o.producer.Since.Equal(w.before.Since):
		return s, errors.New("the producer restarted, so its totals begin again")
	case o.producer.Lost > w.before.Lost:
		return s, fmt.Errorf("the producer lost %d jobs", o.producer.Lost-w.before.Lost)
	}
	s.At = now.Sub(w.begun)
	s.Confirmed -= int(w.before.Confirmed)
	w.timeline.Samples = append(w.timeline.Samples, s)
	w.out.table(append(s.Table(), o.workerRows()...))
	return s, nil
}

// holdZero checks that the pool is at zero for the first d of the timeline.
func (w *watcher) holdZero(ctx context.Context, d time.Duration) error {
	var last timeline.Sample
	err := w.until(ctx, "the first samples", func(s timeline.Sample) bool {
		last = s
		return !s.AtZero() || s.At >= d
	})
	if err == nil && !last.AtZero() {
		return fmt.Errorf("the pool is not at zero before the first job: %s", last)
	}
	return err
}
