package memory_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/workpull"
)

func TestABoundedStoreForgetsWithoutALoad(t *testing.T) {
	ctx, q, now := t.Context(), memory.NewBounded(t.Name()), time.Now()
	t.Cleanup(func() { memory.Drop(t.Name()) })
	memory.SetClock(t.Name(), func() time.Time { return now })
	epoch := holds(t, q, 0)
	require.NoError(t, q.KeepCompleted(ctx, epoch, time.Hour))
	payload, err := workpull.NewReliablePayload("type.test/job", nil)
	require.NoError(t, err)
	finish := func(id string) (known bool) {
		request, err := workpull.NewStoreRequest(id, 0, payload)
		require.NoError(t, err)
		results, err := q.Commit(ctx, epoch, workpull.NewWorkBatch([]workpull.StoreRequest{request}, []string{id}, []string{id}))
		require.NoError(t, err)
		return results[0].AlreadyStored()
	}
	for n := range 10_001 {
		require.False(t, finish(fmt.Sprint(n)))
	}
	require.True(t, finish("1"))
	require.False(t, finish("0"), "10,000 later jobs have completed")

	now = now.Add(time.Hour - 1)
	require.True(t, finish("0"))
	now = now.Add(1)
	require.False(t, finish("0"), "its window is over")
	require.True(t, finish("0"), "the earlier job with its id has gone without it")
}
