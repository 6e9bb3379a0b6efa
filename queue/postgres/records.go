package postgres

import (
	"context"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/workpull"
)

var _ workpull.RecordWorkQueue = (*Queue)(nil)

// leastKey is the least key of a record. The row with the empty key has the flow's owner.
const leastKey = "\x00"

// Records implements workpull.RecordWorkQueue.
func (q *Queue) Records(ctx context.Context, from, to string) (page []workpull.Record, _ error) {
	const query = "SELECT key, value FROM workpull.records_1($1, $2, $3, $4, $5)"
	limit := int64(workpull.PayloadsLimit(ctx))
	err := q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return alone{conn}.query(ctx, func(rows pgx.Rows) error {
			var key, value []byte
			page = nil
			_, err := pgx.ForEachRow(rows, []any{&key, &value}, func() error {
				page = append(page, workpull.Record{Key: string(key), Value: value})
				return nil
			})
			return err
		}, query, q.address.flow, []byte(max(from, leastKey)), append([]byte{}, to...), workpull.MaxPage, limit)
	})
	if err != nil {
		return nil, q.failed("read records of", err)
	}
	return page, nil
}

// recordChanges is the arguments of a call of change_records_1.
type recordChanges struct {
	from, to, keys, values byteaArray
	limits                 []int32
	// replaces is set unless all changes are new records that are written once.
	replaces bool
}

// addRecords lays a batch's sweeps and records out after its jobs.
func (p *planned) addRecords(batch workpull.WorkBatch) {
	roomFor := func(bytes int) *recordChanges {
		s := p.roomFor(bytes)
		if s.records == nil {
			s.records = &recordChanges{}
		}
		return s.records
	}
	for _, s := range batch.Sweeps() {
		c := roomFor(len(s.From) + len(s.To))
		c.from, c.to = append(c.from, []byte(max(s.From, leastKey))), append(c.to, []byte(s.To))
		c.limits, c.replaces = append(c.limits, int32(min(max(s.Limit, 0), math.MaxInt32))), true
	}
	for _, r := range batch.Records() {
		if r.Value == nil { // which would be NULL
			r.Value = []byte{}
		}
		c := roomFor(len(r.Key) + len(r.Value))
		c.keys, c.values = append(c.keys, []byte(r.Key)), append(c.values, r.Value)
		c.replaces = c.replaces || !r.Once || len(r.Value) == 0
	}
}
