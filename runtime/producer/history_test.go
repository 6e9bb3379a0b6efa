package producer

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/pebble"
)

func TestTheHistoryLeavesTheVolumeToJobs(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct{ size, free, want int64 }{
		{1000, 700, 100}, {1000, 200, 100}, {1000, 150, 50}, {1000, 100, 0}, {1000, -20, 0},
		{1_000_000, 50_256, 50_000}, // a disk that others have nearly filled
	} {
		require.Equal(t, c.want*mib, historyRoom(pebble.Volume{Size: c.size * mib, Free: c.free * mib}), c)
	}
}

func (r *running) lists(t *testing.T, query string) (page job.Page) {
	t.Helper()
	require.NoError(t, json.Unmarshal([]byte(r.answers(t, 200, "GET", "/v1/jobs?"+query, "").body), &page))
	return page
}

// failsAndExpires returns the id of a job that has expired after a failure. A slow machine needs a later deadline for that.
func (r *running) failsAndExpires(t *testing.T) string {
	t.Helper()
	for deadline := time.Second; ; deadline *= 2 {
		id := "expired-" + deadline.String()
		r.call(t, "POST", "/v1/jobs?id="+id, "", "Workpull-Deadline", deadline.String()).hasCode(t, 202)
		if r.becomes(t, id, Dropped); r.job(t, id).Reason != "" {
			return id
		}
		require.Less(t, deadline, time.Minute)
	}
}

func TestARestartKeepsTheCauseOfEachEnd(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		set[podenv.Backoff], set[podenv.BackoffMax] = "1h", "1h"
		first, worker := withPrinter(t, set)
		options := map[string][]string{
			"done": {"Workpull-Header-Kind", "export"}, "canceled": nil, "discarded": {"Workpull-Max-Attempts", "1"},
			"replaced": {"Workpull-Unique-Key", "k"},
		}
		for id, header := range options {
			first.call(t, "POST", "/v1/jobs?id="+id, "body of "+id, header...).hasCode(t, 202)
			first.becomes(t, id, map[bool]State{true: Dead, false: job.Delayed}[id == "discarded"])
		}
		expired := first.failsAndExpires(t)
		worker.broken.Store(false)
		first.call(t, "POST", "/v1/jobs?id=later", strings.Repeat("x", 20<<10), options["replaced"]...).hasCode(t, 202)
		first.call(t, "POST", "/v1/jobs/done/redrive", "").hasCode(t, 202)
		first.call(t, "POST", "/v1/jobs/canceled/cancel", "").hasCode(t, 200)
		first.call(t, "POST", "/v1/jobs/discarded/drop", "").hasCode(t, 200)
		first.becomes(t, "done", Done)
		first.becomes(t, "later", Done)
		if !testing.Short() { // later jobs push no dropped one out of its list
			first.batch(t, jobLines(1, 10_000)).hasCode(t, 200)
			first.until(t, "all jobs are done", func(s Status) bool { return s.Confirmed == 10_002 })
		}
		require.NoError(t, first.stop())

		_, r, admin := withAdmin(t, set)
		for id, problem := range map[string]string{
			"canceled": "was canceled; its last error was: no such printer", "discarded": "was dead, and was dropped; its last error was: no such printer",
			"replaced": `was replaced by the job "later"`,
		} {
			j := r.job(t, id)
			require.Equal(t, job.Detail(id), j.Detail)
			require.Equal(t, "no such printer", j.Reason)
			require.Len(t, j.Failures, 1)
			r.call(t, "GET", "/v1/jobs/"+id+"/result", "").isGone(t, problem)
			again := r.call(t, "POST", "/v1/jobs?id="+id, "body of "+id, options[id]...)
			if id == "replaced" {
				again.has(t, 202, Dropped)
				continue
			}
			again.has(t, 409, Dropped)
			require.Contains(t, again.problem(t).Error, problem)
		}
		r.call(t, "GET", "/v1/jobs/"+expired+"/result", "").isGone(t, "was dropped at its deadline; its last error was: no such printer")
		done := r.job(t, "done")
		require.Equal(t, "export", done.Kind)
		require.Len(t, done.Failures, 1)
		require.NotZero(t, done.Accepted)
		require.WithinRange(t, done.Started, done.Accepted, done.Confirmed)

		dropped := admin.lists(t, "state=dropped&prefix=canceled")
		require.Equal(t, []job.Info{r.job(t, "canceled")}, dropped.Jobs)
		require.NotZero(t, dropped.Since)
		require.Len(t, admin.lists(t, "state=confirmed&kind=export").Jobs, 1)
		body := admin.call(t, "GET", "/v1/jobs/done/body", "")
		require.Equal(t, []string{"body of done", "export"}, []string{body.body, body.header.Get("Workpull-Header-Kind")})
		r.call(t, "GET", "/v1/jobs/done/body", "").hasCode(t, 403)
		admin.call(t, "GET", "/v1/jobs/later/body", "").isGone(t, "its body is not kept")
	})
}

func TestJobsAreFoundByTheirTimesAndSummedUp(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		const kind, group = "Workpull-Header-Kind", "Workpull-Group"
		p, r, _ := withAdmin(t, set)
		spawnHandler(t, p, &handler{})
		var times []string
		for _, id := range []string{"early", "wanted", "late"} {
			times = append(times, time.Now().UTC().Format(time.RFC3339Nano))
			r.call(t, "POST", "/v1/jobs?id="+id, "", kind, "export", group, "17").hasCode(t, 202)
			r.call(t, "POST", "/v1/jobs?id=other-"+id, "", kind, "mail", "Workpull-Run-At", "24h").hasCode(t, 202)
			r.becomes(t, id, job.Confirmed)
		}
		r.dropsByCancel(t, "other-early")
		_, metrics := r.get(t, "/metrics")
		require.Contains(t, metrics, `workpull_kind_run_seconds_count{kind="export"} 3`)
		require.NoError(t, r.stop())

		_, r, admin := withAdmin(t, set)
		ids := func(query string) (all []string) {
			for after := ""; ; {
				page := admin.lists(t, query+"&limit=1&after="+after)
				for _, j := range page.Jobs {
					all = append(all, j.ID)
					require.NotZero(t, j.Accepted, j.ID)
					require.Equal(t, j.State.Finished(), !j.Ended.IsZero(), j.ID)
				}
				if after = page.Next; after == "" {
					require.NotZero(t, page.Since)
					return all
				}
			}
		}
		require.Equal(t, []string{"wanted"}, ids("group=17&from="+times[1]+"&to="+times[2]))
		require.Equal(t, []string{"other-wanted", "other-late", "other-early", "late", "wanted", "early"}, ids("state=all"))
		require.Equal(t, []string{"other-wanted", "other-late", "other-early"}, ids("kind=mail&from=1d"))
		require.Equal(t, []string{"other-early"}, ids("state=dropped&from="+times[2]))
		require.Empty(t, ids("to=1h"))
		require.Len(t, admin.lists(t, "kind=mail").Jobs, 2, "a request without times has no finished jobs")

		for query, want := range map[string]job.Counts{
			"state=all": {Scheduled: 2, Confirmed: 3, Dropped: 1}, "state=confirmed&group=17": {Confirmed: 3}, "from=2h&kind=mail": {Scheduled: 2, Dropped: 1}, "to=1h": {},
		} {
			got := r.count(t, query)
			require.NotZero(t, got.Since, query)
			want.Since = got.Since
			require.Equal(t, want, got, query)
		}

		var stats job.Stats
		require.NoError(t, json.Unmarshal([]byte(admin.answers(t, 200, "GET", "/v1/stats?by=kind,revision&from=1h", "").body), &stats))
		require.Len(t, stats.Rows, 2)
		require.Equal(t, job.StatsRow{Kind: "mail", Dropped: 1}, stats.Rows[1])
		require.Equal(t, 3, stats.Rows[0].Confirmed)
		require.NotNil(t, stats.Rows[0].Running)
		r.call(t, "GET", "/v1/stats", "").hasCode(t, 403)

		for _, bad := range []string{"jobs?from=yesterday", "jobs?from=1h&to=2h", "stats?by=group", "stats?step=1d", "stats?state=dead", "count?by=kind"} {
			admin.call(t, "GET", "/v1/"+bad, "").hasCode(t, 400)
		}
		for _, bad := range []string{"cancel?state=all", "cancel?to=1s", "redrive?from=1h"} {
			admin.call(t, "POST", "/v1/"+bad, "").hasCode(t, 400)
		}
	})
}

func TestTheHistoryBlocksNoID(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.DeduplicationWindow], set[podenv.ResultRetention], set[podenv.MaxPending] = "0s", "0s", "1"
	first := start(t, set)
	first.call(t, "POST", "/v1/jobs?id=a", "old").hasCode(t, 202)
	first.cancels(t, "a")
	first.becomes(t, "a", job.Dropped)
	require.NoError(t, first.stop())

	p, r, admin := withAdmin(t, set)
	r.call(t, "POST", "/v1/jobs?id=other", "").hasCode(t, 202)
	await.True(t, "the id is free, and the backlog is full", func() bool { return r.call(t, "POST", "/v1/jobs?id=a", "old").code == 429 })
	require.Equal(t, job.Canceled, r.job(t, "a").Detail)
	admin.call(t, "GET", "/v1/jobs/a/body", "").isGone(t, "its body is not kept")
	r.call(t, "POST", "/v1/jobs?id=a", "old", "Workpull-Deadline", time.Now().Add(-time.Hour).Format(time.RFC3339)).hasCode(t, 400)
	r.cancels(t, "other")
	r.becomes(t, "other", job.Dropped)

	end := r.waits(t, p, "POST", "/v1/jobs?id=a&wait=5m")
	require.Equal(t, Waiting, r.job(t, "a").State)
	spawnHandler(t, p, &handler{})
	end().has(t, 200, Done)
	require.Equal(t, Done, r.job(t, "a").State)
}

func TestWithoutAHistoryOnlyAWaitGetsTheSummary(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.History] = "0s"
	p, r, admin := withAdmin(t, set)
	end := r.waits(t, p, "POST", "/v1/jobs?id=a&wait=5m")
	spawnHandler(t, p, &handler{})
	require.Contains(t, end().fields(t), "accepted")
	require.Zero(t, r.job(t, "a").Accepted)
	admin.call(t, "GET", "/v1/jobs/a/body", "").isGone(t, "its body is not kept")
	admin.call(t, "GET", "/v1/jobs?state=confirmed", "").isGone(t, "keeps no history")
}
