package display

import (
	"cmp"
	"fmt"
	"time"

	"github.com/workpull/operator/job"
)

// Step says in a few words what a job did during a step of its timeline.
func Step(s job.Step) string {
	run := fmt.Sprint("attempt ", s.Attempt, " ", cmp.Or(map[string]string{
		"": "runs", job.RunDead: "failed for good", job.RunSnoozed: "was snoozed", job.RunInterrupted: "was interrupted", job.RunCanceled: "was stopped",
	}[s.Outcome], s.Outcome))
	switch {
	case s.Kind == job.StepRunning:
		return run
	case s.Attempt > 0:
		return run + ", after a wait of unknown length"
	case s.Kind == job.StepUnknown:
		return "not recorded"
	}
	return string(s.Kind)
}

// StepTime returns how long a step took, or has taken so far.
func StepTime(s job.Step) string {
	if s.To.IsZero() && !s.From.IsZero() {
		return Short(time.Since(s.From)) + " so far"
	}
	return between(s.From, s.To)
}

// Erasure returns sentences on what an erasure could not reach.
func Erasure(e job.Erasure) (texts []string) {
	for _, name := range e.KeptEntries {
		texts = append(texts, fmt.Sprintf("The periodic entry %s stays, because it is in the Producer's manifest. Remove it there.", Cell(name, IDWidth)))
	}
	if !e.ResultsUntil.IsZero() {
		texts = append(texts, fmt.Sprintf("The history lacks some finished jobs, so no selection finds their results. Those expire by %s.", Exact(e.ResultsUntil)))
	}
	return texts
}
