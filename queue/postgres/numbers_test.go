package postgres

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/workpull"
)

// resetSequence leaves a database as logical replication does, which copies rows and no sequences.
const resetSequence = "ALTER TABLE workpull.flows ALTER number RESTART"

func (w *writer) loadIDs() (ids []string) {
	w.t.Helper()
	for _, m := range w.load() {
		ids = append(ids, m.MessageID())
	}
	return ids
}

func TestANewFlowInAMovedDatabaseGetsNoJobsOfAnother(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	as, _ := restricted(t, url, knownVersions())
	mails := newWriter(t, as, "mails")
	mails.must(batchOf(t, "", []string{"mail"}, nil, nil))
	empty := newWriter(t, as, "empty")
	newWriter(t, as, "deleted").must(batchOf(t, "", []string{"orphan"}, nil, nil))
	newWriter(t, as, "deleted with records").must(recordBatch("orphan"))
	owner := &program{Conn: connect(t, url)}
	owner.must(t, "DELETE FROM workpull.flows WHERE flow LIKE 'deleted%'; "+resetSequence)

	exports := newWriter(t, as, "exports")
	exports.must(batchOf(t, "", []string{"export"}, nil, nil))
	require.Equal(t, []string{"export"}, exports.loadIDs())
	require.Empty(t, exports.recordKeys())
	require.Equal(t, []string{"mail"}, mails.loadIDs())
	require.Empty(t, empty.loadIDs())
}

func TestAReleasedProgramGetsAFreeNumberAfterTheMigration(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	newWriter(t, url, "mails").must(batchOf(t, "", []string{"mail"}, nil, nil))
	exports := &program{Conn: connect(t, url), flow: "exports"}
	exports.must(t, resetSequence)
	keys, err := exports.load(t)
	require.NoError(t, err)
	require.Empty(t, keys)
}

// A migration during logical replication leaves the copy with version 6 and without its index.
func TestAllSharedNumbersAreReportedWithoutTheIndex(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	running := newWriter(t, url, "a")
	load(t, url, "b").must(t, "DROP INDEX workpull.flows_number_idx; "+resetSequence)
	load(t, url, "c")
	load(t, url, "d")
	require.ErrorContains(t, Migrate(t.Context(), url), `"a" and "c" have the same number 1, the queues "b" and "d" have the same number 2`)
	_, err := running.watermark().Verify(t.Context())
	require.ErrorContains(t, err, `"a" and "c" have the same number 1 in`)
}

// client runs one of PostgreSQL's programs, and returns its output.
func client(t *testing.T, input []byte, program string, arguments ...string) (string, error) {
	command := exec.CommandContext(t.Context(), filepath.Join(filepath.Dir(programs.Path(t, programs.Postgres)), program), arguments...)
	command.Stdin = bytes.NewReader(input)
	out, err := command.CombinedOutput()
	return string(out), err
}

// separate runs the script for the queue "exports".
func separate(t *testing.T, url string, flags ...string) (string, error) {
	t.Helper()
	script, err := os.ReadFile("../../examples/queues/separate.sql")
	require.NoError(t, err)
	return client(t, script, "psql", append([]string{url, "-X", "-v", "queue=exports", "-v", "jobs=key LIKE 'export-%'"}, flags...)...)
}

func TestRecordsGoToTheSeparatedQueueThatTheUserNames(t *testing.T) {
	for answer, names := range map[string][2]string{"yes": {"exports", "mails"}, "no": {"mails", "exports"}} {
		url := pgtest.Shared(t).Database(t)
		newWriter(t, url, names[0]).must(recordBatch("enightly"))
		(&program{Conn: connect(t, url)}).must(t, "DROP INDEX workpull.flows_number_idx; "+resetSequence)
		load(t, url, names[1])

		out, err := separate(t, url, "-v", "apply=yes")
		require.Error(t, err)
		require.Contains(t, out, " nightly\n")
		require.Contains(t, out, "add -v records=yes")
		out, err = separate(t, url, "-v", "apply=yes", "-v", "records="+answer)
		require.NoError(t, err, out)
		require.Equal(t, []string{"enightly"}, newWriter(t, url, names[0]).recordKeys())
		require.Empty(t, newWriter(t, url, names[1]).recordKeys())
	}
}

func TestFlowsWithOneNumberAreRefusedUntilTheyAreSeparated(t *testing.T) {
	for _, version := range []int{2, 5} {
		t.Run(fmt.Sprint("schema ", version), func(t *testing.T) {
			url := pgtest.Shared(t).Database(t)
			require.NoError(t, migrate(t.Context(), connect(t, url), first(t, version)))
			old := load(t, url, "mails")
			old.must(t, resetSequence)
			other := load(t, url, "exports")
			old.must(t, "UPDATE workpull.flows SET kept = $1", time.Hour.Microseconds())
			require.NoError(t, old.commit(t, []string{"mail-1", "mail-2", "mail-done"}, nil))
			require.NoError(t, other.commit(t, []string{"export-1", "export-done"}, nil))
			require.NoError(t, old.commit(t, nil, []string{"mail-done", "export-done"}))

			const message = `the queues "exports" and "mails" have the same number 1`
			for _, flow := range []string{"mails", "exports"} {
				q := New(url, flow)
				t.Cleanup(func() { _ = q.Close() })
				_, _, err := q.Load(t.Context())
				require.ErrorContains(t, err, message)
				require.NotErrorIs(t, err, workpull.ErrQueueConflict, "the producer retries, and shows the error")
				_, err = q.Probe(t.Context())
				require.ErrorIs(t, err, ErrSharedNumber)
			}
			require.ErrorContains(t, Migrate(t.Context(), url), message)

			out, err := separate(t, url)
			require.NoError(t, err, out)
			require.Regexp(t, `exports +\| +1 \| +1\n`, out)
			require.ErrorContains(t, Migrate(t.Context(), url), message, "that was a preview")
			out, err = separate(t, url, "-v", "apply=yes")
			require.NoError(t, err, out)
			out, err = separate(t, url, "-v", "apply=yes")
			require.Error(t, err)
			require.Contains(t, out, "must name a queue that shares its number")
			require.Equal(t, codeFenced, code(old.commit(t, nil, []string{"mail-1"})))

			for flow, c := range map[string]struct {
				waiting      []string
				own, foreign string
			}{"mails": {[]string{"mail-1", "mail-2"}, "mail-done", "export-done"}, "exports": {[]string{"export-1"}, "export-done", "mail-done"}} {
				w := newWriter(t, url, flow)
				_, known, err := w.Completed(t.Context(), c.own)
				require.NoError(t, err)
				require.True(t, known)
				// The id of the other's finished job is free, and its new job stays when the finished ones are deleted.
				w.must(batchOf(t, "", []string{c.foreign, "new"}, []string{"new"}, []string{"new"}))
				require.NoError(t, w.KeepCompleted(t.Context(), w.epoch, 0))
				require.Equal(t, append(c.waiting, c.foreign), w.loadIDs())
			}
			require.EqualValues(t, 5, count(t, old.Conn, "workpull.jobs"))
			reached, err := currentVersion(t.Context(), old.Conn)
			require.NoError(t, err)
			require.Equal(t, knownVersions(), reached)
		})
	}
}
