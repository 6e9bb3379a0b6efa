package producer

import (
	"bytes"
	"context"
	"encoding/binary"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	crdb "github.com/cockroachdb/pebble/v2"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
)

func embedded(t *testing.T) map[string]string {
	return map[string]string{podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(t.TempDir(), "queue")}
}

// backupWith returns the backup of another Producer's queue, which holds the job "a".
func backupWith(t *testing.T, body string) *bytes.Buffer {
	t.Helper()
	set := embedded(t)
	set[podenv.Producer], set[podenv.ControlPort] = "other", free(t)
	r := start(t, set)
	r.answers(t, 202, "POST", "/v1/jobs?id=a", body)
	w := watch(t, set[podenv.ControlPort])
	m, err := pebble.Maintain(set[podenv.QueueDir])
	require.NoError(t, err)
	defer m.Close()
	var archive bytes.Buffer
	_, err = m.Backup(&archive, "", func(token string) (int, error) { return w.Checkpoint(t.Context(), token) })
	require.NoError(t, err)
	return &archive
}

func stageRestore(t *testing.T, dir string, archive *bytes.Buffer) {
	t.Helper()
	m, err := pebble.Maintain(dir)
	require.NoError(t, err)
	defer m.Close()
	_, err = m.Restore(t.Context(), archive)
	require.NoError(t, err)
}

// attach runs a worker that outlives the producers with these settings, and returns the bodies of
// the jobs that it finishes.
func attach(t *testing.T, set map[string]string) <-chan string {
	t.Helper()
	if set[podenv.RemotingPort] == "" {
		set[podenv.RemotingPort], set[podenv.LinkPort] = free(t), free(t)
	}
	environment := map[string]string{
		podenv.Producer: "thumbs", podenv.ProducerHost: "127.0.0.1", node.ProducerPort: set[podenv.RemotingPort], podenv.LinkPort: set[podenv.LinkPort],
		podenv.RemotingPort: free(t), podenv.HealthPort: free(t), podenv.PodName: "worker", podenv.PodUID: "uid",
	}
	bodies, ended := make(chan string, 16), make(chan error, 1)
	go func() {
		ended <- worker.Run(t.Context(), func(_ context.Context, job *worker.Job) error {
			bodies <- string(job.Body)
			return nil
		}, worker.WithEnvironment(environment), worker.WithLogger(slog.New(slog.DiscardHandler)))
	}()
	t.Cleanup(func() { require.NoError(t, ends(ended)) })
	return bodies
}

// The worker has just finished a job with the same ID and sequence as the backup's. Its
// confirmation must not count for the backup's job.
func TestAWorkerOfTheReplacedQueueConfirmsNoRestoredJob(t *testing.T) {
	archive := backupWith(t, "from the backup")
	set := embedded(t)
	bodies := attach(t, set)
	before := start(t, set)
	before.answers(t, 202, "POST", "/v1/jobs?id=a", "from the replaced queue")
	require.Equal(t, "from the replaced queue", await.Value(t, "the first job runs", bodies))
	before.becomes(t, "a", Done)
	stageRestore(t, set[podenv.QueueDir], archive)
	require.NoError(t, before.stop())

	after := start(t, set)
	after.logged(t, "restored the queue from a backup")
	after.becomes(t, "a", Done)
	require.Len(t, bodies, 1, "the restored job has run")
	require.Equal(t, "from the backup", <-bodies)
}

// The worker has finished the job after the backup, and still remembers that. A restore may have undone what the job did.
func TestTheJobsOfARestoredDatabaseRunAgain(t *testing.T) {
	t.Parallel()
	server := pgtest.Shared(t)
	for name, producerRuns := range map[string]bool{"beside a producer": true, "between two producers": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := server.Database(t)
			set := map[string]string{podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: url, podenv.RemotingPort: free(t), podenv.LinkPort: free(t)}
			r := start(t, set)
			r.answers(t, 202, "POST", "/v1/jobs?id=a", "invoice")
			restore := server.Dump(t, databaseOf(url))
			bodies := attach(t, set)
			await.Value(t, "the job runs", bodies)
			r.becomes(t, "a", Done)

			if producerRuns {
				restore()
				r.retried(t, "/v1/jobs?id=a", "invoice")
			} else {
				require.NoError(t, r.stop())
				restore()
				r = start(t, set)
			}
			require.Equal(t, "invoice", await.Value(t, "the job runs again", bodies))
			r.becomes(t, "a", Done)
		})
	}
}

// quietPebble logs errors only.
type quietPebble struct{ crdb.Logger }

func (quietPebble) Infof(string, ...any) {}

// workpull restore needs a running container, so a corrupt queue must not end the process.
func TestACorruptQueueLeavesTimeForARestore(t *testing.T) {
	archive := backupWith(t, "x").Bytes()
	for name, damage := range map[string]func(t *testing.T, dir string){
		"garbage in the manifest": func(t *testing.T, dir string) {
			manifests, err := filepath.Glob(filepath.Join(dir, "MANIFEST-*"))
			require.NoError(t, err)
			for _, path := range manifests {
				require.NoError(t, os.WriteFile(path, bytes.Repeat([]byte("garbage "), 100), 0o600))
			}
		},
		"a job without a payload": func(t *testing.T, dir string) {
			db, err := crdb.Open(dir, &crdb.Options{Logger: quietPebble{crdb.DefaultLogger}})
			require.NoError(t, err)
			require.NoError(t, db.Delete(binary.BigEndian.AppendUint64([]byte("p"), 1), crdb.Sync))
			require.NoError(t, db.Close())
		},
	} {
		t.Run(name, func(t *testing.T) {
			set := embedded(t)
			first := start(t, set)
			first.answers(t, 202, "POST", "/v1/jobs?id=lost", "x")
			require.NoError(t, first.stop())
			damage(t, set[podenv.QueueDir])

			set[podenv.ControlPort] = free(t)
			p, broken := inProcess(t, settings(t, set))
			broken.runs(t, p)
			retries := func() int { return strings.Count(broken.logs.String(), `"pause"`) }
			await.True(t, "the producer retries its queue", func() bool { return retries() > 0 })
			_, err := watch(t, set[podenv.ControlPort]).Checkpoint(t.Context(), "token")
			require.ErrorContains(t, err, "queue")
			stageRestore(t, set[podenv.QueueDir], bytes.NewBuffer(archive))
			staged := retries()
			await.True(t, "the restore waits for a restart", func() bool { return retries() > staged+1 })
			code, _ := broken.get(t, podenv.LivenessPath)
			require.Equal(t, 200, code)
			require.NoError(t, broken.stop())

			require.Equal(t, Waiting, start(t, set).job(t, "a").State)
		})
	}
}

// These are the PostgreSQL commands of docs/operate/queues.md.
func TestPostgreSQLDumpAndRestore(t *testing.T) {
	folder := filepath.Dir(programs.Path(t, programs.Postgres))
	run := func(program string, arguments ...string) {
		command := exec.CommandContext(await.Context(t), filepath.Join(folder, program), arguments...)
		testchild.EndWithParent(command)
		output, err := command.CombinedOutput()
		require.NoError(t, err, "%s", output)
	}
	server, dump := pgtest.New(t), filepath.Join(t.TempDir(), "jobs.dump")
	restore := func(url string) {
		run("pg_restore", "--clean", "--if-exists", "--single-transaction", "--dbname="+url, dump)
	}
	url := server.Database(t)
	set := map[string]string{podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: url, podenv.PodNamespace: "shop"}
	before := start(t, set)
	before.answers(t, 202, "POST", "/v1/jobs?id=saved", "x")
	run("pg_dump", "--schema=workpull", "--format=custom", "--file="+dump, url)
	before.answers(t, 202, "POST", "/v1/jobs?id=later", "x")
	require.NoError(t, before.stop())

	restore(url)
	p, after := inProcess(t, settings(t, set))
	after.runs(t, p)
	after.becomesReady(t, "the producer becomes ready")
	after.answers(t, 404, "GET", "/v1/jobs/later", "")
	after.answers(t, 202, "POST", "/v1/jobs?id=new", "x")
	spawnHandler(t, p, &handler{})
	after.becomes(t, "saved", Done)
	after.becomes(t, "new", Done)

	// Into an empty database, for a Producer with another name.
	set[podenv.Producer], set[podenv.QueueURL] = "renamed", server.Database(t)
	restore(set[podenv.QueueURL])
	run("psql", set[podenv.QueueURL], "-c", "UPDATE workpull.flows SET flow = 'shop/renamed' WHERE flow = 'shop/thumbs'")
	require.Equal(t, Waiting, start(t, set).job(t, "saved").State)
}
