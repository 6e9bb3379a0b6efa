package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
)

// begin starts submit --wait, and returns its first line. End returns the rest when the command has exited.
func (p *plugin) begin(arguments string) (command *exec.Cmd, first string, end func(status int) string) {
	p.t.Helper()
	command = p.shell("kubectl workpull submit jobs --wait --url $URL " + arguments)
	out, err := command.StdoutPipe()
	require.NoError(p.t, err)
	require.NoError(p.t, command.Start())
	lines := bufio.NewReader(out)
	first, err = lines.ReadString('\n')
	require.NoError(p.t, err)
	return command, first, func(status int) string {
		rest, err := io.ReadAll(lines)
		require.NoError(p.t, err)
		err = command.Wait()
		require.Equal(p.t, status, command.ProcessState.ExitCode(), "%v: %s", err, rest)
		return string(rest)
	}
}

func TestEachOptionHasAFlag(t *testing.T) {
	require.Len(t, optionFlags, len(joboption.All()))
}

func TestScheduledJobsAreShownAwaitedAndChanged(t *testing.T) {
	t.Parallel()
	p := startMailers(t, keepResults, "replicas: 1, worker: {concurrency: 4}")
	_, report := p.paste(1, "kubectl workpull submit jobs -d x --run-at 1h --deadline 1h --url $URL")
	require.Regexp(t, "^error: the deadline .* is not after the run-at time", report)

	p.write("jobs.jsonl", strings.Repeat(`{"json":1}`+"\n", 1001)+`{"id":"own","json":1,"priority":"high"}`)
	_, first, end := p.begin("-f jobs.jsonl --run-at 24h --deadline 36h --max-attempts 3")
	require.Equal(t, "1002 accepted\n", first)
	times := map[time.Time]bool{}
	for line := range strings.Lines(p.do("jobs jobs --state scheduled --limit 0 -o json")) {
		var j job.Info
		require.NoError(t, json.Unmarshal([]byte(line), &j))
		require.Equal(t, 3, j.MaxAttempts)
		times[j.Due] = true
	}
	require.Len(t, times, 1, "both requests have the same time")
	require.Regexp(t, `^ID +DUE +AT\n(?s:.*)\nID +PRIORITY +DUE +AT\n(?s:.*)own +high +in 24h +\d{4}-.*\n$`, p.do("jobs jobs --state scheduled --limit 0"))
	require.Regexp(t, ` DEAD +SCHEDULED .*\njobs +0 +0 +0 +0 +1002 `, p.do("top"))
	_, report = p.paste(1, "kubectl workpull result jobs own --url $URL")
	require.Contains(t, report, "is scheduled, and has no result yet: add --wait; it is due in 24h")
	out, _ := p.paste(0, "kubectl workpull __complete redrive --url $URL jobs o")
	require.Equal(t, "own\n:4\n", out)

	out, report = p.paste(0, "kubectl workpull explain jobs own --url $URL")
	require.Regexp(t, `^own is scheduled for .*, in 24h\. .* Its priority is high\. Its deadline is in 36h\.\n.* so far  scheduled\n$`, out)
	p.paste(0, advice(t, "Run it now: ", report))
	require.Equal(t, "1 job canceled\n", p.do("cancel jobs --state scheduled --prefix 7- --yes"))
	// On a slow machine a request can run out of time. The count then lacks the changes that were under way, and says so.
	if out, report = p.paste(0, "kubectl workpull redrive jobs --state scheduled --url $URL"); !strings.Contains(report, "may have redriven jobs too") {
		require.Equal(t, "1000 jobs redriven\n", out)
	}
	require.Regexp(t, `\n1001 done in \w+, 1 dropped\n$`, end(1))
}

func TestExpiredJobsAreNeverDone(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 0")
	p.write("jobs.jsonl", strings.Repeat(`{"json":1,"deadline":"1s"}`+"\n", 1001)+`{"id":"late","json":1,"deadline":"1s"}`)
	out, _ := p.paste(1, "kubectl workpull submit jobs -f jobs.jsonl --wait --url $URL")
	require.Regexp(t, `\n(  \S+  expired\n){10}0 done in \w+, \d+ expired\n$`, out)
	require.Regexp(t, `\njobs: \d+ jobs expired in the last `, p.do("top"))
	require.Contains(t, p.do("explain jobs late"), "late has expired: it was dropped at its deadline, ")
	_, report := p.paste(1, "kubectl workpull result jobs late --wait --url $URL")
	require.Contains(t, report, "was dropped at its deadline")
	for part, want := range map[string]string{"job?id=late": ">expired</span>", "list?prefix=late": ">expired<", "overview?": "<span>expired</span>"} {
		await.True(t, part, func() bool {
			_, _, body := fetch(t, http.MethodGet, p.status.Load().Page+"/part/"+part+"&producer=jobs")
			return strings.Contains(body, want)
		})
	}
}

func TestACutWaitContinuesPastTheDeadline(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "delivery: {history: 0s, deduplicationWindow: 0s, results: {retention: 0s}}", "replicas: 0")
	p.write("jobs.jsonl", `{"id":"late","json":1}`)
	command, _, end := p.begin("-f jobs.jsonl --deadline 1h")
	require.NoError(t, command.Process.Signal(os.Interrupt))
	end(130)
	p.do("cancel jobs late") // after the restart, this is the same as an expiry
	p.awaitForgotten()
	p.restartProducer()
	_, first, end := p.begin("-f jobs.jsonl --deadline 2020-01-01T00:00:00Z --continue")
	require.Regexp(t, `^1 accepted\n0 done in \w+, 1 unknown\n$`, first+end(1))
}

func TestRedriveSaysThatItSkipsDeadJobsPastTheirDeadline(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1")
	const dying = `kubectl workpull submit jobs -d '{"error":"x"}' --wait --url $URL --id `
	p.paste(1, dying+"plain")
	var id string
	for seconds, out := 1, ""; !strings.Contains(out, "1 dead"); seconds++ { // on a busy machine, the job expires first
		require.Less(t, seconds, 20, out)
		id = fmt.Sprint("late-", seconds)
		out, _ = p.paste(1, fmt.Sprintf("%s%s --deadline %ds", dying, id, seconds))
	}
	await.True(t, "the deadline", func() bool { return strings.Contains(p.do("explain jobs "+id), "so it cannot run again") })
	p.write("repaired", "")
	for _, want := range []string{`{"changed":1,"skipped":1}`, `{"changed":0,"skipped":1}`} {
		out, report := p.paste(1, "kubectl workpull redrive jobs --state dead -o json --url $URL")
		require.JSONEq(t, want, out)
		require.Contains(t, report, "skipped 1 dead job whose deadline or start-by time has passed")
	}
	page := p.status.Load().Page
	_, _, body := fetch(t, http.MethodPost, page+"/change?producer=jobs&change=redrive&state=dead&count=1&until=2999-01-01T00:00:00Z")
	require.Contains(t, body, "Skipped 1 dead job")
	_, _, body = fetch(t, http.MethodGet, page+"/part/job?producer=jobs&id="+id)
	require.Contains(t, body, "Drop")
	require.NotContains(t, body, "Redrive")
	_, report := p.paste(0, "kubectl workpull explain jobs --url $URL "+id)
	p.paste(0, advice(t, "Drop it: ", report))
}
