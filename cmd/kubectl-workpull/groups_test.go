package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

// awaitPart returns a part of the page when it has a text.
func (p *plugin) awaitPart(part, want string) (body string) {
	p.t.Helper()
	await.True(p.t, part+" has "+want, func() bool {
		_, _, body = fetch(p.t, http.MethodGet, p.status.Load().Page+"/part/"+part+"&producer=jobs")
		return strings.Contains(body, want)
	})
	return body
}

func TestGroupsAreSubmittedShownAndSelected(t *testing.T) {
	t.Parallel()
	const odd, limit = `<img src=x> & 'ü' $(exit)`, "Each group may run 1 job at a time (spec.delivery.groupConcurrency)."
	p := startMailers(t, "delivery: {groupConcurrency: 1}", "replicas: 1, worker: {concurrency: 4}, drain: {timeout: 1ms}")
	p.write("jobs.csv", "n,hold,tenant\n1,x,"+odd+"\n2,x,"+odd+"\n3,x,"+odd+"\n")
	p.do("submit jobs -f jobs.csv --id n --group-by tenant")
	p.awaitJob("1", "running")
	for _, group := range []string{"acme", "--"} {
		p.paste(1, `kubectl workpull submit jobs -d '{"error":"x"}' --wait --url $URL --group `+group)
	}
	require.Regexp(t, `^COUNT .* GROUP\n3 +2 +1 +0 +0 +0 +<img .*\n1 .* --\n1 +0 +0 +0 +1 +0 +acme\n$`, p.do("jobs jobs --by group"))

	out, report := p.paste(0, "kubectl workpull explain jobs 2 --url $URL")
	require.Contains(t, out, "because its group is at its limit.")
	require.Contains(t, out, limit)
	out, _ = p.paste(0, advice(t, "See what its group runs: ", report))
	require.Regexp(t, `^ID +GROUP .*\n1 +<img .*\n$`, out)

	const held = "The group limit holds back 2 jobs of 1 group. " + limit
	for part, want := range map[string]string{
		"overview?": held, "job?id=2": limit, "list?group=" + url.QueryEscape(odd): "group limit", "tabs?group=acme": "group=acme",
		"confirm?change=cancel&state=dead&group=acme": "&amp;count=1&amp;group=acme",
	} {
		require.NotContains(t, p.awaitPart(part, want), "<img")
	}
	for _, command := range []string{"top", "explain jobs", "explain pool/mailers"} {
		require.Contains(t, p.do(command), held)
	}

	_, report = p.paste(0, "kubectl workpull jobs jobs --by reason --group -- --url $URL")
	out, _ = p.paste(0, advice(t, "Try the first again: ", report))
	require.Equal(t, "1 job redriven\n", out)
	p.paste(1, "kubectl workpull cancel jobs --state dead --group '' --yes --url $URL")
	p.paste(1, "kubectl workpull cancel jobs --group acm --yes --url $URL")
	require.Equal(t, "1 job canceled"+unlessRunning, p.do("cancel jobs --group acme --yes"))
}

func TestARateLimitIsNamedAndAwaited(t *testing.T) {
	t.Parallel()
	const limit = "At most 1 job may start in 1h (spec.delivery.rateLimit)"
	p := startMailers(t, "delivery: {rateLimit: {jobs: 1, interval: 1h}}", "replicas: 1")
	p.do("submit jobs -d x --wait")
	_, _, end := p.begin("-d x --id held --retry-for 0s")
	p.awaitPart("overview?", "The rate limit holds back 1 job. "+limit+", and the next in ")
	p.awaitPart("job?id=held", limit)
	require.Contains(t, p.do("top"), limit)
	out := p.do("explain jobs held")
	require.Contains(t, out, limit)
	require.NotContains(t, out, "worker")
	_, report := p.paste(0, "kubectl workpull submit jobs -d x --url $URL")
	require.Contains(t, report, limit)
	p.do("cancel jobs held")
	require.Contains(t, end(1), "1 dropped")
}
