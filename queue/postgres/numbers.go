package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// ErrSharedNumber means that several flows have the same number, by which jobs refer to their flow. None of them can be
// loaded until their jobs are separated. The other flows of the database are not affected.
var ErrSharedNumber = errors.New("their jobs are mixed")

// anyFlow makes checkNumber check all flows. No flow has this name.
const anyFlow = ""

// checkNumber returns ErrSharedNumber if another flow has the number of this one.
func checkNumber(ctx context.Context, conn querier, flow string) error {
	const query = `
		SELECT coalesce(string_agg(format('the queues %s have the same number %s', names, number), ', ' ORDER BY number), '') FROM (
			SELECT number, string_agg('"' || flow || '"', ' and ' ORDER BY flow) AS names FROM workpull.flows
			WHERE $1::text = '' OR number = (SELECT number FROM workpull.flows WHERE flow = $1)
			GROUP BY number HAVING count(*) > 1) shared`
	var shared string
	if err := conn.QueryRow(ctx, query, flow).Scan(&shared); err != nil || shared == "" {
		return err
	}
	return fmt.Errorf(`%s in workpull.flows, so %w; the jobs stay stored until you follow "Separate two queues" in docs/operate/queues.md`, shared, ErrSharedNumber)
}

// createFlow creates a flow unless it exists, with a number that no row has. The sequence repeats numbers in a
// database that was copied without it. The unique index is not enough: a role that may not migrate works
// without it, and a flow that was deleted by hand may have left its jobs and records.
func createFlow(ctx context.Context, tx pgx.Tx, flow string) error {
	const (
		find   = "SELECT EXISTS (SELECT FROM workpull.flows WHERE flow = $1)"
		insert = `
			INSERT INTO workpull.flows AS f (flow) VALUES ($1) ON CONFLICT DO NOTHING
			RETURNING EXISTS (SELECT FROM workpull.flows WHERE number = f.number)
				OR (SELECT true FROM workpull.jobs WHERE flow = f.number ORDER BY key LIMIT 1) IS TRUE
				OR (SELECT max(last) FROM workpull.completed WHERE flow = f.number) IS NOT NULL
				OR (SELECT true FROM workpull.records WHERE flow = f.number ORDER BY key LIMIT 1) IS TRUE`
	)
	for {
		var exists, taken bool
		if err := tx.QueryRow(ctx, find, flow).Scan(&exists); err != nil || exists {
			return err
		}
		err := tx.QueryRow(ctx, insert, flow).Scan(&taken) // the subqueries do not see the new row
		if taken {
			_, err = tx.Exec(ctx, "DELETE FROM workpull.flows WHERE flow = $1", flow)
		}
		if err != nil && !errors.Is(err, pgx.ErrNoRows) {
			return err
		}
	}
}
