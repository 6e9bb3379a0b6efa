package postgres

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/pgurl"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/workpull"
)

// program is a connected program of v0.1.0 or v0.2.0. It sends the statements of those releases.
type program struct {
	*pgx.Conn
	flow  string
	epoch int64
}

// load returns a program that has loaded the flow.
func load(t *testing.T, url, flow string) *program {
	t.Helper()
	s := &program{Conn: connect(t, url), flow: flow}
	_, err := s.load(t)
	require.NoError(t, err)
	return s
}

// load returns the sorted keys of the unconfirmed jobs.
func (s *program) load(t *testing.T) (keys []string, err error) {
	err = pgx.BeginFunc(t.Context(), s.Conn, func(tx pgx.Tx) error {
		var which int32
		if err := tx.QueryRow(t.Context(), "SELECT which, begun, at_cursor FROM workpull.load_1($1, $2)", s.flow, nil).Scan(&which, &s.epoch, nil); err != nil {
			return err
		}
		rows, _ := tx.Query(t.Context(), `
			SELECT sequence, state, key, message_id, progress, octet_length(payload)::bigint
			FROM workpull.jobs WHERE flow = $1 AND state & 2 = 0`, which)
		var key []byte
		_, err := pgx.ForEachRow(rows, []any{nil, nil, &key, nil, nil, nil}, func() error {
			keys = append(keys, string(key))
			return nil
		})
		return err
	})
	slices.Sort(keys)
	return keys, err
}

// commit stores jobs, and accepts and confirms others.
func (s *program) commit(t *testing.T, stores, done []string) error {
	each := func(value string) [][]byte { return keysOf(slices.Repeat([]string{value}, len(stores))) }
	_, err := s.Exec(t.Context(), "SELECT before, known, sequences, states, types, payloads FROM workpull.commit_1($1, $2, $3, $4, $5, $6, $7, $8, $9)",
		s.flow, s.epoch, nil, keysOf(stores), each(""), each("t"), each("x"), keysOf(done), slices.Repeat([]int16{3}, len(done)))
	return err
}

func (s *program) must(t *testing.T, statement string, arguments ...any) {
	t.Helper()
	if _, err := s.Exec(t.Context(), statement, arguments...); err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
}

func keysOf(ids []string) [][]byte {
	keys := [][]byte{}
	for _, id := range ids {
		keys = append(keys, []byte(id))
	}
	return keys
}

// restricted makes a role with the privileges of a queue, and returns its URL and name.
// Only roles with a grant may call the functions, also those that are created later.
func restricted(t *testing.T, url string, version int) (as, role string) {
	t.Helper()
	conn := connect(t, url)
	role = "Writer-" + conn.Config().Database
	_, err := conn.Exec(t.Context(), "CREATE ROLE "+pgurl.Identifier(role)+" LOGIN PASSWORD 'w'; ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC")
	require.NoError(t, err)
	require.NoError(t, migrate(t.Context(), conn, first(t, version)))
	statements := fmt.Sprintf(grants, pgurl.Identifier(role))
	if version < 8 {
		statements = strings.Replace(statements, ", workpull.records", "", 1)
	}
	_, err = conn.Exec(t.Context(), statements)
	require.NoError(t, err)
	_, rest, _ := strings.Cut(url, "@")
	return "postgres://" + role + ":w@" + rest, role
}

func TestReleasedProgramsShareTheDatabase(t *testing.T) {
	for _, version := range []int{2, 3, 4, 5, 7, 8} {
		t.Run(fmt.Sprint("schema ", version), func(t *testing.T) {
			url := pgtest.Shared(t).Database(t)
			as, role := restricted(t, url, version)
			old, beside := load(t, as, "f"), load(t, as, "beside")
			require.NoError(t, old.commit(t, []string{"a", "b"}, nil))
			_, err := MigrateAndGrant(t.Context(), url, role)
			require.NoError(t, err)
			require.NoError(t, old.commit(t, []string{"c"}, []string{"a"}), "it keeps running")
			require.NoError(t, migrate(t.Context(), old.Conn, first(t, version)), "it starts")

			w := newWriter(t, as, "f")
			w.must(batchOf(t, "run at", []string{"later", "unaccepted"}, []string{"later"}, nil))
			_, err = old.load(t)
			require.ErrorContains(t, err, "unfinished jobs have options, which this version of Workpull would ignore: upgrade the producer")
			require.False(t, errors.Is(judged(err), workpull.ErrQueueConflict), "the producer retries, and shows the error")
			_, err = beside.load(t)
			require.NoError(t, err, "another flow stays open")

			w.must(batchOf(t, "", nil, nil, []string{"later", "unaccepted"})) // it was not fenced
			keys, err := old.load(t)
			require.NoError(t, err)
			require.Equal(t, []string{"b", "c"}, keys)
			require.NoError(t, old.commit(t, []string{"unaccepted"}, []string{"unaccepted", "b", "c"}))
			_, err = old.load(t)
			require.NoError(t, err)
			require.Zero(t, count(t, old.Conn, "workpull.jobs")+count(t, old.Conn, "workpull.completed"))
		})
	}
}

func TestQueueThatMayNotMigrateWaitsForTheCommand(t *testing.T) {
	for version := 2; version < knownVersions(); version++ {
		t.Run(fmt.Sprint("schema ", version), func(t *testing.T) {
			url := pgtest.Shared(t).Database(t)
			as, role := restricted(t, url, version)
			require.NoError(t, load(t, as, "f").commit(t, []string{"stored"}, nil))
			w := &writer{Queue: New(as, "f"), t: t}
			t.Cleanup(func() { _ = w.Close() })
			_, _, err := w.Load(t.Context())
			require.ErrorContains(t, err, "run 'workpull migrate --grant "+role+"'")
			require.NotErrorIs(t, err, workpull.ErrQueueConflict, "the producer retries, and shows the error")

			require.NoError(t, Migrate(t.Context(), url))
			if version < 8 { // the next version has no new function
				_, _, err = w.Load(t.Context())
				require.ErrorContains(t, err, "--grant "+role, "this database lets only granted roles call new functions")
				_, err = MigrateAndGrant(t.Context(), url, role)
				require.NoError(t, err)
			}
			require.Equal(t, []string{"stored"}, w.loadIDs())
			w.must(batchOf(t, "options", []string{"a"}, []string{"a"}, nil))
			w.must(batchOf(t, "", nil, nil, []string{"a"}))
			require.Empty(t, w.result("a"))
			w.requireTakesRecords()
		})
	}
}
