package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

func TestServeKeepsJobsApart(t *testing.T) {
	t.Parallel()
	for _, script := range []string{"neighbors.py", "neighbors.mjs"} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			dir := projectWith(t, "delivery: {maxAttempts: 1}", "replicas: 1, worker: {concurrency: 3, handler: {http: {}}}")
			require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/serve")))
			p := start(t, dir, "--run=mailers="+withPackage(t, dir, script))
			startsEachJobClean(p)
			endsAJobsOwnProcessesAlone(p)
			repeatsAJobWhoseProcessEndsWithAnother(p, "share", "thread")
			if strings.HasSuffix(script, ".py") {
				repeatsAJobWhoseProcessEndsWithAnother(p, "share", "executor")
				repeatsAJobWhoseProcessEndsWithAnother(p, "share-async", "task")
				p.submitKind("thread", "thread", "", nil)
				p.awaitJob("thread", "confirmed")
				p.ctrlC()
				require.Zero(t, p.exitCode())
				require.Contains(t, p.log(), "| the job's thread has finished\n")
			}
		})
	}
}

// A worker's first job leaks nothing in Node.js, and the jobs use its connections in turn.
func startsEachJobClean(p *plugin) {
	for n, tenant := range []string{"", "", "", "ann", "bob", "eve", "", "", ""} {
		id := fmt.Sprint("remember-", n)
		p.submitKind(id, "remember", tenant, nil)
		if tenant == "" {
			tenant = "nobody"
		}
		p.requireResult(id, tenant, textType)
	}
}

func endsAJobsOwnProcessesAlone(p *plugin) {
	p.submitKind("bystander", "wait", "", nil)
	p.awaitLog("| bystander started\n")
	for _, kind := range []string{"own", "own-async"} {
		p.submitKind(kind, kind, "", nil)
		p.awaitLog("| " + kind + " converts\n")
		p.do("cancel jobs " + kind)
		p.awaitJob(kind, "dropped")
	}
	p.finish("bystander")
	p.awaitJob("bystander", "confirmed")
	require.Equal(p.t, 1, strings.Count(p.log(), "| bystander started\n"))
}

// The first job starts something that converts the files of all jobs.
func repeatsAJobWhoseProcessEndsWithAnother(p *plugin, kind, how string) {
	first, neighbor := "first-"+how, "neighbor-"+how
	p.submitKind(first, kind, how, nil)
	p.submitKind(neighbor, "borrow", "", nil)
	p.awaitLog("| " + neighbor + " converts\n")
	p.do("cancel jobs " + first)
	p.awaitLog("will run again, because a process that may work for it is ended")
	await.True(p.t, "the second run", func() bool { return strings.Count(p.log(), "| "+neighbor+" converts\n") >= 2 })
	p.finish(neighbor)
	p.requireResult(neighbor, "whole", textType)
	require.Equal(p.t, 1, p.awaitJob(neighbor, "confirmed").Attempt)
	p.awaitJob(first, "dropped")
}
