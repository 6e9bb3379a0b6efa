package postgres_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/workpull"
)

func TestProbeDisturbsNoWriter(t *testing.T) {
	t.Parallel()
	server := pgtest.Shared(t)
	url := server.Database(t)
	writer, standby := open(t, url, "flow"), open(t, url, "flow")
	epoch, err := standby.Probe(t.Context())
	require.NoError(t, err, "the role may create the schema")
	require.Zero(t, epoch)
	server.Until(t, database(t, url), "SELECT to_regnamespace('workpull') IS NULL")

	_, loaded, err := writer.Load(t.Context())
	require.NoError(t, err)
	release := lock(t, url, held)
	epoch, err = standby.Probe(t.Context())
	release()
	require.NoError(t, err)
	require.Equal(t, loaded, epoch)
	_, err = writer.Commit(t.Context(), loaded, workpull.WorkBatch{})
	require.NoError(t, err)
}

// Probe fails where a writer does, with the same advice.
func TestProbeFindsWhatALoadWould(t *testing.T) {
	t.Parallel()
	server := pgtest.Shared(t)
	server.Exec(t, "postgres", "CREATE ROLE prober")
	for name, test := range map[string]struct {
		empty                        bool
		statement, parameters, cause string
	}{
		"all is granted":         {},
		"read-only":              {parameters: "&default_transaction_read_only=on", cause: "the database is read-only"},
		"no right to the jobs":   {statement: "REVOKE SELECT ON workpull.jobs FROM prober", cause: "workpull migrate --grant prober"},
		"no right to the schema": {statement: "REVOKE USAGE ON SCHEMA workpull FROM prober", cause: "workpull migrate --grant prober"},
		"no right to load":       {statement: "REVOKE EXECUTE ON FUNCTION workpull.load_1 FROM prober, PUBLIC", cause: "workpull migrate --grant prober"},
		"no right to commit":     {statement: "REVOKE EXECUTE ON FUNCTION workpull.commit_3 FROM prober, PUBLIC", cause: "workpull migrate --grant prober"},
		"no right to migrate":    {empty: true, cause: "workpull migrate --grant prober"},
		"an empty schema":        {empty: true, statement: "CREATE SCHEMA workpull AUTHORIZATION prober"},
		"a newer schema":         {statement: "INSERT INTO workpull.migrations VALUES (99, 'later')", cause: "migrated by a newer version"},
		"a restore":              {statement: "ALTER TABLE workpull.migrations DROP CONSTRAINT migrations_pkey", cause: "waiting for a restore"},
		"a compatible schema":    {statement: "INSERT INTO workpull.migrations VALUES (-99, 'later')"},
	} {
		t.Run(name, func(t *testing.T) {
			url := server.Database(t)
			// This queue has its own connections, and has seen the database work.
			standby := open(t, url+"&application_name=standby&role=prober"+test.parameters, "earlier")
			if !test.empty {
				_, err := postgres.MigrateAndGrant(t.Context(), url, "prober")
				require.NoError(t, err)
				_, _, err = open(t, url, "earlier").Load(t.Context())
				require.NoError(t, err)
				for range 2 {
					_, err = standby.Probe(t.Context())
					require.Equal(t, test.parameters == "", err == nil, err)
				}
			}
			server.Exec(t, database(t, url), test.statement)
			q := open(t, url+"&role=prober"+test.parameters, "flow")
			_, again := standby.Probe(t.Context())
			_, probed := q.Probe(t.Context())
			_, epoch, used := q.Load(t.Context())
			if used == nil {
				_, used = q.Commit(t.Context(), epoch, workpull.WorkBatch{})
			}
			for _, err := range []error{probed, again, used} {
				if test.cause == "" {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, test.cause)
				}
			}
		})
	}
}

// A long load that has the only connection is no sign of a failing database.
func TestProbeKnowsABusyPool(t *testing.T) {
	t.Parallel()
	server := pgtest.Shared(t)
	url := server.Database(t)
	q := open(t, url+"&pool_max_conns=1", "flow")
	_, _, err := q.Load(t.Context())
	require.NoError(t, err)
	release := lock(t, url, held)
	loaded := make(chan error, 1)
	go func() {
		_, _, err := q.Load(t.Context())
		loaded <- err
	}()
	waiting(t, server, url, 1)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	_, err = q.Probe(ctx)
	require.ErrorIs(t, err, postgres.ErrBusy)
	release()
	require.NoError(t, await.Value(t, "the load ends", loaded))
}

// A standby keeps its connections, so its pool can be older than the database.
func TestLoadMigratesADatabaseThatAProbeFoundEmpty(t *testing.T) {
	t.Parallel()
	server := pgtest.Shared(t)
	url := server.Database(t)
	q := open(t, url, "flow")
	_, _, err := q.Load(t.Context())
	require.NoError(t, err)
	server.Exec(t, database(t, url), "DROP SCHEMA workpull CASCADE")
	other := open(t, url, "other") // it has never had a flow, so it waits for no restore
	_, err = other.Probe(t.Context())
	require.NoError(t, err)
	_, _, err = other.Load(t.Context())
	require.NoError(t, err)
}

func TestRepeatedProbesNeedOneStatementAndOneConnection(t *testing.T) {
	t.Parallel()
	server := pgtest.Shared(t)
	url := server.Database(t)
	q := open(t, url+"&application_name=idle&log_statement=all", "flow")
	probe := func() {
		_, err := q.Probe(t.Context())
		require.NoError(t, err)
	}
	const sessions = "(SELECT count(*) FROM pg_stat_activity WHERE application_name = 'idle' AND datname = current_database())"
	_, _, err := q.Load(t.Context())
	require.NoError(t, err)
	release := lock(t, url, held)
	loaded := make(chan error, 1)
	go func() {
		_, _, err := q.Load(t.Context())
		loaded <- err
	}()
	waiting(t, server, url, 1)
	probe()
	release()
	require.NoError(t, await.Value(t, "the load ends", loaded))
	server.Until(t, database(t, url), "SELECT 2 = "+sessions)

	const probes = 12
	before := len(server.Log())
	for range probes {
		probe()
	}
	require.Equal(t, probes, strings.Count(server.Log()[before:], "LOG:  execute "), "no other session logs its statements")
	server.Until(t, database(t, url), "SELECT 1 = "+sessions)
}
