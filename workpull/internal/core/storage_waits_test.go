package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// newWaitsRig returns a rig with one slot, whose queue stores starts.
func newWaitsRig(t *testing.T, handle handler) *rig {
	cfg := plain()
	durable(&cfg)
	cfg.Settle = 10 * time.Second
	w := newRig(t, cfg, 1, 1)
	w.p.SetClock(w.now, time.Unix(1_800_000_000, 0))
	w.handler, w.p.StoresWaits, w.starts = handle, true, &StoredStarts{Epoch: 1}
	w.restart()
	w.play(15 * time.Second)
	return w
}

func TestABacklogKeepsItsAgeThroughRestarts(t *testing.T) {
	w := newWaitsRig(t, func(_, _ int) (time.Duration, bool) { return forever, false })
	w.submitTo(0, 0, 363)
	w.play(75 * time.Second)
	require.LessOrEqual(t, w.startsSaved, 2, "a backlog that does not change needs no further write")
	for i := range 3 {
		w.restart()
		w.play(3 * time.Second)
		s := w.p.Snapshot(w.now)
		require.InDelta(t, 78+3*i, s.UnstartedAge.Seconds(), 1)
		require.False(t, s.OlderThanStart)
	}
}

func TestALoadedBacklogGetsYoungerAsItsOldJobsStart(t *testing.T) {
	w := newWaitsRig(t, func(_, _ int) (time.Duration, bool) { return 2 * time.Second, false })
	began := w.now
	w.submitMany(1000, time.Second)
	w.play(1001 * time.Second)
	w.restart()
	for range 9 {
		w.play(100 * time.Second)
		next := began + time.Duration(w.p.onlyLane().backlog.waiting[normalLine].head().StoreSequence)*time.Second
		require.InDelta(t, (w.now - next).Seconds(), w.p.Snapshot(w.now).UnstartedAge.Seconds(), 25)
	}
	require.Less(t, len(w.starts.Waits.Marks), 100)
}

func TestAnAgeThatWasNotStoredIsALowerBound(t *testing.T) {
	w := newWaitsRig(t, func(_, _ int) (time.Duration, bool) { return forever, false })
	w.submitTo(0, 0, 1)
	w.play(time.Hour)
	w.submitTo(0, 1, 5)
	w.play(time.Second)
	require.Zero(t, w.startsSaved)
	w.restart()
	w.play(time.Second / 4)
	s := w.p.Snapshot(w.now)
	require.Equal(t, time.Second/4, s.UnstartedAge, "the job that has run for an hour has not waited")
	require.True(t, s.OlderThanStart)
}

func TestAFullQueueThatRefusesTheWaitsStillGetsOtherWrites(t *testing.T) {
	w := newWaitsRig(t, func(_, _ int) (time.Duration, bool) { return forever, false })
	refused := 0
	w.refusesStarts = func() {
		refused++
		require.True(t, w.p.storage.canWrite(), "confirmations make room")
		require.Zero(t, w.p.storage.room)
	}
	w.submitTo(0, 0, 5)
	w.play(time.Minute)
	require.InDelta(t, time.Minute/waitsInterval, refused, 2, "the write is repeated, but not at each tick")

	w.refusesStarts = nil
	w.play(time.Minute)
	require.Equal(t, 1, w.startsSaved)
	w.restart()
	require.InDelta(t, 120, w.p.Snapshot(w.now).UnstartedAge.Seconds(), 1)
}

func TestTheWaitsDoNotEndThePauseAfterUncountedStarts(t *testing.T) {
	w := newWaitsRig(t, func(_, _ int) (time.Duration, bool) { return forever, false })
	w.submitTo(0, 0, 5)
	w.play(time.Second)
	w.otherLoads = 1
	w.restart()
	w.play(maxRatePause - time.Second)
	require.False(t, w.starts.CompleteAt(w.p.storage.epoch+1), "the next producer would not pause")
	w.play(2 * waitsInterval)
	require.NotEmpty(t, w.starts.Waits.Oldest)
}

func TestAnIdleProducerStoresNoWaits(t *testing.T) {
	w := newWaitsRig(t, func(_, _ int) (time.Duration, bool) { return 2 * time.Second, false })
	w.submitTo(0, 0, 20)
	w.play(time.Minute)
	saved := w.startsSaved
	require.Positive(t, saved)
	require.Zero(t, w.starts.Waits)
	w.play(10 * time.Minute)
	w.restart()
	w.play(10 * time.Minute)
	require.Equal(t, saved, w.startsSaved)
}
