package pebble

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/workpull/operator/workpull"
)

var _ workpull.RecordWorkQueue = (*Queue)(nil)

// Records implements workpull.RecordWorkQueue. It waits for no other operation. The first commit with a record raises
// the store to format 4. A dispensable record is left out if less than three quarters of the reserve are free.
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

// addRecords takes a batch's changes of records into the commit.
func (c *change) addRecords(batch workpull.WorkBatch) error {
	for _, sweep := range batch.Sweeps() {
		left := sweep.Limit
		if err := c.eachRecord(sweep.From, sweep.To, func(key, _ []byte) bool {
			if left--; left >= 0 {
				c.records = append(c.records, workpull.Record{Key: string(key[1:])})
			}
			return left > 0
		}); err != nil {
			return err
		}
	}
	c.records = append(c.records, batch.Records()...)
	return nil
}

// fitRecords leaves out the dispensable records for which the volume has no room, as fitResults does with results.
func (c *change) fitRecords() error {
	if len(c.records) == 0 {
		return nil
	}
	for _, r := range c.records {
		c.free.written += uint64(len(r.Key) + len(r.Value))
	}
	if err := c.store.look(); err != nil {
		return err
	}
	before, needed := len(c.records), c.free.reserve-c.free.reserve/4+uint64(c.bytes)
	c.records = slices.DeleteFunc(c.records, func(r workpull.Record) bool {
		if r.Dispensable && needed+uint64(len(r.Value)) > c.free.left {
			return true
		}
		needed += uint64(len(r.Value))
		return false
	})
	if lost := before - len(c.records); lost > 0 {
		c.reportLost(lost)
	}
	return nil
}

func (c *change) writeRecords(w *writer) {
	for _, r := range c.records {
		if len(r.Value) == 0 {
			w.removeRewritten(idKey(tagRecord, r.Key))
		} else {
			w.set(idKey(tagRecord, r.Key), r.Value)
			w.needs = recordFormat
		}
	}
}
