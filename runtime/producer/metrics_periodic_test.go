package producer

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestOnlyTheFirstFailedRunCountsAsBeingRetried(t *testing.T) {
	due := time.Date(2027, 3, 1, 1, 0, 0, 0, time.UTC)
	run, next := job.RunID("digest", due), job.RunID("digest", due.Add(24*time.Hour))
	for name, c := range map[string]struct {
		outcome, running, waiting string
		since                     time.Duration
		want                      bool
	}{
		"in its backoff":             {job.RunFailed, "", run, time.Minute, true},
		"in its next attempt":        {job.RunFailed, run, "", time.Minute, true},
		"dead":                       {job.RunDead, "", "", time.Minute, false},
		"replaced by the next run":   {job.RunFailed, "", next, time.Minute, false},
		"it holds up the next run":   {job.RunFailed, run, next, time.Minute, false},
		"the run before also failed": {job.RunFailed, "", run, -time.Hour, false},
	} {
		e := job.Periodic{Name: "digest", Running: c.running, Waiting: c.waiting, FailingSince: due.Add(c.since), LastOutcome: job.RunOutcome{ID: run, Outcome: c.outcome}}
		require.Equal(t, c.want, retriesFirstFailure(&e), name)
	}
}
