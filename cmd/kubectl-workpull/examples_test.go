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

	"github.com/workpull/operator/internal/dev"
	"github.com/workpull/operator/internal/testing/programs"
)

func TestExamplesGreet(t *testing.T) {
	t.Parallel()
	eachExample(t, func(t *testing.T, p *plugin) {
		p.submitJSON("grüße", `{"name":"Zoë"}`)
		require.JSONEq(t, `{"greeting":"Hello, Zoë!"}`, p.do("result jobs grüße --wait"))
		p.awaitLog("| job grüße attempt 1 done\n")
		require.Regexp(t, `(?s)\| job grüße attempt 1 started\n.*\| Hello, Zoë!\n`, p.log())
	})
}

func TestExamplesMakeAnInvalidJobDeadAtOnce(t *testing.T) {
	t.Parallel()
	eachExample(t, func(t *testing.T, p *plugin) {
		for i, c := range []struct{ body, reason string }{
			{`Ann`, "the body is not JSON"},
			{`null`, "the job has no name"},
			{`{"name":7}`, "the job has no name"},
			{`{"name":"Ann","seconds":"1"}`, "seconds must be a number"},
			{`{"name":"Ann","seconds":-1}`, "seconds must be a number"},
		} {
			id := fmt.Sprint("invalid-", i)
			p.submitJSON(id, c.body)
			job := p.awaitJob(id, "dead")
			require.Equal(t, 1, job.Attempt, c.body)
			require.Contains(t, job.Reason, c.reason, c.body)
		}
	})
}

func TestExamplesRunAJobAgainAfterTheirProcessIsKilled(t *testing.T) {
	t.Parallel()
	eachExample(t, func(t *testing.T, p *plugin) {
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
	})
}

func TestExamplesFinishTheirJobAfterCtrlC(t *testing.T) {
	t.Parallel()
	eachExample(t, func(t *testing.T, p *plugin) {
		p.submitJSON("a", `{"name":"Ann","seconds":2}`)
		p.awaitLog("| job a attempt 1 started\n")
		p.ctrlC()
		require.Zero(t, p.exitCode())
		require.Contains(t, p.log(), "| job a attempt 1 done\n")
		require.True(t, gone(p.awaitNumber(`\| handler (\d+)\n`)), "the handler has ended")
	})
}

// eachExample runs check on each example that takes JSON jobs. A handler's process logs "handler <pid>" first.
func eachExample(t *testing.T, check func(*testing.T, *plugin)) {
	t.Helper()
	for _, example := range []struct {
		folder      string
		interpreter programs.Program
		program     string
	}{
		{"python", programs.Python, "worker.py"},
		{"node", programs.Node, "worker.mjs"},
		{"pull", programs.Python, "worker.py"},
	} {
		t.Run(example.folder, func(t *testing.T) {
			t.Parallel()
			programs.Need(t, example.interpreter)
			// With this timeout, a stalled machine cannot end a drain.
			dir := copyExample(t, example.folder, "1h")
			check(t, start(t, dir, fmt.Sprintf(`--run=greeters=echo "handler $$"; exec %s %s`, example.interpreter, example.program)))
		})
	}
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
