package producer

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

func TestABatchThatFillsARestoredBacklogGets429(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.MaxPending] = "1000"
	_, first := ready(t, set)
	require.Equal(t, 200, first.batch(t, jobLines(1, 9)).code)
	require.NoError(t, first.stop())

	_, second := ready(t, set)
	b := second.batch(t, jobLines(10, 1009))
	require.Equal(t, 429, b.code)
	require.Equal(t, append(slices.Repeat([]int{202}, 991), slices.Repeat([]int{429}, 9)...), b.statuses())
	require.Equal(t, 429, second.call(t, "POST", "/v1/jobs", "x").code)
}

// The controller has asked for a second job before the first one returns from its worker.
func TestAJobGets429IfFailedJobsHaveFilledTheBacklog(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "1", podenv.Backoff: "30s", podenv.BackoffMax: "30s"})
	spawnHandler(t, p, &handler{reject: true})
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x").code)
	r.becomes(t, "a", Delayed)

	a := r.call(t, "POST", "/v1/jobs?id=b", "x")
	require.Equal(t, 429, a.code)
	require.Equal(t, "the backlog is at its limit of 1 jobs (maxPending)", a.problem(t).Error)
	require.Equal(t, 404, r.call(t, "GET", "/v1/jobs/b", "").code)

	require.Equal(t, 200, r.call(t, "POST", "/v1/jobs/a/cancel", "").code)
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=b", "x").code, "the room is there at once")
}

func TestAKnownIDNeedsNoRoomAfterARestart(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.MaxPending] = "1"
	_, first := ready(t, set)
	require.Equal(t, 202, first.call(t, "POST", "/v1/jobs?id=dropped", "x").code)
	require.Equal(t, 200, first.call(t, "POST", "/v1/jobs/dropped/cancel", "").code)
	require.Equal(t, 202, first.call(t, "POST", "/v1/jobs?id=job-2", `{"n":2}`).code)
	require.NoError(t, first.stop())

	_, second := ready(t, set)
	second.resubmits(t, "job-2", `{"n":2}`, "202 known same")
	second.resubmits(t, "dropped", "x", "409 known same")
	require.Equal(t, []int{429, 202, 429}, second.batch(t, jobLines(1, 3)).statuses())
	require.Equal(t, 200, second.call(t, "POST", "/v1/jobs/job-2/cancel", "").code)
	require.Contains(t, second.call(t, "POST", "/v1/jobs?id=dropped", "x").fields(t), "confirmed", "the time of the drop")
}

// slowInspection is a controller whose inspections time out.
type slowInspection struct {
	jobs.Controller
	calls atomic.Int64
}

func (s *slowInspection) Inspect(context.Context) (workpull.Snapshot, error) {
	s.calls.Add(1)
	return workpull.Snapshot{}, context.DeadlineExceeded
}

func TestABatchWaitsForRoomIfItsWorkersCannotBeCounted(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "1"})
	require.Equal(t, 200, r.batch(t, jobLines(1, 1)).code)
	slow := &slowInspection{Controller: p.endpoint}
	useController(p, slow)
	file := jobLines(2, 2)
	connection := r.beginBatch(t, len(file), file)
	await.True(t, "the batch asks for the workers", func() bool { return slow.calls.Load() > 0 })
	spawnHandler(t, p, &handler{})
	require.Equal(t, []int{202}, endBatch(t, connection, "").statuses())
}

func TestALineWithoutRoomIsNoJobWhileItsUploadGoesOn(t *testing.T) {
	t.Parallel()
	_, r := ready(t, map[string]string{podenv.MaxPending: "1"})
	connection := r.beginBatch(t, len(jobLines(1, 3)), jobLines(1, 2))
	r.until(t, "the backlog is full", func(s Status) bool { return s.Waiting == 1 })
	require.Equal(t, 404, r.call(t, "GET", "/v1/jobs/job-2", "").code)
	require.Equal(t, []int{202, 429, 429}, endBatch(t, connection, jobLines(3, 3)).statuses())
}

func TestBatchesThatShareTheRoomKeepTheirOrder(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "3"})
	worker := spawnRecorder(t, p, r)
	first, second := jobLines(1000, 1399), jobLines(2000, 2399)
	for _, connection := range []net.Conn{r.beginBatch(t, len(first), first), r.beginBatch(t, len(second), second)} {
		require.Equal(t, intake.BatchTotals{Accepted: 400}, endBatch(t, connection, "").totals)
	}
	r.until(t, "all jobs are done", func(s Status) bool { return s.Confirmed == 800 })
	for _, other := range []string{"job-1", "job-2"} {
		ran := slices.DeleteFunc(worker.ran(), func(id string) bool { return strings.HasPrefix(id, other) })
		require.Len(t, ran, 400)
		require.IsIncreasing(t, ran)
	}
}
