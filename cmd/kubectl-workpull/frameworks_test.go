package main

import (
	"compress/gzip"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/plugin/dev"
)

var frameworks = flag.String("frameworks", "", "the folder in which make frameworks-setup has installed the frameworks")

// language has what differs between the tests of Python and of Node.js.
type language struct{ name, program, extension, fence string }

var (
	inPython = language{"python", "python3", ".py", "python"}
	inNode   = language{"node", "node", ".mjs", "js"}
)

// application is a copy of testdata/frameworks that can import the packages and the frameworks.
type application struct {
	t   *testing.T
	dir string
}

// newApplication skips the test if the frameworks are not installed. A job has two attempts.
func newApplication(t *testing.T, concurrency int) application {
	t.Helper()
	if *frameworks == "" {
		t.Skip("run make test-frameworks")
	}
	t.Parallel()
	a := application{t, projectWith(t, "delivery: {maxAttempts: 2, backoff: {initial: 100ms}, results: {}}",
		fmt.Sprintf("replicas: 1, worker: {concurrency: %d, handler: {http: {}}}", concurrency))}
	require.NoError(t, os.CopyFS(a.dir, os.DirFS("testdata/frameworks")))
	for _, name := range []string{"package.json", "package-lock.json"} { // the plug-in would take them for manifests
		require.NoError(t, os.Remove(filepath.Join(a.dir, name)))
	}
	withPackage(t, a.dir, ".py")
	withPackage(t, a.dir, ".mjs")
	for _, scope := range []string{"@sentry", "@opentelemetry"} {
		require.NoError(t, os.Symlink(filepath.Join(*frameworks, "node_modules", scope), filepath.Join(a.dir, "node_modules", scope)))
	}
	return a
}

func eachLanguage(t *testing.T, concurrency int, test func(*testing.T, application, language)) {
	t.Helper()
	t.Parallel()
	for _, l := range []language{inPython, inNode} {
		t.Run(l.name, func(t *testing.T) { test(t, newApplication(t, concurrency), l) })
	}
}

func (a application) write(name, text string) {
	require.NoError(a.t, os.WriteFile(filepath.Join(a.dir, name), []byte(text), 0o600))
}

// serve runs a shell command as the pool's worker, and returns when the worker is ready.
func (a application) serve(command string) *plugin {
	p := start(a.t, a.dir, "--run=mailers="+command)
	p.workers(1, dev.Idle)
	return p
}

// run runs a shell command, which must succeed, and returns its output.
func (a application) run(line string) string {
	a.t.Helper()
	command := exec.CommandContext(await.Context(a.t), "sh", "-c", line)
	command.Dir = a.dir
	out, err := command.CombinedOutput()
	require.NoError(a.t, err, "%s", out)
	return string(out)
}

// printed returns the first block of code in a language under a heading of a guide.
func printed(t *testing.T, page, heading, fence string) string {
	t.Helper()
	return firstMatch(t, guideSection(t, page, heading), "(?s)```"+fence+"\n(.*?)```")
}

func (p *plugin) url() string {
	producer, _ := p.until("the producer", func(s dev.ProducerStatus, _ []dev.WorkerStatus) bool { return s.State == dev.Ready })
	return producer.URL
}

// collector is an HTTP server that keeps the lines of the requests' bodies.
type collector struct {
	*httptest.Server
	mu    sync.Mutex
	lines []string
}

func newCollector(t *testing.T) *collector {
	c := &collector{}
	c.Server = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var body io.Reader = r.Body
		if r.Header.Get("Content-Encoding") == "gzip" {
			body, _ = gzip.NewReader(body)
		}
		text, _ := io.ReadAll(body)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.lines = append(c.lines, strings.Split(r.URL.Path+"\n"+string(text), "\n")...)
	}))
	t.Cleanup(c.Close)
	return c
}

// with returns the lines that have a text, once there is one.
func (c *collector) with(t *testing.T, text string) (found []string) {
	t.Helper()
	await.True(t, "a request with "+text, func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		found = slices.DeleteFunc(slices.Clone(c.lines), func(line string) bool { return !strings.Contains(line, text) })
		return len(found) > 0
	})
	return found
}

var (
	oneAttempt = map[string]string{"Workpull-Max-Attempts": "1"}
	timesOut   = map[string]string{"Workpull-Timeout": "1s"}
)

func TestFrameworksEncodeTheirValues(t *testing.T) {
	newApplication(t, 1).run("python3 check_values.py")
}

func TestFrameworksUseHTTPSAfterGeventHasPatchedAForkedProcess(t *testing.T) {
	a := newApplication(t, 1)
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	a.run("python3 check_gevent.py " + server.URL)
}

func TestFrameworksGiveEachJobItsScopeOfSentry(t *testing.T) {
	a, sentry := newApplication(t, 1), newCollector(t)
	a.write("brotli.py", "raise ImportError") // the SDK then compresses with gzip
	a.write("worker.py", "import jobs, sentry_sdk, workpull; sentry_sdk.init(); sentry_sdk.set_tag('a', 'b'); workpull.serve(jobs.handler)")
	p := a.serve(fmt.Sprintf("SENTRY_DSN=http://key@%s/1 python3 worker.py", sentry.Listener.Addr()))
	p.submitKind("first", "fail", "ann", oneAttempt)
	sentry.with(t, `"user":{"id":"ann"`)
	p.submitKind("second", "hang", "", map[string]string{"Workpull-Timeout": "1s", "Workpull-Max-Attempts": "1"})
	event := sentry.with(t, `"function":"hang_here"`)[0]
	require.Contains(t, event, `"a":"b"`)
	require.NotContains(t, event, `"id":"ann"`)
}

func TestFrameworksEndFFmpegBeforeTheRetry(t *testing.T) {
	t.Parallel()
	const python = `python3 -c '%s import jobs, workpull; workpull.serve(jobs.handler)'`
	all := []string{"run", "shell", "system", "before-try", "pool", "open-pool", "offloaded-pool", "executor", "orphan", "async"}
	for name, c := range map[string]struct {
		command     string
		concurrency int
		kinds       []string
	}{
		"main thread": {fmt.Sprintf(python, "pass;"), 1, all},
		"threads":     {fmt.Sprintf(python, "pass;"), 8, all},
		"gevent":      {fmt.Sprintf(python, "from gevent import monkey; monkey.patch_all();"), 8, []string{"run", "shell", "system"}},
		"node":        {`node -e 'import("./jobs.mjs").then((jobs) => require("workpull").serve(jobs.handler))'`, 8, []string{"run", "shell"}},
	} {
		t.Run(name, func(t *testing.T) {
			a := newApplication(t, c.concurrency)
			p := a.serve(c.command)
			for _, kind := range append(c.kinds, "hang") {
				p.submitKind(kind, kind, "", map[string]string{"Workpull-Timeout": "2s"})
			}
			for _, kind := range c.kinds {
				require.Contains(t, p.awaitJob(kind, "dead").Reason, "timed out after 2s")
				require.Contains(t, p.log(), "| "+kind+" finds 0\n")
			}
			p.awaitJob("hang", "dead")
			require.NotRegexp(t, `finds [1-9]|half a file|has not stopped|KeyError`, p.log())
			require.Empty(t, a.run(`pgrep -af "$PWD/.*[.]wav" || true`))
		})
	}
}

func TestFrameworksReportToSentry(t *testing.T) {
	eachLanguage(t, 1, func(t *testing.T, a application, l language) {
		sentry := newCollector(t)
		a.write("brotli.py", "raise ImportError") // the SDK then compresses with gzip
		a.write("worker"+l.extension, printed(t, "hooks.md", "Report errors to Sentry", l.fence))
		p := a.serve(fmt.Sprintf("SENTRY_DSN=http://key@%s/1 %s worker%s", sentry.Listener.Addr(), l.program, l.extension))
		event := func(id string) string {
			events := sentry.with(t, `"job":"`+id+`"`)
			require.Len(t, events, 1)
			return events[0]
		}
		for _, kind := range []string{"fail", "fail-async"} {
			p.submitKind(kind+"-of-ann", kind, "ann", oneAttempt)
			require.Regexp(t, `"user":\{"id":"ann"`, event(kind+"-of-ann"))
			// Sentry for Node.js drops an error that equals the one before, so the kinds alternate.
			p.submitKind("hang-"+kind, "hang", "", map[string]string{"Workpull-Timeout": "1s", "Workpull-Max-Attempts": "1"})
			require.Regexp(t, `"function":"hang_here"`, event("hang-"+kind))
			require.NotContains(t, event("hang-"+kind), `"id":"ann"`)
		}
		p.submitKind("unencodable", "unencodable", sentry.URL+"/webhook", nil)
		require.Contains(t, event("unencodable"), "its result cannot be encoded")
		require.Equal(t, 1, p.awaitJob("unencodable", "confirmed").Attempt)
		if l == inNode {
			require.Len(t, sentry.with(t, "/webhook"), 2, "the request, and its breadcrumb in the event")
		}
	})
}

func TestFrameworksShowOneTraceFromTheRequestToTheHandler(t *testing.T) {
	eachLanguage(t, 4, func(t *testing.T, a application, l language) {
		p := a.serve(l.program + " traced" + l.extension)
		web := a.run(l.program + " traced" + l.extension + " " + p.url())
		p.awaitJob("one", "confirmed")
		p.awaitJob("many", "dead")
		p.awaitLog(" process plain\n")
		p.awaitLog(" process async\n")
		type span struct{ trace, parent, status, name string }
		spans := map[string]span{}
		for _, m := range regexp.MustCompile(`span (\w+) (\w+) (\w+) (\d\S*) (.*)`).FindAllStringSubmatch(web+p.log(), -1) {
			spans[m[2]] = span{m[1], m[3], m[4], m[5]}
		}
		var ways []string
		for _, work := range spans {
			if work.name == "work" {
				process := spans[work.parent]
				require.Equal(t, spans[process.parent].trace, work.trace)
				ways = append(ways, fmt.Sprint(spans[process.parent].name, ", ", process.name, ", status ", process.status))
			}
		}
		require.ElementsMatch(t, []string{"POST, process plain, status 0/process/", "POST, process async, status 2/process/Dead"}, ways)
	})
}

func TestFrameworksRunTheHooksOfTheGuide(t *testing.T) {
	eachLanguage(t, 4, func(t *testing.T, a application, l language) {
		hook := printed(t, "hooks.md", "Surround each job", l.fence)
		if l == inNode {
			a.write("worker.mjs", `import { serve } from "workpull"; const send = () => {};`+"\n"+hook)
			p := a.serve("node worker.mjs")
			p.submitKind("a", "", "", nil)
			p.awaitLog("| a took ")
			return
		}
		a.write("worker.py", printed(t, "hooks.md", "Add the job to each log line", l.fence)+`import contextlib, psycopg
def send(job):
    logging.info("connecting")
    psycopg.connect(host="/nowhere")
`+hook)
		p := a.serve("python3 worker.py")
		p.submitKind("a", "", "", nil)
		require.Equal(t, 1, p.awaitJob("a", "delayed").Attempt)
		p.awaitLog("| INFO job=a connecting job=a attempt=1\n")
		p.awaitLog("503: OperationalError")
	})
}

func TestFrameworksSubmitFollowUpJobs(t *testing.T) {
	a := newApplication(t, 1)
	a.write("worker.py", printed(t, "submit-jobs.md", "Submit follow-up jobs from a handler", "python"))
	p := start(t, a.dir, `--run=mailers=until [ -s url ]; do sleep 0.1; done; WORKPULL_URL=$(cat url) exec python3 worker.py`)
	url := p.url()
	p.do(`submit jobs --id news-0 --kind mail -d '{"to":"ann"}'`)
	p.do("cancel jobs news-0")
	a.write("url", url)
	p.submitKind("news", "newsletter", `{"recipients": ["ann", "bob"]}`, nil)
	p.awaitJob("news", "confirmed")
	p.awaitLog("Sending a mail to bob\n")
	p.submitKind("other-0", "mail", `{"to":"eve"}`, nil)
	p.submitKind("other", "newsletter", `{"recipients": ["ann"]}`, nil)
	require.Contains(t, p.awaitJob("other", "dead").Reason, `IdTakenError: the id "other-0" belongs to a job with another body`)
}

func TestFrameworksCallAWebhookAtEachEnd(t *testing.T) {
	eachLanguage(t, 4, func(t *testing.T, a application, l language) {
		hook := newCollector(t)
		a.write("webhook"+l.extension, printed(t, "joins.md", "Call a webhook when a job ends", l.fence))
		a.write("worker.py", `import jobs, webhook, workpull
workpull.serve(workpull.by_kind({**jobs.kinds, "webhook": webhook.call_webhook}))`)
		a.write("submit.py", `import sys, webhook
for kind in "done", "fail", "hang":
    webhook.submit_with_webhook(webhook.Job(id=kind, body="", headers={"kind": kind}), sys.argv[1] + "/")
webhook.submit_with_webhook(webhook.Job(id="inside", body="", headers={"kind": "done"}), webhook.os.environ["JOBS_URL"] + "/v1/jobs")`)
		a.write("worker.mjs", `import { byKind, serve } from "workpull"; import { kinds } from "./jobs.mjs"; import { callWebhook } from "./webhook.mjs";
await serve(byKind({ ...kinds, webhook: callWebhook }));`)
		a.write("submit.mjs", `import { submitWithWebhook } from "./webhook.mjs";
for (const kind of ["done", "fail", "hang"]) await submitWithWebhook({ id: kind, body: "", headers: { kind } }, process.argv[2] + "/");
await submitWithWebhook({ id: "inside", body: "", headers: { kind: "done" } }, process.env.JOBS_URL + "/v1/jobs");`)
		p := start(t, a.dir, `--run=mailers=until [ -s url ]; do sleep 0.1; done; JOBS_URL=$(cat url) WEBHOOK_ORIGINS=`+hook.URL+" exec "+l.program+" worker"+l.extension)
		a.write("url", p.url())
		a.run(fmt.Sprintf("JOBS_URL=%s %s submit%s %s", p.url(), l.program, l.extension, hook.URL))
		require.Contains(t, p.awaitJob("inside/ended", "dead").Reason, "not below one of WEBHOOK_ORIGINS")
		p.awaitJob("hang", "running")
		p.do("cancel jobs hang")
		for id, want := range map[string]string{"done": "confirmed", "fail": "dead", "hang": "dropped"} {
			p.awaitJob(id+"/ended", "confirmed")
			calls := hook.with(t, `"`+id+`"`)
			var info struct{ State string }
			require.Len(t, calls, 1)
			require.NoError(t, json.Unmarshal([]byte(calls[0]), &info))
			require.Equal(t, want, info.State)
		}
	})
}

func TestFrameworksPassSeveralJobsToOneCallOfAModel(t *testing.T) {
	a := newApplication(t, 32)
	a.write("worker.py", printed(t, "models.md", "Run several jobs in one call", "python"))
	a.write("model.py", `import os, time
def model(texts):
    print("a batch of", len(texts))
    while not os.path.exists("go"):
        time.sleep(0.01)
    return [int(text) * 2 for text in texts]`)
	p := a.serve("python3 worker.py")
	p.submitKind("0", "", "0", nil)
	p.awaitLog("a batch of 1\n")
	for n := 1; n < 32; n++ {
		p.submitKind(fmt.Sprint(n), "", fmt.Sprint(n), nil)
	}
	p.awaitJob("31", "running")
	p.do("cancel jobs 1")
	p.awaitJob("1", "dropped")
	p.finish("go")
	for n := 2; n < 32; n++ {
		p.requireResult(fmt.Sprint(n), fmt.Sprint(2*n), jsonType)
	}
	require.Regexp(t, `a batch of 1[56]\n`, p.log(), "one of the 16 may be the canceled job")
	p.submitKind("bad", "", "x", nil)
	require.Contains(t, p.awaitJob("bad", "dead").Reason, "ValueError")
}

// mypy checks the same file in make lint.
func TestFrameworksPyrightFindsMistakesInTasks(t *testing.T) {
	a := newApplication(t, 1)
	source, err := os.ReadFile("../../client/testdata/mistakes.py")
	require.NoError(t, err)
	a.write("mistakes.py", string(source))
	require.Contains(t, a.run("pyright mistakes.py"), "0 errors")
}
