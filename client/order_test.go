package client_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
)

// tagged returns jobs with a tag, whose ids are the tag and their numbers.
func tagged(tag string, bodies ...string) (jobs []newJob) {
	for i, body := range bodies {
		jobs = append(jobs, newJob{ID: fmt.Sprint(tag, "-", i), Text: body, Tag: tag})
	}
	return jobs
}

// busyFor answers a batch of one job, which the producer could not store.
func busyFor(id string) fault {
	return batchReply(503, `{"line":1,"status":503,"id":"`+id+`","error":"the queue is slow","wanted":"later"}`, `{"accepted":0,"refused":1}`)
}

// submitDirectly submits a job as another program, which does not use the gateway.
func (r *rig) submitDirectly(t *testing.T, j newJob) error {
	jobs, err := client.New(r.url, client.Config{})
	if err == nil {
		_, err = jobs.Submit(t.Context(), j.inGo())
	}
	return err
}

var keyCases = []clientCase{
	{"a job replaces the waiting one with its unique key", func(t *testing.T, u *user) {
		keyed := newJob{Text: "x", UniqueKey: "index Zoë", RunAt: tomorrow()}
		first := u.submit(keyed).ok(t)
		later := u.bothWays(keyed)
		require.Equal(t, []string{"", first.ID, later[0].ID}, []string{first.Replaced, later[0].ok(t).Replaced, later[1].ok(t).Replaced})
		require.Equal(t, job.Replaced, u.get(first.ID).ok(t).Detail)

		u.spoil()
		waiting := u.begin("result", later[1].ID)
		require.NoError(t, u.submitDirectly(t, keyed))
		require.Contains(t, await.Value(t, "result returns", waiting).refused(t, 410, "dropped").Message, "was replaced by the job")
	}},
	{"a repeated request does not undo a later job with its key", func(t *testing.T, u *user) {
		for _, method := range []string{"submit", "submitMany"} {
			older := newJob{Text: "older", UniqueKey: method, RunAt: tomorrow()}
			newer := newJob{ID: "newer-" + method, Text: "newer", UniqueKey: method, RunAt: tomorrow()}
			u.spoil(loseAnswer, after(func() { assert.NoError(t, u.submitDirectly(t, newer)) }), pass)
			u.call(method, "", older).ok(t)
			require.Equal(t, "scheduled", u.get(newer.ID).ok(t).State)
		}
	}},
	{"a call waits for an earlier one with its key", func(t *testing.T, u *user) {
		for _, methods := range [][2]string{{"submit", "submitMany"}, {"submitMany", "submit"}} {
			older := newJob{ID: "older " + methods[0], Text: "x", UniqueKey: "turn " + methods[0], RunAt: tomorrow()}
			newer, other := older, newJob{ID: "other " + methods[0], Text: "x", UniqueKey: "other"}
			newer.ID = "newer " + methods[0]
			overtaken := make(chan struct{})
			u.spoil(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
				<-overtaken
				w.WriteHeader(http.StatusServiceUnavailable)
			}, pass)
			u.settings.Background = true
			u.call(methods[0], "", older)
			u.settings.Background = false
			await.True(t, "the older job is sent", func() bool { return len(u.seen()) == 1 })
			u.submit(other).ok(t)
			close(overtaken)
			u.call(methods[1], "", newer).ok(t)
			require.Equal(t, [][]string{{older.ID}, {other.ID}, {older.ID}, {newer.ID}}, u.submitted())
		}
	}},
	{"the last job of a call with one key wins", func(t *testing.T, u *user) {
		jobs := named("edit-1", "edit-2", "no-edit", "edit-3")
		for _, i := range []int{0, 1, 3} {
			jobs[i].UniqueKey, jobs[i].RunAt = "edit", tomorrow()
		}
		u.spoil(busyFor("edit-1"), pass, loseAnswer, pass)
		require.Equal(t, "edit-2", u.submitMany(jobs...).ok(t).Jobs[3].Replaced)
		require.Equal(t, [][]string{{"edit-1"}, {"edit-1"}, {"edit-2", "no-edit"}, {"edit-2", "no-edit"}, {"edit-3"}}, u.submitted())
		require.Equal(t, "scheduled", u.get("edit-3").ok(t).State)
	}},
}

var tagCases = []clientCase{
	{"a join runs when its tag has ended, and can read the outcomes", func(t *testing.T, u *user) {
		const tag = "scan Zoë&7"
		jobs := tagged(tag, "one", "die", "late")
		jobs[0].Headers, jobs[2].RunAt = kind("page"), tomorrow()
		u.submitMany(append(jobs, newJob{ID: "assemble", Text: "x", After: tag})...).ok(t)
		u.result(jobs[0].ID).ok(t)
		u.result(jobs[1].ID).refused(t, 410, "dead")
		u.timesOut("assemble", "job .assemble. is waiting to run "+jobtext.WhyWaiting(job.AwaitsTag))
		require.Equal(t, []string{jobs[1].ID, jobs[2].ID}, u.selected("list", selection{Tag: tag}).ok(t).ids())
		require.Equal(t, 1, u.selected("redriveAll", selection{Tag: tag}).ok(t).Changed)
		u.result(jobs[1].ID).refused(t, 410, "dead")
		require.Len(t, u.runsOf(jobs[1].ID), 2)
		require.Equal(t, 1, u.selected("cancelAll", selection{Tag: tag, Prefix: jobs[2].ID}).ok(t).Changed)
		u.result("assemble").ok(t)
		require.Equal(t, tag, u.runsOf("assemble")[0].After)

		require.Equal(t, job.Counts{Confirmed: 1, Dead: 1, Dropped: 1}, u.selected("count", selection{Tag: tag}).ok(t).Counts)
		got := u.call("outcomes", tag).ok(t).Jobs
		require.Len(t, got, 3)
		require.Equal(t, []string{jobs[0].ID, "confirmed", "page", "one", "text/plain; charset=utf-8"},
			[]string{got[0].ID, got[0].State, got[0].Kind, string(got[0].Base64), got[0].ContentType})
		require.Equal(t, []string{"dead", "dropped"}, []string{got[1].State, got[2].State})
		require.Contains(t, got[1].Reason, "no recipient")
		require.Empty(t, u.call("outcomes", "unused").ok(t).Jobs)
		require.NotEmpty(t, u.call("outcomes", "").Error)
	}},
	{"outcomes go on after their first page", func(t *testing.T, u *user) {
		jobs := tagged("paged", strings.Fields(strings.Repeat("x ", job.MaxLimit+5))...)
		for i := range jobs {
			jobs[i].RunAt = tomorrow()
		}
		ids := u.submitMany(jobs...).ok(t).ids()
		u.spoil(pass, loseAnswer, pass)
		require.Equal(t, ids, u.call("outcomes", "paged").ok(t).ids())
	}},
	{"a join is sent when the jobs of its tag are accepted", func(t *testing.T, u *user) {
		u.spoil(busyFor("slow-0"), pass)
		u.submitMany(tagged("slow", "x")[0], newJob{ID: "join-1", Text: "x", After: "slow"}, newJob{ID: "join-2", Text: "x", After: "slow"}).ok(t)
		require.Equal(t, [][]string{{"slow-0"}, {"slow-0"}, {"join-1", "join-2"}}, u.submitted())
	}},
	{"a join is not sent if a job of its tag is refused", func(t *testing.T, u *user) {
		u.submit(newJob{ID: "taken", Text: "other work"}).ok(t)
		large := strings.Repeat("x", 600<<10) // it ends a batch
		for name, c := range map[string]struct {
			first newJob
			fault fault
		}{
			"invalid": {newJob{Text: "x", Lane: "unknown"}, pass},
			"taken":   {newJob{ID: "taken", Text: "x"}, pass},
			"large":   {newJob{Text: large}, reply(http.StatusRequestEntityTooLarge, "nginx")},
		} {
			c.first.Tag = name
			u.spoil(c.fault, pass)
			got := u.submitMany(c.first, newJob{Text: large, Tag: name}, newJob{ID: "join", Text: "x", After: name, Tag: name + " joined"},
				newJob{ID: "mail", Text: "x", After: name + " joined"}, newJob{Text: "x", After: "unrelated"}).fails(t, "batch", "3 of 5").Jobs
			for i, id := range map[int]string{2: "join", 3: "mail"} {
				require.Contains(t, got[i].refused(t, 400, "").Message, "an earlier job with that tag was refused")
				require.Equal(t, id, got[i].ID)
				u.get(id).refused(t, 404, "")
			}
		}
	}},
	{"a repeated call sends its join although a job has died meanwhile", func(t *testing.T, u *user) {
		jobs := append(tagged("again", "die"), newJob{Text: "x", After: "again"})
		u.result(u.submit(jobs[0]).ok(t).ID).refused(t, 410, "dead")
		u.result(u.submitMany(jobs...).fails(t, "batch", "1 of 2").Jobs[1].ok(t).ID).ok(t)
	}},
}

// The first job is large, so that it gets a request of its own. The others would be combined.
func TestConcurrentCallsWithOneKeyKeepTheirOrder(t *testing.T) {
	t.Parallel()
	r := newRig(t, nil)
	for name, drive := range gatheringDrivers(t) {
		g := newGathering(t, drive, r, call{})
		var jobs []newJob
		var want [][]string
		for i := range 40 {
			jobs = append(jobs, newJob{ID: fmt.Sprint(name, i), Text: "x", UniqueKey: name, RunAt: tomorrow()})
			want = append(want, []string{jobs[i].ID})
		}
		jobs[0].Text = strings.Repeat("x", 20<<10)
		g.spoil()
		g.call("gather", "", jobs...)
		require.Equal(t, want, g.submitted(), name)

		g.settings.RetryFor = 0.1
		g.connect(r)
		g.spoil(reply(http.StatusServiceUnavailable, "down"))
		ends := g.call("gather", "", jobs...).Jobs
		for i, o := range ends {
			require.Equal(t, jobs[i].ID, o.fails(t, "unavailable", "").ID)
		}
		require.NotContains(t, g.submitted(), want[39], "each call has waited for the retries of all earlier ones")
	}
}

func gatheringDrivers(t *testing.T) map[string]driver {
	return map[string]driver{
		"asyncio":    processDriver(t, asyncScript(t, "testdata/driver.py", "asyncio")),
		"typescript": processDriver(t, nodeScript(t, "testdata/driver.mjs")),
	}
}
