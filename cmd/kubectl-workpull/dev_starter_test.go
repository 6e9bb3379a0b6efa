package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/plugin/dev"
	"github.com/workpull/operator/plugin/dev/manifest"
)

// pythonWorker returns a program whose handler returns an expression. A job with a body waits for the file of that name.
func pythonWorker(expression string) string {
	return `import os, workpull
def run(job):
    print("start", job.id)
    while job.text != "{}" and not os.path.exists(job.text):
        job.sleep(0.05)
    return ` + expression + `
workpull.serve(run)
`
}

func TestWorkerWithoutManifestFollowsItsSavedCode(t *testing.T) {
	t.Parallel()
	library, err := filepath.Abs("../../client/python")
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(dir+"/worker.py", []byte("import missing"), 0o600))
	p := startIn(t, dir, dir, "--watch", "--max-replicas=1", "--env=PYTHONPATH="+library, "--", programs.Path(t, programs.Python), "worker.py")
	p.awaitLog("No module named 'missing'")
	require.NotContains(t, p.log(), "Ignored")
	p.write("worker.py", pythonWorker(`"first"`))
	_, report := p.paste(0, advice(t, "Submit a job: ", p.log()))
	require.Contains(t, report, "Result: first\n")

	p.submit("long")
	p.awaitLog("| start long\n")
	p.write("worker.py", pythonWorker(`"second"`))
	_, report = p.paste(0, "kubectl workpull submit -d {} --wait")
	require.Contains(t, report, "Result: second\n", "a new worker starts beside the busy one")
	p.finish("long")
	out, _ := p.paste(0, "kubectl workpull result long --wait")
	require.Equal(t, "first", out, "the old worker has finished its job")
}

func TestRestartReplacesTheLocalWorkersAndRetriesFailedJobs(t *testing.T) {
	t.Parallel()
	p := start(t, projectWith(t, distantRetries, "replicas: 2"), "--", "sh", "-c", `TEST_ROLE=mailer exec "$TEST_PROGRAM"`)
	_, old := p.workers(2, dev.Idle)
	p.submitJSON("failing", `{"retry":"a bug"}`)
	p.submitJSON("snoozing", `{"snooze":"yes"}`)
	p.awaitJobs(dev.Jobs{Delayed: 2})
	p.write("repaired", "")
	out, _ := p.paste(0, "kubectl workpull restart")
	require.Equal(t, "pool/mailers restarted\n", out)
	p.until("new workers", func(_ dev.ProducerStatus, workers []dev.WorkerStatus) bool {
		return len(workers) == 2 && workers[0].State == dev.Idle && workers[1].State == dev.Idle && gone(old[0].PID) && gone(old[1].PID) &&
			workers[0].UID != old[0].UID
	})
	p.awaitJobs(dev.Jobs{Delayed: 1, Done: 1})
	require.Equal(t, map[string]int{"failing": 2, "snoozing": 1}, p.runs())
}

func TestTheNextStartRetriesFailedJobs(t *testing.T) {
	t.Parallel()
	dir, arguments := projectWith(t, distantRetries, "replicas: 1"), []string{"--", "sh", "-c", `TEST_ROLE=mailer exec "$TEST_PROGRAM"`}
	p := start(t, dir, arguments...)
	p.workers(1, dev.Idle)
	p.submitJSON("failing", `{"retry":"a bug"}`)
	p.awaitJobs(dev.Jobs{Delayed: 1})
	p.ctrlC()
	require.Zero(t, p.exitCode())
	p.write("repaired", "")
	start(t, dir, arguments...).awaitJobs(dev.Jobs{Done: 1})
}

func TestPrintedManifestRunsAndItsChangeIsReported(t *testing.T) {
	t.Parallel()
	var text, report strings.Builder
	arguments := []string{"dev", "--print-manifest", "--name=mails", "--handler=exec", "--", "sh", "-c", `echo "$(cat)" $$ | tr -d 0-9`}
	require.Zero(t, run(t.Context(), arguments, nil, &text, &report), &report)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(dir+"/workpull.yaml", []byte(text.String()), 0o600))
	p := start(t, dir, "--watch")
	p.awaitProducer(0)
	_, said := p.paste(0, "kubectl workpull submit mails -d hello --wait")
	require.Contains(t, said, "Result: hello\n")

	p.write("workpull.yaml", strings.Replace(text.String(), "concurrency: 1", "concurrency: 2", 1))
	p.awaitLog("workpull.yaml has changed. Manifests are read only at the start")
}

func TestPrintedManifestIsShort(t *testing.T) {
	for _, handler := range manifest.Handlers {
		var text, report strings.Builder
		require.Zero(t, run(t.Context(), []string{"dev", "--print-manifest", "--handler", handler, "--", "sh"}, nil, &text, &report), &report)
		require.LessOrEqual(t, strings.Count(text.String(), "\n"), 20, text.String())
	}
}

func TestMistakesWithoutAManifestAreNamed(t *testing.T) {
	t.Parallel()
	for want, arguments := range map[string]string{
		"there is nothing to run":                 "",
		"put -- before the worker's command":      "python3 worker.py",
		"put its interpreter first":               "-- main.go",
		"set variables with --env":                "-- A=1 sh",
		`there is no program "pyton"`:             "-- pyton worker.py",
		"want lower-case letters":                 "--name=Mails -- sh",
		"want one of http, go, exec, pull":        "--handler=python -- sh",
		"must be between 1 and 2000":              "--concurrency=0 -- sh",
		"--max-replicas is 0":                     "--max-replicas=0 -- sh",
		"--image is for --print-manifest":         "--image=a -- sh",
		"needs its command":                       "--print-manifest --handler=exec",
		"want a folder, or a pattern":             "--watch-also=[.html -- sh",
		"--concurrency and -f exclude each other": "-f ../../examples/hello --concurrency=2",
		"the manifests have none":                 "-f ../../examples/queues/embedded.yaml -- sh",
		"would run the command after --":          "--run=jobs-workers=a -- sh",
	} {
		var out strings.Builder
		require.Equal(t, 1, run(t.Context(), strings.Fields(fmt.Sprint("dev --data-dir=", t.TempDir(), " ", arguments)), nil, &out, &out), arguments)
		require.Contains(t, out.String(), want)
	}
}
