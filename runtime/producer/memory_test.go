package producer

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
)

func TestAMemoryQueueRefusesAtItsShareOfTheLimit(t *testing.T) {
	t.Parallel()
	r, body := start(t, map[string]string{podenv.MemoryLimit: strconv.Itoa(leastMemoryLimit)}), strings.Repeat("x", 1<<20)
	for n := range 16 {
		require.Equal(t, http.StatusAccepted, r.call(t, "POST", fmt.Sprint("/v1/jobs?id=", n), body).code)
	}
	for _, header := range [][]string{nil, {"Workpull-Group", "new"}, {"Workpull-Run-At", "1h"}} {
		a := r.call(t, "POST", "/v1/jobs", "x", header...)
		require.Equal(t, http.StatusTooManyRequests, a.code)
		require.Equal(t, "unfinished and dead jobs have used up their share of the producer's memory limit of 32 MiB", a.problem(t).Error)
	}
	require.Equal(t, http.StatusTooManyRequests, r.call(t, "POST", "/v1/batch", `{"id":"line","text":"x"}`).code)
	require.Equal(t, http.StatusAccepted, r.call(t, "POST", "/v1/jobs?id=3", body).code, "a known job needs no room")
	await.True(t, "a metric shows it", func() bool {
		_, metrics := r.get(t, podenv.MetricsPath)
		return strings.Contains(metrics, "\nworkpull_job_memory_ratio 1.0")
	})

	require.Equal(t, http.StatusOK, r.call(t, "POST", "/v1/jobs/3/cancel", "").code)
	r.answers(t, http.StatusAccepted, "POST", "/v1/jobs", body)
}

func TestTheMemoryLimitIsFoundOrSetInBytes(t *testing.T) {
	require.GreaterOrEqual(t, settings(t, nil).MemoryLimit, leastMemoryLimit)
	require.Equal(t, 4<<30, settings(t, map[string]string{podenv.MemoryLimit: "4294967296"}).MemoryLimit)
	for value, want := range map[string]string{"512": "a number of bytes of at least 32 MiB", "512Mi": "in digits only"} {
		require.ErrorContains(t, node.Parse(new(Settings), map[string]string{podenv.Producer: "jobs", podenv.MemoryLimit: value}), want)
	}
}

func TestAResultWaitsForMemoryAndItsJobRunsOnce(t *testing.T) {
	const size = leastMemoryLimit / 16 // it takes all room
	set := map[string]string{
		podenv.RemotingPort: free(t), podenv.LinkPort: free(t), podenv.MemoryLimit: strconv.Itoa(leastMemoryLimit),
		podenv.ResultRetention: "1h", podenv.MaxResultBytes: strconv.Itoa(size),
	}
	p, r := ready(t, set)
	sender, accepted := net.Pipe()
	go func() { _, _ = sender.Write(append(binary.BigEndian.AppendUint32(nil, size), make([]byte, size)...)) }()
	other, err := p.jobs.Arrivals.Wrap(accepted)
	require.NoError(t, err)
	_, err = io.CopyN(io.Discard, other, size)
	require.NoError(t, err)

	var runs atomic.Int32
	workerPod(t, set, "large", func(ctx context.Context, _ *worker.Job) error {
		runs.Add(1)
		worker.SetResult(ctx, make([]byte, size), "application/octet-stream")
		return nil
	})
	for _, id := range []string{"a", "b"} {
		r.answers(t, http.StatusAccepted, "POST", "/v1/jobs?id="+id, "x")
	}
	await.True(t, "a result waits, and its sender is known", func() bool {
		waiting := p.jobs.Arrivals.Waiting()
		return len(waiting) == 1 && strings.HasPrefix(waiting[0].Host, "127.0.0.1:") && waiting[0].Host != "127.0.0.1:"+set[podenv.RemotingPort]
	})
	require.Zero(t, r.status(t).Confirmed)

	require.NoError(t, other.Close())
	r.until(t, "both results arrive", func(s Status) bool { return s.Confirmed == 2 })
	require.EqualValues(t, 2, runs.Load())
}

func TestDeadJobsLeaveTheirFailuresToTheQueue(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		const jobs, attempts = 400, 3
		maps.Copy(set, map[string]string{
			podenv.RemotingPort: free(t), podenv.LinkPort: free(t), podenv.MemoryLimit: strconv.Itoa(leastMemoryLimit),
			podenv.MaxAttempts: strconv.Itoa(attempts), podenv.Backoff: "1ms", podenv.BackoffMax: "1ms", podenv.RetryInterval: "50ms",
		})
		p, r := ready(t, set)
		var file strings.Builder
		for n := range jobs {
			fmt.Fprintf(&file, `{"id":"%d","text":"x","group":"%d"}`+"\n", n, n%7)
		}
		r.batch(t, file.String())
		reason := func(id string, attempt int) string { return fmt.Sprint(strings.Repeat("x", 1000), id, "/", attempt) }
		stop := workerPod(t, set, "failing", func(_ context.Context, j *worker.Job) error { return errors.New(reason(j.ID, j.Attempt)) })
		// Each wait has a limit of its own, so the test also passes on a machine that is busy.
		for dead := 1; dead <= jobs; dead++ {
			r.until(t, fmt.Sprint(dead, " jobs are dead"), func(s Status) bool { return s.Dead >= dead })
		}
		stop()
		check := func() {
			page, err := p.jobs.List(t.Context(), job.Filter{State: job.Dead, Limit: jobs})
			require.NoError(t, err)
			require.Len(t, page.Jobs, jobs)
			for _, j := range page.Jobs {
				require.Len(t, j.Failures, attempts)
				for n, f := range j.Failures {
					require.Equal(t, reason(j.ID, n+1), f.Reason)
				}
			}
			s, err := p.jobs.Inspect(t.Context())
			require.NoError(t, err)
			require.Less(t, s.JobMemory, 0.125, "with all failures, it would be above 0.2")
			require.Contains(t, r.call(t, "POST", "/v1/jobs?id=399", "x", groupHeader, "0").problem(t).Error, reason("399", attempts))
		}
		check()
		require.NoError(t, r.stop())
		p, r = ready(t, set)
		check()
		require.NoError(t, p.jobs.Redrive(t.Context(), "399"))
		require.Empty(t, r.job(t, "399").Failures)
	})
}
