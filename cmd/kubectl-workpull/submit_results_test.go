package main

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/dev"
)

// lines returns the whole lines of a file, which need not exist.
func (p *plugin) lines(name string) []string {
	text, _ := os.ReadFile(filepath.Join(p.command.Dir, name))
	all := strings.SplitAfter(string(text), "\n")
	return all[:len(all)-1]
}

// startWithQueue is startMailers with a memory or embedded queue. Local mode itself always chooses the latter.
func startWithQueue(t testing.TB, queue, producerFields, poolFields string) *plugin {
	t.Helper()
	runProducer := fmt.Sprintf(`--run=producer/jobs=%s=%s exec "$TEST_PROGRAM" %s`, podenv.Queue, queue, producerCommandName)
	p := start(t, projectWith(t, producerFields, poolFields), runMailer, runProducer, "--env=WORKPULL_LOG_LEVEL=error")
	p.awaitProducer(0)
	return p
}

// The first row runs until it is canceled. The memory queue has room for three results of the largest size, twice.
func TestResultsOutliveASlowRowARestartAndAKill(t *testing.T) {
	t.Parallel()
	p := startWithQueue(t, podenv.QueueMemory, "intake: {maxJobBytes: 100}, delivery: {results: {maxBytes: 8388608}}",
		"replicas: 1, suspend: true, worker: {concurrency: 3}")
	file := "id,hold,error,result\nslow,yes,,\ndying,,no cat,\nlarge,,," + strings.Repeat("x", 100) + "\n"
	for i := range 17 {
		file += fmt.Sprintf("r%d,,,%s\n", i, base64.StdEncoding.EncodeToString(fmt.Append(nil, "cat ", i)))
	}
	p.write("in.csv", file)
	const line = "kubectl workpull submit jobs -f in.csv --id id --results out.jsonl --url $URL"
	begin := func(note string) (wait func() error, kill func() error, awaitNote func(string)) {
		command := p.shell(line)
		report, err := command.StderrPipe()
		require.NoError(t, err)
		require.NoError(t, command.Start())
		notes := bufio.NewScanner(report)
		awaitNote = func(note string) {
			for !strings.Contains(notes.Text(), note) {
				require.True(t, notes.Scan(), note)
			}
		}
		awaitNote(note)
		return command.Wait, command.Process.Kill, awaitNote
	}

	wait, kill, awaitNote := begin("At first 3 jobs")
	p.awaitJobs(dev.Jobs{Waiting: 3})
	_, report := p.paste(1, line)
	require.Contains(t, report, "another command is writing")
	p.do("resume jobs")
	p.await("all rows but the slow one", func() error {
		if lines := p.lines("out.jsonl"); len(lines) < 19 {
			return fmt.Errorf("the lines are %q", lines)
		}
		return nil
	})
	p.restartProducer()
	awaitNote("They are submitted again")
	require.NoError(t, kill())
	require.Error(t, wait())

	p.write("out.jsonl", strings.Join(p.lines("out.jsonl"), "")+`{"row":1,"id":"sl`)
	wait, _, _ = begin("out.jsonl has 19 of these rows already")
	p.await("the slow row", func() error { return p.shell("kubectl workpull cancel jobs slow --url $URL").Run() })
	require.ErrorContains(t, wait(), "exit status 1")
	lines := p.lines("out.jsonl")
	require.Len(t, lines, 20)
	for _, want := range []string{
		`{"row":1,"id":"slow","state":"dropped","reason":`, `{"row":2,"id":"dying","state":"dead","reason":"no cat",`,
		`{"row":3,"id":"large","state":"refused","reason":`, `{"row":20,"id":"r16","state":"confirmed","result":"cat 16",`,
	} {
		require.Contains(t, strings.Join(lines, ""), want)
	}
	for id, runs := range p.runs() {
		require.True(t, runs == 1 || id == "slow", id)
	}
	out, _ := p.paste(1, line)
	require.Regexp(t, `^17 done in \w+, 1 dead, 1 dropped, 1 refused\n$`, out)
	require.Equal(t, lines, p.lines("out.jsonl"))

	_, report = p.paste(1, line+" >>out.jsonl")
	require.Contains(t, report, "also gets the command's own output")
	p.write("prompts.csv", "prompt\na cat\n")
	out, _ = p.paste(0, "kubectl workpull submit -f prompts.csv --dry-run")
	require.Contains(t, out, `{"prompt":"a cat"}`)

	// Another file has an id that the producer knows.
	p.write("other.jsonl", `{"id":"slow","text":"hello"}`+"\n")
	p.do("submit jobs -d first --id-prefix b- --id slow --run-at 2d --header kind=mail")
	const other = "kubectl workpull submit jobs -f other.jsonl --id-prefix b- --url $URL "
	for _, flag := range []string{"", "--results other.out"} {
		out, report = p.paste(1, other+flag)
		require.Contains(t, out, "belongs to a job with another body")
		require.Contains(t, report, "Add --format json")
	}

	// A run that is continued without its --run-at makes no second job.
	p.do("submit jobs -f other.jsonl --id-prefix c- --run-at 2d")
	out, _ = p.paste(1, "kubectl workpull submit jobs -f other.jsonl --id-prefix c- --url $URL --results later.out")
	require.Contains(t, out, "the --run-at of the first run")
}

// The command is stopped while results of 72 MiB follow small ones.
func TestResultsThatAMemoryQueueEvictsAreMadeAgain(t *testing.T) {
	t.Parallel()
	p := startWithQueue(t, podenv.QueueMemory, "delivery: {backoff: {initial: 1h, max: 1h}}", "replicas: 1")
	const small, large = 15, 9
	p.write("in.jsonl", strings.Repeat(`{"size":1}`+"\n", small)+strings.Repeat(fmt.Sprintf(`{"size":%d,"retry":"later"}`+"\n", job.MaxResultBytes), large))
	command := p.shell("kubectl workpull submit jobs -f in.jsonl --results out.jsonl --timeout 0 --url $URL")
	var report strings.Builder
	command.Stderr = &report
	require.NoError(t, command.Start())
	p.awaitJobs(dev.Jobs{Delayed: large, Done: small})
	require.NoError(t, command.Process.Signal(syscall.SIGSTOP))
	p.write("repaired", "")
	p.do("redrive jobs --state delayed")
	p.awaitJobs(dev.Jobs{Done: small + large})
	require.NoError(t, command.Process.Signal(syscall.SIGCONT))
	require.NoError(t, command.Wait(), &report)
	require.Contains(t, report.String(), "They are submitted again")
	out, _ := p.paste(0, `grep -c '"result":"x' out.jsonl`)
	require.Equal(t, fmt.Sprintln(small+large), out)
}

func TestDryRunNeedsNoProducer(t *testing.T) {
	submit := func(status int, file string, flags ...string) (string, string) {
		var out, report bytes.Buffer
		arguments := append([]string{"submit", "--dry-run", "-f", "-"}, flags...)
		require.Equal(t, status, run(t.Context(), arguments, strings.NewReader(file), &out, &report), report.String())
		return out.String(), report.String()
	}
	out, report := submit(0, "Id,to\n"+strings.Repeat("1,\u202eann\n", 6))
	require.Regexp(t, `^ROW +ID +BODY\n(\d +\d-\w{12} +{"Id":"1","to":"�ann"}\n){5}$`, out)
	require.Regexp(t, "stdin has 6 jobs: CSV with commas, header in line 1: Id, to\n.*--id Id or --stable-ids", report)

	out, _ = submit(0, "id,to\n7,ann\n", "--id", "id", "--header", "Kind=mail", "--run-at", "1d12h", "--deadline", "2d", "--job-timeout", "0.5d", "-o", "json")
	require.Equal(t, `{"id":"7","json":{"id":"7","to":"ann"},"header":{"kind":"mail"}}`+"\n", out)
	_, report = submit(1, "{}", "--run-at", "2d", "--deadline", "47h")
	require.Contains(t, report, "is not after the run-at time")

	for _, empty := range []string{"", "[]", "id,to\n", "\"\"\n"} {
		_, report = submit(1, empty)
		require.Contains(t, report, "--allow-empty")
		submit(0, empty, "--allow-empty")
	}
	submit(1, "[", "--allow-empty")
}

// BenchmarkResults collects the results of a CSV file from one worker with 8 slots. One case continues a run.
// It reports the plug-in's processor time and peak resident memory.
func BenchmarkResults(b *testing.B) {
	for _, c := range []struct {
		queue                string
		rows, earlier, bytes int
	}{
		{"embedded", 20_000, 0, 30}, {"embedded", 100_000, 0, 30}, {"embedded", 1_000_000, 980_000, 30}, {"embedded", 1_000_000, 0, 30},
		{"memory", 20_000, 0, 30}, {"memory", 1000, 0, 240_000},
	} {
		left := c.rows - c.earlier
		b.Run(fmt.Sprintf("%s,%d of %d rows,%d bytes", c.queue, left, c.rows, c.bytes), func(b *testing.B) {
			p := startWithQueue(b, c.queue, "", "replicas: 1, worker: {concurrency: 8}")
			result := base64.StdEncoding.EncodeToString(bytes.Repeat([]byte("x"), c.bytes))
			p.write("result", result)
			earlier, err := os.Create(filepath.Join(p.command.Dir, "out.jsonl"))
			require.NoError(b, err)
			lines := bufio.NewWriter(earlier)
			for row := 1; row <= c.earlier; row++ {
				sum := sha256.Sum256(fmt.Appendf(nil, `"json":{"n":"%d","result":%q}`, row, result))
				fmt.Fprintf(lines, `{"row":%d,"id":"%[1]d-%x","state":"confirmed","result":"x","input":"%[2]x"}`+"\n", row, sum[:6])
			}
			require.NoError(b, errors.Join(lines.Flush(), earlier.Close()))
			// Another process writes the file, because the peak memory of a child begins at that of its parent.
			p.paste(0, fmt.Sprintf(`awk '{ print "n,result"; for (i = 1; i <= %d; i++) print i "," $0 }' result >in.csv`, c.rows))
			for n := 0; b.Loop(); n++ {
				require.Zero(b, n, "a second run has nothing to do: use -benchtime 1x")
				brief := p.shell("kubectl workpull submit jobs -f in.csv --header-line 1 --results out.jsonl --url $URL")
				command, began := exec.CommandContext(b.Context(), brief.Path, brief.Args[1:]...), time.Now() // without its time limit
				command.Dir, command.Env = brief.Dir, brief.Env
				testchild.EndWithParent(command)
				out, err := command.Output()
				require.NoError(b, err)
				require.Regexp(b, fmt.Sprintf(`^%d done in \w+\n$`, c.rows), string(out))
				b.ReportMetric(float64(left)/time.Since(began).Seconds(), "rows/s")
				b.ReportMetric(float64((command.ProcessState.UserTime()+command.ProcessState.SystemTime()).Microseconds())/float64(left), "cpu-µs/row")
				b.ReportMetric(peakMiB(command), "MiB")
			}
			counts, _ := p.paste(0, `wc -l <runs; grep -c '"result":"x' out.jsonl; cut -d, -f1 out.jsonl | sort -u | wc -l`)
			require.Equal(b, strings.Fields(fmt.Sprint(left, c.rows, c.rows)), strings.Fields(counts), "runs, results and rows")
		})
	}
}
