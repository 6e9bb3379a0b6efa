package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/workpull"
)

// SaveStarts implements workpull.RateLimitWorkQueue. It commits in a second round trip, so that a write which
// was given up cannot replace a later one.
func (q *Queue) SaveStarts(ctx context.Context, epoch workpull.QueueEpoch, starts []byte) error {
	const update = "UPDATE workpull.flows SET starts = $3 WHERE flow = $1 AND epoch = $2"
	err := q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return transact(ctx, conn, readCommitted, func(tx pgx.Tx) error {
			tag, err := tx.Exec(ctx, update, q.address.flow, number(epoch), starts)
			if err == nil && tag.RowsAffected() == 0 {
				return pgx.ErrNoRows
			}
			return err
		})
	})
	return q.failed("save the starts in", q.diagnose(ctx, epoch, startsError(err, epoch)))
}

// Starts implements workpull.RateLimitWorkQueue.
func (q *Queue) Starts(ctx context.Context, epoch workpull.QueueEpoch) (starts []byte, err error) {
	const query = "SELECT starts FROM workpull.flows WHERE flow = $1 AND epoch = $2"
	err = q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return alone{conn}.QueryRow(ctx, query, q.address.flow, number(epoch)).Scan(&starts)
	})
	return starts, q.failed("read the starts of", q.diagnose(ctx, epoch, startsError(err, epoch)))
}

// startsError returns the error of a statement on the starts as the contract has it.
func startsError(err error, epoch workpull.QueueEpoch) error {
	if errors.Is(err, pgx.ErrNoRows) {
		return fmt.Errorf("epoch %d is not the queue's: %w", epoch.Value(), workpull.ErrQueueFenced)
	}
	return err
}
