package outbox_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/relay/internal/outbox"
	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/relaytest"
)

// counts returns the waiting rows and those that are set aside. It creates a source if no relay runs.
func (r *rig) counts() string {
	r.t.Helper()
	if r.source == nil {
		r.source = outbox.New(r.config)
		r.t.Cleanup(func() { assert.NoError(r.t, r.source.Close(context.Background())) })
	}
	counts, err := r.source.Count(await.Context(r.t))
	require.NoError(r.t, err)
	require.Positive(r.t, counts.Cost)
	return fmt.Sprint(*counts.Waiting, *counts.SetAside)
}

func TestCounts(t *testing.T) {
	t.Parallel()
	s := newSite(t)

	t.Run("follow the rows and the columns", func(t *testing.T) {
		r := s.rig(t, minimalTable, insert("a", "b", "c"))
		assert.Equal(t, "3 0", r.counts())
		r.exec("ALTER TABLE workpull_outbox ADD relay_error text DEFAULT ''; UPDATE workpull_outbox SET relay_error = 'refused' WHERE id = 'a'")
		assert.Equal(t, "2 1", r.counts())
	})

	t.Run("include the rows that only the relay remembers", func(t *testing.T) {
		r := s.rig(t, minimalTable, insert("workpull:a", "workpull:b"))
		r.start()
		await.True(t, "both rows are set aside", func() bool { return r.log.Count(setAside) == 2 })
		assert.Equal(t, "0 2", r.counts())
		r.exec("DELETE FROM workpull_outbox WHERE id = 'workpull:a'")
		assert.Equal(t, "0 1", r.counts())
	})

	for column, tomorrow := range map[string]string{
		"run_at": "now() + '1 day'", `"runAt"`: "localtimestamp + '1 day'", "available_at": "extract(epoch FROM now())::bigint + 86400",
	} {
		t.Run("tell the rows for tomorrow by "+column, func(t *testing.T) {
			r := s.rig(t, fmt.Sprintf(`CREATE TABLE workpull_outbox AS SELECT i AS id, '' AS body, localtimestamp AS created_at,
				CASE WHEN i > 1000 THEN %s END AS %s FROM generate_series(1, 4000) i`, tomorrow, column))
			require.Equal(t, "4000 0", r.counts())
			counts, err := r.source.Count(await.Context(t))
			require.NoError(t, err)
			assert.InDelta(t, 3000, counts.Later, 200)
		})
	}

	t.Run("stop before the end of a large table", func(t *testing.T) {
		r := s.rig(t, "CREATE UNLOGGED TABLE workpull_outbox AS SELECT i AS id, '' AS body FROM generate_series(1, 120000) i")
		assert.Equal(t, fmt.Sprint(relaystatus.MaxCount+10_000, 0), r.counts())
	})

	t.Run("do not wait for a migration, and return after it", func(t *testing.T) {
		r := s.usual(t, insert("a"))
		require.Equal(t, "1 0", r.counts())
		r.exec("BEGIN; LOCK workpull_outbox")
		counts, err := r.source.Count(await.Context(t))
		require.ErrorContains(t, err, "lock timeout")
		assert.Zero(t, counts)
		r.exec("COMMIT")
		assert.Equal(t, "1 0", r.counts())
	})

	t.Run("work through PgBouncer in transaction mode", func(t *testing.T) {
		r := s.usual(t, insert("a"))
		r.relayURL.Store(pgtest.Shared(t).Pooler(t, "pool_mode = transaction").URL(r.url))
		assert.Equal(t, "1 0", r.counts())
	})

	t.Run("leave a role's only connection to the relay", func(t *testing.T) {
		r := s.usual(t, insert("limited"))
		r.role("ALTER ROLE ROLE_ CONNECTION LIMIT 1; GRANT SELECT, UPDATE, DELETE ON workpull_outbox TO ROLE_")
		require.Equal(t, "1 0", r.counts())
		stop := relaytest.Run(t, r.source, relay.Address{URL: r.producer.URL}, &r.log)
		r.leaves()
		stop()
	})
}
