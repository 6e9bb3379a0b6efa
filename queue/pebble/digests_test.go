package pebble_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

func TestDigestsRaiseTheFormatAndOutlastTheirCache(t *testing.T) {
	q := pebble.New(t.TempDir(), small...)
	defer closeQueue(t, q)
	_, epoch, err := q.Load(within(t))
	require.NoError(t, err)
	commit(t, q, epoch, storing(t, "old", "options"))
	requireFormat(t, q, 2)

	digests, ids := map[string]string{"old": ""}, []string{"old"}
	var stores []workpull.StoreRequest
	for i := range 1500 { // their digests have 3 MB
		id := fmt.Sprint("job ", i)
		digests[id], ids = fmt.Sprintf("%2000d", i), append(ids, id)
		stores = append(stores, storing(t, id, "").Stores()[0].WithDigest(digests[id]))
	}
	commit(t, q, epoch, workpull.NewWorkBatch(stores, ids, nil), workpull.NewWorkBatch(nil, nil, ids), storing(t, "later", "options"))
	requireFormat(t, q, 3)

	all, err := q.AllCompleted(within(t), ids)
	require.NoError(t, err)
	require.Len(t, all, len(ids))
	for id, m := range all {
		require.Equal(t, digests[id], m.Digest(), id)
	}
}
