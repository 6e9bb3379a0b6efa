package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAFailedAttemptKeepsItsOwnOutput(t *testing.T) {
	t.Parallel()
	for _, script := range []string{"logging_jobs.py", "logging_jobs.py async", "logging_jobs.mjs", "logging_jobs.sh"} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			handler, shell := "http: {}", strings.HasSuffix(script, ".sh")
			if shell {
				handler = "exec: {command: [sh, logging_jobs.sh]}"
			}
			dir := projectWith(t, "delivery: {maxAttempts: 1}", "replicas: 1, worker: {concurrency: 2, handler: {"+handler+"}}")
			require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/serve")))
			var flags []string
			if !shell {
				flags = append(flags, "--run=mailers="+withPackage(t, dir, script))
			}
			p := start(t, dir, flags...)
			p.awaitProducer(0)
			p.do("submit jobs --id ann -d bob --group acme") // each waits until the other has begun
			p.do("submit jobs --id bob -d ann --group acme")
			p.awaitJob("ann", "dead")
			p.awaitJob("bob", "dead")
			p.do("submit jobs --id crash -d ann --group acme")
			p.awaitJob("crash", "dead")
			p.do("submit jobs -d x --run-at 1h") // the failures are stored no later than this job
			p.restartProducer()

			for _, id := range []string{"ann", "bob", "crash"} {
				out, report := p.paste(0, "kubectl workpull --url $URL logs jobs "+id)
				require.Regexp(t, "^"+id+` of acme opens postgres://app:\S+@db/shop\n`+id+" ends\n", out)
				require.NotRegexp(t, "hunter2|hidden|"+map[string]string{"ann": `\bbob\b`, "bob": `\bann\b`, "crash": `\bann\b`}[id], out)
				require.Regexp(t, "^Attempt 1 ended at .* on mailers-0:\n$", report)
				require.Contains(t, p.log(), "| "+id+" ends job="+id+" attempt=1\n")
				require.Regexp(t, id+" of acme opens .* job="+id+" attempt=1\n", p.log())
			}
			_, report := p.paste(0, "kubectl workpull --url $URL explain ann")
			require.Contains(t, report, "logs jobs ann")
			_, report = p.paste(0, "kubectl workpull --url $URL logs ann --attempt 2")
			require.Contains(t, report, "There is no such log")
		})
	}
}

func TestAPlainHandlerPostsItsLog(t *testing.T) {
	t.Parallel()
	for _, handler := range []string{"http", "pull"} {
		t.Run(handler, func(t *testing.T) {
			t.Parallel()
			dir := projectWith(t, "delivery: {maxAttempts: 1}", "replicas: 1, worker: {handler: {"+handler+": {}}}")
			require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/serve")))
			p := start(t, dir, "--run=mailers="+withPackage(t, dir, "logging_plain.py"))
			p.submitWith("a", "x", nil)
			p.awaitJob("a", "dead")
			require.Equal(t, "Grüße from postgres://app:***@db/shop\n", p.do("logs jobs a"))
		})
	}
}
