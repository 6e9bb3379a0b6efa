// Package timeline records the jobs and workers of a pool over time, and shows
// them as a table, a text plot and an SVG. It does not depend on where the
// workers run. It also plots how several pools share a budget.
//
// This package is the operator's own, and is not meant for other programs.
package timeline

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// Sample is the state of a pool and its producer at one moment.
type Sample struct {
	// At is the time since the start of the timeline.
	At time.Duration
	// Waiting jobs are in the backlog, delayed, or buffered at a worker. Running
	// jobs are in a handler. Confirmed counts from the start of the timeline.
	Waiting, Running, Confirmed int
	// Desired is the number of workers that the scaler chose.
	Desired int
	// Existing counts all workers, also starting and terminating ones.
	Existing int
	// Busy and Idle count the workers that are registered with the producer.
	Busy, Idle int
	// LimitedBy names the limit on Desired, if any. Decision explains Desired.
	LimitedBy, Decision string
}

// Jobs returns the number of unfinished jobs.
func (s Sample) Jobs() int { return s.Waiting + s.Running }

// Ready returns the number of workers that are registered with the producer.
func (s Sample) Ready() int { return s.Busy + s.Idle }

// AtZero reports whether the pool has no job, has no worker and wants none.
func (s Sample) AtZero() bool {
	return s.Jobs() == 0 && s.Desired == 0 && s.Existing == 0 && s.Ready() == 0
}

// String returns the counts that AtZero checks.
func (s Sample) String() string {
	return fmt.Sprintf("%d jobs, %d workers (%d desired, %d ready)", s.Jobs(), s.Existing, s.Desired, s.Ready())
}

// Table returns three lines: a header, the counts and the decision.
func (s Sample) Table() []string {
	const row = "%7v  %7v  %9v  %7v  %5v  %4v  %4v  %s"
	return []string{
		fmt.Sprintf(row, "WAITING", "RUNNING", "CONFIRMED", "DESIRED", "READY", "BUSY", "IDLE", "LIMITED BY"),
		fmt.Sprintf(row, s.Waiting, s.Running, s.Confirmed, s.Desired, s.Ready(), s.Busy, s.Idle, cmp.Or(s.LimitedBy, "-")),
		s.Decision,
	}
}

// Event is a moment that the plots mark, such as the kill of a worker.
type Event struct {
	// At is the time since the start of the timeline.
	At    time.Duration
	Label string
}

// Timeline is one run of a pool.
type Timeline struct {
	// Samples are in the order of their time.
	Samples []Sample
	Events  []Event
}

// ErrTooShort means that the samples of a timeline span no time.
var ErrTooShort = errors.New("the timeline has too few samples")

// Duration returns the time of the last sample, or 0 without samples.
func (t *Timeline) Duration() time.Duration {
	if len(t.Samples) == 0 {
		return 0
	}
	return t.Samples[len(t.Samples)-1].At
}

// Peak returns the greatest value of a count, such as Sample.Ready.
func (t *Timeline) Peak(count func(Sample) int) int {
	peak := 0
	for _, s := range t.Samples {
		peak = max(peak, count(s))
	}
	return peak
}

// Rise returns the greatest number of workers that were both desired and ready.
// A draining worker and its replacement therefore count as one.
func (t *Timeline) Rise() int {
	return t.Peak(func(s Sample) int { return min(s.Desired, s.Ready()) })
}

// Check returns an error unless the pool started at zero, rose to at least
// minPeak ready workers, and returned to zero.
func (t *Timeline) Check(minPeak int) error {
	if t.Duration() <= 0 {
		return ErrTooShort
	}
	first, last, peak := t.Samples[0], t.Samples[len(t.Samples)-1], t.Rise()
	switch {
	case !first.AtZero():
		return fmt.Errorf("the pool did not start at zero: %s", first)
	case peak < minPeak:
		return fmt.Errorf("the pool did not rise: its peak of ready workers is %d, wanted at least %d", peak, minPeak)
	case !last.AtZero():
		return fmt.Errorf("the pool did not return to zero: %s", last)
	}
	return nil
}
