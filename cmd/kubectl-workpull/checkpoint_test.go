package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// Each handler saves and fails in its first run. In the second, it saves until it must move, swallows that, and succeeds.
// The third run returns what it has found.
func TestAJobGoesOnFromItsCheckpointInEachKindOfHandler(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, handler, file, program string }{
		{"python", "http: {}", "worker.py", `import time, workpull
def handle(job):
    if job.checkpoint is None:
        job.save({"step": "Zoë"})
        raise ValueError("once")
    if job.checkpoint == {"step": "Zoë"}:
        print("saving")
        try:
            while True:
                job.save("last")
                time.sleep(0.05)
        except BaseException:
            return "swallowed"
    return job.checkpoint
workpull.serve(handle)`},
		{"node", "http: {}", "worker.mjs", `import { serve } from "workpull";
serve(async (job) => {
  if (job.checkpoint === undefined) {
    await job.save({ step: "Zoë" });
    throw new Error("once");
  }
  if (job.checkpoint.step !== "Zoë") return job.checkpoint;
  console.log("saving");
  try {
    for (;;) await job.save("last").then(() => new Promise((resolve) => setTimeout(resolve, 50)));
  } catch {
    return "swallowed";
  }
});`},
		{"pull", "pull: {}", "loop.py", `import os, time, urllib.request as http
url = os.environ["WORKPULL_AGENT_URL"]
while True:
    try:
        if (job := http.urlopen(url + "/v1/next")).status != 200:
            continue
        post = lambda verb, body: http.urlopen(f"{url}/v1/attempts/{job.headers['Workpull-Token']}/{verb}", body)
        if not (checkpoint := job.headers["Workpull-Checkpoint"]):
            post("checkpoint", b" [ 1 ]\n"), post("reject", b"once")
        elif checkpoint != "[1]":
            post("confirm", checkpoint.strip('"').encode())
        else:
            print("saving", flush=True)
            while post("checkpoint", b'"last"'):
                time.sleep(0.05)
    except OSError:
        time.sleep(0.05)`},
		{"exec", "exec: {command: [sh, job.sh]}", "job.sh", `trap 'exit 0' TERM
case $WORKPULL_JOB_CHECKPOINT in
"") echo "Workpull-Checkpoint: 1" >&2; exit 1;;
1) echo saving >&2; while :; do echo 'workpull-checkpoint: "last"' >&2; sleep 0.05; done;;
'"last"') printf last;;
esac`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := projectWith(t, "delivery: {maxAttempts: 2, backoff: {initial: 1ms}, results: {}}", "replicas: 1, worker: {handler: {"+c.handler+"}}")
			require.NoError(t, os.WriteFile(filepath.Join(dir, c.file), []byte(c.program), 0o600))
			var run []string
			if c.name != "exec" {
				run = append(run, "--run=mailers="+withPackage(t, dir, c.file))
			}
			p := start(t, dir, run...)
			p.submitJSON("a", "")
			p.awaitLog("| saving")
			p.do("pause pool/mailers")
			p.awaitLog("job moves to another worker")
			require.Equal(t, 2, p.awaitJob("a", "waiting").Attempt)
			require.Contains(t, p.do("explain jobs a"), "it moved at a checkpoint")
			p.do("resume pool/mailers")
			require.Equal(t, 2, p.awaitJob("a", "confirmed").Attempt)
			require.Regexp(t, `^last\n?$`, p.do("result jobs a"))
		})
	}
}
