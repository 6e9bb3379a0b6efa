package main

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

// The producer forgets each finished id at its restart, so only the plug-in's record keeps those jobs from running twice.
func TestACutSubmitContinuesWithoutAJobTwice(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "intake: {maxPending: 1200, maxJobBytes: 100}, delivery: {history: 0s, deduplicationWindow: 0s, results: {retention: 0s}}", "replicas: 1, suspend: true")
	p.write("same.csv", "to,text\n"+strings.Repeat("ann,hello\n", 1499)+"ann,"+strings.Repeat("x", 100)+"\n")
	const line = "kubectl workpull submit jobs -f same.csv --url $URL"

	var out bytes.Buffer
	cut := p.shell(line)
	cut.Stdout = &out
	report, err := cut.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, cut.Start())
	for notes := bufio.NewScanner(report); !strings.HasPrefix(notes.Text(), "Waiting for room in jobs: the backlog is at its limit"); {
		require.True(t, notes.Scan())
	}
	require.NoError(t, cut.Process.Signal(os.Interrupt))
	rest, err := io.ReadAll(report)
	require.NoError(t, err)
	require.ErrorContains(t, cut.Wait(), "exit status 130")
	require.Contains(t, string(rest), "run the same command to continue")
	require.Regexp(t, "^  line 1501  1500-\\w+  413  .*\n1200 accepted, 1 refused, 299 left\n$", out.String())

	p.do("resume jobs")
	p.awaitJobs(dev.Jobs{Done: 1200})
	p.awaitForgotten()
	p.restartProducer()
	records := filepath.Join(p.command.Dir, ".workpull", "jobs", "kubectl-workpull", "submit-*")
	_, notes := p.paste(1, line)
	require.Contains(t, notes, "the producer has restarted and may have lost them: add --continue")
	_, notes = p.paste(1, "touch -t 202601010000 "+records+"; "+line)
	require.Contains(t, notes, "after 1200 of 1500: add --continue")
	text, notes := p.paste(1, line+" --continue --wait")
	_, ends, _ := strings.Cut(text, "1499 accepted, 1 refused\n")
	var done, unknown int // on a slow machine, the command misses further ends
	_, err = fmt.Sscanf(ends, "%d done in %s %d unknown\n", &done, new(string), &unknown)
	require.NoError(t, err, text)
	require.Equal(t, 1499, done+unknown, text)
	require.GreaterOrEqual(t, unknown, 1200)
	require.Contains(t, notes, "no longer knows whether they were done or dropped")
	require.Contains(t, notes, "1200 of them were accepted in an earlier run")
	runs := p.runs()
	require.Len(t, runs, 1499)
	for id, n := range runs {
		require.Equal(t, 1, n, id)
	}
	left, err := filepath.Glob(records)
	require.NoError(t, err)
	require.Empty(t, left)
}

// The proxy stands for the intake of a Producer with a memory queue: it has no lists, and its status has no local mode.
func TestSubmitThroughAnIntake(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1, worker: {concurrency: 4}")
	target, err := url.Parse(p.status.Load().Producers[0].URL)
	require.NoError(t, err)
	producer := httputil.NewSingleHostReverseProxy(target)
	var since, canceled, expired atomic.Int64
	var loseAnswer atomic.Bool
	intake := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/v1/status":
			fmt.Fprintf(w, `{"producer":"jobs","accepting":"yes","queue":"memory","since":"2026-01-01T00:00:0%dZ","canceled":%d,"expired":%d}`,
				since.Load(), canceled.Load(), expired.Add(1))
		case r.URL.Path == "/v1/jobs":
			http.Error(w, `{"error":"no lists","wanted":"the admin port"}`, http.StatusForbidden)
		case r.URL.Path == "/v1/batch" && loseAnswer.Swap(false):
			producer.ServeHTTP(httptest.NewRecorder(), r)
			http.Error(w, "<html>", http.StatusBadGateway)
		case r.URL.Path == "/v1/jobs/lost":
			since.Add(1)
			http.Error(w, `{"error":"job not found","wanted":"an id"}`, http.StatusNotFound)
		case r.URL.Path == "/v1/jobs/forgotten":
			canceled.Add(1)
			http.Error(w, `{"error":"job not found","wanted":"an id"}`, http.StatusNotFound)
		case r.URL.Path == "/v1/jobs/plain", r.URL.Path == "/v1/jobs/late":
			http.Error(w, `{"error":"job not found","wanted":"an id"}`, http.StatusNotFound)
		default:
			producer.ServeHTTP(w, r)
		}
	}))
	defer intake.Close()
	loseAnswer.Store(true)
	out, report := p.paste(0, "seq 1100 | kubectl workpull submit jobs -f - --format lines --wait --url "+intake.URL+"/v1/jobs")
	require.Regexp(t, `^1100 accepted\n1100 done in \w+\n$`, out)
	require.Contains(t, report, "Waiting for Producer jobs: a server that is no producer answered 502")
	require.NotContains(t, report, "made no new job", "the run itself has made the jobs of the lost answer")
	require.Len(t, p.runs(), 1100)

	for id, doubt := range map[string]string{"lost": "jobs may be lost", "forgotten": "jobs were canceled or have expired meanwhile"} {
		out, report = p.paste(1, "kubectl workpull submit jobs -d x --wait --id "+id+" --url "+intake.URL)
		require.Regexp(t, `\n0 done in \w+, 1 unknown\n$`, out)
		require.Contains(t, report, doubt)
	}
	p.paste(0, "kubectl workpull submit jobs -d x --wait --id plain --url "+intake.URL) // only a job with a deadline can be among the expired
	out, _ = p.paste(1, `echo '{"id":"late","json":1,"deadline":"1h"}' | kubectl workpull submit jobs -f - --wait --url `+intake.URL)
	require.Regexp(t, `\n0 done in \w+, 1 unknown\n$`, out)

	_, report = p.paste(1, "kubectl workpull pause jobs --url "+intake.URL)
	require.Contains(t, report, "leave --url out")
}

// More than 1,000 jobs are followed by lists, which do not say how a job has ended.
func TestWaitCountsCanceledJobsAsDropped(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 0")
	for _, jobs := range []int{1, 1001} {
		p.write("jobs.jsonl", strings.Repeat(fmt.Sprintf(`{"of":%d}`+"\n", jobs), jobs))
		_, _, end := p.begin("-f jobs.jsonl")
		p.do("cancel jobs --state waiting --yes")
		require.Regexp(t, fmt.Sprintf(`^(  \S+  canceled\n){%d}0 done in \w+, %d dropped\n$`, min(jobs, mostShown), jobs), end(1))
	}
}

// The command is stopped while its jobs end, and the producer forgets them in a restart.
// awaitForgotten waits until a producer without a window or a history has forgotten all jobs that have ended.
func (p *plugin) awaitForgotten() {
	p.do("submit jobs -d x --id last --run-at 1h")
	p.do("cancel jobs last")
	p.await("the end of the last job's window", func() error {
		return p.shell("kubectl workpull explain jobs last --url $URL 2>&1 | grep -q 'not found'").Run()
	})
}

func TestWaitCallsNoForgottenJobDoneAfterARestart(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "delivery: {history: 0s, deduplicationWindow: 0s, results: {retention: 0s}}", "replicas: 0")
	p.write("jobs.jsonl", strings.Repeat(`{"n":1}`+"\n", 3))
	command, _, end := p.begin("-f jobs.jsonl")
	require.NoError(t, command.Process.Signal(syscall.SIGSTOP))
	p.do("cancel jobs --state waiting --yes")
	p.awaitForgotten()
	p.restartProducer()
	require.NoError(t, command.Process.Signal(syscall.SIGCONT))
	require.Regexp(t, `(^|\n)0 done in \w+, (1 dropped, 2|3) unknown\n$`, end(1))
}

func TestOneJobKeepsItsBytes(t *testing.T) {
	t.Parallel()
	p := startMailers(t, noResults, "replicas: 0")
	p.write("image", "\xff\x00\r\n")
	require.Equal(t, `{"id":"a"}`+"\n"+`{"jobs":1,"accepted":1,"refused":0}`+"\n", p.do("submit jobs -d @image --id a -o json"))
	require.Equal(t, "a is known already, so there is no new job\n", p.do("submit jobs -d @- --id a <image"))
	p.do("explain jobs a --body >copy")
	p.paste(0, "cmp image copy")
	_, report := p.paste(1, "kubectl workpull submit jobs -f image --results out.jsonl --url $URL")
	require.Contains(t, report, "keeps no results")
	require.NoFileExists(t, filepath.Join(p.command.Dir, "out.jsonl"))
	require.NotEqual(t, p.do("submit jobs -d hello"), p.do("submit jobs -d hello"))

	for payload, want := range map[string]string{`{"a": 1}`: "application/json", "17": "text/plain; charset=utf-8", "{a": "text/plain; charset=utf-8", "\xff": "application/octet-stream"} {
		require.Equal(t, want, mediaTypeOf([]byte(payload)), payload)
	}
}

// BenchmarkSubmit submits a CSV file to an embedded queue without workers, and reports the plug-in's peak resident memory.
func BenchmarkSubmit(b *testing.B) {
	for _, rows := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint(rows, " rows"), func(b *testing.B) {
			p := startMailers(b, "intake: {maxPending: 1000000}", "replicas: 0")
			// Another process writes the file, because the peak memory of a child begins at that of its parent.
			p.paste(0, fmt.Sprintf(`{ echo order,to,subject; seq %d | sed 's/.*/&,user&@example.com,Your order & is on its way/'; } >mails.csv`, rows))
			for n := 0; b.Loop(); n++ {
				require.Zero(b, n, "the backlog has room for one run: use -benchtime 1x")
				command := p.shell("kubectl workpull submit jobs -f mails.csv --id order --url $URL")
				out, err := command.Output()
				require.NoError(b, err)
				require.Equal(b, fmt.Sprint(rows, " accepted\n"), string(out))
				b.ReportMetric(peakMiB(command), "MiB")
			}
		})
	}
}

// peakMiB returns the peak resident memory of a command that has ended.
func peakMiB(command *exec.Cmd) float64 {
	peak := float64(command.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1024
	if runtime.GOOS == "darwin" { // it counts bytes
		peak /= 1024
	}
	return peak
}
