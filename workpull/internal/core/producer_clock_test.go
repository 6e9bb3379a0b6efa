package core

import (
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// started returns a controller without workers.
func started(t *testing.T, cfg ProducerConfig, loaded []StoredJob) *Producer {
	cfg.Name, cfg.Actor, cfg.RetryInterval, cfg.StoreAhead = "jobs", self, time.Second, MaxScheduled
	p, err := NewProducer(cfg)
	require.NoError(t, err)
	p.Start(0, session1, &LoadedQueue{Epoch: 1, State: StateOf(0, loaded)})
	return p
}

// accept gives a job to a controller without a queue.
func accept(p *Producer, id string, body []byte, options *job.Options) {
	token := p.handshakes.last()
	p.Produced(0, self, session1, token, id, Payload{Value: body}, &Receipt{Received: 1, Options: wrap(options)})
	p.StoredAck(0, self, session1, token)
	p.Take()
}

func TestScheduledJobsTakeNoMoreMemoryThanWaitingOnes(t *testing.T) {
	const jobs = 20_000
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // empties the pools
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	size := func(options func(n int) *job.Options) int64 {
		before, p, stored := heap(), started(t, ProducerConfig{}, nil), make([]StoredJob, jobs)
		for n := range stored {
			accept(p, strconv.Itoa(n), nil, options(n))
			stored[n] = StoredJob{ID: strconv.Itoa(n), Sequence: uint64(n + 1), Paged: true, Options: options(n)}
		}
		loaded := started(t, ProducerConfig{Durable: true, Complete: true}, stored)
		after := heap()
		require.NoError(t, p.Check())
		require.NoError(t, loaded.Check())
		return (after - before) / jobs
	}
	waiting := size(func(int) *job.Options { return nil })
	scheduled := size(func(n int) *job.Options { return &job.Options{RunAt: time.Unix(int64(1+n*7919%jobs), 0)} })
	require.Less(t, scheduled, waiting+4, "less than any field is noise")
}

func TestManyJobsWithOneTimeTakeSeveralTurns(t *testing.T) {
	p := started(t, ProducerConfig{}, nil)
	for n := range timedPerTurn + 1 {
		accept(p, strconv.Itoa(n), nil, &job.Options{RunAt: time.Unix(1, 0), Deadline: time.Unix(2, 0)})
	}
	require.Equal(t, time.Second, p.Alarm())
	p.AlarmDue(time.Second)
	require.Equal(t, 1, p.onlyLane().backlog.scheduled.length)
	require.Contains(t, p.Take(), Effect{Kind: SetAlarm})
	p.AlarmDue(time.Second)
	require.Equal(t, timedPerTurn+1, p.onlyLane().backlog.length())
	require.Equal(t, 2*time.Second, p.Alarm())

	p.Verified(time.Second, "w", Registration{Producer: "jobs", Identity: "w"}, true, 1)
	p.Control(2*time.Second, "w", &Control{Session: session1, Binding: 1, Number: 1, Kind: Request, RequestedUpTo: 1})
	require.Equal(t, 1, p.workers.demand)
	require.Equal(t, 1, p.onlyLane().backlog.length(), "the expired job that is left is not dispatched")
	p.AlarmDue(2 * time.Second)
	require.Zero(t, p.held.jobs.Len())
}

func TestDueJobsStillCountTowardsTheLimitOfTheSchedule(t *testing.T) {
	p, body := started(t, ProducerConfig{}, nil), make([]byte, 1<<20)
	for n := range MaxScheduledBytes >> 20 {
		require.False(t, p.ScheduleFull())
		accept(p, strconv.Itoa(n), body, &job.Options{RunAt: time.Unix(1, 0)})
	}
	p.Tick(time.Second, p.Generation())
	require.True(t, p.ScheduleFull())
	p.Cancel(time.Second, "0")
	require.False(t, p.ScheduleFull())
}

func TestDeadlinesOfFinishedJobsAreForgotten(t *testing.T) {
	p := started(t, ProducerConfig{}, nil)
	accept(p, "first", nil, &job.Options{Deadline: time.Unix(1, 0)})
	for range 100 {
		accept(p, "other", nil, &job.Options{Deadline: time.Unix(2, 0)})
		p.Cancel(0, "other")
	}
	require.LessOrEqual(t, p.lanes.deadlines.Len(), 3)
	p.Cancel(0, "first")
	require.Zero(t, p.lanes.deadlines.Len())
}

func TestJitterSpreadsBackoffsBetweenTheFirstAndTheLongest(t *testing.T) {
	for _, c := range []struct{ first, last, failures, from, to int }{
		{first: 4, last: 60, failures: 1, from: 4, to: 5},
		{first: 4, last: 60, failures: 4, from: 32, to: 40},
		{first: 4, last: 60, failures: 9, from: 45, to: 60},
		{first: 4, last: 4, failures: 2, from: 4, to: 4},
	} {
		p := started(t, ProducerConfig{FirstBackoff: time.Duration(c.first) * time.Second, LastBackoff: time.Duration(c.last) * time.Second}, nil)
		p.Jitter = true
		from, to := time.Hour, time.Duration(0)
		for token := range uint64(1000) {
			j := &Job{token: token, Attempt: uint32(1 + c.failures)}
			p.retry(0, j)
			from, to = min(from, j.runs.due), max(to, j.runs.due)
		}
		require.InDelta(t, c.from, from.Seconds(), 0.1, c)
		require.InDelta(t, c.to, to.Seconds(), 0.1, c)
	}
}
