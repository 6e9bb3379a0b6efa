package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/relay/internal/relay"
)

// identify names the source after its table. The place has the server's system identifier, which is the same through
// each pooler and after a failover. It lacks that number if the server hides it.
func identify(ctx context.Context, s *session, t *table, to *relay.Producer) error {
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout)
	defer cancel()
	var database, server string
	err := s.conn.QueryRow(ctx, "SELECT pg_catalog.current_database()::text").Scan(&database)
	if err == nil {
		err = s.conn.QueryRow(ctx, "SELECT system_identifier::text FROM pg_catalog.pg_control_system()").Scan(&server)
	}
	const noPrivilege, noFunction, unsupported = "42501", "42883", "0A000"
	refusal, refused := errors.AsType[*pgconn.PgError](err)
	if hidden := refused && slices.Contains([]string{noPrivilege, noFunction, unsupported}, refusal.Code); err != nil && !hidden {
		return fmt.Errorf("identify the database: %w", err)
	}
	to.Identify(t.channel, fmt.Sprintf("postgres %s %q %s", server, database, t.name))
	return nil
}
