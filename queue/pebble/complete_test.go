package pebble_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

// A large batch is checked by the range of its MessageIDs. The completed job is before, in and after that range.
func TestALargeBatchFindsACompletedJobAnywhereInItsRange(t *testing.T) {
	for _, finished := range []string{"job-09", "job-10", "job-15", "job-155", "job-29", "job-290"} {
		q := pebble.New(t.TempDir(), small...)
		epoch := loadNew(t, q)
		require.NoError(t, q.KeepCompleted(within(t), epoch, time.Hour))
		commit(t, q, epoch, storing(t, finished, ""), confirming(finished))
		_, epoch, err := q.Load(within(t)) // only the disk knows the job now
		require.NoError(t, err)

		var stores []workpull.StoreRequest
		for n := range 20 {
			stores = append(stores, storing(t, fmt.Sprint("job-", 10+(n+7)%20), "").Stores()...)
		}
		results, err := q.Commit(within(t), epoch, workpull.NewWorkBatch(stores, nil, nil))
		require.NoError(t, err)
		for i, r := range results {
			require.Equal(t, stores[i].MessageID() == finished, r.AlreadyStored(), "%s after %s", stores[i].MessageID(), finished)
		}
		require.NoError(t, q.Close())
	}
}
