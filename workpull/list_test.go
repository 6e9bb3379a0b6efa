package workpull_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// waitingJobs returns a producer without workers that has accepted the jobs of jobNames.
func waitingJobs(t *testing.T, n int, options ...workpull.ProducerOption) *actor.PID {
	t.Helper()
	pid := spawnProducer(t, startSystem(t), newDispatcher(jobNames(n)...), append(options, workpull.WithReliableStoreAhead(n))...)
	awaitProducer(t, pid, "all jobs wait", func(s workpull.Snapshot) bool { return s.Waiting == n })
	return pid
}

// deadJobs returns a producer whose jobs have died of the reasons, in their order.
func deadJobs(t *testing.T, reasons ...string) *actor.PID {
	t.Helper()
	pid := waitingJobs(t, len(reasons), workpull.WithReliableRetryPolicy(1, time.Second))
	reasonOf := map[string]string{}
	for i, id := range jobNames(len(reasons)) {
		reasonOf[id] = reasons[i]
	}
	spawnWorker(t, pid.ActorSystem(), "w", &worker{handle: func(ctx *actor.ReceiveContext, d *workpull.Delivery) bool {
		ctx.Tell(ctx.Sender(), must(workpull.NewDead(d, reasonOf[d.MessageID()])))
		return false
	}})
	awaitProducer(t, pid, "all jobs are dead", func(s workpull.Snapshot) bool { return s.Dead == len(reasons) })
	return pid
}

func listIDs(t *testing.T, pid *actor.PID, filter job.Filter) (ids []string, next string) {
	t.Helper()
	page, err := workpull.List(t.Context(), pid, filter)
	require.NoError(t, err)
	for i := range page.Jobs {
		ids = append(ids, page.Jobs[i].ID)
	}
	return ids, page.Next
}

func TestAListRefusesABadFilter(t *testing.T) {
	pid := waitingJobs(t, 3)
	_, next := listIDs(t, pid, job.Filter{Limit: 1})
	for problem, filter := range map[string]job.Filter{
		"another selection":  {After: next, Prefix: "job"},
		`after is "garbage"`: {After: "garbage"},
		`after is "0`:        {After: "0" + next},
		`after is "1.3`:      {After: next + " "},
		"another producer":   {After: strings.Replace(next, ".3.", ".4.", 1)},
		"are not kept":       {State: job.Confirmed},
	} {
		_, err := workpull.List(t.Context(), pid, filter)
		require.ErrorAs(t, err, new(*job.FilterError), problem)
		require.ErrorContains(t, err, problem)
	}
}

func TestAListOutlivesARestartOnlyWithAQueue(t *testing.T) {
	options := durable(newQueue(t))
	pid := waitingJobs(t, 3, options...)
	_, next := listIDs(t, pid, job.Filter{Limit: 1})
	pid = again(t, pid, newDispatcher("new"), options...)
	awaitProducer(t, pid, "a new job waits", func(s workpull.Snapshot) bool { return s.Waiting == 4 })
	ids, next := listIDs(t, pid, job.Filter{After: next})
	require.Equal(t, []string{"job-1", "job-2"}, ids)
	require.Empty(t, next)

	pid = waitingJobs(t, 3)
	_, next = listIDs(t, pid, job.Filter{Limit: 1})
	pid = again(t, pid, newDispatcher(jobNames(3)...), workpull.WithReliableStoreAhead(3))
	awaitProducer(t, pid, "as many jobs wait", func(s workpull.Snapshot) bool { return s.Waiting == 3 })
	_, err := workpull.List(t.Context(), pid, job.Filter{After: next})
	require.ErrorContains(t, err, "jobs that are lost")
}

// Reasons are compared after the controller's turn, so the limit can cut a turn's jobs anywhere.
func TestPagesByReasonHaveEachJobOnce(t *testing.T) {
	pid := deadJobs(t, "smtp", "smtp", "disk", "smtp", "smtp", "disk", "smtp", "disk")
	for limit := 1; limit <= 6; limit++ {
		var all []string
		for filter := (job.Filter{Reason: "smtp", Limit: limit}); all == nil || filter.After != ""; {
			var ids []string
			ids, filter.After = listIDs(t, pid, filter)
			require.Len(t, ids, min(limit, 5-len(all)))
			require.NotEmpty(t, ids)
			all = append(all, ids...)
		}
		require.Equal(t, []string{"job-0", "job-1", "job-3", "job-4", "job-6"}, all, "limit %d", limit)
	}
}

func TestCountReasonsSumsUpTheRareOnes(t *testing.T) {
	pid := deadJobs(t, "disk", "port 25", "port 587", "dns", "disk", "port 465")
	got, err := workpull.CountReasons(t.Context(), pid, job.Filter{Limit: 2})
	require.NoError(t, err)
	for i := range got.Reasons {
		require.NotZero(t, got.Reasons[i].Last)
		got.Reasons[i].Last = time.Time{}
	}
	require.Equal(t, job.Reasons{Others: 1, Began: got.Began, Reasons: []job.Reason{
		{Pattern: "port *", Count: 3, Reason: "port 465", ID: "job-5"}, {Pattern: "disk", Count: 2, Reason: "disk", ID: "job-4"},
	}}, got)

	got, err = workpull.CountReasons(t.Context(), waitingJobs(t, 1), job.Filter{})
	require.NoError(t, err)
	require.Equal(t, job.Reasons{Reasons: []job.Reason{}, Began: got.Began}, got, "a waiting job has no reason")
}

func TestCountReasonsKeepsABoundedNumberOfPatterns(t *testing.T) {
	reasons := make([]string, workpull.MaxPatterns)
	for i := range reasons {
		reasons[i] = string(rune('一' + i)) // a letter
	}
	reasons = append(reasons, "late", "late", "late", reasons[7])
	got, err := workpull.CountReasons(t.Context(), deadJobs(t, reasons...), job.Filter{Limit: 1})
	require.NoError(t, err)
	require.Equal(t, reasons[7], got.Reasons[0].Pattern, "a pattern beyond the bound has no group")
	require.Equal(t, 2, got.Reasons[0].Count)
	require.Equal(t, len(reasons)-2, got.Others)
}
