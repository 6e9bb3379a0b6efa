package main

import (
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

	require.Regexp(t, `(?s)^export was canceled .*Its last attempt began .* on mailers-0.*header kind: export.*attempt 1 .*mailers-0 +S3 said SlowDown`, p.do("explain jobs export"))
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
