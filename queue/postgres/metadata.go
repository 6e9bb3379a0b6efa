package postgres

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/workpull"
)

// Result implements workpull.MetadataWorkQueue. The retention runs by the server's clock, and later commits
// delete expired results.
func (q *Queue) Result(ctx context.Context, messageID string) (value []byte, ok bool, err error) {
	key, _ := keyOf(messageID)
	err = q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return alone{conn}.QueryRow(ctx, "SELECT result FROM workpull.result_1($1, $2)", q.address.flow, key).Scan(&value)
	})
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return nil, false, nil
	case err != nil:
		return nil, false, q.failed("read a result of", err)
	case value == nil:
		return nil, false, workpull.ErrResultGone
	}
	return value, true, nil
}
