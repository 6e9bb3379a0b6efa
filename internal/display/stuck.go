package display

import (
	"fmt"
	"strings"
	"time"

	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/job"
)

// Stuck describes a stuck kind, as a sentence without its full stop. It leaves out the error, which may hold a secret.
func Stuck(s job.Stuck) string {
	jobs := Counted(s.Jobs, "job")
	switch s.Kind {
	case "":
		jobs += " without a kind"
	case job.OtherKinds:
		jobs += " of the kinds that are counted together"
	default:
		jobs += " of the kind " + Cell(s.Kind, IDWidth)
	}
	if s.Lane != job.DefaultLane {
		jobs += " in the lane " + Cell(s.Lane, IDWidth)
	}
	age, have := Span(seconds(s.Seconds)), "have run for up to"
	if s.Jobs == 1 {
		have = "has run for"
	}
	switch s.Cause {
	case job.OnlyFailing:
		return fmt.Sprintf("%s failed in the last %s, and no such job succeeded", jobs, age)
	case job.OnlySnoozed:
		return fmt.Sprintf("For %s, the handler has only snoozed %s, and no such job has succeeded", age, jobs)
	case job.Overlong:
		return fmt.Sprintf("%s %s %s without progress, and such jobs usually take at most %s",
			jobs, have, age, Span(seconds(s.UsualSeconds).Truncate(time.Second)+time.Second))
	case job.Overdue:
		return fmt.Sprintf("%s %s %s without progress while others wait, and such jobs usually take at most %s",
			jobs, have, age, Span(seconds(s.UsualSeconds).Truncate(time.Second)+time.Second))
	}
	return fmt.Sprintf("%s %s %s without progress while others wait, and the producer has seen too few such jobs finish to know whether that is usual", jobs, have, age)
}

// StuckKinds returns sentences about the kinds that are stuck for a cause. The status may be nil.
func StuckKinds(s *job.Status, cause job.StuckCause) (texts []string) {
	if s == nil {
		return nil
	}
	for _, stuck := range s.Stuck {
		if stuck.Cause == cause {
			texts = append(texts, Stuck(stuck)+"."+Optional(" The last error was: %s", jobtext.Reason(stuck.Reason)))
		}
	}
	return texts
}

// Unavailable says how many pods take no jobs because of their handler, or returns "". The status may be nil.
func Unavailable(s *job.Status) string {
	pods := map[string]bool{}
	for i := 0; s != nil && i < len(s.Workers); i++ {
		if w := &s.Workers[i]; w.Unavailable {
			uid, _, _ := strings.Cut(w.Identity, "/")
			pods[uid] = true
		}
	}
	if len(pods) == 0 {
		return ""
	}
	return fmt.Sprintf("The handler is unavailable in %s, so no job starts there. The workers' log has the cause.", Counted(len(pods), "pod"))
}

// Troubles returns every sentence about jobs that fail or get nowhere. The status may be nil.
func Troubles(s *job.Status) (texts []string) {
	if text := Unavailable(s); text != "" {
		texts = append(texts, text)
	}
	for _, cause := range []job.StuckCause{job.Overdue, job.Unjudged, job.Overlong, job.OnlyFailing, job.OnlySnoozed} {
		texts = append(texts, StuckKinds(s, cause)...)
	}
	return append(texts, Failing(s)...)
}

// Oldest shows the age of the oldest waiting job, or returns "" without one. A lower bound is marked as such.
func Oldest(age float64, olderThanStart bool) string {
	switch {
	case olderThanStart:
		return ">" + Span(seconds(age).Truncate(time.Second))
	case age == 0:
		return ""
	}
	return Span(seconds(age))
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }
