package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
)

// served is a program of testdata/serve in a pool.
type served struct {
	name, script string
	concurrency  int
	allCases     bool
}

const (
	jsonType = "application/json"
	textType = "text/plain; charset=utf-8"
)

// servedCase is a job that ends by itself. Each job has two attempts.
type servedCase struct {
	name, kind, body string
	only             string // the beginning of the names of the programs that have this case
	always           bool   // the others run only with allCases, once in each language
	header           map[string]string

	result, contentType string
	failed, dead        string // a pattern of the reason, after two attempts or after one
	unkept              string // a pattern of the reason why a confirmed job has no result
}

func servedCases() []servedCase {
	const trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	long, large := strings.Repeat("é", 8000), strings.Repeat("\x00\xff\r\n", 1<<19)
	return []servedCase{
		{
			name: "Zoë's job", kind: "describe", body: large, contentType: jsonType,
			header: map[string]string{
				"Content-Type": "a/b", "Traceparent": trace,
				"Workpull-Header-Long": long, "Workpull-Header-Snake_Case": "a: \u2028b\u00a0", "Workpull-Header-__proto__": "",
			},
			result: fmt.Sprintf(`{"id":"Zoë's job","attempt":1,"hasToken":true,"contentType":"a/b","trace":{"traceparent":%q},"sha256":"%x",
				"headers":{"kind":"describe","long":%q,"snake_case":"a: \u2028b\u00a0","__proto__":""}}`, trace, sha256.Sum256([]byte(large)), long),
		},
		{name: "JSON", kind: "json", body: "\ufeff" + `{"a":["ü",false]}`, result: `{"a":["ü",false]}`, contentType: jsonType},
		{name: "zero", kind: "json", body: "0", result: "0", contentType: jsonType},
		{name: "no result", kind: "json", body: "null"},
		{name: "text", always: true, kind: "text", body: "Grüße\n", result: "Grüße\n", contentType: textType},
		{name: "bytes", kind: "bytes", body: large[:1<<20], result: large[:1<<20], contentType: "application/octet-stream"},
		{name: "own content type", kind: "image", body: "\x89PNG", result: "\x89PNG", contentType: "image/png"},
		{name: "another job's result", only: "node", kind: "forward", body: "hi", result: "hi", contentType: "a/b"},
		{name: "collections", kind: "common", result: `{"set":[1],"map":{"a":1},"floats":[0.5]}`, contentType: jsonType},
		{name: "no JSON value", always: true, kind: "function", unkept: `JSON has no value of the type [Ff]unction"`},
		{name: "NaN", kind: "nan", result: "[null]", contentType: jsonType},
		{name: "generator", kind: "generator", result: "[1]", contentType: jsonType},
		{name: "last attempt", kind: "last", result: `{"attempt":2}`, contentType: jsonType},
		{name: "hook", always: true, kind: "hooked", result: `["hook","hook"]`, contentType: jsonType},
		{name: "hook of an async kind", always: true, only: "python", kind: "hooked-async", result: `["hook of an async kind","hook of an async kind"]`, contentType: jsonType},
		{name: "hook hides an error", kind: "fail", header: map[string]string{"Workpull-Header-Hook": "hide"}, failed: `^500: TypeError: no café`},
		{name: "hook replaces an error", kind: "fail", header: map[string]string{"Workpull-Header-Hook": "replace"}, dead: `^422: by the hook$`},
		{name: "exception", kind: "fail", failed: `^500: TypeError: no café \(handlers\.\w+:\d+\); caused by \w*Error: no water`},
		{name: "exit or no Error", always: true, kind: "odd", failed: `^500: (SystemExit: 3 |the handler threw \{"code":3\}$)`},
		{name: "dead", always: true, kind: "dead", dead: `^422: no such user$`},
		{name: "dead without a reason", kind: "silent", dead: `^422: the handler declared the job dead$`},
		{name: "not JSON", kind: "json", body: "Ann", dead: `^422: the body is not JSON: .`},
		{name: "not UTF-8", kind: "text", body: "\xff", dead: `^422: the body is not UTF-8: .`},
		{name: "unknown kind", kind: "constructor", failed: `^500: unknown kind "constructor"; wanted one of "bytes", "common", .*"unavailable"$`},
		{name: "no kind", failed: `^500: the job has no header "kind"; wanted one of "bytes", `},
		{name: "typed body", kind: "mail", body: `{"to":"ann","new":1}`, result: `{"to":"ann"}`, contentType: jsonType},
		{name: "wrong type", kind: "mail", body: `{"to":7}`, dead: `^422: the body.*"to".* is 7; wanted a string$`},
		{
			name: "dataclass", always: true, only: "python", kind: "copy", body: `{"to":"a","replies":[{"to":"b","at":"2030-01-02T03:04:05Z"}]}`, contentType: jsonType,
			result: `{"to":"a","at":null,"color":"red","form":"text","replies":[
				{"to":"b","at":"2030-01-02T03:04:05+00:00","color":"red","form":"text","replies":[]}]}`,
		},
		{name: "missing field", only: "python", kind: "copy", body: `{"to":"a","replies":[{}]}`, dead: `the body\["replies"\]\[0\] has no field "to"$`},
		{name: "wrong choice", only: "python", kind: "copy", body: `{"to":"a","form":"pdf"}`, dead: `is "pdf"; wanted one of "text", "html"$`},
		{name: "model", only: "python", kind: "model", result: `[{"mode":"json"}]`, contentType: jsonType},
		{name: "exit in a task", always: true, only: "python", kind: "exit-in-task", failed: `^500: SystemExit: 3 `},
		{name: "main thread", always: true, only: "python alone", kind: "main", result: "true", contentType: jsonType},
	}
}

// TestServe runs one table of cases with the function serve of each language, behind a real agent.
func TestServe(t *testing.T) {
	t.Parallel()
	for _, s := range []served{
		{"python threads", "handlers.py", 40, true},
		{"python alone", "handlers.py", 1, false},
		{"python async", "handlers.py async", 40, false},
		{"node", "handlers.mjs", 40, true},
		{"node alone", "handlers.mjs", 1, false},
	} {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			dir := projectWith(t, "intake: {maxJobBytes: 2097152}, delivery: {maxAttempts: 2, backoff: {initial: 100ms}, results: {maxBytes: 1Mi}}",
				fmt.Sprintf("replicas: 1, worker: {concurrency: %d, handler: {http: {readyPath: /}}}", s.concurrency))
			require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/serve")))
			p := start(t, dir, "--run=mailers=unset PYTHONUNBUFFERED; "+withPackage(t, dir, s.script))
			s.endsEachJobAsTheTableSays(p)
			s.fillsEverySlot(p)
			s.reportsProgress(p)
			s.stopsACanceledJob(p, "hang", "stopped")
			if s.name == "python threads" {
				s.stopsACanceledJob(p, "lock", "released")
			}
			s.keepsTheSlotOfAJobThatIgnoresItsTimeout(p)
			if s.name != "python async" {
				s.countsALateSuccess(p)
			}
			s.endsTheProcessesOfACanceledJob(p)
			if strings.HasPrefix(s.name, "python") {
				p.submitKind("fork", "fork", "7", nil)
				p.requireResult("fork", "[-15,7]", jsonType)
				programs.RequireVersion(t, programs.Python, p.log())
			} else {
				programs.RequireVersion(t, programs.Node, p.log())
			}
			require.NotRegexp(t, "sent again|Restarting the handler|Warning", p.log())
			if s.concurrency == 1 {
				p.submitKind("crash", "crash", "", nil)
				p.requireResult("crash", "survived", textType)
			}
			p.ctrlC()
			require.Zero(t, p.exitCode())
			require.Regexp(t, `(?s)\| the earlier handler of SIGTERM has run\n.*\| serve has returned\n`, p.log())
		})
	}
}

func (s served) endsEachJobAsTheTableSays(p *plugin) {
	var cases []servedCase
	for _, c := range servedCases() {
		if strings.HasPrefix(s.name, c.only) && (s.allCases || c.always) {
			cases = append(cases, c)
			p.submitKind(c.name, c.kind, c.body, c.header)
		}
	}
	p.submitKind("snoozed", "snooze", "", nil)
	for _, c := range cases {
		if c.unkept != "" {
			require.Equal(p.t, 1, p.awaitJob(c.name, "confirmed").Attempt)
			status, _, body := fetch(p.t, http.MethodGet, p.status.Load().Producers[0].URL+"/v1/jobs/"+url.PathEscape(c.name)+"/result")
			require.Equal(p.t, http.StatusGone, status)
			require.Regexp(p.t, "is confirmed, but its result could not be encoded: "+c.unkept, body)
			continue
		}
		if c.failed+c.dead == "" {
			p.requireResult(c.name, c.result, c.contentType)
			continue
		}
		job := p.awaitJob(c.name, "dead")
		require.Regexp(p.t, c.failed+c.dead, job.Reason, c.name)
		require.Equal(p.t, c.dead != "", job.Attempt == 1, "%s is dead after %d attempts", c.name, job.Attempt)
	}
	p.awaitLog("failed in attempt 2")
	p.awaitLog("is done, but its result cannot be encoded")
	require.Equal(p.t, 1, p.awaitJob("snoozed", "delayed").Attempt)
}

// Each of these jobs waits for all the others.
func (s served) fillsEverySlot(p *plugin) {
	for i := range s.concurrency {
		p.submitKind(fmt.Sprint("meet-", i), "meet", "", nil)
	}
	for i := range s.concurrency {
		p.awaitJob(fmt.Sprint("meet-", i), "confirmed")
	}
}

func (served) stopsACanceledJob(p *plugin, kind, lastWord string) {
	p.submitKind(kind, kind, "", nil)
	p.awaitLog("| " + kind + " started\n")
	p.do("cancel jobs " + kind)
	p.awaitJob(kind, "dropped")
	p.awaitLog("| " + kind + " " + lastWord + "\n")
	require.NotRegexp(p.t, kind+". failed", p.log())
}

// startWithTimeout returns the id of a job that has started with a short time-out and one attempt.
// On a stalled machine, a job can time out before its handler begins. Then one with more time follows.
func (p *plugin) startWithTimeout(kind string) (id string) {
	for seconds := 1; !strings.Contains(p.log(), "| "+id+" started\n"); seconds *= 2 {
		id = fmt.Sprint(kind, "-", seconds)
		p.submitKind(id, kind, "", map[string]string{"Workpull-Timeout": fmt.Sprint(seconds, "s"), "Workpull-Max-Attempts": "1"})
		await.True(p.t, "the job's start or end", func() bool {
			return strings.Contains(p.log(), "| "+id+" started\n") || strings.Contains(p.log(), id+" is a dead letter")
		})
	}
	return id
}

func (served) countsALateSuccess(p *plugin) {
	id := p.startWithTimeout("late")
	p.awaitLog("the job has timed out here")
	p.await("the stack of "+id, func() error {
		if !regexp.MustCompile(id + `. timed out in attempt 1(.*\n){1,8}?.*wait_?[fF]or_?[fF]ile`).MatchString(p.log()) {
			return errors.New("the log lacks it")
		}
		return nil
	})
	p.finish(id)
	p.requireResult(id, "finished", textType)
}

// The job starts processes in several ways, and prints their ids. Those with "stays" belong to no job.
func (served) endsTheProcessesOfACanceledJob(p *plugin) {
	p.submitKind("spawn", "spawn", "", nil)
	p.awaitLog("| spawn started\n")
	p.do("cancel jobs spawn")
	p.awaitJob("spawn", "dropped")
	processes := regexp.MustCompile(`\| process (\d+) (ends|stays): (.*)`).FindAllStringSubmatch(p.log(), -1)
	require.GreaterOrEqual(p.t, len(processes), 6)
	for _, process := range processes {
		state, _ := exec.Command("ps", "-o", "stat=", "-p", process[1]).Output() // it fails for a process that is gone
		runs := len(state) > 0 && !strings.HasPrefix(strings.TrimSpace(string(state)), "Z")
		require.Equal(p.t, process[2] == "stays", runs, process[0])
	}
	require.Contains(p.t, p.log(), "| spawn has cleaned up\n")
	p.awaitLog("is canceled or has timed out, so its processes are ended: ")
	require.NotRegexp(p.t, "spawn. failed", p.log())
}

func (s served) keepsTheSlotOfAJobThatIgnoresItsTimeout(p *plugin) {
	id := p.startWithTimeout("ignore")
	p.awaitLog("| " + id + " noticed\n")
	p.submitKind("next", "text", "", nil)
	p.awaitJob("next", map[bool]string{true: "waiting", false: "confirmed"}[s.concurrency == 1])
	p.awaitJob(id, "running")
	p.finish(id)
	require.Contains(p.t, p.awaitJob(id, "dead").Reason, "timed out after ")
	p.awaitJob("next", "confirmed")
}

// withPackage lets a script in dir import workpull, and returns the shell command that runs the script.
func withPackage(t *testing.T, dir, script string) string {
	t.Helper()
	client, err := filepath.Abs("../../client")
	require.NoError(t, err)
	if strings.Contains(script, ".py") {
		programs.Need(t, programs.Python)
		require.NoError(t, os.Symlink(filepath.Join(client, "python/workpull"), filepath.Join(dir, "workpull")))
		return "exec python3 " + script
	}
	programs.Need(t, programs.Node)
	modules := filepath.Join(dir, "node_modules")
	require.NoError(t, os.RemoveAll(modules)) // an example may have been tried
	require.NoError(t, os.Mkdir(modules, 0o700))
	require.NoError(t, os.Symlink(filepath.Join(client, "typescript"), filepath.Join(modules, "workpull")))
	return "exec node " + script
}

func (p *plugin) submitKind(id, kind, body string, header map[string]string) {
	p.t.Helper()
	all := map[string]string{}
	if kind != "" {
		all["Workpull-Header-Kind"] = kind
	}
	maps.Copy(all, header)
	p.submitWith(id, body, all)
}

func (p *plugin) requireResult(id, want, contentType string) {
	p.t.Helper()
	p.awaitJob(id, "confirmed")
	response, err := http.Get(p.status.Load().Producers[0].URL + "/v1/jobs/" + url.PathEscape(id) + "/result")
	require.NoError(p.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(p.t, err)
	require.Equal(p.t, contentType, response.Header.Get("Content-Type"), id)
	if contentType == jsonType {
		require.JSONEq(p.t, want, string(body), id)
		return
	}
	require.Equal(p.t, want, string(body), id)
}
