package core

import (
	"strconv"
	"testing"
	"time"
)

func TestARetryWaitsForABusyPodOnlyForTheLongestBackoff(t *testing.T) {
	for attempts, want := range map[int]time.Duration{3: time.Minute, 2: 10 * time.Minute} {
		cfg := stock
		cfg.MaxAttempts = attempts
		w := newRig(t, cfg, 2, 1)
		var starts []time.Duration
		w.handler = func(_, job int) (time.Duration, bool) {
			if job == 0 {
				return 10 * time.Minute, false
			}
			starts = append(starts, w.now)
			return time.Millisecond, len(starts) == 1
		}
		w.submitMany(2, time.Second)
		w.play(11 * time.Minute)
		w.want(2, 0)
		if got := (starts[1] - starts[0]).Round(10 * time.Second); got != want {
			t.Errorf("with %d attempts the retry started after %v, wanted %v", attempts, got, want)
		}
	}
}

// Job 1 has one attempt left, and waits for the pod that runs job 0. Job 2 is behind it in the list.
func TestALastAttemptDoesNotBlockOtherRetries(t *testing.T) {
	cfg := stock
	cfg.MaxAttempts = 3
	w := newRig(t, cfg, 2, 1)
	failures := map[int]int{1: 2, 2: 1}
	w.handler = func(_, job int) (time.Duration, bool) {
		if job == 0 {
			return time.Hour, false
		}
		failures[job]--
		return time.Millisecond, failures[job] >= 0
	}
	w.submitMany(2, time.Second)
	w.submit(90*time.Second, 2)
	w.play(5 * time.Minute)
	if s, _ := w.p.Explain("1"); w.want(1, 0).Waiting != 1 || s.Attempt != 3 {
		t.Errorf("job 1 is %+v", s)
	}
}

func TestAMendedPodTakesRetriesThatTheOthersCannot(t *testing.T) {
	w := newRig(t, stock, 2, 1)
	w.handler = func(pod, job int) (time.Duration, bool) {
		if pod == 1 {
			return time.Hour, false
		}
		return time.Millisecond, w.now < 10*time.Second
	}
	w.submitMany(3*manyRetries, 0)
	w.play(50 * time.Second)
	if s := w.p.Snapshot(w.now); s.Rejected != 3*manyRetries-1 {
		t.Errorf("%d jobs were rejected, wanted each once", s.Rejected)
	}
	w.play(20 * time.Second)
	if s := w.p.Snapshot(w.now); s.Waiting > manyRetries {
		t.Errorf("%d jobs wait", s.Waiting)
	}
	w.play(2 * time.Minute)
	w.want(3*manyRetries-1, 0)
}

func TestManyRetriesDoNotWaitForABusyPod(t *testing.T) {
	w := newRig(t, stock, 2, 1)
	ran := map[int]bool{}
	w.handler = func(_, job int) (time.Duration, bool) {
		if job == 0 {
			return time.Hour, false
		}
		first := !ran[job]
		ran[job] = true
		return time.Millisecond, first && job%2 == 1
	}
	w.submitMany(4*manyRetries, time.Millisecond)
	w.play(30 * time.Second)
	if s := w.p.Snapshot(w.now); s.Waiting != manyRetries-1 {
		t.Errorf("%d jobs wait, wanted %d", s.Waiting, manyRetries-1)
	}
}

func TestARetryPrefersAnIdleUnreadyPodToTheOneThatFailedIt(t *testing.T) {
	w := newRig(t, stock, 2, 1)
	w.handler = brokenBelow(1, time.Second)
	w.p.SetUnready(w.now, []string{"1"})
	w.submit(0, 0)
	w.play(5 * time.Second)
	w.want(1, 0)
}

func TestWaitingLastAttemptsDoNotStopOtherJobs(t *testing.T) {
	for _, ahead := range []int{0, 100_000} {
		w := newRig(t, ProducerConfig{Packed: true, MaxAttempts: 2, StoreAhead: ahead}, 2, 1)
		w.handler = func(_, job int) (time.Duration, bool) {
			if job == 0 {
				return time.Hour, false
			}
			return time.Millisecond, job%2 == 1
		}
		w.submitMany(1+4*manyRetries, 5*time.Millisecond)
		w.play(time.Minute)
		w.want(2*manyRetries, 0)
	}
}

// Job 0 keeps one pod busy. Jobs 1 and 2 are suspects, and job 1 fails at the other pod.
func TestASuspectThatWaitsForAnotherPodDoesNotBlockOtherSuspects(t *testing.T) {
	cfg := stock
	cfg.MaxAttempts = 2
	w := newRig(t, cfg, 2, 1)
	w.handler = func(_, job int) (time.Duration, bool) {
		if job == 0 {
			return time.Hour, false
		}
		return time.Second, job == 1
	}
	w.submit(0, 0)
	for job, at := range map[int]time.Duration{1: time.Second, 2: 10 * time.Second} {
		w.after(at, func() {
			w.p.cursor++
			j := &Job{ID: strconv.Itoa(job), StoreSequence: w.p.cursor, Attempt: 1, payload: &resident{}, solo: true}
			w.p.hold(j)
			w.p.enqueue(w.now, j)
		})
	}
	w.play(2 * time.Minute)
	w.want(1, 0)
}
