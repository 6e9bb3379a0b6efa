package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/workpull/operator/runtime/control"
)

// Cells of a table. What is not known is neither zero nor absent.
const (
	unknown = "?"
	none    = "-"
)

// Bounds of text from the producer, in characters: the id of a job, and all else.
const (
	shownID   = 40
	shownText = 200
)

// text shows what is known of a producer in two tables: its jobs, and its workers.
func text(v control.View, now time.Time) string {
	var b strings.Builder
	if v.Err != nil {
		fmt.Fprintf(&b, "The producer last answered %s ago: %s\n\n", duration.HumanDuration(now.Sub(v.Heard)), plain(v.Err.Error(), shownText))
	}
	s := v.Snapshot
	oldest := age(s.UnstartedAge, age(s.OldestAge, none)) // an older producer knows only its waiting jobs
	table(&b, []string{"WAITING", "BUFFERED", "RUNNING", "DELAYED", "DEAD", "OLDEST", "IN/S", "OUT/S", "JOB TIME"}, func(row func(...string)) {
		row(count(s.Waiting), count(s.Buffered), count(s.Running), count(s.Delayed), count(s.Dead),
			oldest, perSecond(s.ArrivalRate), perSecond(s.ServiceRate), jobTime(s.JobTime))
	})
	b.WriteString("\n")
	if len(s.Workers) == 0 {
		b.WriteString("No worker is registered.\n")
		return b.String()
	}
	// The id is last: how wide it is on a terminal, and in which direction it runs, moves no column.
	table(&b, []string{"WORKER", "STATE", "JOBS", "FAILED", "ATTEMPT", "FOR", "RUNS"}, func(row func(...string)) {
		for _, w := range byPod(s.Workers) {
			runs, attempt, since := none, none, w.IdleSince
			if w.RunningID != "" {
				runs, attempt, since = plain(w.RunningID, shownID), count(w.RunningAttempt), w.RunningSince
			}
			row(name(&w), state(&w), count(w.Held), count(w.Failed), attempt, age(between(since, s.At), none), runs)
		}
	})
	return b.String()
}

// byPod orders workers by the names of their pods, mailers-9 before mailers-10.
func byPod(workers []control.Worker) []control.Worker {
	return slices.SortedFunc(slices.Values(workers), func(a, b control.Worker) int {
		poolA, slotA := splitName(a.Pod)
		poolB, slotB := splitName(b.Pod)
		return cmp.Or(cmp.Compare(poolA, poolB), cmp.Compare(slotA, slotB), cmp.Compare(a.Pod, b.Pod), cmp.Compare(a.Identity, b.Identity))
	})
}

// splitName splits the name of a worker's pod into its pool and its number there.
func splitName(pod string) (pool string, slot int) {
	if dash := strings.LastIndexByte(pod, '-'); dash >= 0 {
		if slot, err := strconv.Atoi(pod[dash+1:]); err == nil {
			return pod[:dash], slot
		}
	}
	return pod, -1
}

// name is that of the worker's pod, or its identity while no connection names the pod.
func name(w *control.Worker) string {
	if w.Pod != "" {
		return plain(w.Pod, shownText)
	}
	return plain(w.Identity, shownText)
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

// table writes columns, each as wide as its widest cell.
func table(to *strings.Builder, headings []string, rows func(row func(cells ...string))) {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	row := func(cells ...string) { fmt.Fprintln(w, strings.Join(cells, "\t")) }
	row(headings...)
	rows(row)
	_ = w.Flush() // a Builder takes everything
	for line := range strings.Lines(b.String()) {
		to.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
}

func count[T int | uint64](n control.Known[T]) string {
	if v, ok := n.Get(); ok {
		return fmt.Sprint(v)
	}
	return unknown
}

// perSecond is a rate with three significant digits.
func perSecond(n control.Known[float64]) string {
	v, ok := n.Get()
	switch {
	case !ok:
		return unknown
	case v < 0.01:
		return "0"
	case v >= 100:
		return strconv.FormatFloat(v, 'f', 0, 64)
	default:
		return strconv.FormatFloat(v, 'g', 3, 64)
	}
}

// age is a duration as kubectl shows it.
func age(d control.Known[time.Duration], absent string) string {
	if v, ok := d.Get(); ok {
		return duration.HumanDuration(v)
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

// plain makes text from the producer safe to print: nothing in it moves the cursor or changes a
// colour.
func plain(text string, most int) string {
	var b strings.Builder
	n := 0
	for _, r := range text {
		if n++; n > most {
			b.WriteRune('…')
			break
		}
		if !unicode.IsPrint(r) {
			r = '\uFFFD'
		}
		b.WriteRune(r)
	}
	return b.String()
}
