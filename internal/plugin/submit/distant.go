package submit

import (
	"cmp"
	"time"

	"github.com/workpull/operator/job"
)

// longBackoff is the longest pause between two attempts that a command waits for. The second allows for rounding.
const longBackoff = time.Minute + time.Second

// Distant reports whether a job has failed, and has a long pause before its next attempt. Such retries can last for hours.
// It measures the whole pause, and not its rest, because among many failing jobs one is always about to run.
func Distant(j *job.Info) bool {
	return j.State == job.Delayed && j.Detail != job.Snoozed && j.Due.Sub(cmp.Or(j.LastFailure(), time.Now())) > longBackoff
}
