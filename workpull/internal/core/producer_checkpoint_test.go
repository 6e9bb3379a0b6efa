package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// save lets a worker report a checkpoint for the job that it runs.
func (w *rig) save(worker int, value string) {
	c := w.c[worker]
	require.Zero(w.t, c.Progress(w.now, c.running.session, c.running.binding, c.running.delivery.Sequence, Report{Checkpoint: value}))
	w.settleWorker(worker)
	w.play(2 * time.Second)
}

func TestARunThatHasLostItsJobCannotReplaceTheCheckpoint(t *testing.T) {
	w := newRig(t, stock, 2, 1)
	w.handler = func(int, int) (time.Duration, bool) { return time.Hour, false }
	w.submit(0, 0)
	w.play(2 * time.Second)
	old := 0
	if w.c[old].running == nil {
		old = 1
	}
	w.save(old, "1")
	require.Nil(t, w.p.Describe(w.p.Job("0")).Progress)

	b := w.p.Job("0").binding
	w.frozen = func(pod int) bool { return pod == old }
	w.p.endBinding(w.now, b, ReasonLease)
	w.play(3 * time.Second)
	require.Equal(t, "1", w.c[1-old].running.delivery.Checkpoint)
	w.save(1-old, "3")
	w.save(old, "2")
	require.Equal(t, "3", w.p.Job("0").Checkpoint())

	w.p.endBinding(w.now, w.p.Job("0").binding, ReasonLease)
	r := w.c[old].running
	w.c[old].Declined(w.now, w.c[old].cfg.Actor, r.session, r.binding, "0", Exception{Sequence: r.sequence, Kind: Rejected, Checkpoint: "2"})
	w.settleWorker(old)
	w.play(time.Millisecond)
	require.EqualValues(t, 2, w.p.Job("0").Attempt, "the late outcome counts")
	require.Equal(t, "3", w.p.Job("0").Checkpoint())
}

func TestAJobMovesOnlyFromAWorkerThatLeaves(t *testing.T) {
	w := newRig(t, stock, 1, 1)
	w.handler = func(int, int) (time.Duration, bool) { return time.Hour, false }
	w.submit(0, 0)
	movesAfter := func(d time.Duration) bool {
		w.settleProducer()
		w.play(d)
		return w.c[0].ShouldMove(w.now)
	}
	require.False(t, movesAfter(time.Second))
	w.p.RetirePods(w.now, []string{"0"})
	require.False(t, movesAfter(lastingRetirement+time.Second), "it has only just begun")
	require.True(t, movesAfter(MovesAfter))
	w.p.ReleasePods(w.now, []string{"0"})
	require.False(t, movesAfter(time.Second))
	w.p.RetirePods(w.now, []string{"0"})
	require.False(t, movesAfter(time.Second), "the operator may only ask whether the pod is idle")
	w.p.ReleasePods(w.now, []string{"0"})
	w.c[0].Pause(w.now)
	require.False(t, movesAfter(MovesAfter))
	w.c[0].Drain(w.now)
	require.True(t, movesAfter(0))
	w.frozen = func(int) bool { return true }
	require.False(t, movesAfter(time.Minute), "no producer would take the checkpoint")
}
