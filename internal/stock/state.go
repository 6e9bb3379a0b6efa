package stock

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/control"
)

// Cells of a table. What is not known is neither zero nor absent.
const (
	unknown = "?"
	none    = "-"
)

// Bounds of text from the producer, in characters: the id of a job, its progress, and all else.
const (
	shownID       = 40
	shownProgress = 60
	shownText     = 200
)

// text shows what is known of a producer in two tables: its jobs, and its workers.
func text(v control.View, now time.Time) string {
	var b strings.Builder
	if v.Err != nil {
		fmt.Fprintf(&b, "The producer last answered %s ago: %s\n\n", display.Span(now.Sub(v.Heard)), display.Plain(v.Err.Error(), shownText))
	}
	s := v.Snapshot
	oldest := age(s.UnstartedAge, age(s.OldestAge, none)) // an older producer knows only its waiting jobs
	display.Table(&b, []string{"WAITING", "BUFFERED", "RUNNING", "DELAYED", "DEAD", "OLDEST", "IN/S", "OUT/S", "JOB TIME", "SCHEDULED"}, func(row func(...string)) {
		row(count(s.Waiting), count(s.Buffered), count(s.Running), count(s.Delayed), count(s.Dead),
			oldest, perSecond(s.ArrivalRate), perSecond(s.ServiceRate), jobTime(s.JobTime), count(s.Scheduled))
	})
	for _, sentence := range failing(&s.State) {
		b.WriteString(sentence + "\n")
	}
	b.WriteString("\n")
	if len(s.Workers) == 0 {
		b.WriteString("No worker is registered.\n")
		return b.String()
	}
	// The id and the progress are last, because their width and direction then move no other column.
	headings := []string{"WORKER", "STATE", "JOBS", "FAILED", "ATTEMPT", "FOR", "RUNS"}
	if slices.ContainsFunc(s.Workers, func(w control.Worker) bool { return progress(&w) != none }) {
		headings = append(headings, "PROGRESS")
	}
	display.Table(&b, headings, func(row func(...string)) {
		for _, w := range byPod(s.Workers) {
			runs, attempt, since := none, none, w.IdleSince
			if w.RunningID != "" {
				runs, attempt, since = display.Plain(w.RunningID, shownID), count(w.RunningAttempt), w.RunningSince
			}
			cells := []string{name(&w), state(&w), count(w.Held), count(w.Failed), attempt, age(between(since, s.At), none), runs, progress(&w)}
			row(cells[:len(headings)]...)
		}
	})
	return b.String()
}

func failing(s *control.State) []string {
	jobs, _ := s.FailingJobs.Get()
	lasted, _ := s.FailingFor.Get()
	unstored, _ := s.Unstored.Get()
	return display.Failing(&job.Status{
		FailingJobs: jobs, FailingSeconds: lasted.Seconds(), FailingReason: s.FailingReason, Unstored: unstored,
		BreakerTripped: s.BreakerTripped.Is(true), BreakerOpen: s.BreakerOpen.Is(true), ShortOfMemory: s.Overdrawn.Is(true),
	})
}

func progress(w *control.Worker) string {
	if p, ok := w.Progress.Get(); ok {
		return display.Progress(&p, shownProgress)
	}
	return none
}

// byPod orders workers by the names of their pods, mailers-9 before mailers-10.
func byPod(workers []control.Worker) []control.Worker {
	return slices.SortedFunc(slices.Values(workers), func(a, b control.Worker) int {
		return cmp.Or(display.ComparePods(a.Pod, b.Pod), cmp.Compare(a.Identity, b.Identity))
	})
}

// name is that of the worker's pod, or its identity while no connection names the pod.
func name(w *control.Worker) string {
	if w.Pod != "" {
		return display.Plain(w.Pod, shownText)
	}
	return display.Plain(w.Identity, shownText)
}

func state(w *control.Worker) string {
	held, known := w.Held.Get()
	switch {
	case w.Suspended.Is(true), w.Uncertain.Is(true):
		return "not answering"
	case w.Draining.Is(true):
		return "draining"
	case w.Retired.Is(true):
		return "retired"
	case w.Paused.Is(true):
		return "paused"
	case !known:
		return unknown
	case held > 0:
		return "busy"
	default:
		return "idle"
	}
}

// between is the time from one moment to another, where both are known.
func between(from, to control.Known[time.Time]) control.Known[time.Duration] {
	a, one := from.Get()
	b, two := to.Get()
	if !one || !two {
		return control.Known[time.Duration]{}
	}
	return control.Some(max(0, b.Sub(a)))
}

func count[T int | uint64](n control.Known[T]) string {
	if v, ok := n.Get(); ok {
		return fmt.Sprint(v)
	}
	return unknown
}

func perSecond(n control.Known[float64]) string {
	if v, ok := n.Get(); ok {
		return display.Rate(v)
	}
	return unknown
}

// age is a duration as kubectl shows it.
func age(d control.Known[time.Duration], absent string) string {
	if v, ok := d.Get(); ok {
		return display.Span(v)
	}
	return absent
}

// jobTime is a duration with three significant digits, to the microsecond at most.
func jobTime(d control.Known[time.Duration]) string {
	v, ok := d.Get()
	if !ok {
		return unknown
	}
	unit := time.Microsecond
	for v >= 1000*unit {
		unit *= 10
	}
	return v.Round(unit).String()
}
