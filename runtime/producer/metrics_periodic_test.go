package producer

import (
	"fmt"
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

func TestTheWorstEntryOfClientsStandsForItsKind(t *testing.T) {
	due := time.Date(2027, 3, 1, 1, 0, 0, 0, time.UTC)
	run := job.RunID("dunning-1", due)
	entries := []job.Periodic{
		{Name: "dunning-1", Waiting: run, FailingSince: due, LastOutcome: job.RunOutcome{ID: run, Outcome: job.RunFailed}},
		{Name: "dunning-2", FailingSince: due.Add(time.Hour)},
		{Name: "dunning-3", FailingSince: due.Add(2 * time.Hour)},
		{Name: "dunning-4"},
	}
	for first := range entries {
		worst := entryFailures{}
		for i := range entries {
			e := entries[(first+i)%len(entries)]
			e.Kind, e.Lane = "dunning", "mails"
			worst.add(&e)
		}
		require.Equal(t, entryFailures{{"(clients) dunning", "mails"}: {since: due.Add(time.Hour)}}, worst)
	}

	worst := entryFailures{}
	for i := range 1000 {
		worst.add(&job.Periodic{Kind: fmt.Sprint(i), FailingSince: due.Add(-time.Duration(i))})
	}
	require.Len(t, worst, labeledKinds+1)
	require.Equal(t, due.Add(-999), worst[entrySeries{name: "(clients)"}].since)
}
