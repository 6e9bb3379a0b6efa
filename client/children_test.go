package client_test

import (
	"testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
)

func TestAHandlerHasRoomForItsJobsInAFullBacklog(t *testing.T) {
	r := newRig(t, map[string]string{podenv.MaxPending: "1"})
	r.attach(t)
	outsider := &user{t: t, drive: goDriver(t), settings: call{RetryFor: 0.01}}
	outsider.connect(r)
	outsider.submit(newJob{ID: "parent", Text: "hang", Group: "parents"}).ok(t)
	await.True(t, "the parent runs", func() bool { return len(r.runsOf("parent")) > 0 })
	outsider.submit(newJob{Text: "x", Group: "parents"}).ok(t)
	outsider.submit(newJob{Text: "x", Group: "parents"}).fails(t, "unavailable", "maxPending")

	t.Setenv(podenv.Concurrency, "1")
	child := newJob{Text: "x", Group: "parents"}
	for _, drive := range []driver{
		goDriver(t), processDriver(t, pythonScript(t, "testdata/driver.py")), processDriver(t, nodeScript(t, "testdata/driver.mjs")),
	} {
		handler := &user{t: t, drive: drive}
		handler.connect(r)
		handler.submit(child).ok(t)
		handler.submitMany(child, child, child).ok(t)
	}
}
