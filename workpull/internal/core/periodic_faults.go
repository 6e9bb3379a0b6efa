package core

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
)

// fault says why an entry does not run as its author meant. The zero value is no fault.
type fault struct {
	text  string
	since time.Time
}

// invalidEntry is an entry of the manifest that cannot be used. A stored entry with its name goes on as it was.
type invalidEntry struct {
	name string
	fault
}

// invalidEntries are in the order of their names.
type invalidEntries []invalidEntry

func (all invalidEntries) get(name string) fault {
	if i, found := slices.BinarySearchFunc(all, name, func(e invalidEntry, name string) int { return strings.Compare(e.name, name) }); found {
		return all[i].fault
	}
	return fault{}
}

// setInvalid notes the entries of a manifest that have a Fault. One that had a fault before keeps its time.
func (ps *periodic) setInvalid(now wallTime, manifest []*Entry) {
	var all invalidEntries
	for _, e := range manifest {
		if e.Fault == "" {
			continue
		}
		f := ps.invalid.get(e.Name)
		if f.text = e.Fault; f.since.IsZero() {
			f.since = now.time()
		}
		all = append(all, invalidEntry{e.Name, f})
	}
	slices.SortFunc(all, func(a, b invalidEntry) int { return strings.Compare(a.name, b.name) })
	ps.invalid = all
}

// noteHoldBack notes whether an entry passes over due times because its last one is ahead of the clock.
func (e *entry) noteHoldBack(now time.Time) {
	switch {
	case e.state.Last.Sub(now) <= time.Minute || !e.series.Next(now).Before(e.next):
		e.heldBack = fault{}
	case e.heldBack.text == "":
		e.heldBack = fault{fmt.Sprintf("the clock was set back, and the entry repeats no due time up to %s; it continues by itself after that",
			e.state.Last.UTC().Format(time.RFC3339)), now}
	}
}

// faultOf returns what is wrong with an entry.
func (ps *periodic) faultOf(now wallTime, e *entry) fault {
	switch f := ps.invalid.get(e.Name); {
	case f.text != "":
		return fault{f.text + "; it runs in its earlier form", f.since}
	case e.refused.text != "":
		return e.refused
	case now.time().Before(e.state.Last):
		return e.heldBack
	}
	return fault{}
}

// describe describes an invalid entry that has no earlier form.
func (e invalidEntry) describe() job.Periodic {
	return job.Periodic{Name: e.name, Manifest: true, Lane: job.DefaultLane, Fault: e.text, FailingSince: e.since}
}

// addTo names a fault in the report of a lane, unless that has one which comes first in the alphabet.
func (f fault) addTo(s *report.Lane, name string) {
	if f.text == "" {
		return
	}
	if text := name + ": " + f.text; s.PeriodicFault == "" || text < s.PeriodicFault {
		s.PeriodicFault = text
	}
}
