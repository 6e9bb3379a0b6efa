package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLocalModeRunsPeriodicEntriesAndNamesTheirMistakes(t *testing.T) {
	t.Parallel()
	dir := projectWith(t, "periodic: [{name: digest, cron: '0 2 * * *', timeZone: Europe/Berlim, json: {full: false}}, "+
		"{name: sync, every: 1s, text: now}, {name: mail, every: 1s, text: now, lane: mails}]",
		"autoscaling: {maxReplicas: 1, idleTimeoutSeconds: 3600}")
	p := start(t, dir, "--", "sh", "-c", `TEST_ROLE=worker exec "$TEST_PROGRAM"`)
	p.awaitProducer(0)
	p.finish("now")
	p.awaitLog("done sync@")
	require.Regexp(t, `invalid periodic entry.*digest.*Europe/Berlim`, p.log())
	require.Contains(t, p.log(), `periodic entry mail: the lane "mails" does not exist`)
	require.NotContains(t, p.log(), "done mail@")
	out, report := p.paste(0, "kubectl workpull periodic --failing --url $URL")
	require.Regexp(t, `\ndigest +invalid +never +failing `, out)
	require.Contains(t, report, `digest: timeZone "Europe/Berlim" is not in`)
	require.Regexp(t, `Periodic entries are failing: \d of 3\..*\n.*Periodic entry digest: timeZone "Europe/Berlim"`, p.do("top jobs"))
	require.NotContains(t, p.awaitPart("periodic?prefix=digest", "Europe/Berlim"), "Run now")
	p.awaitPart("overview?", "Europe/Berlim")
	_, report = p.paste(0, "kubectl workpull periodic --set monday --cron '0 9 1-7 * 1' --url $URL")
	require.Regexp(t, "Warning: .* matches either", report)
}
