package pebble_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/queue/queuetest"
	"github.com/workpull/operator/workpull"
)

// TestQueue: the pebble queue is one as the contract wants it (rules 64-72, B1,
// B3, B8, B9, B11, B16).
func TestQueue(t *testing.T) {
	queuetest.Run(t, func(t *testing.T) queuetest.Open {
		dir := t.TempDir()
		return func(*testing.T) workpull.DurableWorkQueue { return pebble.New(dir, small...) }
	})
}

// small are options of stores that a test has many of.
var small = []pebble.Option{pebble.WithCache(1 << 20), pebble.WithMemory(1 << 20), pebble.WithReserve(1)}

func TestPayloadsEndAtTheLimit(t *testing.T) {
	q, ids := pebble.New(t.TempDir(), small...), []string{"a", "b", "c"}
	defer closeQueue(t, q)
	epoch := loadNew(t, q)
	for i, id := range ids {
		request, err := workpull.NewStoreRequest(id, uint64(i+1), payloadFor(id, 100))
		require.NoError(t, err)
		_, err = q.Store(t.Context(), epoch, request)
		require.NoError(t, err)
	}
	page, err := q.Payloads(workpull.WithPayloadsLimit(t.Context(), payloadFor("a", 100).Size()+1), epoch, ids)
	require.NoError(t, err)
	require.Len(t, page, 2)
}
