package main

import (
	"errors"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

func TestTimeoutsOfAManifestAFlagAndALine(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "delivery: {jobTimeout: 1s, maxAttempts: 1}", "replicas: 1, worker: {concurrency: 4}, drain: {timeout: 1ms}")
	p.write("jobs.jsonl", `{"id":"own","json":{"hold":"x"},"timeout":"2h"}
{"id":"null","timeout":null,"json":{"hold":"x","timeout":"of the payload"}}
{"id":"flag","json":{"hold":"x"}}`)
	require.Equal(t, "3 accepted\n", p.do("submit jobs -f jobs.jsonl --job-timeout 90m"))
	for id, want := range map[string]string{"own": "2h", "null": "1h30m", "flag": "1h30m"} {
		require.Contains(t, p.do("explain jobs "+id), "An attempt times out after "+want+".", id)
	}
	out, _ := p.paste(1, `kubectl workpull --url $URL submit jobs --id plain -d '{"hold":"x"}' --wait`)
	require.Contains(t, out, "plain  dead  timed out after 1s\n")

	_, report := p.paste(1, "kubectl workpull --url $URL submit jobs -d x --job-timeout 30")
	require.Contains(t, report, `--job-timeout is "30": want a duration from 1s to 168h`)
}

func TestExplainNamesTheJobsOfAWorkerThatTakesNoOthers(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1, drain: {timeout: 1h}")
	_, workers := p.workers(1, dev.Idle)
	p.submitJSON("long", `{"hold":"x"}`)
	p.awaitJob("long", "running")
	require.NoError(t, syscall.Kill(workers[0].PID, syscall.SIGTERM))
	p.awaitDrain()
	p.submitJSON("next", "{}")
	p.await("the explanation", func() error {
		if out := p.do("explain jobs next"); !strings.Contains(out, "They still run:\n  long  for ") {
			return errors.New(out)
		}
		return nil
	})
	p.do("cancel jobs long")
}
