package pebble_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

// forever is a window or a retention that no test outlasts.
const forever = 1000 * time.Hour

// withResults adds the values that are not nil to a batch.
func withResults(batch workpull.WorkBatch, retention time.Duration, values map[string][]byte) workpull.WorkBatch {
	results := map[string]workpull.JobResult{}
	var err error
	for id, value := range values {
		if value != nil && err == nil {
			results[id], err = workpull.NewJobResult(value, retention)
		}
	}
	if err == nil {
		batch, err = batch.WithResults(results)
	}
	if err != nil {
		panic(err)
	}
	return batch
}

// storing is a batch that stores and accepts a job.
func storing(t *testing.T, id, options string) workpull.WorkBatch {
	t.Helper()
	request, err := workpull.NewStoreRequest(id, 0, payloadFor(id, 10))
	require.NoError(t, err)
	request, err = request.WithOptions([]byte(options))
	require.NoError(t, err)
	return workpull.NewWorkBatch([]workpull.StoreRequest{request}, []string{id}, nil)
}

// confirming is a batch that confirms a job. A nil result is none.
func confirming(id string, result []byte, retention time.Duration) workpull.WorkBatch {
	return withResults(workpull.NewWorkBatch(nil, nil, []string{id}), retention, map[string][]byte{id: result})
}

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

func TestTheFirstOptionsOrResultRaiseTheFormat(t *testing.T) {
	for name, first := range map[string]workpull.WorkBatch{
		"options": storing(t, "new", "options"),
		"result":  confirming("waits", []byte("result"), forever),
	} {
		t.Run(name, func(t *testing.T) {
			disk := vfs.NewCrashableMem()
			q := pebble.New(storeDir, append([]pebble.Option{pebble.WithFS(disk)}, small...)...)
			defer closeQueue(t, q)
			old, epoch := loadNew(t, q), loadNew(t, q)
			commit(t, q, epoch, storing(t, "waits", ""), storing(t, "done", ""), confirming("done", nil, forever))

			// None of these writes options or a result.
			commit(t, q, epoch, storing(t, "waits", "late"), confirming("done", []byte("late"), forever))
			_, err := q.Commit(within(t), old, first)
			require.ErrorIs(t, err, workpull.ErrQueueFenced)
			_, err = q.Commit(within(t), epoch, workpull.NewWorkBatch(storing(t, "new", "options").Stores(), []string{"never"}, nil))
			require.ErrorIs(t, err, workpull.ErrQueueConflict)
			requireFormat(t, q, 1)

			commit(t, q, epoch, first)
			again := reopened(t, disk)
			loadNew(t, again)
			requireFormat(t, again, 2)
		})
	}
}

func TestAnIdleQueueRemovesExpiredResults(t *testing.T) {
	var passed atomic.Int64
	options := slices.Concat(small, []pebble.Option{
		pebble.WithSweeps(time.Millisecond),
		pebble.WithClock(func() time.Time { return time.Unix(1_700_000_000, passed.Load()) }),
	})
	dir := t.TempDir()
	q := pebble.New(dir, options...)
	defer func() { closeQueue(t, q) }()
	epoch := loadNew(t, q)
	require.NoError(t, q.KeepCompleted(within(t), epoch, forever))
	large := payloadFor("large", 8<<20).Value()
	commit(t, q, epoch, storing(t, "long", ""), confirming("long", large, 2*time.Hour))
	commit(t, q, epoch, storing(t, "short", ""), confirming("short", []byte("short"), time.Hour))

	passed.Store(int64(time.Hour - 1))
	requireResult(t, q, "short", []byte("short"))
	passed.Store(int64(time.Hour))
	requireGone(t, q, "short")
	await.True(t, "one result is left", func() bool { return rowsOf(t, q, 'r') == 1 })
	passed.Store(0) // a clock that jumps back
	requireGone(t, q, "short")

	closeQueue(t, q)
	q = pebble.New(dir, options...)
	requireResult(t, q, "long", large)
	passed.Store(int64(2 * time.Hour))
	await.True(t, "the store is small again", func() bool { return sizeOf(t, dir) < 4<<20 })
}

// Results fill the volume while jobs wait. All jobs are still confirmed. New jobs are refused until
// the results expire, and those refusals are all that frees the volume.
func TestABackupHasOptionsResultsAndFormat(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "queue")
	q := pebble.New(dir, small...)
	defer closeQueue(t, q)
	epoch, l := loadNew(t, q), newLedger(1, 10)
	l.window = true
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
		for _, batch := range []workpull.WorkBatch{storing(t, id, "{}"), confirming(id, make([]byte, 2<<20), forever)} {
			_, err := q.Commit(within(t), epoch, batch)
			require.NoError(t, err)
		}
		return pauses.Load() > 0
	})
}
