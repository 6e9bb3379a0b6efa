package producer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

const runAt, deadlineHeader = "Workpull-Run-At", "Workpull-Deadline"

func TestScheduledJobsNeedNoRoomInTheBacklog(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "1", podenv.RetryInterval: "1m"})
	for range 2 {
		require.NotContains(t, r.batch(t, strings.Repeat(`{"text":"x","runAt":"24h"}`+"\n", 10_000)).statuses(), 429)
	}
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=now", "x").code)
	require.Equal(t, 429, r.call(t, "POST", "/v1/jobs", "x", runAt, "2020-01-01T00:00:00Z").code, "a past time is now")
	require.Equal(t, "scheduled", r.call(t, "POST", "/v1/jobs", "x", runAt, "24h").fields(t)["state"])
	require.Equal(t, []int{429, 202}, r.batch(t, `{"text":"x"}`+"\n"+`{"id":"soon","text":"x","runAt":"1s"}`).statuses())

	spawnScripted(t, p, func(d *workpull.Delivery) (proto.Message, error) { return workpull.NewConfirmed(d) })
	r.until(t, "two jobs have run", func(s Status) bool { return s.Confirmed == 2 && s.Scheduled == 20_001 })
	require.False(t, r.job(t, "soon").Confirmed.Before(r.job(t, "soon").RunAt))
	_, metrics := r.get(t, "/metrics")
	require.Contains(t, metrics, "workpull_jobs_scheduled 20001\n")
}

func TestOptionsAndARedriveOfAScheduledJobOutliveARestart(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	_, r, admin := withAdmin(t, set)
	require.Equal(t, []int{202, 202, 202, 202, 202}, r.batch(t, `{"id":"later","text":"x","runAt":"24h","deadline":"48h","maxAttempts":7,"priority":"low"}
		{"id":"canceled","text":"x","runAt":"24h"}
		{"id":"low","text":"x","priority":"low","maxAttempts":1}
		{"id":"redriven","text":"x","runAt":"24h","maxAttempts":"1"}
		{"id":"high","text":"x","priority":" HIGH ","maxAttempts":1}`).statuses())
	r.dropsByCancel(t, "canceled")
	require.Equal(t, 1, decoded[job.Changes](t, admin, "POST", "/v1/redrive?state=scheduled&prefix=re").Changed)
	later := r.job(t, "later")
	require.Equal(t, job.Options{RunAt: later.Due, Deadline: later.Due.Add(24 * time.Hour), MaxAttempts: 7, Priority: job.Low}, later.Options)
	require.NoError(t, r.stop())

	p, r, admin := withAdmin(t, set)
	require.Equal(t, []string{"later"}, listed(t, admin, "state=scheduled"))
	require.Equal(t, later.Options, r.job(t, "later").Options)
	started := make(chan string, 100)
	spawnScripted(t, p, func(d *workpull.Delivery) (proto.Message, error) {
		started <- d.MessageID()
		return workpull.NewRejected(d, "no")
	})
	for _, id := range []string{"high", "redriven", "low"} {
		require.Equal(t, id, await.Value(t, "a job starts", started))
		r.becomes(t, id, Dead)
	}
}

func TestANewRunAtTimeOutlivesARestart(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	_, r, _ := withAdmin(t, set)
	move := func(id, to string) int { return r.call(t, "POST", "/v1/jobs/"+id+"/reschedule", "", runAt, to).code }
	require.Equal(t, []int{202, 202, 202, 202, 202}, r.batch(t, `{"id":"later","text":"x","runAt":"1h"}
		{"id":"sooner","text":"x","runAt":"24h","deadline":"48h"}
		{"id":"now","text":"x","runAt":"24h"}
		{"id":"redriven","text":"x","runAt":"24h"}
		{"id":"waits","text":"x"}`).statuses())
	const past = "2020-01-01T00:00:00Z"
	require.Equal(t, []int{200, 200, 200, 200, 200}, []int{move("later", "2400h"), move("sooner", "2h"), move("now", past), move("now", past), move("redriven", "3h")})
	require.Equal(t, []int{409, 409, 409, 404, 400}, []int{move("sooner", "49h"), move("waits", "1h"), move("now", "1h"), move("none", "1h"), move("later", "9000h")})
	require.Contains(t, r.call(t, "POST", "/v1/jobs/later/reschedule", "").problem(t).Error, "Workpull-Run-At is missing")
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs/redriven/redrive", "").code)
	later := r.job(t, "later")
	require.Greater(t, time.Until(later.Due), 2000*time.Hour)

	for _, to := range []string{"30h", "4h"} { // a loaded job keeps its time in another field
		require.NoError(t, r.stop())
		var admin *running
		_, r, admin = withAdmin(t, set)
		require.Equal(t, []string{"later", "sooner"}, listed(t, admin, "state=scheduled"))
		require.Equal(t, []string{"now", "redriven", "waits"}, listed(t, admin, "state=waiting"))
		require.Equal(t, later.Options, r.job(t, "later").Options)
		require.Equal(t, 200, move("later", to))
		require.NotEqual(t, later.Due, r.job(t, "later").Due)
		later = r.job(t, "later")
	}
}

func TestJobIsDroppedAtItsDeadline(t *testing.T) {
	t.Parallel()
	_, r := ready(t, embedded(t))
	for id := 0; ; id++ { // on a busy machine, the deadline can pass before it is checked
		path := fmt.Sprint("/v1/jobs?wait=5m&id=", id)
		if a := r.call(t, "POST", path, "x", deadlineHeader, "200ms"); a.code != 400 {
			require.Equal(t, 409, a.code)
			require.Contains(t, a.problem(t).Error, "was dropped at its deadline")
			require.Equal(t, "expired", a.fields(t)["detail"])
			break
		}
	}
	r.until(t, "the job is counted", func(s Status) bool { return s.Expired == 1 && s.Canceled+uint64(s.Dead) == 0 })
	_, metrics := r.get(t, "/metrics")
	require.Contains(t, metrics, "workpull_jobs_expired_total 1\n")
}

func TestDeadlineThatLeavesNoTimeIsRefusedUnlessTheIDIsKnown(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	const past = "2020-01-01T00:00:00Z"
	require.Contains(t, r.call(t, "POST", "/v1/jobs?id=new", "x", deadlineHeader, past).problem(t).Error, "the deadline "+past+" has passed: it is now 20")
	require.Contains(t, r.call(t, "POST", "/v1/jobs", "x", runAt, "1h", deadlineHeader, "1h").problem(t).Error, "is not after the run-at time")
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=known", "x").code)
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=known", "x", deadlineHeader, past).code)
	require.Equal(t, []int{400, 202, 400, 202}, r.batch(t, `{"id":"new","text":"x","deadline":"-1s"}
		{"id":"known","text":"x","deadline":"-1s"}
		{"text":"x","runAt":"2h","deadline":"1h"}
		{"text":"x","deadline":null}`).statuses())
}
