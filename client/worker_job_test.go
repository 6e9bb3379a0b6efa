package client_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

func withTag(tag string) newJob { return newJob{Text: "x", Tag: tag, RunAt: tomorrow()} }

// workerJobOf returns the header Worker-Job of a call's only request.
func (u *user) workerJobOf(method, id string, jobs ...newJob) string {
	u.t.Helper()
	u.spoil()
	u.call(method, id, jobs...)
	require.Len(u.t, u.seen(), 1)
	return u.seen()[0].Header.Get(joboption.WorkerJobHeader)
}

// namesItself checks the calls of a handler whose job has the tag "own", and has waited for "awaited".
func (u *user) namesItself(name string) {
	u.t.Helper()
	require.Equal(u.t, []string{name, "-", "", name, "-", "", name, ""}, []string{
		u.workerJobOf("submit", "", withTag(" own")), u.workerJobOf("submit", "", withTag("awaited")), u.workerJobOf("submit", "", withTag("")),
		u.workerJobOf("submitMany", "", withTag("other"), withTag("own")), u.workerJobOf("submitMany", "", withTag(""), withTag("other")),
		u.workerJobOf("submitMany", "", withTag("")), u.workerJobOf("outcomes", "awaited"), u.workerJobOf("outcomes", "own"),
	})
}

var workerJobCases = []clientCase{
	{"a program that is no worker says so", func(t *testing.T, u *user) {
		require.Equal(t, "-", u.workerJobOf("submit", "", withTag("own")))
		require.Equal(t, "-", u.workerJobOf("submitMany", "", withTag(""), withTag("own")))
		require.Empty(t, u.workerJobOf("outcomes", "awaited"))
		u.settings.Join = "a join"
		require.Equal(t, "a%20join", u.workerJobOf("outcomes", "awaited"))
	}},
	{"a refused read of outcomes is no conflict of an id", func(t *testing.T, u *user) {
		u.settings.Join = "ended"
		refused := u.call("outcomes", "awaited")
		require.Equal(t, 409, refused.Status)
		require.False(t, refused.IDTaken)
	}},
	{"a handler names its job while it runs", func(t *testing.T, u *user) {
		for id, name := range map[string]string{"Zoë 50%/7": "Zo%C3%AB%2050%25%2F7", "-": "%2D"} {
			u.settings.Handler = &newJob{ID: id, Text: "x", Tag: "own", After: "awaited"}
			u.namesItself(name)
		}
		u.settings.Late = true
		require.Empty(t, u.workerJobOf("submit", "", withTag("own")))
		require.Empty(t, u.workerJobOf("outcomes", "awaited"))
	}},
}

func TestAWorkersEnvironmentNamesItsJob(t *testing.T) {
	r := newRig(t, nil)
	users := func() (all []*user) {
		for _, drive := range []driver{
			goDriver(t), processDriver(t, pythonScript(t, "testdata/driver.py")), processDriver(t, nodeScript(t, "testdata/driver.mjs")),
		} {
			all = append(all, &user{t: t, drive: drive})
			all[len(all)-1].connect(r)
		}
		return all
	}
	t.Setenv(podenv.Concurrency, "1")
	for _, plainHandler := range users() {
		require.Empty(t, plainHandler.workerJobOf("submit", "", withTag("own")))
	}
	for name, value := range map[string]string{"ID": "a b", "TAG": "own", "AFTER": "awaited"} {
		t.Setenv(podenv.JobPrefix+name, value)
	}
	for _, command := range users() {
		command.namesItself("a%20b")
	}
}

func TestOnlyUnnamedSubmissionsAreCombined(t *testing.T) {
	t.Parallel()
	r, member := newRig(t, nil), &newJob{ID: "member", Text: "x", Tag: "own"}
	jobsOf := func(language string) (jobs []newJob) {
		for i, tag := range slices.Repeat([]string{"other", "other", "own"}, 4) {
			jobs = append(jobs, withTag(tag))
			jobs[i].ID = fmt.Sprint(tag, i, language)
		}
		return jobs
	}
	check := func(g *gateway) {
		require.Contains(t, g.submissions(), "/v1/batch")
		for _, sent := range g.seen() {
			if name := sent.Header.Get(joboption.WorkerJobHeader); slices.ContainsFunc(sent.ids, func(id string) bool { return id[:3] == "own" }) {
				require.Equal(t, []string{"member", "/v1/jobs"}, []string{name, sent.URL.Path})
			} else {
				require.Equal(t, "-", name)
			}
		}
	}
	for language, drive := range gatheringDrivers(t) {
		g := newGathering(t, drive, r, call{})
		g.settings.Handler = member
		g.spoil()
		g.call("gather", "", jobsOf(language)...)
		check(g.gateway)
	}

	c, g := busyClient(t, r, client.Config{}, pass)
	workertest.Run(t.Context(), func(ctx context.Context, _ *worker.Job) error {
		var calls sync.WaitGroup
		for _, j := range jobsOf("go") {
			calls.Go(func() {
				_, err := c.Submit(ctx, j.inGo())
				assert.NoError(t, err)
			})
		}
		calls.Wait()
		return nil
	}, worker.Job{ID: member.ID, Tag: member.Tag})
	check(g)
}
