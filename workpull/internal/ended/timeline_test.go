package ended

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestATimelineClaimsOnlyWhatIsKnown(t *testing.T) {
	began := time.Now().Add(-time.Hour)
	at := func(seconds int) time.Time { return began.Add(time.Duration(seconds) * time.Second) }
	failure := job.Failure{Attempt: 1, Started: at(1), Time: at(3)}
	failed := []Run{{Failure: failure, Outcome: job.RunFailed}}
	for name, c := range map[string]struct {
		job   job.Info
		ready time.Time
		runs  []Run
		want  string
	}{
		"waits":     {job: job.Info{State: job.Waiting, Attempt: 1}, want: "waiting"},
		"scheduled": {job: job.Info{State: job.Scheduled, Attempt: 1, Options: job.Options{RunAt: at(9000)}}, want: "scheduled"},
		"runs":      {job: job.Info{State: job.Running, Attempt: 1, Started: at(7), Options: job.Options{RunAt: at(5)}}, want: "scheduled 5 waiting 7 running"},
		"waits again": {
			job: job.Info{State: job.Waiting, Attempt: 2}, ready: at(8), runs: failed, want: "waiting 1 running 3 backoff 8 waiting",
		},
		"succeeds at last": {
			job:  job.Info{State: job.Confirmed, Attempt: 2, Due: at(8), Started: at(9), Confirmed: at(10), Failures: []job.Failure{failure}},
			runs: failed, want: "waiting 1 running 3 backoff 8 waiting 9 running 10",
		},
		"expires during a backoff": {
			job:  job.Info{State: job.Dropped, Attempt: 2, Started: at(1), Confirmed: at(6), Failures: []job.Failure{failure}},
			runs: failed, want: "waiting 1 running 3 backoff 6",
		},
		"is dropped after its second failure": {
			job:  job.Info{State: job.Dropped, Attempt: 3, Due: at(8), Started: at(9), Confirmed: at(20)},
			runs: append(failed, Run{Failure: job.Failure{Attempt: 2, Started: at(9), Time: at(10)}, Ready: at(8), Outcome: job.RunDead}),
			want: "waiting 1 running 3 backoff 8 waiting 9 running 10 dead 20",
		},
		"is canceled in its run": {job: job.Info{State: job.Dropped, Attempt: 1, Started: at(1), Confirmed: at(6)}, want: "waiting 1 running 6"},
		"lacks a run": {
			job:  job.Info{State: job.Confirmed, Attempt: 3, Due: at(8), Started: at(9), Confirmed: at(10)},
			runs: failed, want: "waiting 1 running 3 unknown 8 waiting 9 running 10",
		},
		"has only a failure's end": {
			job: job.Info{State: job.Dead, Attempt: 1, Failures: []job.Failure{{Attempt: 1, Time: at(3)}}}, want: "unknown 3 dead",
		},
	} {
		c.job.Accepted = began
		var words []string
		for _, s := range Timeline(&c.job, c.ready, c.runs).Steps {
			if words = append(words, string(s.Kind)); !s.To.IsZero() {
				words = append(words, fmt.Sprint(s.To.Sub(began).Seconds()))
			}
		}
		require.Equal(t, c.want, strings.Join(words, " "), name)
	}
}
