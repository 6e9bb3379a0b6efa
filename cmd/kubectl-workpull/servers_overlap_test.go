package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

const slowPython = `__import__("subprocess").check_output(["sh", "slow.sh", $0], text=True)`

// slowCalls are expressions that pass the greeting to slow.sh, and throw an error if that fails.
var slowCalls = map[string]string{
	"Django": slowPython, "FastAPI": slowPython, "Flask": slowPython,
	"Express": `await (await import("node:util")).promisify((await import("node:child_process")).execFile)("sh", ["slow.sh", $0])`,
	"Rails":   `system("sh", "slow.sh", $0, exception: true)`,
	"PHP":     `exec("sh slow.sh " . escapeshellarg($0)) ?: throw new RuntimeException()`,
}

// twoSlots is a pool in which a retry finds another pod free.
const twoSlots = "replicas: 2, worker: {concurrency: 1"

// slowApp is an app whose route takes 3 s and ignores cancellation. It fails for a name with "fails".
type slowApp struct {
	*plugin
	record string // the file in which each run notes its start and its end
}

func startSlow(t *testing.T, a app, call string) slowApp {
	t.Helper()
	record := filepath.Join(t.TempDir(), "runs")
	a.route, a.pool = regexp.MustCompile(greeting).ReplaceAllString(a.route, call), twoSlots
	a.setup += fmt.Sprintf(`
touch %[1]s; cat > slow.sh <<'END'
echo "start $PORT $1" >> %[1]s; sleep 3; echo "end $PORT $1" >> %[1]s
case $1 in *fails*) exit 1; esac; echo done
END`, record)
	s := slowApp{a.start(t), record}
	s.workers(2, dev.Idle)
	return s
}

// submitTimed submits a job with a time-out of 1 s and three attempts.
func (p *plugin) submitTimed(id, body string) {
	p.t.Helper()
	p.submitWith(id, body, map[string]string{"Content-Type": "application/json", "Workpull-Timeout": "1s", "Workpull-Max-Attempts": "3"})
}

// awaitRuns waits for n starts, and returns the most runs that one job, and that one worker, had at once.
func (s slowApp) awaitRuns(n int) (ofJob, inWorker int) {
	s.t.Helper()
	var text []byte
	s.await(fmt.Sprint(n, " runs"), func() (err error) {
		if text, err = os.ReadFile(s.record); err == nil && strings.Count(string(text), "start ") != n {
			err = fmt.Errorf("the runs are %q", text)
		}
		return err
	})
	open := map[string]int{}
	for line := range strings.Lines(string(text)) {
		words := strings.SplitN(line, " ", 3)
		port, job, change := words[1], words[2], map[string]int{"start": 1, "end": -1}[words[0]]
		open[port] += change
		open[job] += change
		ofJob, inWorker = max(ofJob, open[job]), max(inWorker, open[port])
	}
	s.t.Logf("%d runs; at once, at most %d of one job and %d in one worker", n, ofJob, inWorker)
	return ofJob, inWorker
}

func TestServersRunNoJobBesideAStoppedOne(t *testing.T) {
	apps := manualApps(t)
	for name, call := range slowCalls {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := startSlow(t, apps[name], call)
			s.submitTimed("retried", `{"name":"fails"}`)
			reason := s.awaitJob("retried", "dead").Reason

			s.submitJSON("a", `{"name":"a fails"}`)
			s.submitJSON("b", `{"name":"b fails"}`)
			s.awaitRuns(5)
			s.do("cancel jobs a")
			s.do("cancel jobs b")
			s.submitTimed("late", `{"name":"Ann"}`)
			s.awaitJob("late", "confirmed") // its work is done, so it does not run again

			ofJob, inWorker := s.awaitRuns(6)
			require.Equal(t, []any{1, 1, "timed out after 1s"}, []any{ofJob, inWorker, reason})
		})
	}
}

// llama.cpp watches its connections, and its log shows the runs. It has a free slot for each retry.
func TestServersOfModelsStopAJobBeforeItsRetry(t *testing.T) {
	p := manualApps(t)["llama.cpp"].with(t, `context_length\(512\)`, "context_length(1 << 18)").start(t)
	p.submitTimed("endless", `{"prompt":"Hello","max_tokens":100000,"grammar":"root ::= [a-z] root"}`)
	require.Equal(t, "timed out after 1s", p.awaitJob("endless", "dead").Reason)
	var events []string
	p.await("three cancellations", func() error {
		events = regexp.MustCompile("processing task|cancel task").FindAllString(p.log(), -1)
		if strings.Count(p.log(), "cancel task") != 3 {
			return fmt.Errorf("the log has %q", events)
		}
		return nil
	})
	require.Contains(t, events, "processing task")
	require.NotContains(t, strings.Join(events, ", "), "processing task, processing task")
}
