package workpull

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"
	"unsafe"
)

// ProgressRows collects the answer of FailureWorkQueue.StoredProgress. A search reads the progress of every dead job, so
// the controller uses the memory of one answer again for the next.
type ProgressRows struct {
	byID map[string][]byte
	data []byte
	done atomic.Bool
}

type progressRowsKey struct{}

// NewProgressRows returns an empty answer. The context must be that of StoredProgress.
func NewProgressRows(ctx context.Context) *ProgressRows {
	if offer, ok := ctx.Value(progressRowsKey{}).(*atomic.Pointer[ProgressRows]); ok {
		if r := offer.Swap(nil); r != nil { // a queue may join the answers of several others
			return r
		}
	}
	return emptyProgressRows()
}

func emptyProgressRows() *ProgressRows { return &ProgressRows{byID: map[string][]byte{}} }

// Add adds a copy of a job's progress.
func (r *ProgressRows) Add(messageID string, progress []byte) {
	r.data = append(r.data, progress...)
	r.byID[messageID] = slices.Clip(r.data[len(r.data)-len(progress):])
}

// Done returns the answer. Add must not be called afterwards.
func (r *ProgressRows) Done() map[string][]byte {
	defer r.done.Store(true)
	return r.byID
}

var spareProgressRows = sync.Pool{New: func() any { return emptyProgressRows() }}

// progressPage is how many jobs' progress is read at once. Each can have 32 reasons of 1 KiB.
const progressPage = 128

// readProgress calls with for the index and the stored progress of each job. A row is valid only during that call.
func (q queueClient) readProgress(ctx context.Context, ids []string, with func(i int, row progressRow) error) error {
	for first := 0; first < len(ids); first += progressPage {
		page := ids[first:min(len(ids), first+progressPage)]
		if err := q.readProgressPage(ctx, page, func(i int, row progressRow) error { return with(first+i, row) }); err != nil {
			return err
		}
	}
	return nil
}

func (q queueClient) readProgressPage(ctx context.Context, ids []string, with func(i int, row progressRow) error) error {
	spare, offer := spareProgressRows.Get().(*ProgressRows), new(atomic.Pointer[ProgressRows])
	offer.Store(spare)
	ctx, cancel := context.WithCancel(context.WithValue(ctx, progressRowsKey{}, offer))
	defer cancel()
	rows, err := q.store.StoredProgress(ctx, ids)
	if err != nil {
		return err
	}
	for i, id := range ids {
		if err := with(i, rows[id]); err != nil {
			return fmt.Errorf("progress of job %q: %w", id, err)
		}
	}
	if cancel(); offer.Swap(nil) != nil || spare.done.Swap(false) { // otherwise a read that was given up may still write to it
		clear(spare.byID)
		spare.data = spare.data[:0]
		spareProgressRows.Put(spare)
	}
	return nil
}

// progressRow is the result of JobProgress.MarshalJSON, or nil if the queue has no progress.
type progressRow []byte

func (row progressRow) decode() (stored progressValues, err error) {
	if row != nil {
		err = json.Unmarshal(row, &stored)
	}
	return stored, err
}

// rowSummary is what a search needs of a job's progress.
type rowSummary struct {
	attempt int
	dead    bool
	failed  time.Time // the time of the last failure
	reason  []byte    // of the last failure, with the escapes of JSON
}

// summary reports false if the row has no failure, or is spelled in another way than MarshalJSON spells it. It
// allocates nothing, and skips the earlier failures. No string can contain the texts with quotes that it looks for.
func (row progressRow) summary() (s rowSummary, ok bool) {
	const attemptField, timeField = `{"attempt":`, `,"time":"`
	from, to := bytes.LastIndex(row, []byte(timeField)), bytes.LastIndex(row, []byte(`"}]`))
	if from < 0 || to < from+len(timeField) || !bytes.HasPrefix(row, []byte(attemptField)) {
		return s, false
	}
	attempt, _, _ := bytes.Cut(row[len(attemptField):], []byte(","))
	failed, reason, _ := bytes.Cut(row[from+len(timeField):to], []byte(`","reason":"`))
	s.reason, s.dead = reason, bytes.Contains(row[to:], []byte(`"fate":"`+FateDead+`"`))
	var err error
	s.attempt, err = strconv.Atoi(view(attempt))
	return s, err == nil && s.failed.UnmarshalText(failed) == nil
}

// appendReason appends the reason without escapes. It reports false for an escape that MarshalJSON does not write.
func (s *rowSummary) appendReason(to []byte) (_ []byte, ok bool) {
	for rest := view(s.reason); ; {
		plain := strings.IndexByte(rest, '\\')
		if plain < 0 {
			return append(to, rest...), true
		}
		r, _, tail, err := strconv.UnquoteChar(rest[plain:], '"')
		if err != nil {
			return to, false
		}
		to, rest = utf8.AppendRune(append(to, rest[:plain]...), r), tail
	}
}

// view returns bytes as a string without a copy. They must not change while the string is in use.
func view(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }
