package site

import (
	"context"
	"fmt"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
)

// Unfinished counts the jobs that are neither done, dropped nor dead.
func Unfinished(n job.Counts) int { return n.Scheduled + n.Waiting + n.Running + n.Delayed }

// TagProgress says how many jobs of a tag are unfinished, and in which states all its jobs are.
func TagProgress(tag string, n job.Counts) string {
	var parts []string
	for _, state := range []job.State{job.Confirmed, job.Dropped, job.Dead, job.Running, job.Delayed, job.Waiting, job.Scheduled} {
		if jobs := *n.Of(state); jobs > 0 {
			parts = append(parts, fmt.Sprint(jobs, " ", strings.Replace(string(state), string(job.Confirmed), "done", 1)))
		}
	}
	return fmt.Sprintf("The tag %q has %d unfinished of %s%s.", tag, Unfinished(n), display.Counted(n.Total(), "job"), display.Optional(": %s", strings.Join(parts, ", ")))
}

// Awaited returns the TagProgress of the tag that a job waits for. It is empty for other jobs, and if the producer does not answer.
func Awaited(ctx context.Context, p *Producer, j *job.Info) string {
	if j.Detail != job.AwaitsTag {
		return ""
	}
	n, err := p.Count(ctx, job.Filter{Tag: j.After})
	if err != nil {
		return ""
	}
	return TagProgress(j.After, n)
}

// dependent explains the waiting jobs that need no worker, or returns "". The status may be nil.
func dependent(s *job.Status) string {
	if s == nil || s.Dependent <= s.Room.HeldJobs {
		return ""
	}
	return fmt.Sprintf("No worker is needed yet for %s. Such a job waits for a tag, or for another job with its unique key.", display.Counted(s.Dependent-s.Room.HeldJobs, "waiting job"))
}
