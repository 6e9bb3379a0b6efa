package scaling

import (
	"slices"
	"time"
)

// History is what Decide remembers from one call to the next.
type History struct {
	// Pools has the pools by name. A pool is missing if it is new or if the operator has just
	// started. Its surplus workers then stay for a whole idle timeout.
	Pools map[string]PoolHistory
	// Progress is the effect of the workers that were added last.
	Progress Progress
	// Pace is how fast jobs have moved through the slots.
	Pace Pace
	// Outage is zero unless the circuit breaker has tripped.
	Outage Outage
	// JobTime is the last that was measured, or zero.
	JobTime time.Duration
	// GoneSince is when the producer was first seen to be gone. It is zero while the producer
	// exists.
	GoneSince time.Time
	// Expected is the time of the last future start for which workers were started or kept.
	Expected time.Time
}

// PoolHistory is the history of one pool.
type PoolHistory struct {
	// Desired is the number of workers of the last decision.
	Desired int
	// Suspended: the pool was suspended. Desired is then the number from before.
	Suspended bool
	// Peaks and Lows are the wanted numbers that still count for the idle timeout and the
	// stabilization windows. Peaks is a falling sequence, Lows a rising one.
	Peaks, Lows []Wanted
	// Warm is like Peaks, for the workers that stay for a chosen idle timeout.
	Warm []Wanted
	// Trouble is zero unless the pool's pods fail.
	Trouble Trouble
	// Events are the changes of Desired within the longest period of the policies.
	Events []Event
}

// Wanted is a number of workers that the jobs needed, and until when they did.
type Wanted struct {
	Count int
	Until time.Time
}

// Event is a change of the desired number.
type Event struct {
	At     time.Time
	Change int
}

// remember appends a wanted number to Peaks or Lows. It drops earlier numbers that ended before cutoff
// and those that do not beat the new one. So the first element is the greatest number of the window
// for Peaks, and the least for Lows.
//
// The last number of the sequence was wanted until now, however long ago it was added.
func remember(sequence []Wanted, count int, now, cutoff time.Time, beats func(earlier, later int) bool) []Wanted {
	kept := make([]Wanted, 0, len(sequence)+1)
	for i, w := range sequence {
		if i == len(sequence)-1 {
			w.Until = now
		}
		if w.Until.After(cutoff) && beats(w.Count, count) {
			kept = append(kept, w)
		}
	}
	return append(kept, Wanted{count, now})
}

// peak is the greatest number of Peaks that was wanted after a time.
func peak(peaks []Wanted, after time.Time) int {
	last := len(peaks) - 1
	for _, w := range peaks[:last] {
		if w.Until.After(after) {
			return w.Count
		}
	}
	return peaks[last].Count
}

func more(earlier, later int) bool { return earlier > later }
func less(earlier, later int) bool { return earlier < later }

// changed adds a change of the desired number and drops those that are older than the period.
func changed(events []Event, change int, now time.Time, period time.Duration) []Event {
	kept := slices.DeleteFunc(slices.Clone(events), func(e Event) bool { return !e.At.After(now.Add(-period)) })
	if change == 0 || period == 0 {
		return kept
	}
	return append(kept, Event{now, change})
}
