package memory

import (
	"context"
	"fmt"
	"math"
	"strings"

	"github.com/tidwall/btree"

	"github.com/workpull/operator/workpull"
)

// Records implements workpull.RecordWorkQueue.
func (q *Queue) Records(ctx context.Context, from, to string) (page []workpull.Record, _ error) {
	s, err := q.lock(ctx)
	if err != nil {
		return nil, fmt.Errorf("read records from queue %q: %w", q.name, err)
	}
	defer s.Unlock()
	for _, r := range s.records.first(from, to, workpull.MaxPage, workpull.PayloadsLimit(ctx)) {
		page = append(page, workpull.Record{Key: strings.Clone(r.key()), Value: []byte(r.value())})
	}
	return page, nil
}

// record is the length of a key in two bytes, the key and its value. Most records are so short that separate
// allocations would double their memory.
type record string

func newRecord(key string, value []byte) record {
	return record(string([]byte{byte(len(key) >> 8), byte(len(key))}) + key + string(value))
}

func (r record) valueAt() int { return 2 + int(r[0])<<8 + int(r[1]) }

func (r record) key() string { return string(r[2:r.valueAt()]) }

func (r record) value() string { return string(r[r.valueAt():]) }

// records are in the order of their keys.
type records struct{ tree *btree.BTreeG[record] }

func newRecords() records {
	return records{btree.NewBTreeGOptions(func(a, b record) bool { return a.key() < b.key() }, btree.Options{NoLocks: true})}
}

// first returns at most limit records of a range, up to the one at which their values reach some bytes.
func (all records) first(from, to string, limit, bytes int) (found []record) {
	all.tree.Ascend(newRecord(from, nil), func(r record) bool {
		if r.key() >= to || len(found) >= limit {
			return false
		}
		found, bytes = append(found, r), bytes-len(r.value())
		return bytes > 0
	})
	return found
}

func (all records) change(batch workpull.WorkBatch) {
	for _, sweep := range batch.Sweeps() {
		for _, r := range all.first(sweep.From, sweep.To, sweep.Limit, math.MaxInt) {
			all.tree.Delete(r)
		}
	}
	for _, r := range batch.Records() {
		if len(r.Value) == 0 {
			all.tree.Delete(newRecord(r.Key, nil))
		} else {
			all.tree.Set(newRecord(r.Key, r.Value))
		}
	}
}
