package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/plugin/dev"
)

func TestAWaitForOneJobStopsAtADistantRetry(t *testing.T) {
	t.Parallel()
	p := startMailers(t, distantRetries, "replicas: 1")
	const command, delay = "kubectl workpull --url $URL ", `delayed:? +the next attempt is due by \S+Z; attempt 1 failed: no disk\n`
	out, report := p.paste(1, command+`submit jobs --id one -d '{"q":"Rome","retry":"no disk"}' --wait`)
	require.Regexp(t, delay+`0 done in \w+, 1 delayed\n$`, out)
	_, again := p.paste(1, command+"result jobs one --wait")
	require.Regexp(t, delay, again)
	for arguments, want := range map[string]string{
		"result jobs one --wait --timeout 1ms":               "the --timeout of 1ms is over",
		"submit jobs -d x --run-at 1h --wait --timeout 50ms": "the --timeout of 50ms is over",
		"result jobs one --timeout 1s":                       "want --wait",
		"submit jobs -d x --timeout 1s":                      "--job-timeout to limit each attempt",
		"submit jobs -d x --wait --timeout -1s":              "want a duration such as 10m",
	} {
		_, said := p.paste(1, command+arguments)
		require.Contains(t, said, want, arguments)
	}

	var result strings.Builder
	patient := p.shell(advice(t, "Wait until its end: ", report))
	patient.Stdout = &result
	notes, err := patient.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, patient.Start())
	_, err = notes.Read(make([]byte, 1)) // it has seen the failure
	require.NoError(t, err)
	p.write("repaired", "")
	p.paste(0, advice(t, "Run it now: ", report))
	require.NoError(t, patient.Wait())
	require.Equal(t, "Rome", result.String())
}

// More than 1,000 jobs are followed by lists.
func TestAWaitForAFileStopsAtDistantRetriesAndContinues(t *testing.T) {
	t.Parallel()
	p := startMailers(t, distantRetries, "replicas: 1, worker: {concurrency: 4}")
	const line, bad = "kubectl workpull submit jobs -f in.jsonl --wait --url $URL", 1001
	p.write("in.jsonl", strings.Repeat(`{"retry":"no disk"}`+"\n{}\n", bad))
	out, report := p.paste(1, line)
	require.Regexp(t, `^2002 accepted\n(  \S+  delayed  .* failed: no disk\n){10}1001 done in \w+, 1001 delayed\n$`, out)
	p.write("repaired", "")
	p.paste(0, advice(t, "Run the delayed jobs now: ", report))
	out, report = p.paste(0, line)
	require.Regexp(t, `\n2002 done in \w+\n$`, out)
	require.Contains(t, report, "2002 of them were accepted in an earlier run")
}

// The memory queue has room for only three results at first, so the failing rows would fill the window.
func TestATableHasDelayedRowsUntilTheyAreRetriedOrCorrected(t *testing.T) {
	t.Parallel()
	p := startWithQueue(t, podenv.QueueMemory, "delivery: {backoff: {initial: 1h, max: 1h}}", "replicas: 1")
	const line, rows = "kubectl workpull submit jobs -f in.csv --id id --header model=! --results out.csv --url $URL", "b,Oslo,no disk\nc,Lima,no disk\nd,Bern,\n"
	table := func() string { return strings.Join(p.lines("out.csv"), "") }
	p.write("in.csv", "id,q,retry\na,Rom,a typo\n"+rows)
	for range 2 {
		out, report := p.paste(1, line)
		require.Regexp(t, `1 done in \w+, 3 delayed\n$`, out)
		require.NotContains(t, report, "--id-prefix")
		require.Regexp(t, `\na,Rom,a typo,delayed,,"the next attempt is due by \S+; attempt 1 failed: a typo"\n(.*,delayed,.*\n){2}d,Bern,,confirmed,Bern!,\n$`, table())
	}

	p.write("in.csv", "id,q,retry\na,Rome,\n"+rows)
	_, report := p.paste(1, line)
	p.paste(0, advice(t, "Cancel it: ", report))
	p.write("repaired", "")
	p.paste(0, advice(t, "Run the delayed jobs now: ", report))
	p.paste(0, line)
	require.Equal(t, "id,q,retry,state,result,reason\na,Rome,,confirmed,Rome!,\nb,Oslo,no disk,confirmed,Oslo!,\n"+
		"c,Lima,no disk,confirmed,Lima!,\nd,Bern,,confirmed,Bern!,\n", table())
	require.Len(t, p.lines("out.csv.jsonl"), 4)
	require.Len(t, p.runs(), 5)

	t.Log("in an outage, the rest of a large file is not submitted")
	p.paste(0, "rm repaired")
	p.write("many.jsonl", strings.Repeat(`{"retry":"no disk"}`+"\n", 500))
	const many = "kubectl workpull submit jobs -f many.jsonl --results many.out --url $URL"
	_, report = p.paste(1, many)
	require.Contains(t, report, "the other rows were not submitted; run the same command")
	p.awaitJobs(dev.Jobs{Delayed: len(p.lines("many.out")), Done: 4})
	p.write("repaired", "")
	p.do("redrive jobs --state delayed")
	out, _ := p.paste(0, many)
	require.Regexp(t, `^500 done in \w+\n$`, out)
}
