package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/programs"
)

// poisonable is a worker that fails every job after the poison. Its argument names what it raises, or is "exit".
const poisonable = `import os, sys, workpull
poisoned = False
def handle(job):
    global poisoned
    if poisoned := poisoned or job.id == "poison":
        if sys.argv[1] == "exit":
            os._exit(9)
        raise (workpull.Broken if sys.argv[1] == "Broken" else RuntimeError)("device-side assert")
    return "fine"
workpull.serve(handle)`

func TestEachKindOfHandlerCanAskForARestart(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, handler, file, program string }{
		{"python", "http: {}", "worker.py Broken", poisonable},
		{"node", "http: {}", "worker.mjs", `import { Broken, serve } from "workpull";
let poisoned = false;
serve((job) => { if (poisoned ||= job.id === "poison") throw new Broken("device-side assert"); });`},
		{"pull", "pull: {}", "loop.py", `import os, time, urllib.request as http
url, poisoned = os.environ["WORKPULL_AGENT_URL"], False
while True:
    try:
        if (job := http.urlopen(url + "/v1/next")).status == 200:
            poisoned = poisoned or job.headers["Workpull-Id"] == "poison"
            http.urlopen(f"{url}/v1/attempts/{job.headers['Workpull-Token']}/{'reject?broken=true' if poisoned else 'confirm'}", b"device-side assert")
    except OSError:
        time.sleep(0.05)`},
		{"exec", `exec: {command: [sh, -c, '[ $WORKPULL_JOB_ID != poison ] || { echo device-side assert >&2; exit 71; }']}`, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := projectWith(t, "delivery: {maxAttempts: 1}", "replicas: 1, worker: {handler: {"+c.handler+"}}")
			var run []string
			if c.file != "" {
				require.NoError(t, os.WriteFile(filepath.Join(dir, strings.Fields(c.file)[0]), []byte(c.program), 0o600))
				run = append(run, "--run=mailers="+withPackage(t, dir, c.file))
			}
			p := start(t, dir, run...)
			p.submitJSON("poison", "")
			require.Contains(t, p.awaitJob("poison", "dead").Reason, "device-side assert")
			p.submitJSON("good", "")
			p.awaitJob("good", "confirmed")
			require.Equal(t, 2, strings.Count(p.log(), "worker started"), p.log())
		})
	}
}

func TestAPoisonedWorkerRecoversWithDefaultSettings(t *testing.T) {
	if testing.Short() {
		t.Skip("run make test-long")
	}
	t.Parallel()
	programs.Need(t, programs.Python)
	for _, raises := range []string{"Broken", "RuntimeError", "exit"} {
		t.Run(raises, func(t *testing.T) {
			t.Parallel()
			dir := project(t, "replicas: 1, worker: {handler: {http: {}}}")
			require.NoError(t, os.WriteFile(filepath.Join(dir, "worker.py"), []byte(poisonable), 0o600))
			p := start(t, dir, "--run=mailers="+withPackage(t, dir, "worker.py "+raises))
			p.submitJSON("first", "")
			p.submitJSON("poison", "")
			for n := range 30 {
				p.submitJSON(fmt.Sprint("good-", n), "")
			}
			for n := range 30 {
				p.awaitJob(fmt.Sprint("good-", n), "confirmed")
			}
			if raises != "RuntimeError" {
				require.Contains(t, p.awaitJob("poison", "dead").Reason, "crashed or broken its process 3 times")
			}
		})
	}
}
