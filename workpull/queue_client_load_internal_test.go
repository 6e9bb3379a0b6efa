package workpull

import (
	"runtime"
	"strconv"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/workpull/internal/core"
)

// The test is not parallel, because it measures the heap of the whole process.
func TestLoadedJobsAreFreedWhileTheCoreReadsThem(t *testing.T) {
	const jobs, read = 400_000, 300_000
	state := pagedState(t, jobs)
	before := liveHeapBytes()
	for i := range read {
		if j := state.Job(i); j.Sequence != uint64(i+1) || j.ID != strconv.Itoa(i) {
			t.Fatalf("index %d has job %q with sequence %d", i, j.ID, j.Sequence)
		}
	}
	freed := before - liveHeapBytes()
	require.Greater(t, freed, int64(read*unsafe.Sizeof(UnconfirmedMessage{})), "the list still holds jobs that were read")
	require.EqualValues(t, read+1, state.Job(read).Sequence)
}

// pagedState converts a queue of jobs without payloads. Nothing else refers to the queue's form of them afterwards.
func pagedState(t *testing.T, jobs int) core.QueueState {
	t.Helper()
	messages := make([]UnconfirmedMessage, jobs)
	for i := range messages {
		messages[i] = UnconfirmedMessage{id: strconv.Itoa(i), sequence: uint64(i + 1), accepted: true, paged: true}
	}
	loaded, err := NewWorkQueueState(uint64(jobs), messages)
	require.NoError(t, err)
	state, err := queueClient{spec: &spec{store: struct{ CompleteWorkQueue }{}}}.stateOf(loaded, usedTags{})
	require.NoError(t, err)
	return state
}

func liveHeapBytes() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}
