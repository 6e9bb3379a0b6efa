package pebble_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

func changing(records ...workpull.Record) workpull.WorkBatch {
	return workpull.WorkBatch{}.WithRecords(nil, records)
}

func writing(key, value string) workpull.WorkBatch {
	return changing(workpull.Record{Key: key, Value: []byte(value)})
}

func sweeping(prefix string, limit int) workpull.WorkBatch {
	return workpull.WorkBatch{}.WithRecords([]workpull.Sweep{{From: prefix, To: prefix + "\xff", Limit: limit}}, nil)
}

// numbered returns a batch of records that can hardly be compressed.
func numbered(prefix string, from, to, size int) workpull.WorkBatch {
	var records []workpull.Record
	for n := from; n < to; n++ {
		key := fmt.Sprintf("%s%06d", prefix, n)
		records = append(records, workpull.Record{Key: key, Value: payloadFor(key, size).Value()})
	}
	return changing(records...)
}

func recordsOf(t *testing.T, q *pebble.Queue) map[string]string {
	t.Helper()
	all := map[string]string{}
	for from := ""; ; {
		page, err := q.Records(within(t), from, "\xff")
		require.NoError(t, err)
		if len(page) == 0 {
			return all
		}
		for _, r := range page {
			all[r.Key], from = string(r.Value), r.Key+"\x00"
		}
	}
}

// recordsIn returns the records of a closed store.
func recordsIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	q := pebble.New(dir, small...)
	defer closeQueue(t, q)
	return recordsOf(t, q)
}

func TestOnlyAChangeOfARecordRaisesTheFormat(t *testing.T) {
	q := pebble.New(t.TempDir(), small...)
	defer closeQueue(t, q)
	epoch := loadNew(t, q)
	commit(t, q, epoch, storing(t, "job", ""), writing("absent", ""), sweeping("", 1))
	requireFormat(t, q, 1)
	require.Zero(t, rowsOf(t, q, 'y'))
	commit(t, q, epoch, writing("key", "value"))
	requireFormat(t, q, 4)
}

func TestAVolumeThatFillsUpRefusesTheGreaterNeedsFirst(t *testing.T) {
	var seconds atomic.Int64
	disk := newVolume(1 << 30)
	q := pebble.New(storeDir, pebble.WithFS(disk), pebble.WithReserve(16<<20), pebble.WithClock(func() time.Time { return time.Unix(seconds.Load(), 0) }))
	defer closeQueue(t, q)
	epoch := loadNew(t, q)
	for _, c := range []struct {
		free, bytes int
		most        workpull.Need
	}{
		{17 << 20, 1, workpull.NeedsJobRoom}, {13 << 20, 1, workpull.NeedsResultRoom}, {11 << 20, 1, workpull.NeedsLastRoom},
		{5 << 20, 2 << 20, workpull.NeedsNoRoom}, {3 << 20, 1, workpull.NeedsNoRoom},
	} {
		disk.leave(t, uint64(c.free))
		seconds.Add(1)
		for need := workpull.NeedsJobRoom; ; need-- {
			key := fmt.Sprint(c.free)
			_, err := q.Commit(within(t), epoch, changing(workpull.Record{Key: key, Value: make([]byte, c.bytes), Need: need}, workpull.Record{Key: key + " outcome", Value: []byte{1}}))
			if need == c.most {
				require.NoError(t, err)
				require.Len(t, recordsOf(t, q)[key], c.bytes)
				break
			}
			require.ErrorIs(t, err, workpull.ErrQueueFull, "%+v", c)
			require.NotContains(t, recordsOf(t, q), key+" outcome")
		}
	}
}

// No job finishes here, so only the removal of the records can make Pebble give their room back.
func TestSweptRecordsMakeRoomForJobs(t *testing.T) {
	t.Parallel()
	const size, count = 100_000, 170 // these and the reserve leave no room for the job
	q := pebble.New(storeDir, pebble.WithFS(newVolume(32<<20)))
	defer closeQueue(t, q)
	epoch := loadNew(t, q)
	for n := range count {
		commit(t, q, epoch, numbered("result ", n, n+1, size))
	}
	require.NoError(t, pebble.Flush(q))
	for range count {
		commit(t, q, epoch, sweeping("result ", 1))
	}
	request, err := workpull.NewStoreRequest("large", 0, payloadFor("large", 8<<20))
	require.NoError(t, err)
	await.Until(t, "there is room for the job", func() error {
		_, err := q.Commit(within(t), epoch, workpull.NewWorkBatch([]workpull.StoreRequest{request}, nil, nil))
		return err
	})
}

// One family of records is swept from its beginning, and another from its end. Each sweep begins where the last one has
// ended, and takes less than a table.
func TestSweptRecordsLeaveWithoutACopyOfTheOthers(t *testing.T) {
	t.Parallel()
	const size, count, step = 100_000, 120, 3
	for name, free := range map[string]uint64{"with ample room": 1 << 30, "without room for a merge": 3 << 20} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := newVolume(1 << 30)
			q := pebble.New(storeDir, pebble.WithFS(disk), pebble.WithMemory(4<<20), pebble.WithReserve(16<<20), pebble.WithSweeps(20*time.Millisecond))
			defer closeQueue(t, q)
			epoch := loadNew(t, q)
			for n := 0; n < count; n += step {
				commit(t, q, epoch, numbered("h", count-n-step, count-n, size), numbered("q", n, n+step, size), numbered("v", n, n+step, size))
			}
			require.NoError(t, pebble.Merge(q))
			disk.leave(t, free)
			before, _ := disk.GetDiskUsage(storeDir)
			merged := pebble.MergedBytes(q)
			sweep := func(prefix string, n int) workpull.Sweep {
				return workpull.Sweep{From: fmt.Sprintf("%s%06d", prefix, n), To: fmt.Sprintf("%s%06d", prefix, n+step), Limit: count}
			}
			for n := 0; n < count/2; n += step {
				commit(t, q, epoch, workpull.WorkBatch{}.WithRecords([]workpull.Sweep{sweep("h", count-n-step), sweep("v", n)}, nil))
			}
			await.True(t, "the room is back", func() bool {
				now, _ := disk.GetDiskUsage(storeDir)
				return now.UsedBytes < before.UsedBytes-count*size*3/4
			})
			require.Less(t, pebble.MergedBytes(q)-merged, uint64(count*size/2))
			require.Len(t, recordsOf(t, q), 2*count)
		})
	}
}

// Each sweep begins at the same key, and must not pass the rows of all earlier ones.
func TestASweepPassesFewRowsOfEarlierSweeps(t *testing.T) {
	t.Parallel()
	const all = 100_000
	q := pebble.New(t.TempDir())
	defer closeQueue(t, q)
	epoch := loadNew(t, q)
	commit(t, q, epoch, numbered("o", 0, all, 1))
	require.NoError(t, pebble.Merge(q))
	for range all / workpull.MaxPage {
		commit(t, q, epoch, sweeping("o", workpull.MaxPage))
	}
	steps, err := pebble.StepsToFirst(q, 'x')
	require.NoError(t, err)
	require.Less(t, steps, workpull.MaxPage)
	require.Len(t, recordsOf(t, q), all%workpull.MaxPage)
}

// withRecords returns a closed store whose records have changed both in its merged tables and in its log. An old log
// with earlier values lies beside them, as one does that Pebble keeps for reuse.
func withRecords(t *testing.T) (dir string, records map[string]string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "queue")
	q := pebble.New(dir, small...)
	epoch := loadNew(t, q)
	commit(t, q, epoch, writing("replaced", "old"), writing("removed", "old"), numbered("swept ", 0, 900, 10))
	early := contents(t, dir)
	require.NoError(t, pebble.Flush(q))
	commit(t, q, epoch, writing("replaced", "new"), writing("removed", ""), sweeping("swept ", 300))
	require.NoError(t, pebble.Merge(q))
	commit(t, q, epoch, sweeping("swept ", 300), sweeping("swept ", 10), numbered("swept ", 400, 401, 20), writing("logged", "x"))
	records = recordsOf(t, q)
	closeQueue(t, q)
	logs, err := filepath.Glob(filepath.Join(dir, "*.log"))
	require.NoError(t, err)
	for _, name := range logs[:len(logs)-1] {
		require.NoError(t, os.Remove(name))
	}
	for name, content := range early {
		if strings.HasSuffix(name, ".log") {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
		}
	}
	return dir, records
}

func TestASalvageHasTheLatestValueOfEachRecord(t *testing.T) {
	dir, records := withRecords(t)
	for range 2 { // the count is right in a salvaged store too
		require.NoError(t, os.Remove(filepath.Join(dir, "workpull-closed.json.gz")), "as after a crash")
		found, _ := salvaged(t, dir)
		require.Equal(t, records, recordsIn(t, dir))
		require.Zero(t, found.LostRecords)
	}
}

func TestASalvageCountsTheRecordsOfALostTable(t *testing.T) {
	for _, crashed := range []bool{false, true} {
		dir, records := withRecords(t)
		for name, content := range contents(t, dir) {
			if strings.HasSuffix(name, ".sst") && bytes.Contains(content, []byte(records["swept 000800"])) {
				require.NoError(t, os.Truncate(filepath.Join(dir, name), 10))
			}
		}
		if crashed {
			require.NoError(t, os.Remove(filepath.Join(dir, "workpull-closed.json.gz")))
		}
		found, _ := salvaged(t, dir)
		require.Equal(t, map[string]string{"logged": "x", "replaced": "new", "swept 000400": records["swept 000400"]}, recordsIn(t, dir))
		require.Equal(t, len(records)-3, found.LostRecords)
	}
}
