package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/internal/pgurl"
)

// grants are the privileges that a queue needs, for the role %[1]s. All roles may execute
// functions, unless the owner's default privileges say otherwise.
const grants = `
	GRANT USAGE ON SCHEMA workpull TO %[1]s;
	GRANT SELECT ON workpull.migrations TO %[1]s;
	GRANT SELECT, INSERT, UPDATE, DELETE ON workpull.flows, workpull.jobs, workpull.completed, workpull.records TO %[1]s;
	GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA workpull TO %[1]s`

// granted reports whether the role $1 has them.
const granted = `
	SELECT has_database_privilege($1::name, current_database(), 'CONNECT')
		AND has_schema_privilege($1::name, 'workpull', 'USAGE')
		AND has_table_privilege($1::name, 'workpull.migrations', 'SELECT')
		AND (SELECT bool_and(has_table_privilege($1::name, t, p))
			FROM unnest('{workpull.flows,workpull.jobs,workpull.completed,workpull.records}'::text[]) t, unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p)
		AND (SELECT bool_and(has_function_privilege($1::name, oid, 'EXECUTE')) FROM pg_proc WHERE pronamespace = 'workpull'::regnamespace)`

// checkRoles returns an error for the first role that does not exist.
func checkRoles(ctx context.Context, conn *pgx.Conn, roles []string) error {
	for _, role := range roles {
		var there bool
		if err := (alone{conn}).QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = $1::text)", role).Scan(&there); err != nil {
			return err
		}
		if !there {
			return fmt.Errorf("role %q does not exist: correct its name, or create it with CREATE ROLE %s LOGIN PASSWORD '...'", role, pgurl.Identifier(role))
		}
	}
	return nil
}

// grant gives the roles the privileges of a queue: all of the roles, or none.
func grant(ctx context.Context, conn *pgx.Conn, roles []string) error {
	if len(roles) == 0 {
		return nil
	}
	return transact(ctx, conn, readCommitted, func(tx pgx.Tx) error {
		// The server refuses concurrent grants on one object.
		if err := exclude(ctx, tx); err != nil {
			return err
		}
		for _, role := range roles {
			if err := grantTo(ctx, tx, role); err != nil {
				return fmt.Errorf("grant to role %q: %w", role, err)
			}
		}
		return nil
	})
}

func grantTo(ctx context.Context, tx pgx.Tx, role string) error {
	var database string
	var connects, has bool
	if err := tx.QueryRow(ctx, "SELECT current_database(), has_database_privilege($1::name, current_database(), 'CONNECT')", role).Scan(&database, &connects); err != nil {
		return err
	}
	name := pgx.Identifier{role}.Sanitize()
	statements := fmt.Sprintf(grants, name)
	if !connects {
		statements += "; GRANT CONNECT ON DATABASE " + pgx.Identifier{database}.Sanitize() + " TO " + name
	}
	if _, err := tx.Exec(ctx, statements); err != nil {
		return err
	}
	// A role that has a privilege and may not pass it on gets only a warning.
	if err := tx.QueryRow(ctx, granted, role).Scan(&has); err != nil || has {
		return err
	}
	return errNotGranted
}
