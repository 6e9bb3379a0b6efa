package pebble

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/workpull/operator/workpull"
)

var _ workpull.RecordWorkQueue = (*Queue)(nil)

// Records implements workpull.RecordWorkQueue. It waits for no other operation. The first commit with a record raises
// the store to format 4.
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

// A sweep removes its records with one row if they are at least longSweep, or have largeSweep bytes. The next sweep of the
// range then need not pass a tombstone for each, and Pebble removes the tables that the row covers without a merge.
// Other sweeps do not, because many such rows slow down every read.
const longSweep, largeSweep = 256, 256 << 10

// recordChanges is what a commit does to the records.
type recordChanges struct {
	swept   []string   // the keys that short sweeps remove
	cleared []keyRange // the rows that the others remove
	written []workpull.Record
	added   int // records, or below zero if there are fewer afterwards
	freed   freedRecords
}

// keyRange has the keys from one up to before another.
type keyRange struct{ from, to string }

// family returns the range of the rows that share tables with one. These have its tag. Records also have the first byte
// of its key, because each kind of record is written and removed in its own order.
func family(row []byte) keyRange {
	switch {
	case row[0] != tagRecord || len(row) == 1:
		return keyRange{string(row[:1]), string(after(row[0]))}
	case row[1] == 0xff:
		return keyRange{string(row[:2]), string(after(tagRecord))}
	}
	return keyRange{string(row[:2]), string([]byte{tagRecord, row[1] + 1})}
}

func recordSize(r workpull.Record) int { return len(r.Key) + len(r.Value) }

// findRecords looks up the records that the commit removes or replaces. It has to read them, because the tally counts them.
func (c *change) findRecords(sweeps []workpull.Sweep) error {
	changes, swept := &c.records, map[string]bool{}
	for _, sweep := range sweeps {
		if sweep.Limit <= 0 {
			continue
		}
		var keys []string
		size := 0
		if err := c.eachRecord(sweep.From, sweep.To, func(row, value []byte) bool {
			key := string(row[1:])
			keys, swept[key], size = append(keys, key), true, size+len(value)
			changes.note(key, value)
			return len(keys) < sweep.Limit
		}); err != nil {
			return err
		}
		if len(keys) < longSweep && size < largeSweep {
			changes.swept = append(changes.swept, keys...)
			continue
		}
		cleared, err := c.widen(idKey(tagRecord, keys[0]), idKey(tagRecord, keys[len(keys)-1]))
		if err != nil {
			return err
		}
		changes.cleared, changes.freed.cleared = append(changes.cleared, cleared), changes.freed.cleared+uint64(size)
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

// widen returns the widest range within their families that has no rows but those from first to last. It includes what
// earlier sweeps have removed next to them, so that it covers the tables that those have emptied in part.
func (s *store) widen(first, last []byte) (keyRange, error) {
	r := keyRange{family(first).from, family(last).to}
	rows, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte(r.from), UpperBound: []byte(r.to)})
	if err != nil {
		return r, fmt.Errorf("read: %w", corrupt(err))
	}
	if rows.SeekLT(first) {
		r.from = string(rows.Key()) + "\x00"
	}
	if err = rows.Error(); rows.SeekGE(append(last, 0)) {
		r.to = string(rows.Key())
	}
	if err = errors.Join(err, rows.Close()); err != nil {
		return r, fmt.Errorf("read: %w", corrupt(err))
	}
	return r, nil
}

// note counts a stored record that goes.
func (r *recordChanges) note(key string, value []byte) {
	row := string(idKey(tagRecord, key))
	r.added--
	r.freed.add(freedRange{keyRange{row, row + "\x00"}, uint64(len(key) + len(value))})
}

// writeRecords writes nothing unless a record changes.
func (c *change) writeRecords(w *writer) {
	if c.records.added == 0 && len(c.records.freed.ranges) == 0 {
		return
	}
	c.tally = tally{records: c.tally.records + uint64(c.records.added), commits: c.tally.commits + 1}
	w.failed(w.batch.Set(keyTally, c.tally.encode(), nil))
	w.needs = recordFormat
	for _, r := range c.records.cleared {
		w.failed(w.batch.DeleteRange([]byte(r.from), []byte(r.to), nil))
	}
	for _, key := range c.records.swept {
		w.removeRewritten(idKey(tagRecord, key))
	}
	for _, r := range c.records.written {
		if len(r.Value) == 0 {
			w.removeRewritten(idKey(tagRecord, r.Key))
		} else {
			w.set(idKey(tagRecord, r.Key), r.Value)
		}
	}
}
