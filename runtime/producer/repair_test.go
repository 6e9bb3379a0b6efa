package producer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// scripted is a worker that answers each job with the result of a function, or not at all.
type scripted struct {
	handler
	answer func(*workpull.Delivery) (proto.Message, error)
}

func (s *scripted) Receive(ctx *actor.ReceiveContext) {
	if d, ok := ctx.Message().(*workpull.Delivery); ok {
		if m, err := s.answer(d); err == nil {
			ctx.Tell(ctx.Sender(), m)
		}
	}
}

func spawnScripted(t *testing.T, p *process, answer func(*workpull.Delivery) (proto.Message, error)) {
	t.Helper()
	_, err := workpull.Spawn(t.Context(), p.node.System, "scripted", &scripted{answer: answer}, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
}

// decoded returns the answer to a request that must succeed.
func decoded[T any](t *testing.T, r *running, method, path string) (answer T) {
	t.Helper()
	a := r.call(t, method, path, "")
	require.Equal(t, 200, a.code, a.body)
	require.NoError(t, json.Unmarshal([]byte(a.body), &answer))
	return answer
}

// listed returns the ids on all pages of a list.
func listed(t *testing.T, admin *running, query string) (ids []string) {
	t.Helper()
	for after := ""; ; {
		page := decoded[job.Page](t, admin, "GET", "/v1/jobs?"+query+"&after="+after)
		for _, j := range page.Jobs {
			ids = append(ids, j.ID)
		}
		if after = page.Next; after == "" {
			return ids
		}
	}
}

func TestTheDeadJobsOfOneReasonRunAgainAfterARestart(t *testing.T) {
	t.Parallel()
	const jobs = 2000
	set := embedded(t)
	p, first, _ := withAdmin(t, set)
	spawnScripted(t, p, func(d *workpull.Delivery) (proto.Message, error) {
		if strings.HasSuffix(d.MessageID(), "7") {
			return workpull.NewDead(d, "422: no recipient in "+d.MessageID())
		}
		return workpull.NewDead(d, fmt.Sprintf("500: smtp: dial 10.0.0.7:%d: refused", 30_000+d.Sequence()))
	})
	require.Equal(t, 200, first.batch(t, jobLines(1, jobs)).code)
	first.until(t, "all jobs are dead", func(s Status) bool { return s.Dead == jobs })
	require.Equal(t, 202, first.call(t, "POST", "/v1/jobs?id=last7", "x").code)
	first.becomes(t, "last7", Dead)
	require.Equal(t, 200, first.call(t, "POST", "/v1/jobs/last7/drop", "").code, "the queue stores changes in order")
	require.NoError(t, first.stop())

	p, second, admin := withAdmin(t, set)
	reasons := decoded[job.Reasons](t, admin, "GET", "/v1/reasons").Reasons
	require.Len(t, reasons, 2)
	require.Equal(t, []any{"500: smtp: dial *: refused", 1800, "422: no recipient in *", 200}, []any{reasons[0].Pattern, reasons[0].Count, reasons[1].Pattern, reasons[1].Count})
	require.Equal(t, "422: no recipient in "+reasons[1].ID, reasons[1].Reason)
	smtp, others := listed(t, admin, "reason=smtp&limit=700"), listed(t, admin, "pattern="+url.QueryEscape(reasons[1].Pattern))
	require.Len(t, smtp, 1800)
	require.Equal(t, []string{"job-7", "job-17"}, others[:2])
	body := admin.call(t, "GET", "/v1/jobs/job-1997/body", "")
	require.Equal(t, 200, body.code, "the queue has the body")

	changes := decoded[job.Changes](t, admin, "POST", "/v1/redrive?reason=smtp")
	require.Equal(t, job.MaxLimit, changes.Changed)
	require.Equal(t, job.Changes{Changed: 800}, decoded[job.Changes](t, admin, "POST", "/v1/redrive?reason=smtp&after="+changes.Next))
	worker := spawnRecorder(t, p, second)
	second.until(t, "the redriven jobs are done", func(s Status) bool { return s.Confirmed == 1800 })
	require.ElementsMatch(t, smtp, worker.ran())
	require.Equal(t, others, listed(t, admin, ""))

	require.Equal(t, job.Changes{Changed: 200}, decoded[job.Changes](t, admin, "POST", "/v1/cancel?state=dead"))
	require.Zero(t, second.status(t).Dead)
	require.Equal(t, Dropped, second.job(t, "job-7").State)

	require.ElementsMatch(t, smtp, listed(t, admin, "state=confirmed&limit=700"))
	require.ElementsMatch(t, append(others, "last7"), listed(t, admin, "state=dropped&limit=150"))
	require.Equal(t, 200, second.call(t, "POST", "/v1/jobs?id=latest&wait=50s", "x").code)
	require.Equal(t, []job.Info{second.job(t, "latest")}, decoded[job.Page](t, admin, "GET", "/v1/jobs?state=confirmed&limit=1").Jobs)
	next := decoded[job.Page](t, admin, "GET", "/v1/jobs?state=confirmed&limit=1").Next
	for _, query := range []string{"dropped&after=" + next, "confirmed&after=x" + next, "confirmed&reason=smtp", "dropped&until=2027-01-01T00:00:00Z"} {
		require.Equal(t, 400, admin.call(t, "GET", "/v1/jobs?state="+query, "").code, query)
	}
}

func TestAJobShowsItsTimesAndFailures(t *testing.T) {
	t.Parallel()
	began := time.Now()
	p, r, admin := withAdmin(t, map[string]string{podenv.Backoff: "1h", podenv.BackoffMax: "1h"})
	spawnScripted(t, p, func(d *workpull.Delivery) (proto.Message, error) {
		switch d.MessageID() {
		case "snoozes":
			return workpull.NewSnoozed(d, 17*time.Hour)
		case "fails":
			return workpull.NewRejected(d, fmt.Sprint("failure ", d.Attempt()))
		}
		return nil, errors.New("it runs")
	})
	for _, id := range []string{"snoozes", "fails"} {
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id="+id, "x").code)
		r.becomes(t, id, Delayed)
	}
	snoozed := r.job(t, "snoozes")
	require.Equal(t, job.Snoozed, snoozed.Detail)
	require.WithinRange(t, snoozed.Due, began.Add(17*time.Hour), time.Now().Add(17*time.Hour))

	for range 6 {
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs/fails/redrive", "").code, "it runs now, and keeps its attempts")
		r.becomes(t, "fails", Delayed)
	}
	failed := r.job(t, "fails")
	require.Equal(t, []any{job.Backoff, 8, "failure 7"}, []any{failed.Detail, failed.Attempt, failed.Reason})
	require.Len(t, failed.Failures, job.MaxFailures)
	require.Equal(t, "failure 3", failed.Failures[0].Reason)
	require.WithinRange(t, failed.Failures[0].Time, failed.Accepted, failed.Failures[1].Time)

	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=runs", "x").code)
	r.becomes(t, "runs", Running)
	require.WithinRange(t, r.job(t, "runs").Started, began, time.Now())
	require.Equal(t, []job.Info{snoozed, failed, r.job(t, "runs")}, decoded[job.Page](t, admin, "GET", "/v1/jobs").Jobs)

	require.Zero(t, decoded[job.Changes](t, admin, "POST", "/v1/cancel?reason=failure").Changed, "/v1/reasons does not count it either")
	require.Zero(t, decoded[job.Changes](t, admin, "POST", "/v1/redrive?prefix=s").Changed, "only dead jobs, unless the state is named")
	require.Equal(t, 1, decoded[job.Changes](t, admin, "POST", "/v1/redrive?prefix=s&state=delayed").Changed)
	require.Equal(t, []string{"snoozes"}, listed(t, admin, "state=waiting"))
	require.Equal(t, 1, decoded[job.Changes](t, admin, "POST", "/v1/cancel?state=running").Changed)
	require.True(t, r.job(t, "runs").Canceling)
	require.Zero(t, decoded[job.Changes](t, admin, "POST", "/v1/cancel?state=running").Changed, "a job counts once")
}

func TestABadSelectionChangesNothing(t *testing.T) {
	t.Parallel()
	_, r, admin := withAdmin(t, map[string]string{})
	require.Equal(t, 200, r.batch(t, jobLines(1, 3)).code)
	next := decoded[job.Page](t, admin, "GET", "/v1/jobs?state=waiting&limit=1").Next
	for path, problem := range map[string]string{
		"/v1/cancel":                               "selects no jobs",
		"/v1/cancel?limit=5":                       "selects no jobs",
		"/v1/redrive?after=":                       "selects no jobs",
		"/v1/cancel?state=waiting&prefix=":         "prefix is empty",
		"/v1/cancel?reason=%20":                    "reason is empty",
		"/v1/cancel?state=waiting&prefx=a":         `"prefx" is unknown`,
		"/v1/cancel?state=waiting&id=job-1":        `"id" is unknown`,
		"/v1/cancel?state=waiting&state=dead":      "appears 2 times",
		"/v1/cancel?state=waiting&prefix=50%":      "malformed",
		"/v1/cancel?state=waiting&prefix=a;b":      "malformed",
		"/v1/cancel?prefix=%ff":                    "not UTF-8",
		"/v1/cancel?state=Waiting":                 `"Waiting" is unknown`,
		"/v1/cancel?state=confirmed":               "a confirmed job cannot be changed",
		"/v1/cancel?state=waiting&reason=smtp":     "a waiting job has no reason",
		"/v1/redrive?state=waiting":                `the state is "waiting"`,
		"/v1/cancel?state=waiting&until=yesterday": `until is "yesterday"`,
		"/v1/cancel?state=waiting&limit=0":         `the limit is "0"`,
		"/v1/cancel?state=waiting&limit=1001":      "the limit is 1001",
		"/v1/cancel?state=waiting&after=job-1":     `after is "job-1"`,
		"/v1/cancel?prefix=job&after=" + next:      "another selection",
		"/v1/cancel?state=waiting&after=" + next:   "has a body",
	} {
		body := map[bool]string{true: "prefix=a"}[problem == "has a body"]
		a := admin.call(t, "POST", path, body)
		require.Equal(t, 400, a.code, path)
		require.Contains(t, a.problem(t).Error, problem, path)
	}
	require.Contains(t, admin.call(t, "POST", "/v1/cancel?prefix=job-*", "").body, "* is no wildcard")
	require.Equal(t, []string{"job-1", "job-2", "job-3"}, listed(t, admin, "limit=1"))
}

// halfDeaf is a controller that does not answer the cancellation of one job.
type halfDeaf struct{ jobs.Controller }

func (s halfDeaf) CancelAll(ctx context.Context, selected []workpull.SelectedJob) (int, error) {
	changed, err := s.Controller.CancelAll(ctx, slices.DeleteFunc(slices.Clone(selected), func(j workpull.SelectedJob) bool { return j.ID == "job-2" }))
	return changed, cmp.Or(err, context.DeadlineExceeded)
}

func TestAChangeThatFailsInPartSaysHowFarItCame(t *testing.T) {
	t.Parallel()
	p, r, admin := withAdmin(t, map[string]string{})
	require.Equal(t, 200, r.batch(t, jobLines(1, 4)).code)
	useController(p, halfDeaf{p.endpoint})
	a := admin.call(t, "POST", "/v1/cancel?state=waiting&limit=3", "")
	require.Equal(t, 503, a.code)
	require.Contains(t, a.problem(t).Error, "2 of 3 jobs are canceled")
	require.EqualValues(t, 2, a.fields(t)["changed"])
	require.NotContains(t, a.fields(t), "next", "the next request must not pass the job")
	require.Equal(t, []string{"job-2", "job-4"}, listed(t, admin, ""))
}

// stalled is a queue that holds back the two writes of a cancellation, each until its channel is closed.
type stalled struct {
	durable
	save, remove chan struct{}
	removing     *atomic.Bool
}

func (q *stalled) SaveProgress(ctx context.Context, epoch workpull.QueueEpoch, progress []workpull.JobProgress) error {
	<-q.save
	return q.durable.SaveProgress(ctx, epoch, progress)
}

func (q *stalled) Commit(ctx context.Context, epoch workpull.QueueEpoch, batch workpull.WorkBatch) ([]workpull.StoreResult, error) {
	if len(batch.Confirms()) > 0 {
		q.removing.Store(true)
		<-q.remove
	}
	return q.durable.Commit(ctx, epoch, batch)
}

func TestARepeatedChangeWaitsForWhatTheFirstHasNotStored(t *testing.T) {
	set := embedded(t)
	set[podenv.AdminPort] = free(t)
	p, r := patient(t, set)
	save, remove := make(chan struct{}), make(chan struct{})
	var removing atomic.Bool
	p.newQueue = func() durable { return &stalled{p.openQueue(), save, remove, &removing} }
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	admin := &running{base: "http://localhost:" + set[podenv.AdminPort]}
	admin.answers(t, 200, "POST", "/v1/cancel?prefix=job", "")
	require.Equal(t, 200, r.batch(t, jobLines(1, 1)).code)

	first, giveUp := context.WithCancel(t.Context())
	go func() { _, _ = p.endpoint.Cancel(first, "job-1") }()
	await.True(t, "the job is canceled", func() bool { return r.job(t, "job-1").Canceling })
	giveUp()
	p.jobs.Timeouts.Accept = 20 * time.Millisecond
	repeat := func() int { return admin.call(t, "POST", "/v1/cancel?prefix=job", "").code }
	assert.Equal(t, 503, repeat(), "the cancellation is not saved")
	close(save)
	await.True(t, "the removal begins", removing.Load)
	assert.Equal(t, 503, repeat(), "the job is not removed")
	close(remove)
	p.jobs.Timeouts.Accept = await.Patience
	require.Equal(t, 200, repeat())
	require.Equal(t, Dropped, r.job(t, "job-1").State)
}
