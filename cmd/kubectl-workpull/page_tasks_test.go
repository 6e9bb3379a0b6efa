package main

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/browser"
	"github.com/workpull/operator/plugin/dev"
)

// visit is a browser on the page of local mode.
type visit struct {
	*plugin
	*browser.Browser
}

func (v visit) open(path string) { v.Open(v.status.Load().Page + "/" + path) }

// see is Await, and takes pictures for make screenshots.
func (v visit) see(name, selector, pattern string) {
	v.t.Helper()
	if v.Await(selector, pattern); *screenshots != "" {
		shoot(v.Browser, name)
	}
}

func (v visit) search(prefix string) {
	v.Click("[name=prefix]")
	v.Press(prefix + browser.Enter)
}

// One browser goes through all tasks, because its start takes seconds.
func TestPageFinishesTasksAndClaimsOnlyWhatHappened(t *testing.T) {
	t.Parallel()
	v := visit{startMailers(t, "pausedLanes: [later], lanes: [{name: later}]", "replicas: 1, worker: {concurrency: 4}"), browser.Start(t)}

	t.Log("a canceled job finishes first")
	v.do(`submit jobs -d '{"until":"step"}' --id stubborn`)
	v.awaitJob("stubborn", "running")
	v.open("job?producer=jobs&id=stubborn")
	v.Click(".job .final")
	v.Click(".confirm button")
	v.Await("[role=status].note, .job .badge", "^The job is told to stop.*\ncanceling$")
	v.finish("step")
	v.Click("summary")
	v.see("finished-first", "[role=status].note, .job .badge, details .quiet", "^The job was told to stop, but it finished first.\nconfirmed\nJSON, 16 bytes. Download$")
	v.Await(".good, .bad", "^$")

	t.Log("a search finds finished jobs")
	for _, text := range []string{"stubborn", "stub", "stubborn "} {
		v.open("jobs?producer=jobs")
		v.search(text)
		v.see("search-finished", "[aria-current], .list tbody tr, .empty", "^All\nstubborn confirmed [^\n]*$")
	}

	t.Log("the history has plots and sums, which lead to their jobs")
	v.open("")
	v.Await(".day figcaption b", "^Per hour\nWaiting\nRunning$")
	v.Click("[data-key=history]")
	v.see("history", ".list tbody tr", `^no kind local 1 0 0 \d`)
	v.Click(".list .figure a")
	v.see("search-times", ".list tbody tr", "^stubborn confirmed ")
	v.Click("[name=to]")
	v.Press("2h" + browser.Enter)
	v.Await(".empty strong", "^No confirmed job matches.$")

	t.Log("an id is shown with all its spaces")
	v.do("submit jobs -d x --id 'two  spaces' --wait")
	v.open("jobs?producer=jobs&prefix=" + url.QueryEscape("two  "))
	v.Await(".list .id", "^two spaces$")
	require.Equal(t, "two  spaces", v.Value(`document.querySelector(".list .id").innerText`))
	out, _ := v.paste(1, "kubectl workpull submit jobs -d x --id ' lead/é ' --url $URL")
	require.Contains(t, out, "begins or ends with a space")
	v.open("")
	v.Await("a.count.confirmed", "^done 2$")

	v.cancelsASearch()
	v.tellsReasonsApart()
	v.offersNoRedriveAfterTheDeadline()

	t.Log("a suspended server is lost")
	v.open("")
	v.Await("a.count.confirmed", "done")
	require.NoError(t, v.command.Process.Signal(syscall.SIGSTOP))
	t.Cleanup(func() { _ = v.command.Process.Signal(syscall.SIGCONT) })
	v.see("lost", ".stale #lost", "has lost its server")
	require.NoError(t, v.command.Process.Signal(syscall.SIGCONT))
	v.Await("#lost", "^$")
}

// The cancellation reaches only jobs that it has counted, although some of those are gone and others have come.
func (v visit) cancelsASearch() {
	submit := func(prefix string, jobs int) {
		var file strings.Builder
		for n := range jobs {
			fmt.Fprintf(&file, `{"n":%d}`+"\n", n)
		}
		v.write("news.jsonl", file.String())
		v.do("submit jobs -f news.jsonl --lane later --id n --id-prefix " + prefix)
	}
	submit("other-", 1)
	submit("news-", 3000)
	v.open("jobs?producer=jobs")
	v.search("news-")
	v.see("matches", ".tabs .waiting, .matches", "^Waiting 3,000\n3,000 unfinished jobs match Cancel them$")
	v.Click(".matches a")
	v.see("confirm-search", "h1, .confirm tr", "^Cancel 3,000 jobs of jobs\\?\n3,000 waiting$")
	v.do("cancel jobs news-7 news-8")
	submit("news-late-", 2)
	v.Click(".confirm button")
	v.see("canceled", ".good, .list td:first-child, .pages a", "^2,998 jobs canceled.*\nnews-late-0\nnews-late-1\n(?s:.*)Next page$")
	v.awaitJobs(dev.Jobs{Waiting: 3, Done: 2})
}

func (v visit) tellsReasonsApart() {
	var file strings.Builder
	for n, reason := range []string{"ORA-00060", "ORA-01400", "S3 timed out", "EC2 timed out", "column address1 is missing", "column address2 is missing"} {
		fmt.Fprintf(&file, `{"n":"a-%d","error":%q}`+"\n", n, reason)
	}
	for n := range 30 {
		fmt.Fprintf(&file, `{"n":"%c-%d","error":"order %[2]d: port %d is closed"}`+"\n", "ab"[min(n/7, 1)], 100+n, []int{25, 25, 5432}[n%3])
	}
	v.write("dying.jsonl", file.String())
	v.do("submit jobs -f dying.jsonl --id n")
	v.do(`submit jobs -d '{"snooze":"yes"}' --id sleepy`)
	v.awaitJobs(dev.Jobs{Waiting: 3, Delayed: 1, Dead: 36, Done: 2})
	v.open("jobs?producer=jobs&state=delayed")
	v.see("snoozed", "a.reason, .list .chip", `^\(snoozed\)\nsnoozed$`)
	v.Click(".tabs .dead")
	v.Await("a.reason", `^order \*: port \* is closed\nEC2 timed out\nORA-00060\nORA-01400\nS3 timed out\ncolumn address1 is missing\ncolumn address2 is missing$`)

	v.Click("a.reason")
	v.Await(".reasons h2", "^30 dead jobs")
	v.search("a-")
	v.see("chosen", ".chosen, .reasons h2", `^Only the reason order \*: port \* is closed Show all reasons\n7 dead jobs`)
	v.Click(".reasons .final")
	v.Await("h1", "^Drop 7 ")
	v.Click("[data-back]")
	v.Click(".chosen a")
	v.Await(".reasons h2", "^13 dead jobs")

	v.Click(".search .plain")
	v.Await(".reasons h2", "^36 dead jobs")
	v.Click(".reasons .main")
	v.see("variants", ".variants", `^with 25 \(20 jobs\), 5432 \(10 jobs\)\nwith 100: \(1 job\), .* and 26 others$`)
	v.write("repaired", "")
	v.Click(".confirm button")
	v.Await(".good", "^30 jobs redriven.$")
	v.Back()
	v.Await("h1, .good, .reasons h2", "^Jobs of jobs\n6 dead jobs by reason$")
	v.awaitJobs(dev.Jobs{Waiting: 3, Delayed: 1, Dead: 6, Done: 32})
	v.paste(0, "rm repaired")
}

func (v visit) offersNoRedriveAfterTheDeadline() {
	// On a busy machine, a job can expire before it has run.
	id := ""
	for seconds := 1; id == ""; seconds *= 2 {
		try := fmt.Sprint("late-", seconds)
		if out, _ := v.paste(1, fmt.Sprintf(`kubectl workpull submit jobs -d '{"error":"too late"}' --id %s --deadline %ds --wait --url $URL`, try, seconds)); strings.Contains(out, "too late") {
			id = try
		}
	}
	v.open("jobs?producer=jobs&state=dead")
	v.see("past-deadline", ".reasons tbody tr", `\n1 too late \w+ ago 1 past the deadline Drop$`)
	v.Click(".reasons header a")
	v.see("confirm-past-deadline", "h1, .confirm .warn", "^Redrive 6 dead jobs of jobs\\?\nThis leaves out 1 job ")
	for _, selection := range []string{"id=", "prefix="} {
		v.open("confirm?producer=jobs&state=dead&change=redrive&" + selection + id)
		v.Await("h1, .confirm button", "^[^\n]* too late for (this job|these jobs)$")
	}
}

func TestPageSaysWhyTheProducerIsAway(t *testing.T) {
	t.Parallel()
	run := `--run=producer/jobs=[ -e killed ] && kill -KILL $$; exec "$TEST_PROGRAM" ` + producerCommandName
	p := start(t, project(t, "replicas: 2"), runMailer, run, "--env=WORKPULL_LOG_LEVEL=error")
	p.workers(2, dev.Idle)
	first := p.awaitProducer(0)
	v := visit{p, browser.Start(t)}
	v.open("")

	p.write("killed", "")
	kill(t, first.PID)
	const crashes = `its process has ended \d+ times, last with signal: killed`
	v.see("crashing", ".lines .badge, .producer .note, .tile .state", `^unreachable\nThe producer cannot be reached: `+crashes+`.*(\nwaits \w+){2}$`)
	out, _ := p.paste(1, "kubectl workpull top")
	require.Regexp(t, "jobs: "+crashes, out)

	require.NoError(t, os.Rename(first.QueueDir, first.QueueDir+".moved"))
	require.NoError(t, os.WriteFile(first.QueueDir, nil, 0o600))
	require.NoError(t, os.Remove(filepath.Join(p.command.Dir, "killed")))
	v.see("no-folder", ".lines .badge, .producer .bad", `^accepts no jobs\nrestarted\nThe producer accepts no jobs: the queue is unavailable: .*queue is not a directory`)

	require.NoError(t, os.Remove(first.QueueDir))
	v.Await(".lines .badge, .producer .note", `^restarted\nThe producer has restarted. Its process has ended`)
}
