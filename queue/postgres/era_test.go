package postgres

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
)

func TestAWriterThatStartsAfterARestoreBeginsAnEra(t *testing.T) {
	server := pgtest.Shared(t)
	for name, flags := range map[string][]string{"one transaction": {"--single-transaction"}, "several": nil, "in parallel": {"--jobs=2"}} {
		t.Run(name, func(t *testing.T) {
			url := server.Database(t)
			start := func(flow string) uint64 {
				w := newWriter(t, url, flow)
				defer w.Close()
				return w.epoch.Value()
			}
			newWatched(t, url, "f")
			require.EqualValues(t, 2, start("f"))
			server.DumpForRestore(t, connect(t, url).Config().Database)(append(flags, "--clean", "--if-exists")...)

			require.EqualValues(t, eraLength, start("f"))
			require.EqualValues(t, eraLength+1, start("f"), "a restore counts once")
			require.EqualValues(t, 1, start("new"))
		})
	}
}

// A load first deletes the completed jobs that have expired since the dump, which writes to the flow.
func TestARestoreIsNoticedLongAfterTheDump(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	w := newWriter(t, url, "f")
	require.NoError(t, w.KeepCompleted(t.Context(), w.epoch, time.Hour))
	for batch := range remembered/1000 + 2 {
		ids := make([]string, 1000)
		for i := range ids {
			ids[i] = fmt.Sprint(batch, "-", i)
		}
		w.must(batchOf(t, "", ids, ids, nil))
		w.must(batchOf(t, "", nil, nil, ids))
	}
	conn := connect(t, url)
	advance(t, conn, 2*time.Hour)
	server.Dump(t, conn.Config().Database)()
	require.EqualValues(t, eraLength, newWriter(t, url, "f").epoch.Value())
}

func TestACommitThatHasWaitedForARestoreIsRefused(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	w, restorer := newWatched(t, url, "f"), connect(t, url)
	database := restorer.Config().Database
	_, err := restorer.Exec(t.Context(), `BEGIN; ALTER TABLE workpull.flows RENAME TO before;
		CREATE TABLE workpull.flows (LIKE workpull.before INCLUDING ALL);
		INSERT INTO workpull.flows OVERRIDING SYSTEM VALUE SELECT * FROM workpull.before; DROP TABLE workpull.before CASCADE`)
	require.NoError(t, err)
	confirmed := make(chan error, 1)
	go func() { confirmed <- w.confirm("kept") }()
	server.Until(t, database, "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock')")
	_, err = restorer.Exec(t.Context(), "COMMIT")
	require.NoError(t, err)
	w.wentBack(<-confirmed)
}
