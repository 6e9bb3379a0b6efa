package workpull

import (
	"context"
	"encoding/binary"
	"math"
	"slices"
	"sync/atomic"
	"time"
)

// The result of a tagged job is stored once, in its set. A set that no join can read any more goes at once, but its
// results stay for their retention. A leftover record says when to sweep them.

// leftoverPage bounds the leftovers that one commit sweeps, and leftoverResults about their results.
const leftoverPage, leftoverResults = 256, 1024

// leftoverKeyBytes is the length of a leftover's key without the beginning of its results' keys.
const leftoverKeyBytes = 17

// leftovers knows when the next leftover is due.
type leftovers struct {
	next atomic.Int64 // in nanoseconds since 1970; the queue has no earlier one
}

func (l *leftovers) due() bool { return l.next.Load() <= time.Now().UnixNano() }

func (l *leftovers) load(ctx context.Context, queue RecordWorkQueue) error {
	page, _, err := readRecords(ctx, queue, leftoverRecord, leftoverRecord+"\xff", 1)
	if len(page) == 0 {
		l.next.Store(math.MaxInt64)
	}
	return err
}

// sweepResults removes some results of a set, once the last of them has expired. The number tells the calls for a set apart.
func (w *recordWriter) sweepResults(prefix string, results int, last int64, number int) {
	due := last + int64(w.retention)
	if due <= time.Now().UnixNano() {
		w.sweeps = append(w.sweeps, Sweep{prefix, prefix + "\xff", results})
		return
	}
	key := withNumber(withNumber(leftoverRecord, uint64(due)), uint64(number)) + prefix
	w.add(Record{Key: key, Value: binary.AppendUvarint(nil, uint64(results))}, nil)
	w.leftoversDue = append(w.leftoversDue, due)
}

// sweep adds the sweeps of the leftovers that are due to a commit, and returns when the next one is due after that commit.
func (l *leftovers) sweep(ctx context.Context, queue RecordWorkQueue, w *recordWriter) (next int64, _ error) {
	next = slices.Min(append(w.leftoversDue, math.MaxInt64))
	if !l.due() {
		return min(next, l.next.Load()), nil
	}
	page, more, err := readRecords(ctx, queue, withNumber(leftoverRecord, uint64(l.next.Load())), leftoverRecord+"\xff", leftoverPage)
	now, left := time.Now().UnixNano(), leftoverResults
	for i, r := range page {
		if len(r.Key) <= leftoverKeyBytes {
			return 0, unreadable(r, errShortKey)
		}
		due, prefix := int64(lastNumber(r.Key[:leftoverKeyBytes-8])), r.Key[leftoverKeyBytes:]
		if due > now || left <= 0 || more && i == len(page)-1 || slices.ContainsFunc(w.sweeps, func(s Sweep) bool { return s.From == prefix }) {
			return min(next, due), nil
		}
		results, _ := binary.Uvarint(r.Value)
		w.sweeps, left = append(w.sweeps, Sweep{prefix, prefix + "\xff", int(results)}), left-int(results)
		w.remove(r.Key)
	}
	return next, err
}
