package postgres

import (
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/workpull"
)

// writer is a queue that has loaded its flow.
type writer struct {
	*Queue
	t     *testing.T
	epoch workpull.QueueEpoch
}

func newWriter(t *testing.T, url, flow string) *writer {
	t.Helper()
	w := &writer{Queue: New(url, flow), t: t}
	t.Cleanup(func() { _ = w.Close() })
	w.load()
	return w
}

func (w *writer) load() []workpull.UnconfirmedMessage {
	w.t.Helper()
	state, epoch, err := w.Load(w.t.Context())
	require.NoError(w.t, err)
	w.epoch = epoch
	return state.Messages()
}

func (w *writer) must(batch workpull.WorkBatch) {
	w.t.Helper()
	_, err := w.Commit(w.t.Context(), w.epoch, batch)
	require.NoError(w.t, err)
}

// result returns a job's result, or "".
func (w *writer) result(id string) string {
	w.t.Helper()
	value, ok, err := w.Result(w.t.Context(), id)
	require.NoError(w.t, err)
	require.Equal(w.t, len(value) > 0, ok)
	return string(value)
}

// batchOf returns a batch whose new jobs have the options.
func batchOf(t *testing.T, options string, stores, accepts, confirms []string) workpull.WorkBatch {
	t.Helper()
	payload, err := workpull.NewReliablePayload("t", []byte("x"))
	require.NoError(t, err)
	requests := make([]workpull.StoreRequest, len(stores))
	for i, id := range stores {
		r, err := workpull.NewStoreRequest(id, 0, payload)
		require.NoError(t, err)
		requests[i], err = r.WithOptions([]byte(options))
		require.NoError(t, err)
	}
	return workpull.NewWorkBatch(requests, accepts, confirms)
}

func count(t *testing.T, conn *pgx.Conn, from string) (n int) {
	t.Helper()
	require.NoError(t, conn.QueryRow(t.Context(), "SELECT count(*) FROM "+from).Scan(&n))
	return n
}

// advance has the effect of advancing the server's clock. It moves all stored times back.
func advance(t *testing.T, conn *pgx.Conn, d time.Duration) {
	t.Helper()
	_, err := conn.Exec(t.Context(), `
		WITH moved AS (UPDATE workpull.completed SET at = at - $1::interval, results_until = results_until - $1::interval)
		UPDATE workpull.jobs SET confirmed_at = confirmed_at - $1::interval, result_until = result_until - $1::interval`, d)
	require.NoError(t, err)
}

func TestForgettingAJobSparesTheNextOneWithItsID(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	conn, w := connect(t, url), newWriter(t, url, "f")
	require.NoError(t, w.KeepCompleted(t.Context(), w.epoch, time.Hour))
	nightly := []string{"nightly"}
	w.must(batchOf(t, "", nightly, nightly, nightly))
	advance(t, conn, 24*time.Hour)
	w.must(batchOf(t, "", nightly, nightly, nightly))
	w.load()
	m, known, err := w.Completed(t.Context(), "nightly")
	require.NoError(t, err)
	require.True(t, known)
	require.EqualValues(t, 2, m.Sequence())

	advance(t, conn, 24*time.Hour)
	w.load()
	require.Zero(t, count(t, conn, "workpull.jobs"))
}

func TestACompletedJobKeepsNoErrors(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	conn, w, a := connect(t, url), newWriter(t, url, "f"), []string{"a"}
	w.must(batchOf(t, "", a, a, nil))
	_, err := conn.Exec(t.Context(), "UPDATE workpull.jobs SET progress = 'an error'")
	require.NoError(t, err)
	w.must(batchOf(t, "", nil, nil, a))
	require.Equal(t, 1, count(t, conn, "workpull.jobs WHERE progress = ''"))
}

func TestAJobThatIsStoredAndAcceptedIsWrittenOnce(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	w := newWriter(t, url, "f")
	w.must(batchOf(t, "", []string{"known"}, nil, nil))
	_, err := connect(t, url).Exec(t.Context(), `
		CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'a new job is updated'; END $$;
		CREATE TRIGGER refuse BEFORE UPDATE ON workpull.jobs FOR EACH ROW WHEN (OLD.key <> 'known') EXECUTE FUNCTION refuse()`)
	require.NoError(t, err)
	w.must(batchOf(t, "", []string{"a", "not accepted", "b"}, []string{"b", "a"}, nil))
	w.must(batchOf(t, "", []string{"known", "c"}, []string{"known", "c"}, nil))
	accepted := map[string]bool{}
	for _, m := range w.load() {
		accepted[m.MessageID()] = m.Accepted()
	}
	require.Equal(t, map[string]bool{"known": true, "a": true, "not accepted": false, "b": true, "c": true}, accepted)
}

func TestLargeRecordsAreCommittedInSeveralStatements(t *testing.T) {
	w := newWriter(t, pgtest.Shared(t).Database(t), "f")
	ids, value := []string{"a", "b", "c"}, make([]byte, 11<<20)
	batch := batchOf(t, "", ids, ids, ids).WithRecords(nil, []workpull.Record{{Key: "a", Value: value}, {Key: "b", Value: value}, {Key: "c", Value: value}})
	p, err := plan(batch)
	require.NoError(t, err)
	require.Len(t, p.statements, 2)
	w.must(batch)
	require.Equal(t, ids, w.recordKeys())
}

func TestMigrationReadsNoTable(t *testing.T) {
	conn := connect(t, pgtest.Shared(t).Restore(t, "testdata/schema-3.sql"))
	_, err := conn.Exec(t.Context(), "BEGIN;"+string(first(t, 4)["0004_metadata.sql"].Data))
	require.NoError(t, err)
	require.Zero(t, count(t, conn, "pg_stat_xact_user_tables WHERE seq_scan + idx_scan > 0"))
}

func TestOptionsAreLoadedFromLevelOne(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	newWriter(t, url, "f").must(batchOf(t, "options", []string{"a"}, nil, nil))
	p := &program{Conn: connect(t, url), flow: "f"}
	// A session has the empty level after a transaction that set one.
	for level, refusal := range map[string]string{"": "WP003", "0": "WP003", "1": "", "10": ""} {
		p.must(t, "SELECT set_config('workpull.reads_options', $1, false)", level)
		_, err := p.load(t)
		require.Equal(t, refusal, code(err), "level %q: %v", level, err)
	}
}
