package core

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// A queue stores no time with a job. So that a backlog keeps its age in a restart, the queue stores a coarse summary
// with the starts of the rate limit, but only while jobs wait.

const (
	// waitsInterval is the least time between two writes of the summary, and the least age that is worth one.
	waitsInterval = 5 * time.Second
	// marksPerAge divides the highest age to give the time between two marks. A wait of a year has about 400 of them.
	marksPerAge = 32
)

// Waits says since when the stored jobs have waited. Its times are in nanoseconds since 1970.
type Waits struct {
	// Oldest has the time since which each lane's oldest job has waited.
	Oldest map[string]int64 `json:"oldest,omitempty"`
	// Marks are in ascending order.
	Marks []Mark `json:"marks,omitempty"`
}

// Mark says that the jobs above a store sequence were stored after a time.
type Mark struct {
	Sequence uint64 `json:"sequence"`
	At       int64  `json:"at"`
}

// waitingSince returns the earliest time since which a stored job that has never run can have waited, if that is known.
func (w *Waits) waitingSince(j *Job) (since wallTime, known bool) {
	oldest, known := w.Oldest[j.laneName()]
	above, _ := slices.BinarySearchFunc(w.Marks, j.StoreSequence, func(m Mark, s uint64) int { return cmp.Compare(m.Sequence, s) })
	if above > 0 {
		oldest = max(oldest, w.Marks[above-1].At)
	}
	return max(wallTime(oldest), j.runAt()), known && above < len(w.Marks)
}

// waits keeps the summary that the queue shall store.
type waits struct {
	Waits
	enabled, unsaved bool
	refused          bool          // the queue had no room for it, so the next update offers it again
	next             time.Duration // of the next update
}

// update renews the summary if that is due. The argument cursor is the highest store sequence.
func (w *waits) update(now time.Duration, clock wallClock, cursor uint64, lanes []*lane) {
	if !w.enabled || now < w.next {
		return
	}
	w.next = now + waitsInterval
	oldest, highest := map[string]int64{}, time.Duration(0)
	for _, l := range lanes {
		if age := l.backlog.ages.highest(now); age >= waitsInterval {
			// Without the rounding, each reading of the clock would change the summary.
			oldest[l.name], highest = int64(time.Duration(clock.wall(now-age)).Round(time.Second)), max(highest, age)
		}
	}
	grown := w.mark(Mark{cursor, int64(clock.wall(now))}, max(highest, 2*waitsInterval))
	w.unsaved = w.unsaved || w.refused || !maps.Equal(oldest, w.Oldest) || grown && len(oldest) > 0
	w.Oldest = oldest
}

// mark adds a mark, and removes those that are too old or too close. It reports whether jobs were stored since the last.
func (w *waits) mark(m Mark, highest time.Duration) (grown bool) {
	marks := slices.Clone(w.Marks) // a write may be reading them
	n := len(marks)
	grown = n == 0 || marks[n-1].Sequence != m.Sequence
	if !grown || n > 1 && marks[n-1].At-marks[n-2].At < int64(highest/marksPerAge) {
		marks = marks[:n-1]
	}
	for marks = append(marks, m); len(marks) > 1 && marks[1].At <= m.At-int64(highest); {
		marks = marks[1:]
	}
	w.Marks = marks
	return grown
}

// save returns the summary for a write.
func (w *waits) save() Waits {
	if w.unsaved, w.refused = false, false; len(w.Oldest) == 0 {
		return Waits{}
	}
	return w.Waits
}

// refuse notes that the queue has not taken the summary.
func (w *waits) refuse() { w.refused = true }

// restore gives the loaded jobs that have never run the ages that they had. The others count from now.
func (w *waits) restore(now time.Duration, clock wallClock, stored *StoredStarts, ls *lanes, jobs []*Job) {
	for _, l := range ls.all {
		l.backlog.ages.markLoaded()
	}
	if !w.enabled || len(stored.Waits.Oldest) == 0 {
		return
	}
	w.Waits = stored.Waits
	since := func(at int64) time.Duration { return now - max(0, time.Duration(clock.wall(now)-wallTime(at))) }
	for _, l := range ls.all {
		if oldest, ok := stored.Waits.Oldest[l.name]; ok {
			times := []time.Duration{since(oldest)}
			for _, m := range stored.Waits.Marks {
				if since(m.At) > times[len(times)-1] && since(m.At) < now {
					times = append(times, since(m.At))
				}
			}
			l.backlog.ages.prepend(times)
		}
	}
	for _, j := range jobs {
		if at, known := stored.Waits.waitingSince(j); known && j.cohort != 0 && j.Attempt == 1 && j.Revision() == 0 && j.Interruptions() == 0 {
			ls.of(j).backlog.ages.backdate(j, since(int64(at)))
		}
	}
	for _, l := range ls.all {
		l.backlog.ages.trim()
	}
}
