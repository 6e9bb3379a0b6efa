// Package jobtext says in words what a job waits for, and why it has failed. The Go client links it, so it
// imports only the standard library. The clients for Python and TypeScript have the same words.
package jobtext

import (
	"fmt"
	"math"
	"strings"
	"time"
	"unicode"

	"github.com/workpull/operator/job"
)

var whyWaiting = map[job.Detail]string{
	job.GroupFull:     "because its group is at its limit",
	job.RateLimited:   "because of the rate limit",
	job.OtherPod:      "on a pod that has not failed it",
	job.RunsAlone:     "on a worker without other jobs, because it was in two crashes",
	job.HeldBack:      "until the workers have reported to the restarted producer",
	job.ChildrenFirst: "behind the jobs that handlers have submitted into the full backlog",
	job.ShortOfTime:   "behind later jobs, because it would probably miss its deadline",
	job.ShortOfMemory: "because failed jobs have used up the producer's memory",
	job.QueueStalled:  "because the queue is full or too slow to store outcomes",
	job.NoRoom:        "because the results of its tag have no more room",
	job.LaneResting:   "because the jobs of its lane keep crashing or pausing workers",
	job.LanePaused:    "because its lane is paused",
	job.LaneFull:      "because its lane is at its limit",
	job.SlotsKept:     "because the free slots are kept for another lane",
	job.NoPool:        "because no pool serves its lane",
	job.KeyRunning:    "after another job with its unique key",
	job.AwaitsTag:     "after the unfinished jobs of the tag that it waits for",
	job.CircuitOpen:   "because no job succeeds and the circuit breaker holds back its retry",
}

// WhyWaiting completes "The job waits to run ...". It is empty unless the detail holds a job back.
func WhyWaiting(detail job.Detail) string { return whyWaiting[detail] }

// Reason returns the reason of a failure for people. It leaves out the status 500, with which an HTTP handler
// says only that it has failed. The stored reason keeps that status, because programs read it.
func Reason(stored string) string { return strings.TrimPrefix(stored, "500: ") }

// LastFailure returns the latest failure of an unfinished job, if it has one.
func LastFailure(j *job.Info) (_ job.Failure, failed bool) {
	if n := len(j.Failures); n > 0 {
		return j.Failures[n-1], true
	}
	return job.Failure{Attempt: max(1, j.Attempt-1), Reason: j.Reason}, j.Reason != ""
}

// Percent returns a job's fraction, as in "42%". It rounds down, so that only 1 is 100%.
func Percent(p *job.Progress) string {
	const slack = 1e-9 // 0.29 * 100 is below 29
	return fmt.Sprintf("%.0f%%", math.Floor(p.Fraction*100+slack))
}

// Pending describes a job that has not ended, for an error. The text is one line that is safe to print.
// Warnings are those of the producer's answer.
func Pending(j *job.Info, warnings []string) string {
	parts := append([]string{fmt.Sprintf("job %q is %s%s", j.ID, j.State, circumstances(j))}, warnings...)
	if failure, failed := LastFailure(j); failed {
		parts = append(parts, strings.TrimSuffix(fmt.Sprintf("attempt %d failed: %s", failure.Attempt, Reason(failure.Reason)), ": "))
	}
	return strings.Join(strings.FieldsFunc(strings.Join(parts, "; "), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " ")
}

// circumstances follow the state.
func circumstances(j *job.Info) string {
	switch due := j.Due.UTC().Format(time.RFC3339); {
	case j.Progress != nil:
		return strings.TrimSuffix(fmt.Sprintf(", at %s: %s", Percent(j.Progress), j.Progress.Text), ": ")
	case j.State == job.Delayed && whyWaiting[j.Detail] != "":
		return " " + whyWaiting[j.Detail]
	case whyWaiting[j.Detail] != "":
		return " to run " + whyWaiting[j.Detail]
	case j.State == job.Waiting:
		return " for a worker"
	case j.Due.IsZero():
		return ""
	case j.State == job.Scheduled:
		return " for " + due
	case j.Detail == job.Snoozed:
		return " until " + due + ", because its handler has snoozed it"
	default:
		return " until " + due
	}
}
