package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

// A job has a process group of its own, which a kill of its agent's group does not reach.
func TestJobOfAnExecHandlerEndsWithItsAgent(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "replicas: 1, drain: {timeout: 1h}, worker: {handler: {exec: {command: [/only/in/the/image, --flag]}}}"),
		`--run=mailers=cat; sleep 100000 & echo "child $! with $# arguments" >&2; wait`)
	p.submitJSON("a", "")
	child := p.awaitNumber(`\| child (\d+) with 0 arguments\n`)
	await.True(t, "the exit", func() bool { return p.command.Process.Signal(os.Interrupt) != nil })
	require.Equal(t, exitInterrupted, p.exitCode())
	await.True(t, "the job's child has ended", func() bool { return gone(child) })
}

func TestExecCommandIsExpandedAsInAPod(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, `replicas: 1, worker: {handler: {exec: {command: [sh, -c, 'echo "$0 $(cat)" >&2', '$(WORKPULL_POOL)']}}}`))
	p.submitJSON("a", "body")
	p.awaitLog("| mailers body\n")
}

// Each job has one attempt here. The loop exits after each job, while its agent offers the next.
func TestExitOfAPullLoopCostsOtherJobsNoAttempt(t *testing.T) {
	t.Parallel()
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
