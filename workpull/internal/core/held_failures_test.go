package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/job"
)

// withPagedDeadJob returns a producer that has loaded the dead job "a".
func withPagedDeadJob(t *testing.T, options *job.Options) *Producer {
	p, err := NewProducer(ProducerConfig{Name: "jobs", Actor: self, RetryInterval: time.Second, Durable: true, Complete: true})
	require.NoError(t, err)
	p.PagesFailures = true
	progress := &Progress{Attempt: 3, Interruptions: 7, Deaths: 2, Dead: true, Paged: true}
	p.Start(0, session1, &LoadedQueue{Epoch: 1, State: StateOf(1, []StoredJob{{ID: "a", Sequence: 1, Paged: true, Progress: progress, Options: options}})})
	t.Cleanup(func() { require.NoError(t, p.Check()) })
	return p
}

func TestACrashIsExplainedAfterItsFailureWasPaged(t *testing.T) {
	p := withPagedDeadJob(t, nil)
	require.Equal(t, jobBytes+len("a"), p.JobBytes())
	p.workers.crashes.runs = []crash{{id: "a", pod: "pod", attempt: 2, noticed: 5}}
	p.ExplainCrash(6, "pod", 5, "out of memory")
	o := p.storage.underWay.operation
	want := Progress{Attempt: 3, Interruptions: 7, Deaths: 2, Dead: true, Paged: true, Failures: []Failure{{Attempt: 2, At: 5, Reason: "out of memory"}}}
	require.Equal(t, want, *o.Saves[0].Progress)
	p.Committed(7, session1, o.Number, nil, nil, 0)
	require.Equal(t, jobBytes+len("a"), p.JobBytes())
}

func TestAFailureThatComesDuringAWriteIsNotPagedWithIt(t *testing.T) {
	p := withPagedDeadJob(t, nil)
	p.workers.crashes.runs = []crash{{id: "a", pod: "first", attempt: 1, noticed: 4}, {id: "a", pod: "second", attempt: 2, noticed: 5}}
	p.ExplainCrash(6, "first", 4, "evicted")
	o := p.storage.underWay.operation
	p.ExplainCrash(6, "second", 5, "out of memory")
	p.Committed(7, session1, o.Number, nil, nil, 0)
	require.Contains(t, p.storage.underWay.operation.Saves[0].Failures, Failure{Attempt: 2, At: 5, Reason: "out of memory"})
}

func TestADeadJobTakesNoPlaceOfAScheduledOne(t *testing.T) {
	p := withPagedDeadJob(t, &job.Options{RunAt: time.Unix(1, 0)})
	require.Zero(t, p.held.withRunAt.jobs)
	require.True(t, p.Redrive(1, "a"))
	require.Equal(t, 1, p.held.withRunAt.jobs)
}

func TestARedriveForgetsThePagedFailures(t *testing.T) {
	p := withPagedDeadJob(t, nil)
	require.True(t, p.Redrive(1, "a"))
	require.False(t, p.storage.underWay.operation.Saves[0].Paged)
}

func TestARedriveNeedsMemory(t *testing.T) {
	p := withPagedDeadJob(t, nil)
	require.False(t, p.LacksMemoryToRedrive("a"))
	p.Budget = budget.Budget{Limit: jobBytes, Jobs: jobBytes / 4, Loan: jobBytes}
	require.True(t, p.LacksMemoryToRedrive("a"))
}
