package pebble_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

// volume is a disk in memory that has a size.
type volume struct {
	vfs.FS
	size uint64

	mu        sync.Mutex
	allocated map[string]uint64 // to files before they were written, by name
	peak      uint64            // the most bytes that were used
}

func newVolume(size uint64) *volume {
	return &volume{FS: vfs.NewMem(), size: size, allocated: map[string]uint64{}}
}

func (v *volume) GetDiskUsage(string) (vfs.DiskUsage, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	names, err := v.List(storeDir)
	if err != nil {
		return vfs.DiskUsage{}, err
	}
	used := uint64(0)
	for _, name := range names {
		if info, err := v.Stat(v.PathJoin(storeDir, name)); err == nil {
			used += max(uint64(info.Size()), v.allocated[name])
		}
	}
	used = min(used, v.size)
	v.peak = max(v.peak, used)
	return vfs.DiskUsage{TotalBytes: v.size, UsedBytes: used, AvailBytes: v.size - used}, nil
}

// leave lets other files take all but some bytes of the free space.
func (v *volume) leave(t *testing.T, bytes uint64) {
	t.Helper()
	usage, err := v.GetDiskUsage(storeDir)
	require.NoError(t, err)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.size = usage.UsedBytes + bytes
}

// take fails where there is no room for so many bytes.
func (v *volume) take(bytes int) error {
	usage, err := v.GetDiskUsage(storeDir)
	if err == nil && usage.AvailBytes < uint64(bytes) {
		return syscall.ENOSPC
	}
	return err
}

func (v *volume) wrap(name string, f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return &onVolume{File: f, volume: v, name: v.PathBase(name)}, nil
}

func (v *volume) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	v.mu.Lock()
	delete(v.allocated, v.PathBase(name))
	v.mu.Unlock()
	f, err := v.FS.Create(name, category)
	return v.wrap(name, f, err)
}

func (v *volume) ReuseForWrite(old, name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	v.mu.Lock()
	v.allocated[v.PathBase(name)] = v.allocated[v.PathBase(old)]
	v.mu.Unlock()
	f, err := v.FS.ReuseForWrite(old, name, category)
	return v.wrap(name, f, err)
}

// onVolume is a file that takes its room from the volume.
type onVolume struct {
	vfs.File
	volume *volume
	name   string
}

func (f *onVolume) Write(p []byte) (int, error) {
	if err := f.volume.take(len(p)); err != nil {
		return 0, err
	}
	return f.File.Write(p)
}

func (f *onVolume) Preallocate(offset, length int64) error {
	if err := f.volume.take(int(length)); err != nil {
		return err
	}
	f.volume.mu.Lock()
	defer f.volume.mu.Unlock()
	f.volume.allocated[f.name] = uint64(offset + length)
	return nil
}

// TestAVolumeThatFillsUp: a small volume is no use if the queue takes it for itself. When
// it is full new jobs are refused, those that are stored are confirmed, and that makes
// room, though some jobs stay.
func TestAVolumeThatFillsUp(t *testing.T) {
	t.Parallel() // it may wait for mergePause
	const jobBytes = 20_000
	disk := newVolume(64 << 20)
	q := pebble.New(storeDir, pebble.WithFS(disk))
	defer closeQueue(t, q)
	epoch := loadNew(t, q)
	next := 0
	store := func() error {
		id := fmt.Sprint("job ", next)
		request, err := workpull.NewStoreRequest(id, 0, payloadFor(id, jobBytes))
		if err != nil {
			t.Fatal(err)
		}
		_, err = q.Commit(within(t), epoch, workpull.NewWorkBatch([]workpull.StoreRequest{request}, []string{id}, nil))
		if err == nil {
			next++
		}
		return err
	}
	rounds := 3
	if testing.Short() {
		rounds = 2
	}
	for range rounds {
		first := next
		for uint64(next-first)*jobBytes < disk.size/4 {
			await.Until(t, "there is room for a quarter of the volume", store) // Pebble gives it back in its own time
		}
		var err error
		for err == nil {
			err = store()
		}
		if !errors.Is(err, workpull.ErrQueueFull) {
			t.Fatalf("store on a full volume: %v", err)
		}
		for n := first; n < next; n++ {
			if n%100 == 7 {
				continue // there are always some jobs that stay
			}
			if _, err := q.Commit(within(t), epoch, workpull.NewWorkBatch(nil, nil, []string{fmt.Sprint("job ", n)})); err != nil {
				t.Fatalf("confirm on a full volume: %v", err)
			}
		}
	}
}

func TestOnlyAShortMergeMayUseTheLastHalfOfTheReserve(t *testing.T) {
	t.Parallel()
	for jobBytes, want := range map[int]error{100: nil, 200_000: syscall.ENOSPC} {
		disk := newVolume(1 << 30)
		q := pebble.New(storeDir, pebble.WithFS(disk), pebble.WithReserve(16<<20), pebble.WithoutAutomaticMerges())
		epoch := loadNew(t, q)
		for n := range 20 {
			id := fmt.Sprint(n)
			request, err := workpull.NewStoreRequest(id, 0, payloadFor(id, jobBytes))
			require.NoError(t, err)
			commit(t, q, epoch, workpull.NewWorkBatch([]workpull.StoreRequest{request}, []string{id}, nil))
		}
		require.NoError(t, pebble.Flush(q))
		commit(t, q, epoch, workpull.NewWorkBatch(nil, nil, []string{"0", "19"}))
		require.NoError(t, pebble.Flush(q))
		disk.leave(t, 6<<20)
		require.ErrorIs(t, pebble.Merge(q), want, "jobs of %d bytes", jobBytes)
		closeQueue(t, q)
	}
}

// Pebble tries refused merges again and again. They must not keep it from freeing the volume.
func TestAVolumeWithoutRoomForMergesIsFreed(t *testing.T) {
	t.Parallel()
	const jobs, bytes = 200, 200_000
	for name, c := range map[string]struct {
		payload, result int
		stays           int // each job with a multiple of this number stays
	}{
		"swept results":                 {10, bytes, jobs},
		"swept results beside jobs":     {bytes / 4, bytes, 3},
		"finished jobs":                 {bytes, 0, jobs},
		"finished jobs, and a few stay": {bytes, 0, 10},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var skipped atomic.Int64
			disk := newVolume(1 << 30)
			q := pebble.New(storeDir, pebble.WithFS(disk), pebble.WithMemory(1<<20), pebble.WithReserve(16<<20), pebble.WithSweeps(forever),
				pebble.WithClock(func() time.Time { return time.Now().Add(time.Duration(skipped.Load())) }))
			defer closeQueue(t, q)
			epoch := loadNew(t, q)
			store := func(id string, size int) error {
				request, err := workpull.NewStoreRequest(id, 0, payloadFor(id, size))
				require.NoError(t, err)
				_, err = q.Commit(within(t), epoch, workpull.NewWorkBatch([]workpull.StoreRequest{request}, []string{id}, nil))
				return err
			}
			for n := range jobs {
				require.NoError(t, store(fmt.Sprint(n), c.payload))
			}
			for n := range jobs {
				if c.result > 0 && n == jobs-10 || c.result == 0 && n == 0 {
					require.NoError(t, pebble.Flush(q))
					disk.leave(t, 5<<20)
					skipped.Add(int64(time.Second)) // so that the queue looks at the volume
				}
				var result []workpull.Record
				if c.result > 0 {
					result = append(result, workpull.Record{Key: fmt.Sprint("result ", n), Value: payloadFor(fmt.Sprint(n), c.result).Value()})
				}
				if n%c.stays != 0 {
					commit(t, q, epoch, confirming(fmt.Sprint(n)).WithRecords(nil, result))
				}
			}
			commit(t, q, epoch, sweeping("result ", jobs))
			skipped.Add(int64(time.Hour))
			await.Until(t, "there is room again", func() error { return store("new", 10) })
		})
	}
}

// The node's disk lets every write succeed, so only the store can keep the limit. The large commits
// leave large logs, which must not keep the room of later jobs.
func TestAnEphemeralStoreStaysBelowItsLimit(t *testing.T) {
	t.Parallel()
	const limit, jobBytes = 32 << 20, 100_000
	node := newVolume(1 << 40)
	q := pebble.New(storeDir, pebble.WithFS(node), pebble.WithEphemeralLimit(limit))
	defer closeQueue(t, q)
	epoch := loadNew(t, q)
	next := 0
	var stored []string
	store := func(jobs int) error {
		var requests []workpull.StoreRequest
		var ids []string
		for n := range jobs {
			id := fmt.Sprint("job ", next+n)
			request, err := workpull.NewStoreRequest(id, 0, payloadFor(id, jobBytes))
			require.NoError(t, err)
			requests, ids = append(requests, request), append(ids, id)
		}
		_, err := q.Commit(within(t), epoch, workpull.NewWorkBatch(requests, ids, nil))
		if err == nil {
			next, stored = next+jobs, append(stored, ids...)
		}
		return err
	}
	for _, largest := range []int{200, 1} {
		for jobs := largest; jobs > 0; {
			require.Less(t, len(stored)*jobBytes, limit)
			if err := store(jobs); err != nil {
				require.ErrorIs(t, err, workpull.ErrQueueFull)
				jobs /= 2
			}
		}
		_, err := q.Commit(within(t), epoch, workpull.NewWorkBatch(nil, nil, stored))
		require.NoError(t, err)
		for stored = nil; len(stored)*jobBytes < limit/3; {
			await.Until(t, "there is room for a third of the limit", func() error { return store(1) })
		}
	}
	names, err := node.List(storeDir)
	require.NoError(t, err)
	for _, name := range names {
		if info, err := node.Stat(node.PathJoin(storeDir, name)); err == nil && strings.HasSuffix(name, ".log") {
			require.Less(t, info.Size(), int64(limit/10), name)
		}
	}
	node.mu.Lock()
	defer node.mu.Unlock()
	require.Less(t, node.peak, uint64(limit))
}

// Other pods can fill the node, so that the store has more than its share and no room for a merge.
func TestAnEphemeralStoreAboveItsShareEmptiesItself(t *testing.T) {
	t.Parallel()
	node := newVolume(1 << 40)
	q := pebble.New(storeDir, pebble.WithFS(node), pebble.WithEphemeralLimit(64<<20))
	epoch := loadNew(t, q)
	store := func(id string) error {
		request, err := workpull.NewStoreRequest(id, 0, payloadFor(id, 100_000))
		require.NoError(t, err)
		_, err = q.Commit(within(t), epoch, workpull.NewWorkBatch([]workpull.StoreRequest{request}, []string{id}, nil))
		return err
	}
	var ids []string
	for n := range 300 {
		ids = append(ids, fmt.Sprint("job ", n))
		require.NoError(t, store(ids[n]))
	}
	closeQueue(t, q)

	q = pebble.New(storeDir, pebble.WithFS(node), pebble.WithEphemeralLimit(16<<20))
	defer closeQueue(t, q)
	_, epoch, err := q.Load(within(t))
	require.NoError(t, err)
	require.ErrorIs(t, store("new"), workpull.ErrQueueFull)
	_, err = q.Commit(within(t), epoch, workpull.NewWorkBatch(nil, nil, ids))
	require.NoError(t, err)
	await.Until(t, "there is room again", func() error { return store("new") })
}

// Failures are not refused as new jobs are, so they could use up the reserve.
func TestFailuresAreShortenedBeforeTheyFillTheVolume(t *testing.T) {
	t.Parallel()
	const size = 16 << 20
	disk := newVolume(size)
	q := pebble.New(storeDir, pebble.WithFS(disk))
	defer closeQueue(t, q)
	epoch := loadNew(t, q)
	ids := make([]string, size/(32<<10))
	for n := range ids {
		ids[n] = fmt.Sprint("job ", n)
		request, err := workpull.NewStoreRequest(ids[n], uint64(n+1), payloadFor(ids[n], 20))
		require.NoError(t, err)
		_, err = q.Store(within(t), epoch, request)
		require.NoError(t, err)
	}
	kept := map[int]bool{}
	for _, id := range ids {
		failures := make([]workpull.FailedAttempt, 32)
		for n := range failures {
			for range 40 {
				failures[n].Reason += rand.Text()
			}
		}
		p, err := workpull.NewJobProgress(id, workpull.ProgressCounts{Attempt: 33}, failures, time.Time{}, workpull.FateDead)
		require.NoError(t, err)
		require.NoError(t, q.SaveProgress(within(t), epoch, []workpull.JobProgress{p}))
		rows, err := q.StoredProgress(within(t), []string{id})
		require.NoError(t, err)
		p, err = workpull.DecodeJobProgress(id, rows[id])
		require.NoError(t, err)
		stored := p.Failures()
		kept[len(stored)] = true
		require.Contains(t, stored[len(stored)-1].Reason, failures[31].Reason[:60])
	}
	require.Equal(t, map[int]bool{32: true, 1: true}, kept)
}

func TestTheVolumeTellsWhatIsFreeAboveTheReserve(t *testing.T) {
	var seconds atomic.Int64
	disk := newVolume(64 << 20)
	q := pebble.New(storeDir, pebble.WithFS(disk), pebble.WithReserve(8<<20), pebble.WithClock(func() time.Time { return time.Unix(seconds.Load(), 0) }))
	defer closeQueue(t, q)
	_, known := q.Volume()
	require.False(t, known)
	epoch := loadNew(t, q)
	first, known := q.Volume()
	require.True(t, known)
	require.EqualValues(t, 64<<20, first.Size)
	require.InDelta(t, 56<<20, first.Free, 1<<20)

	disk.leave(t, 5<<20)
	cached, _ := q.Volume()
	require.Equal(t, first, cached)
	seconds.Add(1)
	later, _ := q.Volume()
	require.InDelta(t, -3<<20, later.Free, 1<<16)

	disk.leave(t, 32<<20)
	seconds.Add(1)
	request, err := workpull.NewStoreRequest("job", 0, payloadFor("job", 100_000))
	require.NoError(t, err)
	commit(t, q, epoch, workpull.NewWorkBatch([]workpull.StoreRequest{request}, nil, nil), numbered("v", 0, 3, 100_000))
	require.NoError(t, pebble.Flush(q))
	seconds.Add(1)
	later, _ = q.Volume()
	require.InEpsilon(t, 100_000, later.Jobs, 0.1)
	require.InEpsilon(t, 300_000, later.Records, 0.1)
}
