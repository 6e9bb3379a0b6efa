package pebble_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

// forever is a window that no test outlasts.
const forever = 1000 * time.Hour

// storing is a batch that stores and accepts a job.
func storing(t *testing.T, id, options string) workpull.WorkBatch {
	t.Helper()
	request, err := workpull.NewStoreRequest(id, 0, payloadFor(id, 10))
	require.NoError(t, err)
	request, err = request.WithOptions([]byte(options))
	require.NoError(t, err)
	return workpull.NewWorkBatch([]workpull.StoreRequest{request}, []string{id}, nil)
}

// confirming is a batch that confirms a job.
func confirming(id string) workpull.WorkBatch { return workpull.NewWorkBatch(nil, nil, []string{id}) }

func commit(t *testing.T, q *pebble.Queue, epoch workpull.QueueEpoch, batches ...workpull.WorkBatch) {
	t.Helper()
	for _, batch := range batches {
		_, err := q.Commit(within(t), epoch, batch)
		require.NoError(t, err)
	}
}

func requireResult(t *testing.T, q *pebble.Queue, id string, want []byte) {
	t.Helper()
	got, ok, err := q.Result(within(t), id)
	require.NoError(t, err)
	require.Equal(t, want, got, "result of %s", id)
	require.Equal(t, want != nil, ok, "%s has a result", id)
}

func requireGone(t *testing.T, q *pebble.Queue, id string) {
	t.Helper()
	_, _, err := q.Result(within(t), id)
	require.ErrorIs(t, err, workpull.ErrResultGone, "result of %s", id)
}

func requireFormat(t *testing.T, q *pebble.Queue, want uint64) {
	t.Helper()
	got, err := pebble.Format(q)
	require.NoError(t, err)
	require.Equal(t, want, got, "format")
}

func rowsOf(t *testing.T, q *pebble.Queue, tag byte) int {
	t.Helper()
	n, err := pebble.Rows(q, tag)
	require.NoError(t, err)
	return n
}

func TestTheFirstOptionsRaiseTheFormat(t *testing.T) {
	disk, first := vfs.NewCrashableMem(), storing(t, "new", "options")
	q := pebble.New(storeDir, append([]pebble.Option{pebble.WithFS(disk)}, small...)...)
	defer closeQueue(t, q)
	old, epoch := loadNew(t, q), loadNew(t, q)
	commit(t, q, epoch, storing(t, "waits", ""), storing(t, "done", ""), confirming("done"))

	// None of these writes options.
	commit(t, q, epoch, storing(t, "waits", "late"))
	_, err := q.Commit(within(t), old, first)
	require.ErrorIs(t, err, workpull.ErrQueueFenced)
	_, err = q.Commit(within(t), epoch, workpull.NewWorkBatch(first.Stores(), []string{"never"}, nil))
	require.ErrorIs(t, err, workpull.ErrQueueConflict)
	requireFormat(t, q, 1)

	commit(t, q, epoch, first)
	again := reopened(t, disk)
	loadNew(t, again)
	requireFormat(t, again, 2)
}

func TestAnIdleQueueRemovesTheExpiredResultsOfTheLastRelease(t *testing.T) {
	var passed atomic.Int64
	s := sixthSample()
	q := pebble.New(s.unpack(t), pebble.WithSweeps(time.Millisecond), pebble.WithClock(func() time.Time { return s.day.Add(time.Duration(passed.Load())) }))
	defer closeQueue(t, q)
	require.NoError(t, q.KeepCompleted(within(t), s.load(t, q, 2), forever))
	require.Equal(t, len(s.results), rowsOf(t, q, 'r'))

	passed.Store(int64(200 * time.Hour))
	requireGone(t, q, "page-1")
	await.True(t, "no result is left", func() bool { return rowsOf(t, q, 'r') == 0 })
	passed.Store(0) // a clock that jumps back
	requireGone(t, q, "page-1")
}

func TestABackupHasOptionsRecordsAndFormat(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "queue")
	q := pebble.New(dir, small...)
	defer closeQueue(t, q)
	epoch, l := loadNew(t, q), newLedger(1, 10)
	require.NoError(t, q.KeepCompleted(within(t), epoch, forever))
	for n := range 20 {
		commit(t, q, epoch, l.batch())
		if n == 10 {
			require.NoError(t, pebble.Flush(q))
		}
	}
	var archive bytes.Buffer
	_, err := maintain(t, dir).Backup(&archive, "shop/jobs", checkpointOf(t, q))
	require.NoError(t, err)

	dir = filepath.Join(t.TempDir(), "queue")
	stage(t, dir, archive.Bytes())
	require.True(t, finish(t, dir))
	l.holds(t, dir)
}

func TestMergesCallThePause(t *testing.T) {
	var pauses atomic.Int32
	q := pebble.New(t.TempDir(), pebble.WithMemory(256<<10), pebble.WithMergePause(func() { pauses.Add(1) }))
	defer closeQueue(t, q)
	epoch, n := loadNew(t, q), 0
	await.True(t, "a merge pauses", func() bool {
		n++
		id := fmt.Sprint(n)
		for _, batch := range []workpull.WorkBatch{storing(t, id, "{}"), confirming(id).WithRecords(nil, []workpull.Record{{Key: id, Value: make([]byte, 2<<20)}})} {
			_, err := q.Commit(within(t), epoch, batch)
			require.NoError(t, err)
		}
		return pauses.Load() > 0
	})
}
