package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

func TestExamplesGreetAndFinishTheirJobAfterCtrlC(t *testing.T) {
	t.Parallel()
	for folder, script := range map[string]string{"python": "worker.py", "node": "worker.mjs", "pull": "worker.py"} {
		t.Run(folder, func(t *testing.T) {
			t.Parallel()
			p := startExample(t, folder, script)
			p.submitJSON("grüße", `{"name":"Zoë"}`)
			require.JSONEq(t, `{"greeting":"Hello, Zoë!"}`, p.do("result jobs grüße --wait"))
			p.awaitLog("| job grüße attempt 1 done\n")
			require.Regexp(t, `(?s)\| job grüße attempt 1 started\n.*\| Hello, Zoë!\n`, p.log())
			p.requireDeadAtOnce(map[string]string{`Ann`: "the body is not JSON", `null`: "the job has no name", `{}`: "the job has no name"})

			p.submitJSON("a", `{"name":"Ann","seconds":2}`)
			p.awaitLog("| job a attempt 1 started\n")
			p.ctrlC()
			require.Zero(t, p.exitCode())
			require.Contains(t, p.log(), "| job a attempt 1 done\n")
			require.True(t, gone(p.awaitNumber(`\| handler (\d+)\n`)), "the handler has ended")
		})
	}
}

func TestPullExampleRefusesInvalidJobsAndRunsAJobAgainAfterAKill(t *testing.T) {
	t.Parallel()
	p := startExample(t, "pull", "worker.py")
	p.requireDeadAtOnce(map[string]string{
		`{"name":7}`:                   "the job has no name",
		`{"name":"Ann","seconds":"1"}`: "seconds must be a number",
		`{"name":"Ann","seconds":-1}`:  "seconds must be a number",
	})
	// On a stalled machine, a job can end before the kill. Then a longer job follows.
	for seconds := 1; ; seconds *= 2 {
		id := fmt.Sprint("killed-", seconds)
		p.submitJSON(id, fmt.Sprintf(`{"name":"Ann","seconds":%d}`, seconds))
		p.awaitLog("| job " + id + " attempt 1 started\n")
		kill(t, p.awaitNumber(`(?s).*\| handler (\d+)\n`))
		p.awaitJob(id, "confirmed")
		if p.awaitNumber(`\| job `+id+` attempt (\d+) done\n`) > 1 {
			return
		}
	}
}

// requireDeadAtOnce submits bodies, and checks a part of the reason of each.
func (p *plugin) requireDeadAtOnce(reasons map[string]string) {
	p.t.Helper()
	for body, reason := range reasons {
		id := fmt.Sprintf("invalid-%x", body)
		p.submitJSON(id, body)
		job := p.awaitJob(id, "dead")
		require.Equal(p.t, 1, job.Attempt, body)
		require.Contains(p.t, job.Reason, reason, body)
	}
}

// startExample runs an example that takes JSON jobs. Its process logs "handler <pid>" first.
func startExample(t *testing.T, folder, script string) *plugin {
	t.Helper()
	// With this timeout, a stalled machine cannot end a drain.
	dir := copyExample(t, folder, "1h")
	for _, name := range []string{"package.json", "package-lock.json"} { // start takes each JSON file for a manifest
		require.NoError(t, os.RemoveAll(filepath.Join(dir, name)))
	}
	return start(t, dir, `--run=greeters=echo "handler $$"; `+withPackage(t, dir, script))
}

// copyExample returns a copy of an example's folder, whose pool has this drain timeout.
func copyExample(t *testing.T, folder, drainTimeout string) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../../examples/"+folder)))
	file := filepath.Join(dir, "workpull.yaml")
	manifest, err := os.ReadFile(file)
	require.NoError(t, err)
	// The pool is the manifest's last object.
	require.NoError(t, os.WriteFile(file, fmt.Appendf(manifest, "  drain: {timeout: %s}\n", drainTimeout), 0o600))
	return dir
}

func (p *plugin) submitJSON(id, body string) {
	p.t.Helper()
	p.submitWith(id, body, map[string]string{"Content-Type": "application/json"})
}

func (p *plugin) submitWith(id, body string, headers map[string]string) {
	p.t.Helper()
	producer, _ := p.until("the producer", func(s dev.ProducerStatus, _ []dev.WorkerStatus) bool { return s.State == dev.Ready })
	p.await("job "+id+" is accepted", func() error {
		request, err := http.NewRequestWithContext(p.t.Context(), http.MethodPost, producer.URL+"/v1/jobs", strings.NewReader(body))
		require.NoError(p.t, err)
		for name, value := range headers {
			request.Header.Set(name, value)
		}
		request.Header.Set("Workpull-Id", id)
		response, err := http.DefaultClient.Do(request)
		require.NoError(p.t, err)
		require.NoError(p.t, response.Body.Close())
		if response.StatusCode != http.StatusAccepted && response.StatusCode != http.StatusOK {
			return fmt.Errorf("the answer is %s", response.Status)
		}
		return nil
	})
}

// exampleJob is a part of the answer to GET /v1/jobs/{id}.
type exampleJob struct {
	State   string `json:"state"`
	Attempt int    `json:"attempt"`
	Reason  string `json:"reason"`
}

func (p *plugin) awaitJob(id, state string) exampleJob {
	p.t.Helper()
	var job exampleJob
	p.await("job "+id+" is "+state, func() error {
		response, err := http.Get(p.status.Load().Producers[0].URL + "/v1/jobs/" + url.PathEscape(id))
		if err != nil {
			return err
		}
		defer response.Body.Close()
		job = exampleJob{}
		if err := json.NewDecoder(response.Body).Decode(&job); err != nil {
			return err
		}
		if job.State != state {
			return fmt.Errorf("the job is %+v", job)
		}
		return nil
	})
	return job
}

// awaitNumber waits until the log matches pattern, and returns the number in its group.
func (p *plugin) awaitNumber(pattern string) int {
	p.t.Helper()
	expression := regexp.MustCompile(pattern)
	var number int
	p.await(pattern, func() (err error) {
		match := expression.FindStringSubmatch(p.log())
		if match == nil {
			return errors.New("the log does not have it")
		}
		number, err = strconv.Atoi(match[1])
		return err
	})
	return number
}
