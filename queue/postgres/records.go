package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/workpull"
)

var _ workpull.RecordWorkQueue = (*Queue)(nil)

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
		}, query, q.address.flow, append([]byte{}, from...), append([]byte{}, to...), workpull.MaxPage, limit)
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
}

// recordChangesOf returns nil for a batch that changes no record.
func recordChangesOf(batch workpull.WorkBatch) *recordChanges {
	sweeps, records := batch.Sweeps(), batch.Records()
	if len(sweeps)+len(records) == 0 {
		return nil
	}
	c := &recordChanges{}
	for _, s := range sweeps {
		c.from, c.to, c.limits = append(c.from, []byte(s.From)), append(c.to, []byte(s.To)), append(c.limits, int32(s.Limit))
	}
	for _, r := range records {
		if r.Value == nil { // which would be NULL
			r.Value = []byte{}
		}
		c.keys, c.values = append(c.keys, []byte(r.Key)), append(c.values, r.Value)
	}
	return c
}

func (c *recordChanges) execute(ctx context.Context, tx pgx.Tx, flow string) error {
	if c == nil {
		return nil
	}
	_, err := tx.Exec(ctx, "SELECT workpull.change_records_1($1, $2, $3, $4, $5, $6)", flow, c.from, c.to, c.limits, c.keys, c.values)
	return err
}
