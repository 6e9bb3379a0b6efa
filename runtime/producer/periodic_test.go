package producer

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/job"
)

func (r *running) putEntry(t *testing.T, name, entry string) job.Periodic {
	t.Helper()
	return answerAs[job.Periodic](t, r.answers(t, 200, "PUT", "/v1/periodic/"+name, entry))
}

func (r *running) entries(t *testing.T) []job.Periodic {
	t.Helper()
	return answerAs[job.PeriodicPage](t, r.answers(t, 200, "GET", "/v1/periodic", "")).Entries
}

func (r *running) untilEntry(t *testing.T, name, what string, wanted func(job.Periodic) bool) (e job.Periodic) {
	t.Helper()
	await.Until(t, what, func() error {
		if e = answerAs[job.Periodic](t, r.call(t, "GET", "/v1/periodic/"+name, "")); !wanted(e) {
			return fmt.Errorf("the entry is %+v", e)
		}
		return nil
	})
	return e
}

func TestAnEntryMakesRunsThatDoNotOverlap(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r := ready(t, set)
		s := newBodyHandler()
		workerPod(t, set, "one", s.handle)
		workerPod(t, set, "two", s.handle)
		r.putEntry(t, "sync", `{"every":"1s","kind":"sync","text":"wait"}`)
		e := r.untilEntry(t, "sync", "runs are skipped", func(e job.Periodic) bool { return e.Skipped > 0 && e.Running != "" && e.Waiting != "" })
		require.Equal(t, []string{e.Running}, s.ran())
		require.Equal(t, "sync", r.job(t, e.Running).Kind)
		_, err := time.Parse("sync@"+time.RFC3339, e.Running)
		require.NoError(t, err)

		r.putEntry(t, "sync", `{"cron":"0 0 1 1 *","timeZone":"Asia/Tokyo","text":"die"}`)
		s.release <- nil
		s.release <- nil // the waiting run has the old body
		e = r.untilEntry(t, "sync", "both runs succeed", func(e job.Periodic) bool { return e.Running+e.Waiting == "" })
		require.True(t, e.LastOutcome.Outcome == job.RunSucceeded && !e.LastSuccess.IsZero() && e.FailingSince.IsZero(), e)

		id := answerAs[job.Submitted](t, r.answers(t, 202, "POST", "/v1/periodic/sync/run", "")).ID
		r.becomes(t, id, job.Dead)
		dead := r.entries(t)[0]
		require.Equal(t, job.RunOutcome{ID: id, Outcome: job.RunDead, Time: dead.LastOutcome.Time, Reason: "it died"}, dead.LastOutcome)
		require.True(t, dead.Next.Equal(e.Next) && !dead.FailingSince.IsZero(), dead)
		r.until(t, "the status counts the entry", func(s Status) bool { return s.Periodic == 1 && s.FailingPeriodic == 1 && s.Lost == 0 })
		_, metrics := r.get(t, "/metrics")
		require.Contains(t, metrics, `workpull_periodic_failing_seconds{lane="default",name="(clients)"}`)
		require.NotContains(t, metrics, `name="sync"`, "the metrics need no credentials")
	})
}

func TestRemovingAnEntryCancelsItsWaitingRun(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r := ready(t, set)
		r.putEntry(t, "tenant:7", `{"every":"24h"}`)
		id := answerAs[job.Submitted](t, r.answers(t, 202, "POST", "/v1/periodic/tenant:7/run", "")).ID
		require.Equal(t, job.Waiting, r.job(t, id).State)
		for range 2 {
			r.answers(t, 200, "DELETE", "/v1/periodic/tenant:7", "")
		}
		r.becomes(t, id, job.Dropped)
		require.Empty(t, r.entries(t))
		r.answers(t, 404, "POST", "/v1/periodic/tenant:7/run", "")
	})
}

func TestFailedRunsDoNotPileUpOrOutliveTheirEntry(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r := ready(t, set)
		s := newBodyHandler()
		workerPod(t, set, "one", s.handle)
		run := func(state job.State) string {
			id := answerAs[job.Submitted](t, r.answers(t, 202, "POST", "/v1/periodic/report/run", "")).ID
			r.becomes(t, id, state)
			return id
		}
		r.putEntry(t, "report", `{"every":"24h","text":"die"}`)
		first := run(job.Dead)
		for len(s.ran()) < 11 {
			run(job.Dead)
		}
		r.becomes(t, first, job.Dropped)
		require.Equal(t, 10, r.count(t, "state=dead").Dead)
		require.Equal(t, job.RunDead, r.entries(t)[0].LastOutcome.Outcome)

		r.putEntry(t, "report", `{"every":"24h","text":"wait"}`)
		last := run(job.Running)
		r.answers(t, 200, "DELETE", "/v1/periodic/report", "")
		s.release <- errors.New("it failed")
		r.becomes(t, last, job.Dropped)
	})
}

func TestEntriesOutlastARestartAndFollowTheManifest(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		folder := t.TempDir()
		replace := func(entries string) string { return testkeys.Replace(t, folder, "periodic", []byte(entries)) }
		set[podenv.PeriodicFile] = replace(`[{"name":"digest","every":"24h","header":{"a":"1","b":"2"}},{"name":"old","every":"1h"}]`)
		_, r := ready(t, set)
		own := r.putEntry(t, "report", `{"every":"6h","json":{"full":true},"startBy":"30m","deadline":"1h"}`)
		r.answers(t, 409, "PUT", "/v1/periodic/digest", `{"every":"1h"}`)
		r.answers(t, 409, "DELETE", "/v1/periodic/digest", "")
		before := r.entries(t)
		require.NoError(t, r.stop())

		replace(`[{"name":"digest","every":"1 day"}]`)
		_, r = ready(t, set)
		after := r.entries(t)
		require.Regexp(t, `"1 day".* earlier form`, after[0].Fault)
		after[0].Fault, after[0].FailingSince = "", time.Time{}
		require.Equal(t, []job.Periodic{before[0], own}, after, "an invalid entry keeps its last form")
		r.logged(t, "invalid periodic entry")
		require.Equal(t, own, r.putEntry(t, "report", `{"every":"6h","json":{"full":false},"startBy":"30m","deadline":"1h"}`), "its next time stays")
		id := answerAs[job.Submitted](t, r.answers(t, 202, "POST", "/v1/periodic/report/run", "")).ID
		due, err := time.Parse("report@"+time.RFC3339, id)
		require.NoError(t, err)
		require.Equal(t, due.Add(30*time.Minute), r.job(t, id).StartBy)
		require.Equal(t, due.Add(time.Hour), r.job(t, id).Deadline)

		replace(`[{"name":"report","cron":"@daily"}]`)
		r.untilEntry(t, "report", "the manifest takes the name", func(e job.Periodic) bool { return e.Manifest })
		require.Len(t, r.entries(t), 1)
	})
}

func TestAnInvalidEntryOfTheManifestIsListedWithItsFault(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	_, r := ready(t, map[string]string{podenv.PeriodicFile: testkeys.Replace(t, folder, "periodic", []byte(`[
		{"name":"zone","cron":"@daily","timeZone":"Europe/Berlim"}, {"name":"good","cron":"0 9 * * 7\n","json":"a text"},
		{"name":"pasted","cron":"@daily","json":"{\"full\": true}\n"}, {"name":"key","cron":"@daily","json":[{"a":{"true":2}}]}]`))})
	entries := r.entries(t)
	require.Len(t, entries, 4)
	for i, want := range []string{"^good: $", `^key: .*named "true"`, "^pasted: .*holds JSON", "^zone: .*Europe/Berlim"} {
		require.Regexp(t, want, entries[i].Name+": "+entries[i].Fault)
	}
	r.until(t, "the status names a fault", func(s Status) bool {
		return s.Periodic == 4 && s.FailingPeriodic == 3 && s.PeriodicFault == "key: "+entries[1].Fault
	})
	require.Contains(t, r.answers(t, 409, "POST", "/v1/periodic/zone/run", "").body, "Europe/Berlim")
	r.answers(t, 409, "PUT", "/v1/periodic/zone", `{"every":"1h"}`)
	r.answers(t, 409, "DELETE", "/v1/periodic/zone", "")

	testkeys.Replace(t, folder, "periodic", []byte(`[{"name":"zone","cron":"@daily","timeZone":"Europe/Berlin"}]`))
	r.untilEntry(t, "zone", "the entry is corrected", func(e job.Periodic) bool { return e.Fault == "" && e.FailingSince.IsZero() && !e.Next.IsZero() })
	require.Len(t, r.entries(t), 1)

	require.Equal(t, job.Duration(24*time.Hour), r.putEntry(t, "daily", `{"every":"1d","deadline":"1d"}`).Every)
	require.Regexp(t, `"warnings":\[".*matches either`, r.answers(t, 200, "PUT", "/v1/periodic/monday", `{"cron":"0 9 1-7 * 1"}`).body)
}

func TestABadEntryIsRefusedWithItsCause(t *testing.T) {
	t.Parallel()
	_, r := ready(t, map[string]string{})
	for entry, want := range map[string]string{
		``:                                     "not one JSON object",
		`[]`:                                   "not one JSON object",
		`{"kind":"a"}`:                         "neither cron nor every",
		`{"every":"1w"}`:                       "6h or 7d",
		`{"cron":"*/90 * * * *"}`:              "use every",
		`{"cron":"0 */36 * * *"}`:              "use every",
		`{"cron":"0 0 */90 * *"}`:              "use every",
		`{"cron":"0 8 * * 8"}`:                 "0 to 7",
		`{"every":15}`:                         "is a number",
		`{"schedule":"@daily"}`:                "unknown field",
		`{"cron":"@daily","timeZone":"CET+1"}`: "IANA",
		`{"cron":"@daily","uniqueKey":"k"}`:    "have one already",
		`{"cron":"@daily","name":"other"}`:     "the path has",
		`{"cron":"@daily","lane":"mails"}`:     "does not exist",
		`{"cron":"@daily","cron":"@hourly"}`:   "appears twice",
		`{"cron":"@daily","deadline":"2030-01-01T00:00:00Z"}`: "a duration from the due time",
		`{"cron":"@daily","kind":"a","header":{"kind":"b"}}`:  "only one of them",
	} {
		require.Contains(t, r.answers(t, 400, "PUT", "/v1/periodic/sync", entry).body, want, entry)
	}
	r.answers(t, 400, "PUT", "/v1/periodic/a%20b", `{"every":"1h"}`)
	r.answers(t, 413, "PUT", "/v1/periodic/sync", `{"every":"1h","text":"`+strings.Repeat("x", job.MaxPeriodicBytes)+`"}`)
	require.Empty(t, r.entries(t))
}
