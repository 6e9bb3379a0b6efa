package memory

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/workpull/operator/workpull"
)

var _ workpull.RecordWorkQueue = (*Queue)(nil)

// Records implements workpull.RecordWorkQueue. It looks at every record of the store.
func (q *Queue) Records(ctx context.Context, from, to string) (page []workpull.Record, _ error) {
	s, err := q.lock(ctx)
	if err != nil {
		return nil, fmt.Errorf("read records from queue %q: %w", q.name, err)
	}
	defer s.Unlock()
	left := workpull.PayloadsLimit(ctx)
	for _, key := range s.firstKeys(from, to, workpull.MaxPage) {
		page = append(page, workpull.Record{Key: key, Value: bytes.Clone(s.records[key])})
		if left -= len(s.records[key]); left <= 0 {
			break
		}
	}
	return page, nil
}

func (s *store) firstKeys(from, to string, limit int) (keys []string) {
	for key := range s.records {
		if from <= key && key < to {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys[:min(limit, len(keys))]
}

func (s *store) changeRecords(batch workpull.WorkBatch) {
	for _, sweep := range batch.Sweeps() {
		for _, key := range s.firstKeys(sweep.From, sweep.To, sweep.Limit) {
			delete(s.records, key)
		}
	}
	for _, r := range batch.Records() {
		if s.records[r.Key] = r.Value; len(r.Value) == 0 {
			delete(s.records, r.Key)
		}
	}
}
