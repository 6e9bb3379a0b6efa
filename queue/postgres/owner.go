package postgres

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// ErrOtherOwner means that a flow is not loaded, because it belongs to a writer with another [Owner].
var ErrOtherOwner = errors.New("it belongs to another installation with the same names")

// Owner returns what tells this installation from others that use the same database and the same name for a flow, such as
// the UID of a Kubernetes namespace. Each load calls it.
type Owner func(context.Context) (string, error)

// WithOwner makes a load claim a flow that has no owner, and fail with [ErrOtherOwner] for one that has another. A flow
// that is renamed has no owner. A queue without this option neither checks nor changes the owner.
func WithOwner(owner Owner) Option { return func(q *Queue) { q.owner = owner } }

// ownerID returns "" for a queue without an owner.
func (q *Queue) ownerID(ctx context.Context) (string, error) {
	if q.owner == nil {
		return "", nil
	}
	return q.owner(ctx)
}

// checkOwner returns ErrOtherOwner if a flow has another owner, and reports whether it has none that should be stored.
// The flow's record with the empty key has the flow's name, a NUL and the owner.
func checkOwner(ctx context.Context, tx pgx.Tx, flow, owner string) (vacant bool, _ error) {
	if owner == "" {
		return false, nil
	}
	const query = "SELECT (SELECT value FROM workpull.records WHERE flow = (SELECT number FROM workpull.flows WHERE flow = $1) AND key = '')"
	var value []byte
	if err := tx.QueryRow(ctx, query, flow).Scan(&value); err != nil {
		return false, fmt.Errorf("read the owner: %w", err)
	}
	stored, claimed := strings.CutPrefix(string(value), flow+"\x00")
	if claimed && stored != owner {
		return false, fmt.Errorf(`%w (%.64s, and this is %.64s); use another name or database, or follow "Give a queue to another cluster" in docs/operate/queues.md`,
			ErrOtherOwner, stored, owner)
	}
	return !claimed, nil
}

// claim makes a writer the owner of a flow that it has locked, unless that has one.
func claim(ctx context.Context, tx pgx.Tx, flow, owner string) error {
	vacant, err := checkOwner(ctx, tx, flow, owner)
	if !vacant {
		return err
	}
	const store = `
		INSERT INTO workpull.records (flow, key, value) SELECT number, '', $2 FROM workpull.flows WHERE flow = $1
		ON CONFLICT (flow, key) DO UPDATE SET value = excluded.value`
	if _, err := tx.Exec(ctx, store, flow, []byte(flow+"\x00"+owner)); err != nil {
		return fmt.Errorf("store the owner: %w", err)
	}
	return nil
}
