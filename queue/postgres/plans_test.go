package postgres

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/workpull"
)

// What an operation reads does not grow with the flow, although its plans were made
// while the tables were empty and the server never gathered statistics. The jobs that
// are done stay known meanwhile.
func TestOperationsReadOnlyTheirJobs(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	if err := Migrate(t.Context(), url); err != nil {
		t.Fatal(err)
	}
	s := load(t, url, "planned")
	s.must(t, "ALTER TABLE workpull.jobs SET (autovacuum_enabled = off)")
	s.must(t, "ALTER TABLE workpull.completed SET (autovacuum_enabled = off)")
	s.must(t, "SELECT workpull.keep_1('planned', $1, $2)", s.epoch, time.Hour.Microseconds())
	ids := func(from, to int) (all []string) {
		for i := max(0, from); i < to; i++ {
			all = append(all, fmt.Sprint("job ", i))
		}
		return all
	}
	// Each does something with the jobs from n on, or with those before n, which it
	// stores, or completes, if they are not.
	const width = 10
	q := New(url, "planned") // it opens no connection
	epoch, err := workpull.NewQueueEpoch(uint64(s.epoch))
	require.NoError(t, err)
	commit := func(stores, done []string) {
		t.Helper()
		p, err := plan(batchOf(t, "options", stores, stores, done).WithRecords(nil, []workpull.Record{{Key: stores[0], Value: []byte("summary"), Once: true}}))
		require.NoError(t, err)
		require.NoError(t, q.execute(t.Context(), s.Conn, q.watermark().at(epoch), p.statements[0], nil, new(progress)))
	}
	operations := []struct {
		name string
		do   func(n int)
	}{
		{"commit", func(n int) { commit(ids(n, n+width), ids(n-width, n)) }},
		{"store again", func(n int) { commit(ids(n, n+width), nil) }},
		{"result", func(n int) {
			s.must(t, "SELECT workpull.result_1('planned', $1)", fmt.Append(nil, "job ", n-1))
		}},
		{"payloads", func(n int) {
			s.must(t, "SELECT workpull.payloads_1('planned', $1, $2)", s.epoch, keysOf(ids(n, n+width)))
		}},
		{"progress", func(n int) {
			s.must(t, "SELECT workpull.progress_1('planned', $1, $2, $3, $4)", s.epoch, keysOf(ids(n, n+width)), keysOf(ids(n, n+width)), make([]bool, width))
		}},
		{"completed", func(n int) {
			s.must(t, "SELECT workpull.completed_1('planned', $1)", fmt.Append(nil, "job ", n-1))
			s.must(t, "SELECT workpull.completed_2('planned', ARRAY[$1::bytea])", fmt.Append(nil, "job ", n-1))
		}},
		{"verify", func(int) {
			for range 6 { // the server keeps a plan from the sixth call on
				_, err := sight(t.Context(), s.Conn, "planned")
				require.NoError(t, err)
			}
		}},
		{"older commit", func(n int) { require.NoError(t, s.commit(t, ids(n+width, n+2*width), ids(n, n+width))) }},
		{"older store again", func(n int) { require.NoError(t, s.commit(t, ids(n, n+width), nil)) }},
		{"forget", func(n int) {
			s.must(t, "SELECT workpull.forget_1(1, 0, $1, now(), 1)", n)
		}},
	}
	for _, o := range operations {
		o.do(0)
	}
	const many = 12_000 // more than a commit leaves known without a window
	for n := width; n < many; n += width {
		commit(ids(n, n+width), ids(n-width, n))
	}
	read := func() (rows int) {
		t.Helper()
		if err := s.QueryRow(t.Context(), `
			SELECT sum(seq_tup_read + coalesce(idx_tup_fetch, 0)) FROM pg_stat_xact_user_tables WHERE schemaname = 'workpull'`).Scan(&rows); err != nil {
			t.Fatal(err)
		}
		return rows
	}
	s.must(t, "BEGIN") // it counts what one transaction reads
	for _, o := range operations {
		before := read()
		o.do(many)
		if rows := read() - before; rows > 10*width {
			t.Errorf("%s of %d jobs reads %d rows", o.name, width, rows)
		} else {
			t.Logf("%s of %d jobs reads %d rows", o.name, width, rows)
		}
	}
}
