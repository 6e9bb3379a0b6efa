package client_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
)

func (u *user) schedule(name string, j newJob, s schedule) outcome {
	u.settings.Schedule = s
	return u.call("schedule", name, j)
}

func (o outcome) names() (names []string) {
	for _, entry := range o.Entries {
		names = append(names, entry.Name)
	}
	return names
}

var periodicCases = []clientCase{
	{"a periodic entry is stored, run, replaced and removed", func(t *testing.T, u *user) {
		const name = "digest:a.b"
		digest := newJob{JSON: map[string]any{"to": "Zoë"}, Headers: kind("digest"), Priority: "high", Tag: "digests"}
		u.spoil(loseAnswer, pass)
		entry := u.schedule(name, digest, schedule{Every: 7200, StartBy: 300, Deadline: 600}).ok(t).Entries[0]
		require.Equal(t, []any{name, job.Duration(2 * time.Hour), "digest"}, []any{entry.Name, entry.Every, entry.Kind})
		require.Equal(t, entry, u.schedule(name, digest, schedule{Every: 7200, StartBy: 300, Deadline: 600}).ok(t).Entries[0])
		require.Equal(t, entry, u.call("periodic", name).ok(t).Entries[0])

		id := u.call("runPeriodic", name).ok(t).ID
		require.JSONEq(t, `{"to":"Zoë"}`, string(u.result(id).ok(t).Base64))
		var run job.Info
		require.NoError(t, u.request(t, "GET", "/v1/jobs/"+id, &run))
		require.Equal(t, []any{job.High, "digests"}, []any{run.Priority, run.Tag})
		require.Equal(t, u.runsOf(id)[0].Due().Add(5*time.Minute), run.StartBy)
		require.Equal(t, u.runsOf(id)[0].Due().Add(10*time.Minute), run.Deadline)
		require.Equal(t, job.RunSucceeded, u.call("periodic", name).ok(t).Entries[0].LastOutcome.Outcome)

		entry = u.schedule(name, newJob{}, schedule{Cron: "0 2 1 1 *", TimeZone: "Asia/Tokyo"}).ok(t).Entries[0]
		require.Equal(t, "12-31 17:00", entry.Next.UTC().Format("01-02 15:04"))
		require.Empty(t, u.result(u.call("runPeriodic", name).ok(t).ID).ok(t).Base64)

		u.schedule("other", newJob{}, schedule{Every: 7200}).ok(t)
		require.Equal(t, []string{name, "other"}, u.call("listPeriodic", "").ok(t).names())
		require.Equal(t, []string{name}, u.call("listPeriodic", "digest:").ok(t).names())
		u.spoil(loseAnswer, pass)
		u.call("unschedule", name).ok(t)
		u.call("periodic", name).refused(t, 404, "")
		u.call("runPeriodic", name).refused(t, 404, "")
	}},
	{"an invalid periodic entry is refused", func(t *testing.T, u *user) {
		hourly := schedule{Every: 3600}
		for _, j := range []newJob{{ID: "a"}, {RunAt: tomorrow()}, {UniqueKey: "a"}, {StartBy: tomorrow()}, {Deadline: tomorrow()}} {
			require.Regexp(t, "periodic entry .*; wanted", u.schedule("a", j, hourly).fails(t, "other", "").Message)
		}
		for _, s := range []schedule{{}, {Cron: "@daily", Every: 3600}} {
			u.schedule("a", newJob{}, s).fails(t, "other", "exactly one of")
		}
		for _, name := range []string{"", "..", "a/run", "a b", strings.Repeat("a", 101)} {
			u.schedule(name, newJob{}, hourly).fails(t, "other", "wanted "+job.WantedPeriodicName)
			for _, method := range []string{"periodic", "unschedule", "runPeriodic"} {
				u.call(method, name).fails(t, "other", "wanted "+job.WantedPeriodicName)
			}
		}
		require.Empty(t, u.seen())
		for _, s := range []schedule{{Cron: "nightly"}, {Cron: "@daily", TimeZone: "Mars"}, {Every: 0.5}, {Every: 60, TimeZone: "Asia/Tokyo"}} {
			u.schedule("a", newJob{}, s).refused(t, 400, "")
		}
	}},
	{"the entries of a manifest are listed in pages, and cannot be changed", func(t *testing.T, u *user) {
		var names, entries []string
		for i := range job.MaxLimit + 5 {
			names = append(names, fmt.Sprintf("fixed-%04d", i))
			entries = append(entries, fmt.Sprintf(`{"name":%q,"every":"24h"}`, names[i]))
		}
		u.connect(newRig(t, map[string]string{podenv.PeriodicFile: writeFile(t, t.TempDir(), "periodic", "["+strings.Join(entries, ",")+"]")}))
		require.Equal(t, names, u.call("listPeriodic", "").ok(t).names())
		for _, o := range []outcome{u.schedule(names[0], newJob{}, schedule{Every: 60}), u.call("unschedule", names[0])} {
			require.False(t, o.refused(t, 409, "").IDTaken)
			require.Empty(t, o.Comparison)
		}
	}},
}
