package main

import (
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/browser"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/plugin/dev"
)

func TestPageAnswersThePersonOnCall(t *testing.T) {
	t.Parallel()
	const producer = "lanes: [{name: later}], delivery: {maxAttempts: 2, backoff: {initial: 10ms}}"
	port := strconv.Itoa(testport.Free(t, 1)[0])
	v := visit{start(t, projectWith(t, producer, "replicas: 1, worker: {concurrency: 4}"), runMailer, "--ui-port", port), browser.Start(t)}
	v.awaitProducer(0)
	require.Equal(t, "http://127.0.0.1:"+port, v.status.Load().Page)
	v.explainsCopiesAndErasesAJob()
	v.pausesALaneAndAPool()
	v.cancelsATagWithItsJoin()
	v.showsTheErrorsOfAnEntrysRuns()
	v.runsAJoinAgainAfterARedrive()
}

func (v visit) explainsCopiesAndErasesAJob() {
	v.do(`submit jobs --id export -d '{"retry":"S3 said <b>SlowDown</b>"}' --group acme --header kind=export`)
	v.awaitJob("export", "dead")
	v.open("job?producer=jobs&id=export")
	v.see("timeline", ".timeline .bad", `^.* attempt 1 failed on mailers-0 .*SlowDown</b> What it printed last .*sending.*\n.* attempt 2 failed for good .*\n.* so far dead$`)

	v.Click("[data-key=copy]")
	v.see("copy", "h1", "^Run a copy of export")
	v.Click(".copy button")
	v.Await("h1, .job .badge", "^[0-9a-z]{20,}\ndead$")
	for _, body := range []string{`{"q":`, `{"q":"Rome"}`} {
		if v.Await("h1", "."); body == `{"q":` {
			v.Click("[data-key=copy]")
		} else {
			v.see("copy-refused", ".note", "no longer JSON")
		}
		v.Click("textarea")
		v.Value(`document.querySelector("textarea").select()`)
		v.Press(body)
		v.Click(".copy button")
	}
	v.Await(".job .badge", "^confirmed$")

	v.open("jobs?producer=jobs&group=acme&kind=+export+")
	v.Await(".list tbody .badge", "^dead\ndead\nconfirmed$")
	v.Click(`a[href^="erase"]`)
	v.see("erase", "h1, .confirm tr", "^Erase 3 jobs of jobs\\?\n2 dead\n1 confirmed$")
	v.Click(".confirm button")
	v.see("erased", ".good, .empty strong", "^3 jobs erased.*\nNo job matches.$")
	v.open("job?producer=jobs&id=export")
	v.see("erased-job", ".job", "erased")
}

func (v visit) pausesALaneAndAPool() {
	v.open("")
	v.Click(`[aria-label="Pause later"]`)
	v.Await(`[aria-label="Resume later"]`, "Resume")
	v.do("submit jobs --id held -d {} --lane later")
	v.see("lane-paused", ".pool .decision", "^It gets no jobs of the lane later, where a pause holds back 1 job.$")
	v.open("jobs?producer=jobs&lane=later")
	v.see("lane", "h2", "The lane later is paused")
	v.Click(".switch button")
	v.awaitJob("held", "confirmed")

	v.open("")
	v.Click(`[aria-label="Pause mailers"]`)
	v.see("pool-paused", ".pool .decision", "It is paused")
	v.workers(0, dev.Idle)
	v.Click(`[aria-label="Resume mailers"]`)
	v.workers(1, dev.Idle)
}

func (v visit) cancelsATagWithItsJoin() {
	v.write("pages.jsonl", strings.Repeat("{}\n", 3))
	v.do("submit jobs -f pages.jsonl --tag scan --run-at 1h")
	v.do("submit jobs -d {} --id assemble --after scan")
	v.open("jobs?producer=jobs&tag=scan")
	v.see("tag-join", ".tag .join", "^The join assemble ")
	v.Click(".matches a")
	v.see("confirm-join", ".confirm .warn", "^The join assemble waits for this tag")
	v.Click("button[formaction]")
	v.Await(".good, .tag .join", "^4 jobs canceled")
	v.awaitJob("assemble", "dropped")
	require.NotContains(v.t, v.runs(), "assemble")
}

func (v visit) showsTheErrorsOfAnEntrysRuns() {
	v.do(`periodic jobs --set report --every 1s --header kind=report -d '{"error":"no such bucket"}'`)
	v.open("periodic?producer=jobs")
	v.Click(".entries .id")
	v.see("entry-runs", ".list tbody tr", `(report@\S+ report (discarded|replaced) .* no such bucket\n?){2}`)
	v.do("periodic jobs --remove report")
}

func (v visit) runsAJoinAgainAfterARedrive() {
	v.write("albums.jsonl", `{"q":"a"}{"error":"no disk"}`)
	v.do("submit jobs -f albums.jsonl --tag albums")
	v.do("submit jobs -d {} --id sum --after albums --wait")
	v.open("jobs?producer=jobs&tag=albums")
	v.Await(".tag .join, .tag .warn, .matches h2", "^The join sum confirmed\n1 unfinished or dead job matches$")
	v.write("repaired", "")
	v.do("redrive jobs --tag albums")
	v.see("join-outdated", ".tag .warn", "^The join has run already")
	v.Click(".tag .warn a")
	v.Click(".copy button")
	v.Await(".job .badge", "^confirmed$")
	v.open("jobs?producer=jobs&tag=albums")
	v.Await(".tag .join, .tag .warn", "^The join [0-9a-z]{20,} confirmed$")
}
