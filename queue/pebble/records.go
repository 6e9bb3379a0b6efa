package pebble

import (
	"bytes"
	"context"
	"fmt"

	"github.com/workpull/operator/workpull"
)

var _ workpull.RecordWorkQueue = (*Queue)(nil)

// Records implements workpull.RecordWorkQueue. It waits for no other operation. The first commit with a record raises
// the store to format 4. A refusable record needs room as a job does, and a dispensable one as a result does.
func (q *Queue) Records(ctx context.Context, from, to string) (page []workpull.Record, _ error) {
	s, err := q.use(ctx)
	if err == nil {
		page, err = read(ctx, s, func() (page []workpull.Record, _ error) {
			left := workpull.PayloadsLimit(ctx)
			err := s.eachRecord(from, to, func(key, value []byte) bool {
				page, left = append(page, workpull.Record{Key: string(key[1:]), Value: bytes.Clone(value)}), left-len(value)
				return left > 0 && len(page) < workpull.MaxPage
			})
			return page, err
		})
	}
	if err != nil {
		return nil, fmt.Errorf("read records from queue in %s: %w", q.dir, err)
	}
	return page, nil
}

// eachRecord calls with for the rows of the records in a range, until it returns false.
func (s *store) eachRecord(from, to string, with func(key, value []byte) (more bool)) error {
	if from >= to {
		return nil
	}
	return s.between(idKey(tagRecord, from), idKey(tagRecord, to), func(key, value []byte) (bool, error) { return with(key, value), nil })
}

// longSweep is the number of records from which a sweep removes them with one row. The next sweep of the range then
// need not pass a tombstone for each. Short sweeps do not, because many such rows slow down every read.
const longSweep = 256

// recordChanges is what a commit does to the records.
type recordChanges struct {
	swept   [][]string // the keys that each sweep removes, in order
	written []workpull.Record
	added   int // records, or below zero if there are fewer afterwards
	freed   int // bytes of the rows that are removed or replaced
}

func recordSize(r workpull.Record) int { return len(r.Key) + len(r.Value) }

// findRecords looks up the records that the commit removes or replaces.
func (c *change) findRecords(sweeps []workpull.Sweep) error {
	changes, swept := &c.records, map[string]bool{}
	for _, sweep := range sweeps {
		var keys []string
		if err := c.eachRecord(sweep.From, sweep.To, func(row, value []byte) bool {
			if len(keys) >= sweep.Limit {
				return false
			}
			key := string(row[1:])
			keys, swept[key] = append(keys, key), true
			changes.note(key, value)
			return true
		}); err != nil {
			return err
		}
		changes.swept = append(changes.swept, keys)
	}
	for _, r := range changes.written {
		if len(r.Value) > 0 {
			changes.added++
		}
		if swept[r.Key] {
			continue
		}
		if _, err := c.get(idKey(tagRecord, r.Key), func(value []byte) error {
			changes.note(r.Key, value)
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// note counts a stored record that goes.
func (r *recordChanges) note(key string, value []byte) {
	r.added, r.freed = r.added-1, r.freed+len(key)+len(value)
}

// writeRecords writes nothing unless a record changes.
func (c *change) writeRecords(w *writer) {
	if c.records.added == 0 && c.records.freed == 0 {
		return
	}
	c.tally = tally{records: c.tally.records + uint64(c.records.added), commits: c.tally.commits + 1}
	w.failed(w.batch.Set(keyTally, c.tally.encode(), nil))
	w.needs = recordFormat
	for _, keys := range c.records.swept {
		if len(keys) >= longSweep {
			w.failed(w.batch.DeleteRange(idKey(tagRecord, keys[0]), idKey(tagRecord, keys[len(keys)-1]+"\x00"), nil))
			continue
		}
		for _, key := range keys {
			w.removeRewritten(idKey(tagRecord, key))
		}
	}
	for _, r := range c.records.written {
		if len(r.Value) == 0 {
			w.removeRewritten(idKey(tagRecord, r.Key))
		} else {
			w.set(idKey(tagRecord, r.Key), r.Value)
		}
	}
}
