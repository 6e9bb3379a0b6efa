package postgres

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
)

// A flow that the second writer created again would get the number of the first.
func TestWritersLeaveARestoreAlone(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	first, second, conn := newWatched(t, url, "first"), newWatched(t, url, "second"), connect(t, url)
	require.NoError(t, first.store("only first"))
	standby := New(url, "second")
	defer standby.Close()
	_, err := standby.Probe(t.Context())
	require.NoError(t, err)
	restore := server.DumpForRestore(t, conn.Config().Database)
	require.NoError(t, second.store("lost"))
	young := newWatched(t, url, "younger than the dump")
	started := New(url+"&application_name=started", "second")
	defer started.Close()

	_, err = conn.Exec(t.Context(), "DROP SCHEMA workpull CASCADE")
	require.NoError(t, err)
	waiting := []*Queue{second.Queue, young.Queue, standby}
	for _, section := range []string{"pre-data", "data", "post-data"} {
		for _, q := range waiting {
			_, _, err = q.Load(t.Context())
			require.ErrorIs(t, err, ErrRestoring, section)
			_, err = q.Probe(t.Context())
			require.ErrorIs(t, err, ErrRestoring, section)
		}
		require.Error(t, second.store("new"))
		restore("--exit-on-error", "--section="+section)
		waiting = append(waiting[:3], started) // it cannot tell an empty database from a new one
	}

	for w, jobs := range map[*watched]int{first: 2, second: 1, young: 0} {
		state, err := w.reload()
		require.NoError(t, err)
		require.Equal(t, jobs, state.Len(), w.address.flow)
		require.NoError(t, w.store("new"))
	}
	require.Zero(t, first.gaps[0].Commits)
	require.EqualValues(t, 1, second.gaps[0].Jobs)
}

func TestASchemaThatStaysAwayIsCreatedAgain(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	w, conn := newWatched(t, url, "f"), connect(t, url)
	for range 2 { // the second loss gets the whole time again
		_, err := conn.Exec(t.Context(), "DROP SCHEMA workpull CASCADE")
		require.NoError(t, err)
		w.wentBack(w.verify())
		_, err = w.reload()
		require.ErrorContains(t, err, "restart the producer to begin with an empty queue")
		require.Zero(t, count(t, conn, "pg_namespace WHERE nspname = 'workpull'"))

		guard := &w.watermark().restore
		guard.emptySince = guard.emptySince.Add(-restoreWait)
		_, err = w.reload()
		require.NoError(t, err)
		require.NoError(t, w.store("kept"))
	}
	require.Equal(t, &Gap{Jobs: 1, Commits: 1}, w.gaps[0])
}
