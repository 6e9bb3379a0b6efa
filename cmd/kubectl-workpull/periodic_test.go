package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/internal/httpapi"
)

func TestPeriodicEntriesAreSetListedRunAndRemoved(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "periodic: [{name: digest, cron: '0 2 29 2 *', timeZone: Europe/Berlin}]", "replicas: 1")
	require.Regexp(t, `^sync set; its next run is in 7d, at 20`, p.do(`periodic jobs --set sync --every 7d --kind pull --header model=! --tag t --deadline 1d -d '{"q":"synced"}'`))
	p.do(`periodic --set export --every 1d -d '{"error":"<img src=x> is gone"}'`)
	out, report := p.paste(0, "kubectl workpull periodic jobs --run sync --url $URL")
	run, _, _ := strings.Cut(out, " accepted")
	out, _ = p.paste(0, advice(t, "Wait for its end: ", report))
	require.Equal(t, "synced!", out)
	require.Contains(t, p.do("explain jobs "+run), `Its kind is "pull". Its tag is "t". Its unique key is "periodic:sync".`)

	page := p.status.Load().Page
	p.awaitPart("run?entry=export", "Run export of jobs now?")
	status, _, _ := fetch(t, http.MethodPost, page+"/run?producer=jobs&entry=export", "Origin", "http://other.example")
	require.Equal(t, http.StatusForbidden, status)
	require.NotContains(t, p.do("jobs jobs"), "export@")
	status, _, _ = fetch(t, http.MethodPost, page+"/run?producer=jobs&entry=gone")
	require.Equal(t, http.StatusConflict, status)
	_, _, body := fetch(t, http.MethodPost, page+"/run?producer=jobs&entry=export")
	require.Contains(t, body, "<bdi>export@")
	require.NotRegexp(t, "<img|sync", p.awaitPart("periodic?failing=1", "is gone"))
	p.awaitPart("periodic?prefix=sy", ">succeeded</a>")
	p.awaitPart("overview?", "1 periodic job</a> no longer succeeds")

	for command, want := range map[string]string{
		"periodic jobs": `^NAME +SCHEDULE +NEXT +NOW +LAST OUTCOME +LAST SUCCESS +SKIPPED +REASON\ndigest +0 2 29 2 \* Europe/Berlin +in \w+ +- +- +- +0 +-\n` +
			`export +every 24h +in \w+ +failing +dead \w+ ago +- +0 +<img src=x> is gone\nsync +every 168h +in \w+ +- +succeeded \w+ ago +\w+ ago +0 +-\n$`,
		"periodic --failing -o json": `^{"name":"export",.*"failingSince":.*}\n$`,
		"top jobs":                   `\njobs: Periodic entries are failing: 1 of 3\.`,
	} {
		require.Regexp(t, want, p.do(command), command)
	}
	out, _ = p.paste(0, "kubectl workpull __complete periodic --url $URL jobs --run s")
	require.Equal(t, "sync\n:4\n", out)

	for flags, want := range map[string]string{
		"--set a":                                "there is neither cron nor every: want either --cron",
		"--set a --every 15":                     `--every is "15": want a duration`,
		"--set a --cron '* * *'":                 "cron: ",
		"--set a --cron @daily --time-zone Mars": "Mars",
		"--set a --every 1h --lane nope":         `the lane "nope" does not exist`,
		"--set a/b --every 1h":                   `--set is "a/b"`,
		"--every 1h":                             "want --set NAME with it",
		"--run sync --remove sync":               "exclude each other",
		"--run ''":                               `--run is ""`,
		"--run snyc":                             `there is no periodic entry "snyc"`,
		"--remove snyc":                          `there is no periodic entry "snyc"`,
		"--remove digest":                        "belongs to the Producer's manifest",
	} {
		_, report := p.paste(1, "kubectl workpull periodic jobs --url $URL "+flags)
		require.Contains(t, report, want, flags)
	}
	require.Equal(t, "sync removed\n", p.do("periodic jobs --remove sync"))
	require.Empty(t, p.do("periodic jobs --prefix sync"))

	api := httpapi.Client{URL: p.status.Load().Producers[0].URL, Transport: httpapi.NewTransport(nil), Patience: time.Minute}
	var requests errgroup.Group
	requests.SetLimit(32) // they share the queue's commits
	for i := range tableRows + 1 {
		requests.Go(func() error {
			_, err := api.Schedule(t.Context(), fmt.Sprintf("a%04d", i), []byte(`{"every":"24h"}`))
			return err
		})
	}
	require.NoError(t, requests.Wait())
	require.Equal(t, 1+tableRows+3, strings.Count(p.do("periodic jobs"), "\n"))
	p.awaitPart("periodic?", "Next page")
	p.awaitPart("periodic?failing=1", "is gone")
}
