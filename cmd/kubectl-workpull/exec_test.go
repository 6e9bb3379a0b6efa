package main

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/await"
)

// A job has a process group of its own, which a kill of its agent's group does not reach.
func TestJobOfAnExecHandlerEndsWithItsAgent(t *testing.T) {
	p := start(t, project(t, "replicas: 1, drain: {timeout: 1h}, worker: {handler: {exec: {command: [/only/in/the/image, --flag]}}}"),
		`--run=mailers=sleep 100000 & echo "child $! with $# arguments" >&2; wait`)
	p.submitJSON("a", "")
	child := p.awaitNumber(`\| child (\d+) with 0 arguments\n`)
	await.True(t, "the exit", func() bool { return p.command.Process.Signal(os.Interrupt) != nil })
	require.Equal(t, exitInterrupted, p.exitCode())
	await.True(t, "the job's child has ended", func() bool { return gone(child) })
}

func TestExecCommandIsExpandedAsInAPod(t *testing.T) {
	p := start(t, project(t, `replicas: 1, worker: {handler: {exec: {command: [sh, -c, 'echo "$0 $(cat)" >&2', '$(WORKPULL_POOL)']}}}`))
	p.submitJSON("a", "body")
	p.awaitLog("| mailers body\n")
}
