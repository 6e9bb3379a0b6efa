package jobs

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/admission"
)

func TestAPipelineIsLongOnlyWhileThereIsRoom(t *testing.T) {
	for name, c := range map[string]struct {
		maxPending, lines int
		contended         bool
	}{
		"a small backlog":            {maxPending: 1000, lines: 256},
		"the default":                {maxPending: 10_000, lines: 625},
		"a large backlog":            {maxPending: 1_000_000, lines: 1024},
		"a group, or a full backlog": {maxPending: 1_000_000, contended: true, lines: 256},
	} {
		b := &Batch{acceptor: &acceptor{}, maxBytes: pipelineBytes, contended: c.contended}
		b.acceptor.maxPending.Store(int64(c.maxPending))
		for !b.pipelineFull() {
			b.pipeline = append(b.pipeline, nil)
		}
		require.Len(t, b.pipeline, c.lines, name)
	}
}

func TestAnUnavailableProducerHaltsABatchUnlessItIsCombined(t *testing.T) {
	for combined, want := range map[bool]Cause{false: Skipped, true: 0} {
		s := &batchState{combined: combined}
		s.haltAfter(refuse(Full, "no room", TryLater))
		require.NoError(t, s.halted)
		s.haltAfter(stateUnavailable("a"))
		require.Equal(t, want, causeOf(s.halted))
	}
}

func TestABatchWaitsForASlotOnlyWhileOneIsContended(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slots, gate := newBatchSlots(), admission.New(1)
		for range maxBatches {
			require.True(t, slots.take(t.Context(), time.Hour, gate))
		}
		began := time.Now()
		require.False(t, slots.take(t.Context(), time.Hour, gate))
		require.True(t, slots.takeCombined())
		slots.contended.Add(1)
		time.AfterFunc(time.Minute, func() { slots.release(false, true) })
		require.True(t, slots.take(t.Context(), time.Hour, gate))
		require.Equal(t, time.Minute, time.Since(began))
	})
}
