package postgres

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

// ErrRestoring means that a queue leaves its database alone, because a dump may be being restored. The schema is
// incomplete, or has been gone for less than five minutes.
var ErrRestoring = errors.New("waiting for a restore of the database")

// restoreWait is how long a writer leaves a database empty that has had its flow.
const restoreWait = 5 * time.Minute

// schemaState is how much of the schema workpull a database has.
type schemaState int

const (
	schemaAbsent schemaState = iota
	// schemaPartial is a schema that pg_restore is filling. It creates the primary keys after all rows, and a
	// migration creates them with the tables.
	schemaPartial
	schemaComplete
)

// schemaStateSQL reads whether the schema is begun, and whether it is complete. Before version 8, it has four tables.
const schemaStateSQL = `
	SELECT count(c.oid) > 0 OR EXISTS (SELECT FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace WHERE n.nspname = 'workpull' AND p.proname = 'load_1'),
		count(i.indrelid) = greatest(count(c.oid), 4)
	FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN pg_index i ON i.indrelid = c.oid AND i.indisprimary
	WHERE n.nspname = 'workpull' AND c.relname IN ('migrations', 'flows', 'jobs', 'completed', 'records')`

func readSchemaState(ctx context.Context, conn querier) (schemaState, error) {
	var begun, complete bool
	switch err := conn.QueryRow(ctx, schemaStateSQL).Scan(&begun, &complete); {
	case err != nil || !begun:
		return schemaAbsent, err
	case !complete:
		return schemaPartial, nil
	}
	return schemaComplete, nil
}

// restoreGuard keeps a writer out of a database that is being restored. Tables or a flow that the writer created
// would take the place of the dump's, and its flow could get the number, and so the jobs, of another.
type restoreGuard struct {
	mu         sync.Mutex
	emptySince time.Time // zero unless the schema was absent at the last look
}

// check returns ErrRestoring unless the writer may use or create the schema. hadFlow is whether the writer has
// ever seen its flow.
func (g *restoreGuard) check(found schemaState, hadFlow bool, now time.Time) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if found != schemaAbsent || !hadFlow {
		g.emptySince = time.Time{}
	} else if g.emptySince.IsZero() {
		g.emptySince = now
	}
	switch end := g.emptySince.Add(restoreWait); {
	case found == schemaPartial:
		return fmt.Errorf("%w: the schema workpull lacks tables or primary keys; let the restore finish, or repeat it if it has failed", ErrRestoring)
	case now.Before(end):
		return fmt.Errorf("%w: the schema workpull is gone, and is created again at %s; restore a dump until then, or restart the producer to begin with an empty queue",
			ErrRestoring, end.UTC().Format(time.RFC3339))
	}
	return nil
}

// reset notes that the schema is there.
func (g *restoreGuard) reset() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.emptySince = time.Time{}
}

// checkRestore returns ErrRestoring while the queue has to leave the database alone.
func (q *Queue) checkRestore(ctx context.Context, conn *pgx.Conn) error {
	found, err := readSchemaState(ctx, alone{conn})
	if err != nil {
		return err
	}
	mark := q.watermark()
	return mark.restore.check(found, mark.furthest().epoch != 0, time.Now())
}
