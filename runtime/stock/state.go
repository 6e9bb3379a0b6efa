package stock

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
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
	oldest := none
	if s.Waiting+s.Buffered > 0 {
		oldest = cmp.Or(display.Oldest(s.UnstartedAge.Seconds(), s.OlderThanStart), "0s")
	}
	display.Table(&b, []string{"WAITING", "BUFFERED", "RUNNING", "DELAYED", "DEAD", "OLDEST", "IN/S", "OUT/S", "JOB TIME", "SCHEDULED"}, func(row func(...string)) {
		row(strconv.Itoa(s.Waiting), strconv.Itoa(s.Buffered), strconv.Itoa(s.Running), strconv.Itoa(s.Delayed), strconv.Itoa(s.Dead),
			oldest, perSecond(s.ArrivalRate), perSecond(s.ServiceRate), jobTime(s.JobTime), strconv.Itoa(s.Scheduled))
	})
	for _, sentence := range troubles(s) {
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
			if w.Running {
				runs, attempt, since = display.Plain(w.RunningID, shownID), strconv.Itoa(w.RunningAttempt), w.RunningSince
			}
			cells := []string{name(&w), state(&w), strconv.Itoa(w.InFlight), strconv.FormatUint(w.Failed, 10), attempt, between(since, s.At), runs, progress(&w)}
			row(cells[:len(headings)]...)
		}
	})
	return b.String()
}

func troubles(s *control.Snapshot) []string {
	var workers []job.WorkerStatus
	for i := range s.Workers {
		workers = append(workers, job.WorkerStatus{Identity: s.Workers[i].Identity, Unavailable: s.Workers[i].Unavailable})
	}
	return display.Troubles(&job.Status{
		FailingJobs: s.FailingJobs, FailingSeconds: s.FailingFor.Seconds(), FailingReason: s.FailingReason, Unstored: s.Unstored, Room: s.Room,
		BreakerTripped: s.BreakerTripped, BreakerOpen: s.BreakerOpen, ShortOfMemory: s.Overdrawn, Stuck: s.Stuck, Workers: workers,
	})
}

func progress(w *control.Worker) string {
	if w.Progress != nil {
		return display.Progress(w.Progress, shownProgress)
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
	switch {
	case w.Suspended, w.Uncertain:
		return "not answering"
	case w.Unavailable:
		return "unavailable"
	case w.Draining:
		return "draining"
	case w.Retired:
		return "retired"
	case w.Paused:
		return "paused"
	case w.InFlight > 0:
		return "busy"
	default:
		return "idle"
	}
}

// between is the time from one moment to another, as kubectl shows it.
func between(from, to time.Time) string {
	if from.IsZero() {
		return none
	}
	return display.Span(max(0, to.Sub(from)))
}

func perSecond(rate *float64) string {
	if rate == nil {
		return unknown
	}
	return display.Rate(*rate)
}

// jobTime is a duration with three significant digits, to the microsecond at most.
func jobTime(d *time.Duration) string {
	if d == nil {
		return unknown
	}
	unit := time.Microsecond
	for *d >= 1000*unit {
		unit *= 10
	}
	return d.Round(unit).String()
}
