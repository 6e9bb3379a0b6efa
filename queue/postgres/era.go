package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/workpull"
)

// An era is a range of epochs within which the database has lost no write. A load that notices a loss or a restore skips
// to the next era. So the epoch itself tells every later producer which of the workers' outcomes belong to a lost history.
const eraLength = 1_000_000

// firstOfEra returns the first epoch of the era that an epoch is in. It is the zero value for the first era.
func firstOfEra(epoch int64) workpull.QueueEpoch {
	first, _ := workpull.NewQueueEpoch(uint64(epoch - epoch%eraLength)) // it refuses only zero
	return first
}

// raiseSQL raises a flow's epoch to $2 and its cursor to $3. If $4 is set, the epoch goes on to the next multiple of $5.
const raiseSQL = `
	UPDATE workpull.flows SET cursor = greatest(cursor, $3),
		epoch = CASE WHEN $4 THEN (greatest(epoch, $2) / $5 + 1) * $5 ELSE greatest(epoch, $2) END
	WHERE flow = $1`

// restoredSQL reports whether a flow comes from a dump, and has not been written since. A producer that starts after the
// restore has no watermark that would tell it. The restore of a dump adds a table's primary key after its rows, or in
// their transaction. Otherwise the key is the older one.
const restoredSQL = `
	SELECT EXISTS (
		SELECT FROM workpull.flows f
		JOIN pg_catalog.pg_constraint k ON k.conrelid = f.tableoid AND k.contype = 'p'
		LEFT JOIN LATERAL (SELECT age(c.xmin) FROM workpull.completed c WHERE c.flow = f.number ORDER BY c.last DESC LIMIT 1) c ON true
		WHERE f.flow = $1 AND f.epoch > 0 AND age(k.xmin) BETWEEN 0 AND least(age(f.xmin), c.age))`

// noteRestore makes the next load begin an era if restoredSQL says so.
func (w *Watermark) noteRestore(ctx context.Context, tx pgx.Tx, flow string) error {
	var restored bool
	if err := tx.QueryRow(ctx, restoredSQL, flow).Scan(&restored); err != nil {
		return fmt.Errorf("look for the signs of a restore: %w", err)
	}
	if restored {
		w.restored.Store(true)
	}
	return nil
}
