package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/job"
)

func TestHandledFailuresTripTheBreakerAndLeaveNoJob(t *testing.T) {
	cfg := stock
	cfg.Breaker.Jobs = 5
	for detail, failures := range map[job.Detail]int{job.Failed: 10, job.Canceled: 0} {
		w := newRig(t, cfg, 1, 1)
		w.handler, w.dooms, w.drops = brokenBelow(1, time.Millisecond), true, detail
		w.submitMany(10, time.Second)
		w.play(20 * time.Second)
		w.want(0, 0)
		s := w.p.Snapshot(w.now)
		require.Nil(t, w.p.Job("0"))
		require.EqualValues(t, failures, s.Rejected, detail)
		require.Equal(t, failures > 0, s.BreakerTripped, detail)
	}
}

func TestHandledFailuresCondemnAReleaseWithoutASecondRun(t *testing.T) {
	w, runs := newRig(t, stock, 2, 1), map[int]int{}
	w.compare()
	w.dooms, w.drops = true, job.Failed
	w.handler = func(pod, n int) (time.Duration, bool) {
		runs[n]++
		return time.Millisecond, pod == 0
	}
	w.submitMany(120, time.Second)
	worst := canary.Clear
	for range 150 {
		w.play(time.Second)
		worst = max(worst, w.compare().Stage)
	}
	require.Equal(t, canary.Bad, worst)
	require.Len(t, runs, 120)
	for n, count := range runs {
		require.Equal(t, 1, count, n)
	}
}

func TestOnlyOneRunOfAJobIsTheFirstToStart(t *testing.T) {
	w := newRig(t, stock, 2, 1)
	w.handler = func(int, int) (time.Duration, bool) { return time.Hour, false }
	w.submit(0, 0)
	w.play(2 * time.Second)
	j := w.p.Job("0")
	start := func(token uint64) Start { return w.p.MarkStart(w.now, "0", RunID{w.p.lastingEpoch(), token}) }
	first, old := j.token, j.binding.reg.Endpoint
	require.Equal(t, StartLost, start(first+1))
	require.Equal(t, []Start{StartFirst, StartFirst}, []Start{start(first), start(first)})

	w.frozen = func(pod int) bool { return w.c[pod].cfg.Endpoint == old }
	w.p.endBinding(w.now, j.binding, ReasonLease)
	require.Equal(t, StartLost, start(first))
	w.play(3 * time.Second)
	require.Equal(t, []Start{StartLost, StartAgain}, []Start{start(first), start(j.token)})

	w.p.keepCheckpoint(j, w.p.runOf(j.binding, j), "null")
	require.Equal(t, StartFirst, start(j.token), "a run has given the job back")
	w.p.Cancel(w.now, "0")
	require.Equal(t, StartLost, start(j.token))
}
