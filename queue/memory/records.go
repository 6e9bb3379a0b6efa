package memory

import (
	"bytes"
	"context"
	"fmt"

	"github.com/workpull/operator/workpull"
)

var _ workpull.RecordWorkQueue = (*Queue)(nil)

// Records implements workpull.RecordWorkQueue.
func (q *Queue) Records(ctx context.Context, from, to string) (page []workpull.Record, _ error) {
	s, err := q.lock(ctx)
	if err != nil {
		return nil, fmt.Errorf("read records from queue %q: %w", q.name, err)
	}
	defer s.Unlock()
	left := workpull.PayloadsLimit(ctx)
	for _, r := range s.firstRecords(from, to, workpull.MaxPage) {
		page = append(page, workpull.Record{Key: r.Key, Value: bytes.Clone(r.Value)})
		if left -= len(r.Value); left <= 0 {
			break
		}
	}
	return page, nil
}

func (s *store) firstRecords(from, to string, limit int) (records []workpull.Record) {
	s.records.Ascend(from, func(key string, value []byte) bool {
		if key >= to || len(records) >= limit {
			return false
		}
		records = append(records, workpull.Record{Key: key, Value: value})
		return true
	})
	return records
}

func (s *store) changeRecords(batch workpull.WorkBatch) {
	for _, sweep := range batch.Sweeps() {
		for _, r := range s.firstRecords(sweep.From, sweep.To, sweep.Limit) {
			s.records.Delete(r.Key)
		}
	}
	for _, r := range batch.Records() {
		if len(r.Value) == 0 {
			s.records.Delete(r.Key)
		} else {
			s.records.Set(r.Key, r.Value)
		}
	}
}
