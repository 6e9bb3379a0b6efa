package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

func TestFinishedJobsAreExplainedAfterARestart(t *testing.T) {
	t.Parallel()
	p := startMailers(t, distantRetries, "replicas: 1")
	p.do(`submit jobs --id export -d '{"retry":"S3 said SlowDown"}' --header kind=export --group acme`)
	p.awaitJobs(dev.Jobs{Delayed: 1})
	p.do("cancel jobs export")
	p.do(`submit jobs --id mail -d '{"q":"Rome"}' --header kind=mail --wait`)
	p.restartProducer()

	require.Regexp(t, `(?s)^export was canceled .*Its last attempt began .* on mailers-0.*header kind: export.*attempt 1 .*mailers-0 +local +S3 said SlowDown`, p.do("explain jobs export"))
	require.Regexp(t, `^mail was done .* It was accepted .* Its last attempt began .* on mailers-0 with the revision local, and took \w+`, p.do("explain jobs mail"))
	require.JSONEq(t, `{"q":"Rome"}`, p.do("explain jobs mail --body"))
	out, report := p.paste(0, "kubectl workpull --url $URL jobs jobs --state dropped --group acme")
	require.Regexp(t, `\nexport +export +acme +canceled .* S3 said SlowDown\n$`, out)
	require.Contains(t, report, "The history has the jobs that have finished since")
	const sums, times = `DONE +DROPPED +FAILURES +WAIT-P50 +WAIT-P95 +RUN-P50 +RUN-P95`, `(\d\S*s +){2}`
	for command, want := range map[string]string{
		"--group acme --from 1h --to 0s": `^ID +KIND +GROUP +STATE +ACCEPTED .*\nexport +export +acme +canceled +\d{4}-.* S3 said SlowDown\n`,
		"--state all":                    `\nmail .*\nexport .*\n`,
		"--to 2020-01-01":                `^There is no job up to 2020-01-02 00:00:00 `,
		"--state done --by kind":         `^COUNT +` + sums + ` +KIND\n1 +1 +0 +0 +` + times + times + `mail\n`,
		"--by kind":                      `^UNFINISHED +WAITING .* ` + sums + ` +KIND\n0 .* mail\n(0 +){7}1 +1 +(- +){4}export\n`,
		"--by kind,revision --from 1d":   `^` + sums + ` +KIND +REVISION\n0 +1 +1 .* export +local\n1 +0 +0 .* mail +local\n`,
		"--by group --state all":         `^COUNT .* DONE +DROPPED +GROUP\n1 .* 1 +0 +-\n1 .* 0 +1 +acme\n`,
	} {
		out, report := p.paste(0, "kubectl workpull --url $URL jobs jobs "+command)
		require.Regexp(t, want, out+report, command)
		require.Contains(t, report, "The history has the jobs that have finished since", command)
	}
	_, report = p.paste(1, "kubectl workpull --url $URL jobs jobs --from tuesday")
	require.Contains(t, report, `--from is "tuesday"; wanted a duration ago`)
}

// The history shows that the job is done, but its id is free, so the row would run a second time.
func TestARedrivenRowWhoseResultHasExpiredDoesNotRunAgain(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "delivery: {maxAttempts: 1, deduplicationWindow: 0s, results: {retention: 1s}}", "replicas: 1")
	const line = "kubectl workpull submit jobs -f in.csv --id id --results out.csv --url $URL"
	p.write("in.csv", "id,q,retry\na,Rome,no disk\n")
	p.paste(1, line)
	p.write("repaired", "")
	p.do("redrive jobs a")
	p.await("the result's expiry", func() error {
		return p.shell("kubectl workpull result jobs a --url $URL 2>&1 | grep -q 'has expired'").Run()
	})
	_, report := p.paste(1, line)
	require.Contains(t, report, "done after a redrive, but its result has expired")
}

func TestAJobRunsAgainWithOneFieldChanged(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1")
	p.do(`submit jobs --id first -d '{"n":12345678901234567890, "q":"Rome","page":{"size":10}}' --header model=-7b --group acme --tag old --wait`)
	p.restartProducer()
	p.do("submit jobs --like first --id second --set q=17 --set page.size=20 --set draft=true --wait")
	require.Equal(t, `{"n":12345678901234567890,"q":"17","page":{"size":20},"draft":true}`, strings.TrimSpace(p.do("explain jobs second --body")))
	require.Equal(t, "17-7b", p.do("result jobs second"))
	p.do(`submit jobs --like first --id third -d '{"q":"Oslo"}' --header model=-70b --wait`)
	require.Equal(t, "Oslo-70b", p.do("result jobs third"))
	require.Regexp(t, `\nthird .*\nsecond .*\nfirst .*\n$`, p.do("jobs jobs --group acme --state all"))
	require.NotContains(t, p.do("jobs jobs --tag old --state all"), "second")
	for flags, want := range map[string]string{
		"--like first --set page.size=big": "the field is 10: want a value in JSON", "--like first --set a.b=1": `there is no field "a"`,
		"--like first --set q": "want FIELD=VALUE", "--set q=1": "want --like ID", "--like none": `"none"`,
	} {
		_, report := p.paste(1, "kubectl workpull --url $URL submit jobs "+flags)
		require.Contains(t, report, want)
	}
}

func TestEraseAsksFirstAndNamesWhatStays(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "periodic: [{name: fixed, every: 24h, group: globex}]", "replicas: 1")
	p.do(`submit jobs --id done -d '{"q":"Rome"}' --group acme --wait`)
	p.do(`submit jobs --id runs -d '{"hold":"x"}' --group acme`)
	p.do("periodic jobs --set report --every 24h --group acme")
	p.awaitJob("runs", "running")
	const erase = "kubectl workpull --url $URL erase jobs"
	for flags, want := range map[string]string{"": "want", "--group acme": "--yes"} {
		_, report := p.paste(1, erase+" "+flags)
		require.Contains(t, report, want)
	}
	require.Equal(t, "2 jobs erased\n1 periodic job removed\n", p.do("erase jobs --group acme --yes"))
	require.Equal(t, "0 jobs erased\n", p.do("erase jobs --group acme --yes"))
	require.Contains(t, p.do("explain jobs done"), "erased")
	_, report := p.paste(1, "kubectl workpull --url $URL submit jobs --like done")
	require.Contains(t, report, `job "done" was erased`)
	_, report = p.paste(1, erase+" --group globex --yes")
	require.Contains(t, report, "The periodic entry fixed stays")
}
