package workpull_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/workpull"
)

func TestPausedWorkerFinishesItsJobAndResumes(t *testing.T) {
	system := startSystem(t)
	d := newDispatcher()
	producer := spawnProducer(t, system, d, workpull.WithReliableStoreAhead(10), workpull.WithReliableDeliveryConfirmation())
	finish := make(chan struct{})
	l := newLedger()
	w := spawnWorker(t, system, "w1", &worker{ledger: l, handle: func(*actor.ReceiveContext, *workpull.Delivery) bool { <-finish; return true }})
	submit(t, producer, "a", "b", "c")
	awaitProducer(t, producer, "the worker holds two jobs", func(s workpull.Snapshot) bool { return s.InFlight == 2 && s.Waiting == 1 && s.Running == 1 })

	require.NoError(t, workpull.Pause(t.Context(), w))
	awaitProducer(t, producer, "the buffered jobs are requeued", func(s workpull.Snapshot) bool { return s.Waiting == 2 && s.Running == 1 })
	require.NoError(t, workpull.Resume(t.Context(), w))
	close(finish)
	awaitConfirmations(t, d, 3)
	require.Equal(t, []int{1, 1, 1}, []int{l.ran("a"), l.ran("b"), l.ran("c")})

	require.NoError(t, workpull.Pause(t.Context(), w))
	submit(t, producer, "d")
	awaitProducer(t, producer, "the idle worker takes no job", func(s workpull.Snapshot) bool { return s.Waiting == 1 && s.Workers[0].Draining })
	require.Zero(t, l.ran("d"))
	require.NoError(t, workpull.Resume(t.Context(), w))
	awaitProducer(t, producer, "the job is done", func(s workpull.Snapshot) bool { return s.Confirmed == 4 })

	require.NoError(t, workpull.Drain(t.Context(), w))
	require.NoError(t, workpull.Resume(t.Context(), w))
	status, err := workpull.WorkerStatus(t.Context(), w)
	require.NoError(t, err)
	require.True(t, status.Draining, "Resume undid Drain")
	require.Error(t, workpull.Pause(t.Context(), producer))
}

func TestProgressKeepsItsSnooze(t *testing.T) {
	p, err := workpull.NewJobProgress("a", workpull.ProgressCounts{Attempt: 1}, nil, time.Unix(1, 0), workpull.FateNone)
	require.NoError(t, err)
	data, err := p.AsSnoozed().MarshalJSON()
	require.NoError(t, err)
	decoded, err := workpull.DecodeJobProgress("a", data)
	require.NoError(t, err)
	require.Equal(t, []bool{false, true}, []bool{p.Snoozed(), decoded.Snoozed()})
}

func TestSnoozedAndDeadNeedADelivery(t *testing.T) {
	var invalid *workpull.MessageError
	_, err := workpull.NewSnoozed(nil, workpull.MinSnooze)
	require.ErrorAs(t, err, &invalid)
	_, err = workpull.NewSnoozedForMaxBackoff(nil)
	require.ErrorAs(t, err, &invalid)
	_, err = workpull.NewDead(&workpull.Delivery{}, "reason")
	require.ErrorAs(t, err, &invalid)
}
