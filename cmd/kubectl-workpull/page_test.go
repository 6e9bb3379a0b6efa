package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/browser"
	"github.com/workpull/operator/plugin/dev"
)

// ui starts kubectl workpull ui, and returns its address and a function that stops it.
func (p *plugin) ui(flags ...string) (address string, stop func()) {
	p.t.Helper()
	command := p.shellUntil(p.t.Context(), "kubectl workpull ui --url $URL "+strings.Join(flags, " "))
	out, err := command.StdoutPipe()
	require.NoError(p.t, err)
	require.NoError(p.t, command.Start())
	line, err := bufio.NewReader(out).ReadString('\n')
	require.NoError(p.t, err)
	return strings.TrimSpace(line), func() {
		require.NoError(p.t, command.Process.Signal(syscall.SIGINT))
		require.NoError(p.t, command.Wait())
	}
}

// submitDying submits jobs that die of a reason, whose %d is their number.
func (p *plugin) submitDying(prefix string, jobs int, reason string) {
	p.t.Helper()
	var file strings.Builder
	for n := range jobs {
		fmt.Fprintf(&file, `{"n":%d,"error":%q}`+"\n", n, fmt.Sprintf(reason, n))
	}
	p.write("dying.jsonl", file.String())
	p.do("submit jobs -f dying.jsonl --id n --id-prefix " + prefix)
}

// dieAgain redrives a job, and waits until it has run again and is dead.
func (p *plugin) dieAgain(id string) {
	p.t.Helper()
	p.do("redrive jobs " + id)
	await.True(p.t, id+" is dead again", func() bool { return strings.Contains(p.do("explain jobs "+id), " is dead ") })
}

// tabTo presses Tab until the focus is on an element of a selector.
func tabTo(t *testing.T, b *browser.Browser, selector string) {
	t.Helper()
	for range 30 {
		if b.Press(browser.Tab); b.Value(fmt.Sprintf("document.activeElement.matches(%q)", selector)) == true {
			return
		}
	}
	t.Fatalf("the keyboard does not reach %s", selector)
}

// One browser goes through all parts, because its start takes seconds.
func TestPageInABrowser(t *testing.T) {
	t.Parallel()
	p := startMailers(t, keepResults, "worker: {concurrency: 2}, autoscaling: {maxReplicas: 2, targetDrainSeconds: 1, idleTimeoutSeconds: 3600}")
	address, stop := p.ui()
	b := browser.Start(t)

	t.Log("a pool rises")
	b.Open(address)
	b.Await(".pool", "^mailers wants 0 workers .*No pods$")
	tabTo(t, b, "a.count.dead")
	for n := range 5 {
		p.do(fmt.Sprintf(`submit jobs -d '{"hold":"yes"}' --id held-%d`, n))
	}
	b.Await(".tile", `^mailers-0 busy (held-\d \w+ ){2}pid \d+\nmailers-1 busy (held-\d \w+ ){2}pid \d+$`)
	b.Await("a.count", "^scheduled 0\nwaiting 1\nrunning 4\ndelayed 0\ndead 0\ndone 0$")
	b.Await(".pool header, .decision", "^mailers wants 2 workers limited by its maximum 2 busy Pause\n.*maxReplicas is 2")
	await.True(t, "the plot has risen", func() bool {
		return strings.HasSuffix(b.Value(`document.querySelectorAll(".plot svg")[1].ariaLabel`).(string), "2 registered. 2 busy. 2 wanted.")
	})
	require.Equal(t, true, b.Value(`document.activeElement.matches("a.count.dead")`), "updates keep the focus")
	p.do("retire jobs mailers-1")
	b.Await(".tile", `\nmailers-1 retiring held-`)
	p.do("release jobs mailers-1")
	b.Click(".tile .runs")
	b.Await(".job header", `^running The job runs attempt 1 of 25 on mailers-0, for \w+\.`)
	b.Click(".job .final")
	b.Await("h1", `^Cancel 1 running job of jobs\?$`)
	b.Click(".confirm button")
	b.Await(".good, .job .badge", "^1 job canceled.\ncanceled$")
	p.do("cancel jobs --prefix held --yes")

	t.Log("dead jobs are redriven in two clicks")
	p.submitDying("mail-", 1100, "smtp: dial 10.0.0.%d: refused")
	p.submitDying("bad-", 60, "smtp: dial 10.0.0.%d: refused for good") // it contains the other reason
	p.awaitJobs(dev.Jobs{Dead: 1160})
	b.Open(address)
	b.Await(".lines .badge", "^1,160 dead jobs$")
	b.Click(".lines .dead a")
	b.Await(".reasons tbody tr", `^1,100 smtp: dial \*: refused \w+ ago Redrive Drop\n60 smtp: dial \*: refused for good `)
	p.write("repaired", "")
	b.Click(".reasons .main")
	b.Await("h1", `^Redrive 1,100 dead jobs of jobs\?$`)
	b.Click(".confirm button")
	b.Await(".good, .reasons h2", "^1,100 jobs redriven.\n60 dead jobs by reason$")
	p.awaitJobs(dev.Jobs{Dead: 60, Done: 1100})
	runs := p.runs()
	require.Equal(t, []int{2, 2, 1}, []int{runs["mail-0"], runs["mail-1099"], runs["bad-0"]})
	b.Click(".pages a")
	b.Await(".list .id", `^bad-50\n(?s:.*)\nbad-59$`)

	t.Log("the keyboard searches and drops, and a drop reaches only jobs that it has counted")
	p.paste(0, "rm repaired")
	tabTo(t, b, "[name=prefix]")
	b.Press("bad-1" + browser.Enter)
	b.Await(".reasons h2", "^11 dead jobs")
	tabTo(t, b, ".reasons .final")
	b.Press(browser.Enter)
	b.Await("h1, :focus", "^Drop 11 dead jobs of jobs\\?\nBack$")
	p.submitDying("bad-1-late-", 1, "smtp: dial 10.0.0.%d: refused for good")
	p.dieAgain("bad-1") // the first by acceptance
	p.awaitJobs(dev.Jobs{Dead: 61, Done: 1100})
	b.Press(browser.Tab + browser.Enter)
	b.Await(".good, .list .id", "^10 jobs dropped.\nbad-1\nbad-1-late-0$")
	b.Value(`getSelection().selectAllChildren(document.querySelectorAll(".list .id")[1])`)
	p.do("cancel jobs bad-1")
	b.Await(".list .id", "^bad-1-late-0$")
	require.Equal(t, "bad-1-late-0", strings.TrimSpace(b.Value("getSelection().toString()").(string)), "updates keep a selected text")
	b.Open(address + "confirm?producer=jobs&id=bad-1&state=dead&change=cancel")
	b.Await("h1", "^The job is no longer dead$")
	b.Open(address + "jobs?producer=jobs&state=dead&prefix=mail-999")
	b.Await(".note, .empty", "^The job mail-999 is confirmed.\nNo other dead job matches.")

	t.Log("finished jobs are listed")
	b.Click(".tabs .confirmed")
	b.Await(".list tbody tr", `^mail-999 confirmed 1 mailers-\d ended \w+ ago, \S+ after its acceptance$`)

	t.Log("ids, headers, reasons and bodies stay text")
	p.submitWithHeaders()
	b.Open(address + "job?producer=jobs&id=headers")
	b.Await(".headers dl", `^kind mail note <img src=x>\x{FFFD}{2}é$`)
	p.do("cancel headers")
	const markup = `<img src=x onerror=alert(1)>"'&amp;`
	for _, id := range []string{markup, "..", "a&state=waiting#b"} {
		payload, err := json.Marshal(map[string]string{"error": "</pre><script>alert(2)</script>\u202e" + id})
		require.NoError(t, err)
		payload = []byte(strings.NewReplacer(`\u003c`, "<", `\u003e`, ">").Replace(string(payload)))
		p.paste(1, "kubectl workpull submit jobs --url $URL --wait --id="+display.ShellWord(id)+" -d "+display.ShellWord(string(payload)))
		b.Open(address + "jobs?producer=jobs&state=dead&prefix=" + url.QueryEscape(id[:2]))
		const noElement = `document.querySelector("main img, main script") === null`
		b.Await(".list .id, a.reason", `^</pre><script>alert\(\*\)</script>\x{FFFD}.*\n`+regexp.QuoteMeta(id)+"$")
		require.Equal(t, true, b.Value(noElement))
		b.Click(".list .id")
		b.Click("summary")
		b.Await("h1, pre", "^"+regexp.QuoteMeta(id)+`\n</pre><script>.*\n{ "error": "</pre><script>`)
		require.Equal(t, true, b.Value(noElement))
		_, header, saved := fetch(t, http.MethodGet, b.Value(`document.querySelector("details a").href`).(string))
		require.Equal(t, string(payload), saved)
		require.Contains(t, header.Get("Content-Disposition"), "attachment")
		b.Click(".job .final")
		b.Click(".confirm button")
		b.Await("h1, .job .badge", "^"+regexp.QuoteMeta(id)+"\ndiscarded$")
	}

	t.Log("a confirmed job shows its result as text, or why it has none")
	b.Await("summary", "^Body$")
	for id, result := range map[string][2]string{
		"markup": {markup, `^Text \(text/html\), 35 bytes\. Download ` + regexp.QuoteMeta(markup) + "$"},
		"large":  {strings.Repeat("x", 101), `^Job "large" is confirmed, but .*more than 100 bytes`},
	} {
		p.do("submit jobs --id " + id + " " + returning(result[0]))
		b.Open(address + "job?producer=jobs&id=" + id)
		b.Click(".result summary")
		b.Await(".result > div", result[1])
		if id == "markup" {
			_, header, saved := fetch(t, http.MethodGet, b.Value(`document.querySelector(".result a").href`).(string))
			require.Equal(t, []string{markup, "application/octet-stream"}, []string{saved, header.Get("Content-Type")})
		}
	}

	t.Log("scheduled jobs show their options, and are run now or canceled")
	for button, outcome := range map[string]string{"main": "^1 job will run now.\nconfirmed$", "final": "^1 job canceled.\ncanceled$"} {
		p.do("submit jobs -d x --run-at 24h --deadline 48h --priority high --max-attempts 3 --id " + button)
		b.Open(address + "job?producer=jobs&id=" + button)
		b.Await(".job .actions, .job dl", "^Run now Cancel Run a copy Erase\nAttempt 1 of 3 Priority high Accepted .* Due .* Deadline ")
		b.Open(address + "jobs?producer=jobs&state=scheduled")
		b.Await(".tabs .scheduled, .list tbody tr", "^Scheduled 1\n"+button+" scheduled high priority 1 due in 24h ")
		b.Click(".list ." + button)
		b.Click(".confirm button")
		b.Await(".good, .job .badge", outcome)
	}

	t.Log("the page follows a producer that freezes, and says when its own server is gone")
	b.Open(p.status.Load().Page)
	b.Await("a.count.dead", "50")
	frozen := p.awaitProducer(0).PID
	require.NoError(t, syscall.Kill(frozen, syscall.SIGSTOP))
	b.Await(".producer [role=alert], a.count.dead", "^The producer cannot be reached: no answer within 5s.*\ndead –$")
	kill(t, frozen)
	b.Await(".producer [role=alert], a.count.dead", "^dead 50$")
	b.Await(".plot .legend", "no answer")
	b.Open(address)
	b.Await("a.count.dead", "50")
	stop()
	b.Await("#lost", "has lost its server")
}

// fetch makes a request with headers in pairs.
func fetch(t testing.TB, method, address string, headers ...string) (status int, _ http.Header, body string) {
	t.Helper()
	request, err := http.NewRequestWithContext(await.Context(t), method, address, http.NoBody)
	require.NoError(t, err)
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	request.Host = request.Header.Get("Host")
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, response.Header, string(text)
}

func TestBadRequestsToThePageNameTheCauseAndChangeNothing(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1")
	p.submitDying("dead-", 1, "smtp %d")
	p.do(`submit jobs -d '{"hold":"yes"}' --id held`)
	p.awaitJobs(dev.Jobs{Dead: 1, Running: 1})
	address, stop := p.ui()
	defer stop()
	const drop = "change?producer=jobs&change=cancel&count=9&until=2999-01-01T00:00:00Z"
	for query, cause := range map[string]string{
		drop:                                                      "names no change",
		drop + "&state=running":                                   "names no change",
		drop + "&state=failed":                                    "wanted scheduled, waiting, running, delayed, dead, confirmed, dropped or all",
		drop + "&state=dead&reasons=x":                            "unknown parameter &#34;reasons&#34;",
		drop + "&state=dead&prefix=&prefix=x":                     "more than once",
		drop + "&state=dead&prefix=%zz":                           "address is damaged",
		drop + "&state=dead&id=held":                              "running", // it was dead when the user saw it
		drop + "&id=other":                                        "does not know this job",
		"change?change=cancel&state=dead":                         "names no Producer",
		"change?producer=jobs&change=cancel&state=dead":           "has no count",
		strings.Replace(drop, "jobs", "mails", 1) + "&state=dead": "it has jobs",
	} {
		status, _, body := fetch(t, http.MethodPost, address+query)
		require.GreaterOrEqual(t, status, http.StatusBadRequest, query)
		require.Contains(t, body, cause, query)
	}

	const good = drop + "&state=dead"
	secret := regexp.MustCompile(`/\w+/$`)
	for _, page := range []string{address, p.status.Load().Page + "/"} {
		for _, header := range [][]string{{"Origin", "https://example.com"}, {"Sec-Fetch-Site", "same-site"}, {"Host", "example.com"}} {
			status, _, _ := fetch(t, http.MethodPost, page+good, header...)
			require.Equal(t, http.StatusForbidden, status, header)
		}
		status, _, _ := fetch(t, http.MethodGet, page+good)
		require.Equal(t, http.StatusMethodNotAllowed, status)
	}
	for _, other := range []string{"/", "/wrong/"} {
		status, _, _ := fetch(t, http.MethodPost, secret.ReplaceAllString(address, other)+good)
		require.Equal(t, http.StatusForbidden, status)
	}
	status, header, _ := fetch(t, http.MethodGet, strings.TrimSuffix(address, "/"))
	require.Equal(t, http.StatusOK, status)
	require.Contains(t, header.Get("Content-Security-Policy"), "default-src 'none'")
	taken, err := url.Parse(address)
	require.NoError(t, err)
	_, report := p.paste(1, "kubectl workpull ui --url $URL --port "+taken.Port())
	require.Contains(t, report, "choose another --port")
	require.Regexp(t, "^ID .*\ndead-0 +dead .*\nheld +running .*\n$", p.do("jobs jobs"))
	p.do("cancel jobs held")
}
