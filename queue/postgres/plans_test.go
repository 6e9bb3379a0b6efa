package postgres

import (
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/workpull"
)

// program is one that is connected and has loaded a flow. It calls what a
// program of version 2 of the schema calls.
type program struct {
	*pgx.Conn
	q     *Queue // for its flow; it opens no connection
	epoch workpull.QueueEpoch
}

func load(t *testing.T, url, flow string) *program {
	t.Helper()
	s := &program{Conn: connect(t, url), q: New(url, flow)}
	var begun uint64
	if err := s.QueryRow(t.Context(), "SELECT begun FROM workpull.load_1($1, NULL)", flow).Scan(&begun); err != nil {
		t.Fatal(err)
	}
	var err error
	if s.epoch, err = workpull.NewQueueEpoch(begun); err != nil {
		t.Fatal(err)
	}
	return s
}

// commit stores jobs, and accepts and confirms others.
func (s *program) commit(t *testing.T, stores, done []string) error {
	t.Helper()
	payload, err := workpull.NewReliablePayload("t", []byte("x"))
	if err != nil {
		t.Fatal(err)
	}
	var requests []workpull.StoreRequest
	for _, id := range stores {
		r, err := workpull.NewStoreRequest(id, 0, payload)
		if err != nil {
			t.Fatal(err)
		}
		requests = append(requests, r)
	}
	p, err := plan(workpull.NewWorkBatch(requests, done, done))
	if err != nil {
		t.Fatal(err)
	}
	return s.q.execute(t.Context(), s.Conn, s.epoch, p.statements[0], nil, new([]written))
}

func (s *program) must(t *testing.T, statement string, arguments ...any) {
	t.Helper()
	if _, err := s.Exec(t.Context(), statement, arguments...); err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
}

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
	s.must(t, "SELECT workpull.keep_1('planned', $1, $2)", number(s.epoch), time.Hour.Microseconds())
	ids := func(from, to int) (all []string) {
		for i := max(0, from); i < to; i++ {
			all = append(all, fmt.Sprint("job ", i))
		}
		return all
	}
	keys := func(ids []string) [][]byte {
		all := [][]byte{}
		for _, id := range ids {
			all = append(all, []byte(id))
		}
		return all
	}
	// Each does something with the jobs from n on, or with those before n, which it
	// stores, or completes, if they are not.
	const width = 10
	commit := func(n int) {
		t.Helper()
		if err := s.commit(t, ids(n, n+width), ids(n-width, n)); err != nil {
			t.Fatal(err)
		}
	}
	operations := []struct {
		name string
		do   func(n int)
	}{
		{"commit", commit},
		{"store again", func(n int) {
			if err := s.commit(t, ids(n, n+width), nil); err != nil {
				t.Fatal(err)
			}
		}},
		{"payloads", func(n int) {
			s.must(t, "SELECT workpull.payloads_1('planned', $1, $2)", number(s.epoch), keys(ids(n, n+width)))
		}},
		{"progress", func(n int) {
			s.must(t, "SELECT workpull.progress_1('planned', $1, $2, $3, $4)", number(s.epoch), keys(ids(n, n+width)), keys(ids(n, n+width)), make([]bool, width))
		}},
		{"completed", func(n int) {
			s.must(t, "SELECT workpull.completed_1('planned', $1)", fmt.Append(nil, "job ", n-1))
		}},
		{"forget", func(n int) {
			s.must(t, "SELECT workpull.forget_1(1, 0, $1, now(), 1)", n)
		}},
	}
	for _, o := range operations {
		o.do(0)
	}
	const many = 12_000 // more than a commit leaves known without a window
	for n := width; n < many; n += width {
		commit(n)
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
