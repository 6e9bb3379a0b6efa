package main

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
	"unicode"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/dev"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// mail notes each run in the file runs. A job with an error dies of it, until the file repaired exists.
// A job with the field until waits for that file, even if it is canceled.
// The field result has its result in base64, or size has its length. The result for a field q is that question, with the header model.
func mail(ctx context.Context, j *worker.Job) error {
	runs, err := os.OpenFile("runs", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer runs.Close()
	fmt.Fprintln(runs, j.ID)
	var fields struct {
		Error, Hold, Retry, Snooze, Until, Q string
		Result                               []byte
		Size                                 int
	}
	_ = json.Unmarshal(j.Body, &fields)
	if fields.Q != "" {
		fields.Result = []byte(fields.Q + j.Header["model"])
	}
	if fields.Size > 0 {
		fields.Result = bytes.Repeat([]byte("x"), fields.Size)
	}
	if fields.Result != nil {
		worker.SetResult(ctx, fields.Result, "text/html")
	}
	switch _, err := os.Stat("repaired"); {
	case fields.Hold != "":
		<-ctx.Done()
		return ctx.Err()
	case fields.Until != "":
		return exec.Command("sh", "-c", `until [ -e "$0" ]; do sleep 0.05; done`, fields.Until).Run()
	case err == nil:
	case fields.Error != "":
		return worker.Dead(errors.New(fields.Error))
	case fields.Snooze != "":
		return worker.Snooze(time.Hour)
	case fields.Retry != "":
		fmt.Fprintln(worker.Log(ctx), "sending", j.ID)
		return errors.New(fields.Retry)
	}
	return nil
}

const runMailer = `--run=mailers=TEST_ROLE=mailer exec "$TEST_PROGRAM"`

// keepResults has a Producer keep results of up to 100 bytes.
const keepResults = "delivery: {results: {maxBytes: 100}}"

const noResults = "delivery: {results: {retention: 0s}}"

// distantRetries has a failed job wait for an hour.
const distantRetries = "delivery: {results: {maxBytes: 100}, backoff: {initial: 1h, max: 1h}}"

// returning returns the flag of a job that has this result.
func returning(result string) string {
	return fmt.Sprintf(`-d '{"result":%q}'`, base64.StdEncoding.EncodeToString([]byte(result)))
}

// startMailers starts local mode, and waits for its producer.
func startMailers(t testing.TB, producerFields, poolFields string) *plugin {
	t.Helper()
	p := start(t, projectWith(t, producerFields, poolFields), runMailer, "--env=WORKPULL_LOG_LEVEL=error")
	p.awaitProducer(0)
	return p
}

func (p *plugin) awaitProducer(restarts int) dev.ProducerStatus {
	p.t.Helper()
	s, _ := p.until("the producer", func(s dev.ProducerStatus, _ []dev.WorkerStatus) bool {
		return s.State == dev.Ready && s.Restarts == restarts && s.Jobs != nil && s.PID != 0
	})
	return s
}

func (p *plugin) restartProducer() {
	p.t.Helper()
	s := p.awaitProducer(0)
	require.NoError(p.t, syscall.Kill(s.PID, syscall.SIGKILL))
	p.awaitProducer(1)
}

func (p *plugin) awaitJobs(want dev.Jobs) {
	p.t.Helper()
	p.until(fmt.Sprintf("%+v", want), func(s dev.ProducerStatus, _ []dev.WorkerStatus) bool { return s.Jobs != nil && *s.Jobs == want })
}

func (p *plugin) write(name, content string) {
	require.NoError(p.t, os.WriteFile(filepath.Join(p.command.Dir, name), []byte(content), 0o600))
}

// runs counts the runs of each job.
func (p *plugin) runs() map[string]int {
	text, err := os.ReadFile(filepath.Join(p.command.Dir, "runs"))
	require.NoError(p.t, err)
	runs := map[string]int{}
	for id := range strings.Lines(string(text)) {
		runs[strings.TrimSuffix(id, "\n")]++
	}
	return runs
}

// shell returns a command line of a user, in which kubectl workpull is the plug-in and $URL the producer.
// There is no kubeconfig.
func (p *plugin) shell(line string) *exec.Cmd {
	return p.shellUntil(await.Context(p.t), line)
}

// shellUntil is shell for a command that may run until ctx ends.
func (p *plugin) shellUntil(ctx context.Context, line string) *exec.Cmd {
	self, err := os.Executable()
	require.NoError(p.t, err)
	command := exec.CommandContext(ctx, "sh", "-c", `kubectl() { shift; exec "$0" "$@"; }; `+line, self)
	command.Dir = p.command.Dir
	command.Env = []string{"TEST_ROLE=plugin", "PATH=" + os.Getenv("PATH"), "HOME=" + command.Dir, "URL=" + p.status.Load().Producers[0].URL}
	testchild.EndWithParent(command)
	return command
}

// paste runs a command line and checks its exit status. Nothing that it prints may control a terminal.
func (p *plugin) paste(status int, line string) (out, report string) {
	p.t.Helper()
	var o, e bytes.Buffer
	command := p.shell(line)
	command.Stdout, command.Stderr = &o, &e
	err := command.Run()
	require.Equal(p.t, status, command.ProcessState.ExitCode(), "%s: %v\n%s%s", line, err, &o, &e)
	require.False(p.t, strings.ContainsFunc(o.String()+e.String(), func(r rune) bool {
		return r != '\n' && unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control)
	}), "%q %q", &o, &e)
	return o.String(), e.String()
}

// do runs a command of the plug-in against local mode, and returns its output.
func (p *plugin) do(arguments string) string {
	p.t.Helper()
	out, _ := p.paste(0, "kubectl workpull --url $URL "+arguments)
	return out
}

// advice returns the command after a text.
func advice(t *testing.T, text, report string) string {
	t.Helper()
	match := regexp.MustCompile(regexp.QuoteMeta(text) + `(kubectl workpull .*)\n`).FindStringSubmatch(report)
	require.NotNil(t, match, report)
	return match[1]
}

func TestDeadJobsOfOneReasonRunAgainAfterARestart(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1, worker: {concurrency: 4}")
	file, want := "\ufefforder;error\r\n", map[string]int{}
	for n := range 2100 {
		reason, runs := fmt.Sprintf("smtp: dial 10.0.0.%d: refused", n%200), 2
		if n >= 2000 {
			reason, runs = "", 1
		} else if n%5 < 2 {
			reason, runs = fmt.Sprintf("smtp: dial 10.0.0.%d: refused for good", n%200), 1 // it contains the other reason
		}
		file += fmt.Sprintf("%d;%s\r\n", n, reason)
		want[fmt.Sprint("mail-", n)] = runs
	}
	p.write("mails.csv", file)
	out, report := p.paste(1, "kubectl workpull submit jobs -f mails.csv --id order --id-prefix mail- --wait --url $URL")
	require.Regexp(t, `^2100 accepted\n(  mail-\d+  dead  smtp: .*\n){10}100 done in \w+, 2000 dead\n$`, out)
	require.Contains(t, report, "mails.csv has 2100 jobs: CSV with semicolons")
	p.awaitLog("See why: kubectl workpull jobs jobs --by reason --url http://127.0.0.1:")
	require.Equal(t, 1, strings.Count(p.log(), "has dead jobs"))

	p.restartProducer()
	p.write("repaired", "")
	out, report = p.paste(0, advice(t, "See why: ", report))
	require.Regexp(t, `^COUNT  LAST .* REASON\n1200 .* smtp: dial \*: refused\n800 .* smtp: dial \*: refused for good\n$`, out)
	out, _ = p.paste(0, advice(t, "Try the first again: ", report))
	require.Equal(t, "1200 jobs redriven\n", out)
	p.awaitJobs(dev.Jobs{Dead: 800, Done: 1200})
	require.Equal(t, want, p.runs())

	out, report = p.paste(0, "kubectl workpull jobs jobs --state dead --limit 2 --url $URL")
	require.Regexp(t, `^ID +FAILED +ATTEMPT +POD +REASON\nmail-0 .*for good\nmail-1 .*for good\n$`, out)
	require.Equal(t, "These are the first 2 jobs. --limit 0 lists all.\n", report)
	require.Equal(t, 800, strings.Count(p.do("jobs jobs --limit 0 -o json"), `"state":"dead"`))
	_, report = p.paste(1, "kubectl workpull cancel jobs --reason good --url $URL")
	require.Equal(t, "error: this would cancel 800 dead jobs of jobs in local mode: add --yes to do it\n", report)
	require.Equal(t, `{"changed":800}`+"\n", p.do("cancel --reason good --yes -o json"))
	p.awaitJobs(dev.Jobs{Done: 1200})
	require.Regexp(t, `^ID +ENDED +TOOK +ATTEMPT +POD\nmail-1999 +\w+ ago +\S+ +1 +mailers-0\n$`, p.do("jobs --state done --prefix mail-1999"))
	require.Equal(t, 800, strings.Count(p.do("jobs --state dropped --limit 0 -o json"), `"state":"dropped"`))
}

func TestBadCommandsNameTheCauseAndChangeNothing(t *testing.T) {
	t.Parallel()
	p := startMailers(t, noResults, "replicas: 1")
	p.paste(1, `kubectl workpull submit jobs -d '{"error":"smtp 7"}' --id dead --wait --url $URL`)
	p.write("ragged.csv", "order,to\n1,ann\n2\n3,bob,x\n")
	p.write("twice.csv", "order,to\n1,ann\n2,bob\n1,eve\n")
	p.write("cut.json", `[{"to":"ann"},{"to":`)
	stranger := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>\x1b[2J") }))
	defer stranger.Close()
	for arguments, cause := range map[string]string{
		"redrive jobs":                                  "no job is selected",
		"redrive jobs --reason ''":                      "--reason is empty",
		"redrive jobs --reason SMTP":                    "No dead job matches. Upper and lower case differ.",
		"redrive jobs --reason 'smtp *'":                "use --pattern",
		"redrive jobs --reason smtp 7":                  `there is a selection and the id "7"`,
		"redrive jobs --state waiting":                  "want dead or delayed",
		"redrive jobs other":                            `job "other" not found`,
		"redrive mailers --state dead":                  "mailers is a WorkerPool: want its Producer, jobs",
		"cancel jobs ''":                                "an id is empty",
		"cancel jobs --prefix ' ' --state dead -y":      "--prefix is empty",
		"cancel jobs --state failed -y":                 "wanted scheduled, waiting, running, delayed, dead, confirmed, dropped or all",
		"cancel jobs --state dead -y -n shop":           "--url and --namespace exclude each other",
		"cancel jobs --state dead -y --url ''":          "want the URL of a producer",
		"cancel jobs dead --url " + stranger.URL:        "no producer answers at " + stranger.URL,
		"top --url http://ann:secret@127.0.0.1/?x":      `--url is "http://127.0.0.1/?x"`,
		"result jobs":                                   "want kubectl workpull result PRODUCER ID",
		"cancel mails dead":                             `there is no Producer "mails"`,
		"cancel mails --state dead -y":                  `there is no Producer "mails"`,
		"cancel jobs --state done -y":                   "a confirmed job cannot be changed",
		"pause mailers":                                 "mailers is a WorkerPool: want pool/mailers",
		"explain mailers":                               "mailers is a WorkerPool: want pool/mailers",
		"jobs mails":                                    `there is no Producer "mails" in local mode; it has jobs`,
		"jobs jobs -o yaml":                             "want table or json",
		"pause pool/other":                              "it has mailers",
		"submit jobs":                                   "there is nothing to submit",
		"submit jobs -f ragged.csv -f twice.csv":        "more than one -f",
		"submit jobs -f ragged.csv":                     "\n  line 4: ",
		"submit jobs -f twice.csv --id order":           `line 4: job 3 has the id "1", as job 1 in line 2 has`,
		"submit jobs -f twice.csv --id number":          `"number"`,
		"submit jobs -f cut.json":                       "nothing was submitted from cut.json",
		"submit jobs -f - </dev/null":                   "nothing was submitted from stdin",
		`submit jobs -d '{"error":"smtp 7"}' --id dead`: "kubectl workpull redrive for a dead job",
		"submit jobs -d x --run-at tomorrow":            `--run-at is "tomorrow": want an RFC 3339 time`,
		"submit jobs -d x --run-at ''":                  `--run-at is ""`,
		"submit jobs -d x --priority 1":                 "want high, normal or low",
		"submit jobs -d x --max-attempts 0":             "from 1 to 1000",
		"submit jobs -f twice.csv --deadline -1s":       "error: the deadline ",
		"jobs jobs --state scheduled --by reason":       "want dead or delayed\n",
		"result jobs dead":                              "keeps no results",
		"result jobs ''":                                "the id is empty",
		"backup jobs /dev/null":                         "not a regular file",
		"restore jobs twice.csv":                        "not a Workpull backup",
	} {
		out, report := p.paste(1, "kubectl workpull --url $URL "+arguments)
		require.Contains(t, out+report, cause, arguments)
	}
	_, report := p.paste(0, "kubectl workpull explain jobs dead --url token@${URL#http://}")
	require.Contains(t, report, " dead --url 127.0.0.1:")
	_, report = p.paste(1, "kubectl workpull top -n shop") // a namespace means a cluster
	require.Contains(t, report, "there is no kubeconfig")
	var status producer.Status
	require.NoError(t, json.Unmarshal([]byte(p.do("top -o json")), &struct{ Status *producer.Status }{&status}))
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, status.LocalMode+"/pools/mailers?suspend=true", http.NoBody)
	require.NoError(t, err)
	request.Header.Set("Origin", "https://example.com")
	answer, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	require.NoError(t, answer.Body.Close())
	require.Equal(t, http.StatusForbidden, answer.StatusCode, "a web site cannot pause a pool")
	require.Regexp(t, "^ID .*\ndead +dead .*\n$", p.do("jobs jobs"))
	require.Equal(t, map[string]int{"dead": 1}, p.runs())
}

func TestWordsOfOtherToolsNameTheRightCommand(t *testing.T) {
	for line, want := range map[string]string{"retry mails --state dead": "redrive", "get jobs": "jobs", "-n shop list": "jobs", "describe a": "explain", "status": "top"} {
		var report strings.Builder
		require.Equal(t, 1, run(t.Context(), strings.Fields(line), nil, &report, &report))
		require.Regexp(t, `^error: unknown command "\w+": want kubectl workpull `+want+`\b.*\n$`, report.String())
	}
}

// submitWithHeaders submits the scheduled job headers.
func (p *plugin) submitWithHeaders() {
	p.t.Helper()
	status, _, body := fetch(p.t, http.MethodPost, p.status.Load().Producers[0].URL+"/v1/jobs?id=headers",
		"Workpull-Run-At", "24h", "Workpull-Header-Kind", "mail", "Workpull-Header-Note", "<img src=x>\u009b\u202eé")
	require.Equal(p.t, http.StatusAccepted, status, body)
}

func TestIDsAndReasonsStayText(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1")
	const quoted, controls = "it's $(touch pwned) `touch pwned`", "a\u009b2J\u202eb\u200b\x7f"
	reasons := map[string]string{"..": quoted, "-a/b?c#d%20 $(touch pwned)'": quoted, "<img src=x>\u00ad\uf8ff\u3000": controls}
	var file bytes.Buffer
	for id, reason := range reasons {
		require.NoError(t, json.NewEncoder(&file).Encode(map[string]string{"name": id, "error": reason}))
	}
	p.write("jobs.jsonl", file.String())
	p.paste(1, "kubectl workpull submit jobs -f jobs.jsonl --id name --wait --url $URL")
	p.do("jobs jobs")
	p.do("jobs jobs --by reason --prefix '<'")
	for line := range strings.Lines(p.do("jobs jobs -o json")) {
		var j job.Info
		require.NoError(t, json.Unmarshal([]byte(line), &j))
		require.Equal(t, reasons[j.ID], j.Reason)
		delete(reasons, j.ID)
		require.Contains(t, p.do("explain jobs -- "+display.ShellWord(j.ID)), j.ID+" is dead after attempt 1 of 25.")
	}
	require.Empty(t, reasons)
	require.JSONEq(t, `{"name":"..","error":"`+quoted+`"}`, p.do("explain jobs .. --body"))
	p.submitWithHeaders()
	require.Contains(t, p.do("explain headers"), "\n  header kind: mail\n  header note: <img src=x>\uFFFD\uFFFDé\n")
	require.Contains(t, p.do("explain headers -o json"), `,"header":{"kind":"mail","note":"<img src=x>\u009b\u202eé"},`)
	p.do("cancel headers")

	_, report := p.paste(0, "kubectl workpull jobs jobs --by reason --url $URL")
	out, _ := p.paste(0, advice(t, "Try the first again: ", report))
	require.Equal(t, "2 jobs redriven\n", out)
	p.awaitJobs(dev.Jobs{Dead: 3})
	p.write("repaired", "")
	id := "-a/b?c#d%20 $(touch pwned)'"
	p.await("the job is dead again", func() error {
		if _, report = p.paste(0, "kubectl workpull explain jobs --url $URL -- "+display.ShellWord(id)); report == "" {
			return errors.New("there is no advice")
		}
		return nil
	})
	out, _ = p.paste(0, advice(t, "Try again: ", report))
	require.Equal(t, id+" redriven\n", out)
	require.NoFileExists(t, filepath.Join(p.command.Dir, "pwned"))
}

func TestCommandsShowAndChangeAPool(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "delivery: {backoff: {initial: 1h, max: 1h}}", "replicas: 1")
	require.Equal(t, "later accepted\n", p.do(`submit -d '{"retry":"no answer"}' --id later`))
	p.awaitJobs(dev.Jobs{Delayed: 1})
	require.Regexp(t, `^later waits for attempt 2 of 25, due in \w+\. It was accepted \w+ ago\.\n(.* waiting\n)?.* attempt 1 failed  mailers-0  local  no answer\n.* so far  backoff\n$`, p.do("explain later"))
	p.do(`submit jobs -d '{"hold":"yes"}' --id held`)
	p.awaitJobs(dev.Jobs{Delayed: 1, Running: 1})
	require.Regexp(t, `^ID +FOR +ATTEMPT +POD\nheld +\w+ +1 +mailers-0\n$`, p.do("jobs jobs --state running"))
	require.Regexp(t, `\njobs +0 +1 +1 +0 +0 +- .* 1 busy, 0 idle\n\nmailers has 1 ready worker and wants 1\.\n\nPOD .*\nmailers-0 +busy +\d\w+ +1 +held\n$`, p.do("top jobs"))
	p.await("the rates", func() error {
		if out := p.do("top -o json"); !strings.Contains(out, `"acceptedPerSecond":`) {
			return errors.New(out)
		}
		return nil
	})
	require.Contains(t, p.do("retire jobs mailers-0"), "mailers-0 is retired and holds 1 job")
	require.Regexp(t, `\nmailers-0 +retired `, p.do("top jobs"))
	require.Equal(t, "mailers-0 receives jobs again\n", p.do("release jobs mailers-0"))
	for words, want := range map[string]string{"pause ''": "jobs\npool/mailers\n", "cancel jobs h": "held\n", "jobs jobs --state ''": "scheduled\nwaiting\nrunning\ndelayed\ndead\nconfirmed\ndropped\nall\n"} {
		command, rest, _ := strings.Cut(words, " ")
		out, _ := p.paste(0, "kubectl workpull __complete "+command+" --url $URL "+rest)
		require.Equal(t, want+":4\n", out)
	}

	require.Equal(t, "pool/mailers paused\n", p.do("pause jobs"))
	require.Equal(t, "pool/mailers unchanged\n", p.do("pause pool/mailers"))
	require.Regexp(t, "^held (canceled|is running, and its handler is told to stop)\n$", p.do("cancel jobs held"))
	p.workers(0, "")
	require.Equal(t, "1 job redriven\n", p.do("redrive jobs --state delayed"))
	require.Contains(t, p.do("explain jobs later"), "\nmailers has 0 ready workers and wants 0. It is paused by spec.suspend")
	require.Contains(t, p.do("backup jobs jobs.tar"), "(1 job,")
	p.write("repaired", "")
	require.Equal(t, "pool/mailers resumed\n", p.do("resume jobs"))
	p.awaitJobs(dev.Jobs{Done: 1})

	require.Equal(t, "pool/mailers paused\n", p.do("pause jobs"))
	require.Contains(t, p.do("restore jobs jobs.tar"), "It replaces the queue when the producer restarts.")
	p.workers(0, "")
	p.restartProducer()
	p.awaitJobs(dev.Jobs{Waiting: 1})
}
