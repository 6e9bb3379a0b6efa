package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
)

// A job has a process group of its own, which a kill of its agent's group does not reach.
func TestJobOfAnExecHandlerEndsWithItsAgent(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "replicas: 1, drain: {timeout: 1h}, worker: {handler: {exec: {command: [/only/in/the/image, --flag]}}}"),
		`--run=mailers=cat; sleep 100000 & echo "child $! with $# arguments" >&2; wait`)
	p.submitJSON("a", "")
	child := p.awaitNumber(`\| child (\d+) with 0 arguments job=a`)
	await.True(t, "the exit", func() bool { return p.command.Process.Signal(os.Interrupt) != nil })
	require.Equal(t, exitInterrupted, p.exitCode())
	await.True(t, "the job's child has ended", func() bool { return gone(child) })
}

func TestExecCommandIsExpandedAsInAPod(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, `replicas: 1, worker: {handler: {exec: {command: [sh, -c, 'echo "$0 $(cat)" >&2', '$(WORKPULL_POOL)']}}}`))
	p.submitJSON("a", "body")
	p.awaitLog("| mailers body job=a attempt=1\n")
}

func TestServerGetsThePoolsHeadersAsWrittenAndItsPrintsAppear(t *testing.T) {
	t.Parallel()
	programs.Need(t, programs.Python)
	dir := projectWith(t, "delivery: {maxAttempts: 1}", `replicas: 1, worker: {handler: {http: {
  readyPath: /ready, unavailableOn: [409], failOn: {field: status, value: failed},
  headers: {host: shop.example.com, Content-Type: text/csv, X-Key: 'a$$b $(WORKPULL_POOL) "c"'}}}}`)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "app.py"), []byte(`
import os
from wsgiref.simple_server import make_server
codes = ["200 OK", "409 Busy"]
def app(request, respond):
    print(request["PATH_INFO"], request["HTTP_HOST"], request["CONTENT_TYPE"], request["HTTP_X_KEY"])
    respond(codes.pop() if request["REQUEST_METHOD"] == "POST" else "200 OK", [])
    return [b'{"status": "failed", "error": "no GPU"}']
make_server("127.0.0.1", int(os.environ["PORT"]), app).serve_forever()
`), 0o600))
	p := start(t, dir, "--run=mailers=python3 app.py")
	p.submitJSON("a", "")
	require.Equal(t, "200, but status is failed: no GPU", p.awaitJob("a", "dead").Reason)
	for _, path := range []string{"/ready", "/"} {
		p.awaitLog("| " + path + ` shop.example.com text/csv a$$b $(WORKPULL_POOL) "c"` + "\n")
	}
}

// Each job has one attempt here. The loop exits after each job, while its agent offers the next.
func TestExitOfAPullLoopCostsOtherJobsNoAttempt(t *testing.T) {
	t.Parallel()
	programs.Need(t, programs.Python)
	dir := project(t, "replicas: 1, worker: {handler: {pull: {}}}")
	manifest, err := os.ReadFile(filepath.Join(dir, "all.yaml"))
	require.NoError(t, err)
	manifest = bytes.Replace(manifest, []byte("{queue:"), []byte("{delivery: {maxAttempts: 1}, queue:"), 1)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "all.yaml"), manifest, 0o600))
	require.NoError(t, os.CopyFS(filepath.Join(dir, "loop"), os.DirFS("../../examples/pull")))
	require.NoError(t, os.Remove(filepath.Join(dir, "loop", "workpull.yaml")))
	p := start(t, dir, `--run=mailers=cd loop && python3 -c 'import worker; worker.run(worker.next_job())'`)
	ids := []string{"a", "b", "c"}
	for _, id := range ids {
		p.submitJSON(id, `{"name":"Ann"}`)
	}
	for _, id := range ids {
		p.awaitJob(id, "confirmed")
	}
	p.awaitLog("Restarting the handler of mailers-0.")
}
