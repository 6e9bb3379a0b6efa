package pebble_test

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/pebble"
)

// filled returns an open queue after that many batches. The first half is in tables: Pebble's
// own flushes run in the background, so they may not have written any yet.
func filled(t *testing.T, dir string, seed uint64, batches int, options ...pebble.Option) (*pebble.Queue, *ledger) {
	t.Helper()
	q := pebble.New(dir, slices.Concat(small, options)...)
	t.Cleanup(func() { closeQueue(t, q) })
	epoch, l := loadNew(t, q), newLedger(seed, 3000)
	for i := range batches {
		_, err := q.Commit(within(t), epoch, l.batch())
		require.NoError(t, err)
		if i+1 == batches/2 {
			require.NoError(t, pebble.Flush(q))
		}
	}
	return q, l
}

// maintain returns a Maintenance that is open until the test ends.
func maintain(t *testing.T, dir string, options ...pebble.Option) *pebble.Maintenance {
	t.Helper()
	m, err := pebble.Maintain(dir, options...)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, m.Close()) })
	return m
}

func checkpointOf(t *testing.T, q *pebble.Queue) func(string) (int, error) {
	return func(token string) (int, error) {
		jobs, _, err := q.Checkpoint(within(t), token)
		return jobs, err
	}
}

// backupOf returns the archive of a new queue after that many batches.
func backupOf(t *testing.T, seed uint64, batches int, options ...pebble.Option) ([]byte, *ledger) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "queue")
	q, l := filled(t, dir, seed, batches, options...)
	var archive bytes.Buffer
	info, err := maintain(t, dir).Backup(&archive, "shop/jobs", checkpointOf(t, q))
	require.NoError(t, err)
	require.Len(t, l.states[l.done()].jobs, info.Jobs)
	require.Equal(t, []string{"queue", "queue.lock"}, beside(t, dir))
	return archive.Bytes(), l
}

// stage leaves the restore of an archive pending.
func stage(t *testing.T, dir string, archive []byte, options ...pebble.Option) pebble.BackupInfo {
	t.Helper()
	m, err := pebble.Maintain(dir, options...)
	require.NoError(t, err)
	info, err := m.Restore(within(t), bytes.NewReader(archive))
	require.NoError(t, err)
	require.NoError(t, m.Close())
	return info
}

// beside lists the parent of a queue's directory.
func beside(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(filepath.Dir(dir))
	require.NoError(t, err)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

// holds checks that the queue in dir has the ledger's last state.
func (l *ledger) holds(t *testing.T, dir string, options ...pebble.Option) {
	t.Helper()
	q := pebble.New(dir, slices.Concat(small, options)...)
	defer closeQueue(t, q)
	l.check(t, q, l.done(), l.done(), 0)
}

func finish(t *testing.T, dir string, options ...pebble.Option) bool {
	t.Helper()
	restored, err := pebble.FinishRestore(dir, options...)
	require.NoError(t, err)
	return restored
}

func TestRestoreReplacesTheQueueAndCanBeUndone(t *testing.T) {
	archive, saved := backupOf(t, 1, 60)
	dir := filepath.Join(t.TempDir(), "queue")
	q, present := filled(t, dir, 2, 10)
	info := stage(t, dir, gzipped(t, archive))
	require.Len(t, saved.states[saved.done()].jobs, info.Jobs)

	_, err := pebble.FinishRestore(dir)
	require.ErrorIs(t, err, pebble.ErrLocked, "an open queue is not replaced")
	closeQueue(t, q)
	require.True(t, finish(t, dir))
	require.False(t, finish(t, dir), "a restore is applied once")
	q = pebble.New(dir, small...)
	require.EqualValues(t, 1, loadNew(t, q).Value(), "workers must see a new queue")
	closeQueue(t, q)
	saved.holds(t, dir)

	m, err := pebble.Maintain(dir)
	require.NoError(t, err)
	var replaced bytes.Buffer
	_, err = m.BackupReplaced(&replaced, "")
	require.NoError(t, err)
	require.NoError(t, m.Close())
	stage(t, dir, replaced.Bytes())
	require.True(t, finish(t, dir))
	present.holds(t, dir)
	require.Equal(t, []string{"queue", "queue.lock", "queue.replaced"}, beside(t, dir))

	m = maintain(t, dir)
	require.NoError(t, m.DeleteReplaced())
	require.ErrorIs(t, m.DeleteReplaced(), pebble.ErrNoReplaced)
	_, err = m.BackupReplaced(io.Discard, "")
	require.ErrorIs(t, err, pebble.ErrNoReplaced)
	require.Equal(t, []string{"queue", "queue.lock"}, beside(t, dir))
}

func TestAPendingRestoreBlocksAnotherUntilItIsCanceled(t *testing.T) {
	archive, _ := backupOf(t, 1, 3)
	dir := filepath.Join(t.TempDir(), "queue")
	stage(t, dir, archive)
	m := maintain(t, dir)
	_, err := m.Restore(within(t), bytes.NewReader(archive))
	require.ErrorIs(t, err, pebble.ErrRestorePending)
	require.NoError(t, m.CancelRestore())
	require.ErrorIs(t, m.CancelRestore(), pebble.ErrNoRestore)
	require.False(t, finish(t, dir))

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = m.Restore(canceled, bytes.NewReader(archive))
	require.ErrorIs(t, err, context.Canceled)
	require.Equal(t, []string{"queue.lock"}, beside(t, dir))
}

// Canceling between the two renames of a restore would let the next start create an empty queue.
func TestAnInterruptedSwapCannotBeCanceled(t *testing.T) {
	archive, saved := backupOf(t, 1, 3)
	dir := filepath.Join(t.TempDir(), "queue")
	q, present := filled(t, dir, 2, 3)
	closeQueue(t, q)
	stage(t, dir, archive)
	require.NoError(t, os.Rename(dir, dir+".replaced"))

	m, err := pebble.Maintain(dir)
	require.NoError(t, err)
	require.ErrorIs(t, m.CancelRestore(), pebble.ErrRestoreBegun)
	require.NoError(t, m.Close())
	require.True(t, finish(t, dir))
	saved.holds(t, dir)
	present.holds(t, dir+".replaced")
}

func TestACheckpointNeedsTheTokenOfARunningBackup(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "queue")
	q, _ := filled(t, dir, 1, 3)
	var used string
	_, err := maintain(t, dir).Backup(io.Discard, "", func(token string) (int, error) {
		for _, wrong := range []string{"", ".", "..", "../queue", strings.Repeat("A", 26)} {
			_, _, err := q.Checkpoint(within(t), wrong)
			require.ErrorIs(t, err, pebble.ErrUnknownToken, wrong)
		}
		used = token
		return checkpointOf(t, q)(token)
	})
	require.NoError(t, err)
	_, _, err = q.Checkpoint(within(t), used)
	require.ErrorIs(t, err, pebble.ErrUnknownToken)
	require.Equal(t, []string{"queue", "queue.lock"}, beside(t, dir))
}

// The copy of the log must not take the space that the queue's own log needs.
func TestABackupNeedsSpaceForTheLog(t *testing.T) {
	const size = 64 << 20
	disk := newVolume(size)
	q, _ := filled(t, storeDir, 1, 3, pebble.WithFS(disk), pebble.WithReserve(size/2))
	m := maintain(t, storeDir, pebble.WithFS(disk))
	_, err := m.Backup(io.Discard, "", checkpointOf(t, q))
	require.NoError(t, err)
	disk.mu.Lock()
	disk.allocated["LOCK"] = size * 3 / 4
	disk.mu.Unlock()
	_, err = m.Backup(io.Discard, "", checkpointOf(t, q))
	require.ErrorIs(t, err, pebble.ErrNoSpace)
}

// After a kill or a power loss at any write of a restore, the next start finds the old queue or the
// restored one. It is the restored one once Restore has returned.
func TestACrashAtAnyStepOfARestore(t *testing.T) {
	archive, saved := backupOf(t, 1, 3)
	const dir = "/queue"
	disk := vfs.NewCrashableMem()
	q, _ := filled(t, dir, 3, 1, pebble.WithFS(disk))
	closeQueue(t, q)
	earlier, present := backupOf(t, 2, 5)
	stage(t, dir, earlier, pebble.WithFS(disk))
	require.True(t, finish(t, dir, pebble.WithFS(disk)), "there is a replaced queue to delete")

	var mu sync.Mutex
	var crashes []*vfs.MemFS
	crash := func() int {
		mu.Lock()
		defer mu.Unlock()
		killed := vfs.NewMem() // keeps unsynced writes; a crash clone that does so has no atomic rename
		if _, err := vfs.Clone(disk, killed, "/", "/"); err != nil {
			t.Error(err)
		}
		crashes = append(crashes, killed, clone(disk, 0, 1))
		return len(crashes)
	}
	watched := pebble.WithFS(errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			crash()
		}
		return nil
	})))
	stage(t, dir, archive, watched)
	staged := crash() - 2
	require.True(t, finish(t, dir, watched))
	crash()

	for i, left := range crashes {
		restored := finish(t, dir, pebble.WithFS(left))
		if restored || i >= staged {
			saved.holds(t, dir, pebble.WithFS(left))
			present.holds(t, dir+".replaced", pebble.WithFS(left))
		} else {
			present.holds(t, dir, pebble.WithFS(left))
		}
		names, err := left.List("/")
		require.NoError(t, err)
		require.Subset(t, []string{"queue", "queue.lock", "queue.replaced"}, names)
	}
}
