package main

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

// withPool adds a pool to a project.
func withPool(t testing.TB, dir, name, fields string) string {
	require.NoError(t, os.WriteFile(filepath.Join(dir, name+".yaml"), []byte(`
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: `+name+`}
spec: {producerRef: {name: jobs}, template: {spec: {containers: [{name: worker, image: x}]}}, `+fields+"}"), 0o600))
	return dir
}

func TestEachPoolRunsAndScalesOnItsOwnLanes(t *testing.T) {
	t.Parallel()
	const fromZero = "autoscaling: {maxReplicas: 1, idleTimeoutSeconds: 3600}"
	dir := projectWith(t, "lanes: [{name: pages, kinds: ['ocr.*']}, {name: 2d}]", fromZero)
	withPool(t, withPool(t, dir, "gpus", "lanes: [pages], "+fromZero), "painters", "lanes: [2d], "+fromZero)
	p := start(t, dir, "--env=WORKPULL_LOG_LEVEL=error", `--run=painters=echo its own command; TEST_ROLE=worker exec "$TEST_PROGRAM"`,
		"--", "sh", "-c", `TEST_ROLE=worker exec "$TEST_PROGRAM"`)
	p.awaitProducer(0)
	p.finish("now")
	run := func(id, flags, pool string) {
		t.Helper()
		p.do("submit jobs -d now --wait --id " + id + " " + flags)
		p.awaitLog("done " + id + "\n")
		require.Regexp(t, pool+`-0 +\| done `+id+"\n", p.log())
	}

	run("mail-1", "--header kind=mail", "mailers")
	run("mail-2", "", "mailers")
	require.NotRegexp(t, "Scaling (gpus|painters)", p.log())
	run("scan-1", "--header kind=ocr.pdf", "gpus") // although a mailer is idle
	run("mail-3", "--header kind=ocr.pdf --lane default", "mailers")

	require.Equal(t, "lane 2d paused\n", p.do("pause jobs --lane 2d --timeout 1h"))
	p.do("submit jobs -d now --id held --lane 2d")
	p.restartProducer()
	run("scan-2", "--lane pages", "gpus")
	require.NotContains(t, p.log(), "Scaling painters")
	out, report := p.paste(0, "kubectl workpull explain jobs held --url $URL")
	require.Regexp(t, `because its lane is paused\..* It is in the lane 2d\.`, out)
	out, _ = p.paste(0, advice(t, "Resume its lane: ", report)+" --timeout 1h")
	require.Equal(t, "lane 2d resumed\n", out)
	p.awaitLog("done held\n")
	require.Regexp(t, `painters-0 +\| done held\n`, p.log())
	require.Equal(t, 1, strings.Count(p.log(), "| its own command"))
}

func TestALaneWhosePoolIsGoneWaitsInTheNextRun(t *testing.T) {
	t.Parallel()
	dir := withPool(t, projectWith(t, "lanes: [{name: pages, kinds: [ocr]}]", "replicas: 1"), "heavy", "lanes: [pages], replicas: 0")
	run := func() *plugin {
		p := start(t, dir, "--", "sh", "-c", `TEST_ROLE=worker exec "$TEST_PROGRAM"`)
		p.awaitProducer(0)
		p.finish("now")
		return p
	}
	p := run()
	p.do("submit jobs -d now --id scan --header kind=ocr")
	p.ctrlC()
	require.Zero(t, p.exitCode())

	require.NoError(t, os.Remove(filepath.Join(dir, "heavy.yaml")))
	p = run()
	const remedy = "or give that lane dedicated: false"
	p.awaitLog(remedy)
	p.do("submit jobs -d now --wait --id mail")
	require.Contains(t, p.do("top jobs"), remedy)
	require.Contains(t, p.do("explain jobs scan"), remedy)
}

func TestLanesAndKindsAreShownAndSelected(t *testing.T) {
	t.Parallel()
	const odd, traceback = `<img src=x> & 'ü' $(exit)`, `Traceback (most recent call last):\n%s  File \"shop.py\", line 9, in send\n    mail()\nKeyError: 'to'`
	p := startMailers(t, "pausedLanes: [later], lanes: [{name: pages, kinds: [ocr], concurrency: 1}, {name: lost}, {name: later}, {name: partner, rateLimit: {jobs: 1, interval: 1h}}]",
		"replicas: 1, lanes: [pages, later, partner, default], worker: {concurrency: 4}, drain: {timeout: 1ms}")
	require.Contains(t, p.log(), "Producer jobs: no pool serves the lane lost")
	p.write("jobs.jsonl", `{"id":"scan-1","json":{"hold":"x"},"header":{"kind":"ocr"}}
{"id":"scan-2","json":{"hold":"x"},"header":{"kind":"ocr"}}
{"id":"stray","json":1,"lane":"lost"}
{"id":"offer","json":1,"lane":"later"}
{"id":"call-1","json":1,"lane":"partner"}
{"id":"call-2","json":1,"lane":"partner"}
{"id":"odd","json":{"error":"x"},"header":{"kind":"`+odd+`\u202e"}}
{"id":"mail","json":{"error":"`+fmt.Sprintf(traceback, strings.Repeat(`  File \"lib.py\", line 1, in call\n    call()\n`, 9))+`"},"header":{"kind":"mail"}}`)
	for _, command := range []string{"submit jobs -f jobs.jsonl", "submit jobs -f jobs.jsonl --results out.csv", "pause jobs"} {
		_, report := p.paste(1, "kubectl workpull "+command+" --lane page --url $URL")
		require.Contains(t, report, `there is no lane "page" in Producer jobs; it has pages, lost, later, partner, default`)
	}
	p.do("submit jobs -f jobs.jsonl")
	p.awaitJobs(dev.Jobs{Waiting: 4, Running: 1, Dead: 2, Done: 1})

	for command, want := range map[string]string{
		"jobs jobs --lane pages":              `^ID +KIND +LANE .*\nscan-1 +ocr +pages +running .*\nscan-2 .*\n$`,
		"jobs jobs --kind mail":               `^ID +KIND +STATE .*\nmail +mail +dead .*\n$`,
		"jobs jobs --by lane":                 `^UNFINISHED .* LANE\n2 +0 +0 +0 +2 +0 .* default\n2 +1 +1 +0 +0 +0 .* pages\n1 +1 +0 +0 +0 +0 +1 .* partner\n1 .* later\n1 .* lost\n$`,
		"jobs jobs --by kind --state dead":    `^COUNT .* KIND\n1 .* <img src=x> .*\n1 .* mail\n$`,
		"jobs jobs --by kind --prefix scan":   `^UNFINISHED .* KIND\n2 +1 +1 +0 +0 +0 .* ocr\n$`,
		"jobs --by kind --lane pages -o json": `^{"confirmed":0,"count":2,"dropped":0,"failures":0,"kind":"ocr","states":{"running":1,"waiting":1}}\n$`,
		"jobs jobs --by reason --kind mail":   ` mail +… KeyError: 'to'\n$`,
		"explain jobs scan-2":                 `attempt 1 of 25, because its lane is at its limit\. .* Its kind is "ocr"\. It is in the lane pages\.\nThe lane may run 1 job at a time\.`,
		"explain jobs stray":                  `because no pool serves its lane\..*\nName lost in spec.lanes of a WorkerPool.*\n.* waiting\n$`,
		"explain jobs call-2":                 `At most 1 job may start in 1h \(the lane's rateLimit in spec.lanes\)`,
		"top jobs": `\njobs: No pool serves the lane lost, with 1 waiting job\..*\njobs: A pause holds back 1 job of the lane later\.\n` +
			`jobs: The rate limit holds back 1 job of the lane partner\.\njobs: The concurrency limit holds back 1 job of the lane pages\.\n\n` +
			`LANE .*\npages +1 +1 .* 1 at once +mailers +at its limit\nlost +1 .* no pool\nlater +1 .* paused\npartner +1 .* 1 in 1h +mailers +at its limit\ndefault +0 +0 +0 +2 .*\n\n` +
			`WAITING .* LANE +KIND\n1 +1 .* pages +ocr\n(?s:.*)idle \(3 slots\)`,
	} {
		require.Regexp(t, want, p.do(command), command)
	}
	for words, want := range map[string]string{"pause --url $URL jobs --lane l": "lost\nlater\n:4\n", "jobs --url $URL --kind ''": "mail\nocr\n:4\n"} {
		out, _ := p.paste(0, "kubectl workpull __complete "+words)
		require.Equal(t, want, out)
	}

	oddKind := "kind=" + url.QueryEscape(odd+"-")
	for part, want := range map[string]string{
		"overview?": `href="jobs?lane=pages&amp;producer=jobs&amp;state=running">1<`, "job?id=odd": "<dt>Kind</dt>", "job?id=stray": "Name lost in spec.lanes",
		"list?lane=later": "lane paused", "list?" + oddKind: "id=odd", "tabs?lane=pages": "waiting <b>1</b>",
		"confirm?change=cancel&state=dead&lane=default&" + oddKind: "&amp;count=1&amp;kind=",
	} {
		require.NotContains(t, p.awaitPart(part, want), "<img")
	}
	_, _, body := fetch(t, http.MethodPost, p.status.Load().Page+"/change?producer=jobs&change=cancel&state=dead&count=9&until=2999-01-01T00:00:00Z&"+oddKind)
	require.Contains(t, body, "1 job dropped")

	p.paste(1, "kubectl workpull redrive jobs --lane pages --url $URL")
	p.paste(1, "kubectl workpull cancel jobs --state dead --kind '' --yes --url $URL")
	_, report := p.paste(0, "kubectl workpull jobs jobs --by reason --kind mail --lane default --url $URL")
	require.Contains(t, advice(t, "Try the first again: ", report), "--kind mail --lane default")
	require.Equal(t, "1 job redriven\n", p.do("redrive jobs --kind mail"))
	require.Equal(t, "1 job canceled"+unlessRunning, p.do("cancel jobs --lane lost --yes"))
}
