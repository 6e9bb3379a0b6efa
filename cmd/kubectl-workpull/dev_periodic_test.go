package main

import "testing"

func TestLocalModeRunsThePeriodicEntriesOfAManifest(t *testing.T) {
	t.Parallel()
	dir := projectWith(t, "periodic: [{name: sync, every: 1s, text: now}, {name: digest, cron: '0 2 * * *', timeZone: Europe/Berlin, json: {full: false}}]",
		"autoscaling: {maxReplicas: 1, idleTimeoutSeconds: 3600}")
	p := start(t, dir, "--", "sh", "-c", `TEST_ROLE=worker exec "$TEST_PROGRAM"`)
	p.awaitProducer(0)
	p.finish("now")
	p.awaitLog("done sync@")
}
