package site

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
)

// lateAfter is how long a due time may have passed before an entry counts as overdue. The clocks of two machines differ.
const lateAfter = 10 * time.Second

// faultWidth bounds the text of an entry's fault.
const faultWidth = 700

// Schedule describes a schedule, as in "every 15s" or "0 2 * * * UTC".
func Schedule(s job.Schedule) string {
	switch {
	case s == job.Schedule{}:
		return "invalid"
	case s.Cron == "":
		return "every " + s.Every.String()
	}
	return strings.Join(strings.Fields(s.Cron), " ") + " " + cmp.Or(s.TimeZone, "UTC")
}

// NextRun says when an entry is due, as in "in 5m".
func NextRun(e *job.Periodic) string {
	switch {
	case e.Next.IsZero():
		return "never"
	case time.Since(e.Next) > lateAfter:
		return "overdue by " + display.Since(e.Next)
	}
	return display.In(e.Next)
}

// ShownKey returns a job's unique key for a list. It is empty for a run of a periodic entry, whose id has the same name.
func ShownKey(j job.Info) string {
	if name, ok := strings.CutPrefix(j.UniqueKey, job.PeriodicKeyPrefix); ok && strings.HasPrefix(j.ID, name+"@") {
		return ""
	}
	return j.UniqueKey
}

// LastOutcome says what last happened to a run, as in "dead 5m ago". It is empty until a run has failed or ended.
func LastOutcome(e *job.Periodic) string {
	if e.LastOutcome.Outcome == "" {
		return ""
	}
	return e.LastOutcome.Outcome + " " + display.Ago(e.LastOutcome.Time)
}

// EntryRemark returns the fault of an entry, or else its warning, or "".
func EntryRemark(e *job.Periodic) string { return cmp.Or(e.Fault, e.Warning) }

// EntryStates returns a word for an entry that no longer succeeds, and one for each of its unfinished runs.
func EntryStates(e *job.Periodic) (states []string) {
	if !e.FailingSince.IsZero() {
		states = append(states, "failing")
	}
	if e.Running != "" {
		states = append(states, string(job.Running))
	}
	if e.Waiting != "" {
		states = append(states, string(job.Waiting))
	}
	return states
}

// FailingEntries returns sentences on the periodic entries that no longer succeed, or none. The status may be nil.
func FailingEntries(s *job.Status) []string {
	if s == nil || s.FailingPeriodic == 0 {
		return nil
	}
	sentences := []string{fmt.Sprintf("Periodic entries are failing: %d of %d. kubectl workpull periodic --failing lists them.", s.FailingPeriodic, s.Periodic)}
	if s.PeriodicFault != "" {
		sentences = append(sentences, "Periodic entry "+display.Cell(s.PeriodicFault, faultWidth)+".")
	}
	return sentences
}
