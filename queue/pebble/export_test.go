package pebble

import (
	"context"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Upgrade is a step to the next format.
type Upgrade = func(r pebble.Reader, b *pebble.Batch) error

// WithFS keeps the store on another file system.
func WithFS(fs vfs.FS) Option { return func(s *settings) { s.fs = fs } }

// WithClock sets the wall time.
func WithClock(now func() time.Time) Option { return func(s *settings) { s.now = now } }

// WithPatience sets how long a Close waits.
func WithPatience(d time.Duration) Option { return func(s *settings) { s.patience = d } }

// WithSweeps sets how often expired results are removed.
func WithSweeps(interval time.Duration) Option { return func(s *settings) { s.sweeps = interval } }

// WithoutAutomaticMerges lets Pebble merge tables only when it is asked to.
func WithoutAutomaticMerges() Option { return func(s *settings) { s.noMerges = true } }

// WithPage sets how much of the payloads a Load returns, in bytes.
func WithPage(bytes int) Option { return func(s *settings) { s.page = bytes } }

// WithFormat makes another format the current one.
func WithFormat(number uint64, steps map[uint64]Upgrade) Option {
	return func(s *settings) {
		s.format = &format{number: number, steps: map[uint64]upgrade{}}
		for from, step := range steps {
			s.format.steps[from] = step
		}
	}
}

// Rows counts the rows of a tag that the queue's open store has.
func Rows(q *Queue, tag byte) (n int, err error) {
	err = q.store.each(tag, nil, func([]byte, []byte) (bool, error) {
		n++
		return true, nil
	})
	return n, err
}

// Format reads the format number of the queue's open store from its row.
func Format(q *Queue) (n uint64, err error) {
	err = q.store.must(keyFormat, func(v []byte) (err error) {
		n, err = decodeSequence(v)
		return err
	})
	return n, err
}

// Flush writes the memtables of the queue's open store to tables, and waits for that.
func Flush(q *Queue) error { return q.store.db.Flush() }

// Merge merges all tables of the queue's open store, and waits for that.
func Merge(q *Queue) error {
	return q.store.db.Compact(context.Background(), []byte{0}, []byte{0xff}, false)
}

// MergedBytes returns how many bytes the merges of the queue's open store have written.
func MergedBytes(q *Queue) uint64 { return q.store.db.Metrics().Total().TableBytesCompacted }

// StepsToFirst returns how many rows Pebble passes to find the first of a tag.
func StepsToFirst(q *Queue, tag byte) (int, error) {
	rows, err := q.store.db.NewIter(&pebble.IterOptions{LowerBound: []byte{tag}, UpperBound: after(tag)})
	if err != nil {
		return 0, err
	}
	rows.First()
	return int(rows.Stats().InternalStats.PointCount), rows.Close()
}

// Break breaks the queue's open store.
func Break(q *Queue, err error) { _ = q.store.disk.freeze("test", err) }

// Current is the number of the current format.
var Current = current.number

// LogEnd returns where the records of a log end.
func LogEnd(path string, content []byte) int {
	number, _ := strconv.ParseUint(strings.TrimSuffix(filepath.Base(path), ".log"), 10, 32)
	return eachRecord(content, 0, uint32(number), nil)
}
