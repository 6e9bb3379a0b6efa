package client_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
)

// newLaneRig returns the admin port of a producer with the lanes mails and pages. The latter is paused.
func newLaneRig(t *testing.T) *rig {
	const lanes = `{"lanes": [{"name": "mails", "kinds": ["mail.*"]}, {"name": "pages", "paused": true}]}`
	return newRig(t, map[string]string{podenv.AdminPort: freePort(t), podenv.LanesFile: writeFile(t, t.TempDir(), "lanes", lanes)})
}

func kind(name string) map[string]string { return map[string]string{"kind": name} }

// selected makes a call with a selection.
func (u *user) selected(method string, s selection) outcome {
	u.settings.Selection = s
	return u.call(method, "")
}

func (o outcome) ids() (ids []string) {
	for _, j := range o.Jobs {
		ids = append(ids, j.ID)
	}
	return ids
}

var laneCases = []clientCase{
	{"the option lane overrides the kind", func(t *testing.T, u *user) {
		u.connect(newLaneRig(t))
		for _, c := range []struct{ kind, option, lane string }{{"mail.send", "", "mails"}, {"mail.send", "pages", "pages"}, {"mail.send", "default", ""}, {"ocr", "", ""}} {
			for _, receipt := range u.bothWays(newJob{Text: "x", Headers: kind(c.kind), Lane: c.option}) {
				got := u.get(receipt.ok(t).ID).ok(t)
				require.Equal(t, []string{c.kind, c.lane}, []string{got.Kind, got.Lane})
			}
		}
		for _, o := range u.bothWays(newJob{Text: "x", Lane: "mials"}) {
			require.Contains(t, o.refused(t, 400, "").Wanted, "mails, pages")
		}
		u.submit(newJob{ID: "held", Text: "x", Lane: "pages"}).ok(t)
		u.timesOut("held", `job .held. is waiting to run because its lane is paused`)
	}},
	{"a selection counts, lists and cancels its jobs", func(t *testing.T, u *user) {
		u.connect(newLaneRig(t))
		u.submitMany(
			newJob{ID: "a&1 +", Text: "x", Headers: kind("mail.send"), Group: "Müller & Co"},
			newJob{ID: "a&2", Text: "x", Headers: kind("mail.digest"), RunAt: tomorrow()},
			newJob{ID: "b", Text: "x", Headers: kind("mail.send"), Lane: "pages"},
			newJob{ID: "c", Text: "x"},
		).ok(t)
		for s, want := range map[selection][]string{
			{}: {"a&1 +", "a&2", "b", "c"}, {Lane: "mails"}: {"a&1 +", "a&2"}, {Lane: "default"}: {"c"}, {Kind: "mail.send"}: {"a&1 +", "b"},
			{Kind: "mail.send", Lane: "pages"}: {"b"}, {State: job.Scheduled}: {"a&2"}, {Prefix: "a&1 +"}: {"a&1 +"},
			{Group: "Müller & Co"}: {"a&1 +"}, {Kind: "none"}: nil,
		} {
			require.Equal(t, want, u.selected("list", s).ok(t).ids(), "%+v", s)
			require.Equal(t, len(want), u.selected("count", s).ok(t).Counts.Total(), "%+v", s)
		}
		require.Equal(t, job.Counts{Scheduled: 1, Waiting: 1}, u.selected("count", selection{Lane: "mails"}).Counts)
		u.selected("count", selection{State: "asleep"}).refused(t, 400, "")

		lanes := map[string]job.LaneStatus{}
		for _, lane := range u.call("status", "").ok(t).Lanes {
			lanes[lane.Name] = lane
		}
		require.Len(t, lanes, 3)
		require.True(t, lanes["pages"].Paused)
		require.Equal(t, []job.KindStatus{{Kind: "mail.send", Counts: job.Counts{Waiting: 1}, Accepted: 1}}, lanes["pages"].Kinds)

		u.spoil()
		u.selected("cancelAll", selection{}).fails(t, "other", "the selection is empty; wanted")
		require.Empty(t, u.seen())
		require.Equal(t, 2, u.selected("cancelAll", selection{Lane: "mails"}).ok(t).Changed)
		require.Equal(t, []string{"b", "c"}, u.selected("list", selection{}).ok(t).ids())
	}},
	{"times and the state all find finished jobs, and stats sums them up", func(t *testing.T, u *user) {
		u.connect(newLaneRig(t))
		u.submitMany(newJob{ID: "gone", Text: "x", Headers: kind("mail.send")}, newJob{ID: "waits", Text: "x"}).ok(t)
		u.call("cancel", "gone").ok(t)
		before, after := time.Now().Add(-time.Hour).Truncate(time.Second), time.Now().Add(time.Hour).Truncate(time.Second)
		for s, want := range map[selection][]string{
			{State: job.All}: {"waits", "gone"}, {From: before}: {"waits", "gone"}, {To: after, Kind: "mail.send"}: {"gone"},
			{State: job.Dropped}: {"gone"}, {To: before}: nil,
		} {
			require.Equal(t, want, u.selected("list", s).ok(t).ids(), "%+v", s)
			counts := u.selected("count", s).ok(t).Counts
			require.Equal(t, len(want), counts.Total(), "%+v", s)
			require.NotZero(t, counts.Since)
		}
		rows := u.selected("stats", selection{From: before}).ok(t).Rows
		require.Len(t, rows, 1)
		require.NotZero(t, rows[0].Time)
		require.Equal(t, job.StatsRow{Time: rows[0].Time, Kind: "mail.send", Lane: "mails", Dropped: 1}, rows[0])
		require.Zero(t, u.selected("cancelAll", selection{State: job.All}).Changed)
		require.Equal(t, []string{"waits"}, u.selected("list", selection{}).ok(t).ids())
	}},
	{"a selection goes on after its first page", func(t *testing.T, u *user) {
		u.connect(newLaneRig(t))
		ids := make([]string, job.MaxLimit+50)
		for i := range ids {
			ids[i] = fmt.Sprint("many-", i)
		}
		u.submitMany(named(append(ids, "other")...)...).ok(t)
		u.spoil(pass, loseAnswer, pass)
		require.Equal(t, ids, u.selected("list", selection{Prefix: "many-"}).ok(t).ids())
		u.spoil(reply(503, `{"error":"the queue is slow","wanted":"later","changed":7}`), pass)
		require.Equal(t, 7+len(ids), u.selected("cancelAll", selection{Prefix: "many-"}).ok(t).Changed)
		require.Equal(t, []string{"other"}, u.selected("list", selection{}).ok(t).ids())

		// A producer divides only the count of more than 100,000 jobs.
		u.spoil(reply(200, `{"scheduled":1,"waiting":2,"running":3,"delayed":4,"dead":5,"next":"a.b"}`), reply(502, ""),
			reply(200, `{"scheduled":10,"waiting":10,"running":10,"delayed":10,"dead":10}`))
		require.Equal(t, job.Counts{Scheduled: 11, Waiting: 12, Running: 13, Delayed: 14, Dead: 15}, u.selected("count", selection{Group: "g"}).ok(t).Counts)
		require.Equal(t, "after=a.b&group=g", u.seen()[2].URL.Query().Encode())
	}},
	{"reschedule moves a scheduled job", func(t *testing.T, u *user) {
		at := tomorrow()
		u.submit(newJob{ID: "moved/1", Text: "x", RunAt: at, Deadline: at + 120}).ok(t)
		u.settings.RunAt = at + 60
		u.spoil(loseAnswer, pass)
		moved := u.call("reschedule", "moved/1").ok(t)
		require.Equal(t, []any{"scheduled", at + 60}, []any{moved.State, moved.RunAt.Unix()})
		u.settings.RunAt = at + 180
		require.False(t, u.call("reschedule", "moved/1").refused(t, 409, "scheduled").IDTaken, "the time is after the deadline")
		u.settings.RunAt = time.Now().Unix() - 1
		u.call("reschedule", "moved/1").ok(t)
		u.result("moved/1").ok(t)
		u.settings.RunAt = at
		u.call("reschedule", "moved/1").refused(t, 409, "confirmed")
		u.call("reschedule", "nobody").refused(t, 404, "")
		u.call("reschedule", "..").fails(t, "other", "wanted")
	}},
	{"an admin route is refused with the producer's advice", func(t *testing.T, u *user) {
		check := func(advice string) {
			u.selected("count", selection{}).ok(t)
			u.call("status", "").ok(t)
			for _, method := range []string{"list", "cancelAll"} {
				require.Contains(t, u.selected(method, selection{Kind: "a"}).refused(t, 403, "").Wanted, advice)
			}
		}
		check("the admin port")
		r := newRig(t, map[string]string{
			podenv.AdminPort: freePort(t), podenv.APIKeysDir: filepath.Dir(writeFile(t, t.TempDir(), "reader", readerKey)),
			podenv.CallersFile: writeFile(t, t.TempDir(), "callers", `[{"apiKey":"reader","roles":["Read"]}]`),
		})
		u.settings = call{URL: "http://127.0.0.1:" + r.environment[podenv.IntakePort], Token: readerKey}
		check("spec.intake.auth.callers")
	}},
	{"another server's answer does not count as no jobs", func(t *testing.T, u *user) {
		for _, f := range []fault{reply(200, "<html>Sign in"), reply(200, "null"), reply(200, "7"), reply(200, `{"ok":true}`)} {
			u.spoil(f)
			for _, method := range []string{"count", "list", "cancelAll", "status"} {
				u.selected(method, selection{Kind: "a"}).fails(t, "other", "a server that is no producer answered")
			}
		}
	}},
	{"a status without counts is asked for again", func(t *testing.T, u *user) {
		u.settings.RetryFor = 0.001
		u.spoil(reply(http.StatusServiceUnavailable, `{"producer":"jobs","accepting":"no: it is starting","lanes":[]}`))
		u.call("status", "").fails(t, "unavailable", "the producer is unavailable: no: it is starting")
	}},
}

func TestTheOptionKindBecomesTheHeader(t *testing.T) {
	jobs, err := client.New(newLaneRig(t).url, client.Config{})
	require.NoError(t, err)
	shared := map[string]string{"user": "ann"}
	for want, header := range map[string]map[string]string{"mail.send": shared, "mail.own": {"Kind": "mail.own"}} {
		j := client.Job{Header: header, Options: job.Options{Kind: "mail.send"}}
		receipts, err := jobs.SubmitMany(t.Context(), []client.Job{j})
		require.NoError(t, err)
		alone, err := jobs.Submit(t.Context(), j)
		require.NoError(t, err)
		for _, receipt := range append(receipts, alone) {
			got, err := jobs.Get(t.Context(), receipt.ID)
			require.NoError(t, err)
			require.Equal(t, []string{want, "mails"}, []string{got.Kind, got.Lane})
		}
	}
	require.Equal(t, map[string]string{"user": "ann"}, shared)

	for got, err := range jobs.List(t.Context(), client.Selection{}) { // a list can be left early
		require.NoError(t, err)
		_, err = jobs.Reschedule(t.Context(), got.ID, time.Time{})
		require.ErrorContains(t, err, "the run-at time is zero")
		break
	}
}
