package postgres

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
)

// singleJobs is a writer that stores and confirms each job in commits of its own. It does not wait for the disk.
type singleJobs struct {
	testing.TB
	conn    *pgx.Conn
	version int
	last    int
	own     position
}

// newSingleJobs makes a database of a version. With snapshot, another session holds one as a dump does.
func newSingleJobs(tb testing.TB, version int, snapshot bool) *singleJobs {
	url := pgtest.Shared(tb).Database(tb)
	s := &singleJobs{TB: tb, version: version, conn: connect(tb, url)}
	require.NoError(tb, migrate(tb.Context(), s.conn, first(tb, version)))
	s.exec("SET synchronous_commit = off; SELECT workpull.load_1('f', NULL)")
	found, err := sight(tb.Context(), s.conn, "f")
	require.NoError(tb, err)
	s.own = found.position
	if snapshot {
		_, err := connect(tb, url).Exec(tb.Context(), "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM workpull.flows")
		require.NoError(tb, err)
	}
	return s
}

func (s *singleJobs) exec(statement string, arguments ...any) {
	_, err := s.conn.Exec(s.Context(), statement, arguments...)
	require.NoError(s, err)
}

// commit calls the version's newest function with these arguments after the sequence, in which $1 stands for the keys.
func (s *singleJobs) commit(arguments string, keys [][]byte) {
	function, rest := "commit_2", ", NULL, NULL, NULL)"
	if s.version >= 7 {
		function, rest = "commit_3", ", NULL, NULL, NULL, '{12345678}')"
	}
	s.exec("SELECT workpull."+function+"('f', "+writerSQL+", NULL, "+arguments+rest, keys, s.own.argument())
	s.own.written++
}

func (s *singleJobs) run(jobs int, confirm bool) {
	for range jobs {
		s.last++
		key := keysOf([]string{fmt.Sprint("job ", s.last)})
		s.commit(`$1, '{""}', '{t}', '{x}', '{}', '{}', '{true}'`, key)
		if confirm {
			s.commit("'{}', '{}', '{}', '{}', $1, '{2}', NULL", key)
		}
	}
}

// pages runs one job, and returns how many pages of a table it reads.
func (s *singleJobs) pages(table string, confirm bool) int {
	read := func() (pages int) {
		require.NoError(s, s.conn.QueryRow(s.Context(), "SELECT pg_stat_get_xact_blocks_fetched($1::regclass)", "workpull."+table).Scan(&pages))
		return pages
	}
	s.exec("BEGIN")
	defer s.exec("COMMIT")
	before := read()
	s.run(1, confirm)
	return read() - before
}

// processorTime returns what the server has used for this connection.
func (s *singleJobs) processorTime() (used time.Duration) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", s.conn.PgConn().PID()))
	require.NoError(s, err)
	_, err = fmt.Sscan(string(text), &used)
	require.NoError(s, err)
	return used
}

// The server keeps each version of a row while an old snapshot exists. No commit may have to read them all.
func TestAnOldSnapshotMakesNoCommitDearer(t *testing.T) {
	s := newSingleJobs(t, 7, true)
	for _, confirm := range []bool{true, false} {
		s.run(600, confirm)
		require.LessOrEqual(t, s.pages("flows", confirm), 4)
		require.LessOrEqual(t, s.pages("completed", confirm), 8)
	}
	for range 1500 { // each failed attempt makes an empty commit
		s.commit("$1, '{}', '{}', '{}', '{}', '{}', NULL", keysOf(nil))
	}
	require.LessOrEqual(t, s.pages("completed", false), 8)
}

// BenchmarkOldSnapshot runs b.N jobs on three versions of the schema. It then reports the server's processor
// time for a job's two commits, and the pages that they read. It needs Linux.
func BenchmarkOldSnapshot(b *testing.B) {
	for _, snapshot := range []bool{false, true} {
		b.Run(fmt.Sprint("snapshot=", snapshot), func(b *testing.B) {
			schemas := map[string]*singleJobs{"v4": newSingleJobs(b, 4, snapshot), "v5": newSingleJobs(b, 5, snapshot), "v7": newSingleJobs(b, 7, snapshot)}
			for b.Loop() {
				for _, s := range schemas {
					s.run(1, true)
				}
			}
			const jobs = 2000
			used := map[string]time.Duration{}
			for range jobs / 10 {
				for name, s := range schemas {
					before := s.processorTime()
					s.run(10, true)
					used[name] += s.processorTime() - before
				}
			}
			for name, s := range schemas {
				b.ReportMetric(used[name].Seconds()*1000/jobs, name+"-ms/job")
				b.ReportMetric(float64(s.pages("flows", true)), name+"-flows-pages/job")
				b.ReportMetric(float64(s.pages("completed", true)+s.pages("jobs", true)), name+"-other-pages/job")
			}
		})
	}
}
