package submit

import (
	"cmp"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/job"
)

// longBackoff is the longest pause between two attempts that a command waits for. The second allows for rounding.
const longBackoff = time.Minute + time.Second

// Distant reports whether a job has failed, and has a long pause before its next attempt. Such retries can last for hours.
// It measures the whole pause, and not its rest, because among many failing jobs one is always about to run.
func Distant(j *job.Info) bool {
	return j.State == job.Delayed && j.Detail != job.Snoozed && j.Due.Sub(cmp.Or(j.LastFailure(), time.Now())) > longBackoff
}

// DescribeDelay says why a Distant job has failed last, and when it runs next. The circuit breaker may let it run earlier.
func DescribeDelay(j *job.Info) string {
	failure, _ := jobtext.LastFailure(j)
	return fmt.Sprintf("the next attempt is due by %s; attempt %d failed: %s", j.Due.UTC().Format(time.RFC3339), failure.Attempt, jobtext.Reason(failure.Reason))
}
