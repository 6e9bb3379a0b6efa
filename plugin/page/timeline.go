package page

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
)

// timeline has the steps of a job, the oldest first.
type timeline struct {
	Steps []stepRow
	// LogsHidden says why this user sees no logs, if the job has some.
	LogsHidden error
}

type stepRow struct {
	job.Step
	Text, Took, Log string
	// Share is its time as a part of the longest step's.
	Share float64
}

// Tone is the step's class in the style sheet.
func (s stepRow) Tone() string {
	switch {
	case s.Outcome == job.RunFailed, s.Outcome == job.RunDead, s.Kind == job.StepDead:
		return "bad"
	case s.Kind == job.StepBackoff, s.Kind == job.StepSnoozed:
		return "delayed"
	}
	return string(s.Kind)
}

func loadTimeline(ctx context.Context, p *reading, q *query) (any, error) {
	found, err := p.Timeline(ctx, q.ID)
	if err != nil {
		return nil, ifUnknown(err)
	}
	var t timeline
	var logs []job.Log
	if slices.ContainsFunc(found.Steps, func(s job.Step) bool { return s.HasLog }) {
		logs, t.LogsHidden = p.Logs(ctx, q.ID)
	}
	longest := time.Millisecond
	for _, s := range found.Steps {
		longest = max(longest, lengthOf(s))
	}
	for _, s := range found.Steps {
		row := stepRow{Step: s, Text: display.Step(s), Took: display.StepTime(s), Share: float64(lengthOf(s)) / float64(longest)}
		if i := slices.IndexFunc(logs, func(l job.Log) bool { return s.HasLog && l.Attempt == s.Attempt && l.Time.Equal(s.To) }); i >= 0 {
			row.Log = logs[i].Text
		}
		t.Steps = append(t.Steps, row)
	}
	return t, nil
}

func lengthOf(s job.Step) time.Duration {
	if s.From.IsZero() {
		return 0
	}
	return max(0, cmp.Or(s.To, time.Now()).Sub(s.From))
}
