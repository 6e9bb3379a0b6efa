package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

func TestTagsAndKeysAreShownAndSelected(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1, worker: {concurrency: 4}, drain: {timeout: 1ms}")
	p.write("pages.jsonl", `{"n":"done","q":"text","tag":"data"}{"n":"blank","error":"no text"}{"n":"slow","hold":"x"}`)
	p.do("submit jobs -f pages.jsonl --id n --tag scan")
	p.do("submit jobs -d 1 --id join --after scan")
	p.do(`submit jobs -d '{"hold":"x"}' --id edit-1 --unique-key doc`)
	p.awaitJob("edit-1", "running")
	_, first, end := p.begin("-d 2 --id edit-2 --unique-key doc")
	require.Equal(t, "edit-2 accepted, and has not replaced the job edit-1 with its unique key\n", first)
	require.Equal(t, "edit-3 accepted, and has replaced the waiting job edit-2\n", p.do("submit jobs -d 3 --id edit-3 --unique-key doc"))
	require.Regexp(t, `edit-2  replaced by a later job with the unique key "doc"\n0 done in \w+, 1 replaced\n`, end(1))
	_, report := p.paste(1, "kubectl workpull result jobs edit-2 --wait --url $URL")
	require.Contains(t, report, `was replaced by the job "edit-3"`)
	p.awaitJobs(dev.Jobs{Waiting: 2, Running: 2, Dead: 1, Done: 1})

	const progress = `The tag "scan" has 1 unfinished of 3 jobs: 1 done, 1 dead, 1 running.`
	for command, want := range map[string]string{
		"jobs jobs --tag scan":                            `^ID +TAG +STATE .*\nblank +scan +dead .*\nslow +scan +running .*\n$`,
		"jobs jobs --state waiting":                       `^ID +AFTER +KEY .*\njoin +scan +- .*\nedit-3 +- +doc .*\n$`,
		"jobs jobs --by tag":                              `^COUNT .* SCHEDULED +TAG\n3 .* -\n2 .* scan\n$`,
		"jobs --tag scan --by tag":                        `^COUNT .* DONE +DROPPED +TAG\n3 +0 +1 +0 +1 +0 +1 +0 +scan\n$`,
		"jobs --tag scan --by tag -o json":                `^{"count":3,"states":{"confirmed":1,"dead":1,"running":1},"tag":"scan"}\n$`,
		"jobs --tag scan --outcomes":                      `^ID .*\ndone +confirmed +- +text\nblank +dead +- +no text\nslow +running +- +-\n$`,
		"jobs --tag scan --outcomes --state done -o json": `^{"id":"done","state":"confirmed",.*"base64":"dGV4dA==".*}\n$`,
		"jobs --tag scan --outcomes --limit 1":            `^ID .*\ndone .*\n$`,
		"explain jobs join":                               `^join waits until no job with the tag "scan" is unfinished\..*\n` + progress,
		"explain jobs edit-3":                             `^edit-3 waits for the end of another job with the unique key "doc"\.`,
		"explain jobs edit-2":                             `^edit-2 was replaced \w+ ago by a later job with the unique key "doc": edit-3\.`,
		"top":                                             `^PRODUCER .*\njobs +2 +2 .*\njobs: No worker is needed yet for 2 waiting jobs\. [^:]*$`,
	} {
		require.Regexp(t, want, p.do(command), command)
	}
	_, report = p.paste(1, "WORKPULL_JOB_ID=forgotten WORKPULL_JOB_AFTER=scan kubectl workpull jobs jobs --tag scan --outcomes --url $URL")
	require.Contains(t, report, "forgotten")
	_, report = p.paste(0, "kubectl workpull explain jobs edit-2 --url $URL")
	require.Contains(t, report, "explain jobs edit-3")
	_, report = p.paste(0, "kubectl workpull jobs jobs --tag scan --url $URL")
	require.Contains(t, report, progress)
	for part, want := range map[string]string{
		"tag?tag=scan": `max="3" value="2"`, "tabs?tag=scan": "confirmed <b>1</b>", "list?tag=scan": "id=blank", "list?state=waiting": "after <bdi>scan",
		"job?id=join": "1 unfinished of 3 jobs", "job?id=edit-3": "<dt>Unique key</dt>", "confirm?change=redrive&state=dead&tag=scan": "Their tag is",
	} {
		p.awaitPart(part, want)
	}
	require.NotContains(t, p.awaitPart("overview?", "No worker is needed yet"), "limit holds back")

	for command, want := range map[string]string{
		"submit jobs -d 1 --after 10m":       "which is a time and no tag",
		"submit jobs -d 1 --after a --tag a": "would never run",
		"submit jobs -d 1 --tag ''":          `--tag is ""`,
		"jobs jobs --outcomes":               "want --tag with it",
		"cancel jobs --tag '' --yes":         "--tag is empty",
		"redrive jobs --tag other":           "No dead job matches",
	} {
		_, report := p.paste(1, "kubectl workpull --url $URL "+command)
		require.Contains(t, report, want, command)
	}
	require.Equal(t, "1 job redriven\n", p.do("redrive jobs --tag scan"))
	require.Equal(t, "2 jobs canceled"+unlessRunning, p.do("cancel jobs --tag scan --yes"))
	p.awaitJob("join", "confirmed")
}

func TestAFileKeepsTheOrderOfTagsAndKeys(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1")
	submit := func(status int, file, flags string) string {
		t.Helper()
		p.write("jobs.jsonl", file)
		out, report := p.paste(status, "kubectl workpull submit jobs -f jobs.jsonl --url $URL "+flags)
		return out + report
	}

	var later strings.Builder // they fill more than a request
	for i := range 1100 {
		fmt.Fprintf(&later, `{"id":"edit-%d","json":1,"runAt":"1h","uniqueKey":"doc-%d"}`+"\n", i, i%550)
	}
	out := submit(1, `{"id":"bad","json":1,"tag":"a","priority":"urgent"}`+"\n"+later.String()+`{"id":"join-a","json":1,"after":"a"}`, "")
	require.Regexp(t, `line 1102  join-a  400  the job waits for the tag "a", and an earlier job with that tag was refused(?s:.*)550 of them replaced a waiting job`, out)
	require.Regexp(t, `^ID .*\nedit-550 `, p.do("jobs jobs"))

	require.Contains(t, submit(1, `{"json":1,"after":7}`+"\n"+`{"json":2}`, "--tag 7 --dry-run"), "line 1: the job waits for the tag \"7\", but could run before line 2")
	require.Contains(t, submit(1, `{"json":1}{"json":2}`, "--unique-key k --results k.csv"), `job 2 has the unique key "k", as job 1 in line 1 has`)

	// The producer accepts this row as a repetition, and only the plug-in knows that its header differs.
	submit(0, `{"id":"page","json":{"q":"old"},"header":{"model":"1"},"tag":"b"}`, "--wait")
	const renamed = `{"id":"page","json":{"q":"old"},"header":{"model":"2"},"tag":"b"}{"id":"join-b","json":1,"after":"b"}`
	require.Contains(t, submit(1, renamed, ""), "0 accepted, 2 refused")
	submit(0, renamed, "--results b.jsonl")
	require.Regexp(t, `^ID .*\njoin-b .*\npage~`, p.do("jobs jobs --state done"))

	const join = `{"id":"join-c","json":1,"after":"c"}`
	for range 2 { // the second run has the refusal only from its journal
		require.Contains(t, submit(1, `{"id":"c","json":1,"tag":"c","priority":"urgent"}`+join, "--results c.jsonl"), "2 refused")
	}
	require.Contains(t, submit(0, `{"id":"c","json":1,"tag":"c"}`+join, "--results c.jsonl"), "2 done")
	require.Len(t, p.lines("c.jsonl"), 2)
	require.NotContains(t, p.runs(), "join-a")
}
