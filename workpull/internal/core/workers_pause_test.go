package core

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"
)

// stock is the configuration of the stock producer.
var stock = ProducerConfig{Packed: true, MaxAttempts: 10, StoreAhead: 100_000}

// pauses notes the length of each pause, by pod, from now on.
func (w *rig) pauses() map[string][]time.Duration {
	seen := map[string][]time.Duration{}
	w.every(250*time.Millisecond, func() {
		for name, o := range w.p.workers.pods {
			if o.pauses > len(seen[name]) {
				seen[name] = append(seen[name], (o.until - w.now).Round(time.Second))
			}
		}
	})
	return seen
}

// submitMany submits jobs with a gap between them.
func (w *rig) submitMany(jobs int, gap time.Duration) {
	for i := range jobs {
		w.submit(time.Duration(i)*gap, i)
	}
}

func (w *rig) want(confirmed uint64, dead int) Snapshot {
	w.t.Helper()
	s := w.p.Snapshot(w.now)
	if s.Confirmed != confirmed || s.Dead != dead {
		w.t.Errorf("%d jobs are confirmed and %d dead, wanted %d and %d", s.Confirmed, s.Dead, confirmed, dead)
	}
	return s
}

// brokenBelow is a handler that fails at once in the first pods.
func brokenBelow(broken int, takes time.Duration) handler {
	return func(pod, _ int) (time.Duration, bool) {
		if pod < broken {
			return time.Millisecond, true
		}
		return takes, false
	}
}

func TestBrokenPodsMakeNoJobDead(t *testing.T) {
	for _, c := range []struct {
		name                          string
		broken, slots, attempts, jobs int
		takes, gap                    time.Duration
	}{
		{"a backlog", 1, 1, 10, 120, 15 * time.Second, 0},
		{"several slots", 1, 4, 10, 120, 15 * time.Second, 0},
		{"two attempts", 1, 1, 2, 120, 15 * time.Second, 0},
		{"jobs far longer than the wait for another pod", 1, 1, 3, 12, 5 * time.Minute, 0},
		{"one job and idle pods", 1, 1, 2, 1, time.Second, 0},
		{"a trickle", 1, 1, 2, 100, time.Second, 3 * time.Second},
		{"two broken pods", 2, 1, 3, 60, 15 * time.Second, 0},
	} {
		for _, packed := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, packed %v", c.name, packed), func(t *testing.T) {
				cfg := stock
				cfg.MaxAttempts, cfg.Packed = c.attempts, packed
				w := newRig(t, cfg, 4, c.slots)
				w.handler = brokenBelow(c.broken, c.takes)
				w.submitMany(c.jobs, c.gap)
				w.play(time.Duration(c.jobs)*max(c.takes/2, c.gap) + 2*time.Minute)
				if s := w.want(uint64(c.jobs), 0); s.Recalled > uint64(3*c.jobs) {
					t.Errorf("%d recalls for %d jobs", s.Recalled, c.jobs)
				}
			})
		}
	}
}

func TestWithOneAttemptAFailedJobIsDead(t *testing.T) {
	cfg := stock
	cfg.MaxAttempts = 1
	w := newRig(t, cfg, 2, 1)
	w.handler = brokenBelow(1, time.Second)
	w.submit(0, 0)
	w.play(time.Minute)
	w.want(0, 1)
}

func TestABrokenPodIsPausedForGrowingTimesUntilItConfirmsAJob(t *testing.T) {
	w := newRig(t, stock, 3, 2)
	w.handler = brokenBelow(1, 4*time.Second)
	pauses := w.pauses()
	w.submitMany(1500, time.Second)
	w.play(12 * time.Minute)
	want := []time.Duration{5, 10, 20, 40, 80, 160, 300, 300}
	for i := range want {
		want[i] *= time.Second
	}
	if len(pauses) != 1 || !slices.Equal(pauses["0"], want) {
		t.Fatalf("the pauses are %v, wanted %v for pod 0", pauses, want)
	}
	if o := w.p.Snapshot(w.now).Workers[0]; o.Pauses != len(want) || !o.PausedUntil.After(w.p.Origin.Add(w.now)) || o.Demand != 0 || o.Failed == 0 {
		t.Errorf("the paused worker is %+v", o)
	}

	w.handler = brokenBelow(0, 4*time.Second)
	w.play(15 * time.Minute)
	if o := w.want(1500, 0).Workers[0]; o.Pauses != 0 || o.Demand == 0 {
		t.Errorf("the mended worker is %+v", o)
	}
}

func TestAPodThatHasFailedAWholeBurstIsPausedOrCleared(t *testing.T) {
	for brokenFor, want := range map[time.Duration]int{time.Hour: 4, 2 * time.Second: 0} {
		w := newRig(t, stock, 4, 1)
		w.handler = func(pod, job int) (time.Duration, bool) {
			if w.now > brokenFor {
				return 3 * time.Second, false
			}
			return brokenBelow(1, 3*time.Second)(pod, job)
		}
		w.submitMany(60, 0)
		w.play(70 * time.Second)
		if s := w.want(60, 0); s.Workers[0].Pauses != want || s.Rejected > uint64(57+want) {
			t.Errorf("a pod that was broken for %v is %+v, wanted %d pauses", brokenFor, s.Workers[0], want)
		}
	}
}

func TestALongJobFromBeforeAPauseDoesNotClearItsPod(t *testing.T) {
	w := newRig(t, stock, 2, 2)
	w.handler = func(pod, job int) (time.Duration, bool) {
		if job == 0 {
			return 30 * time.Second, false
		}
		return brokenBelow(1, time.Second)(pod, job)
	}
	w.submitMany(100, 400*time.Millisecond)
	w.play(32 * time.Second)
	if o := w.p.Snapshot(w.now).Workers[0]; o.Pauses < 3 {
		t.Errorf("the broken worker is %+v", o)
	}
}

func TestABrokenPodDoesNotFailAWholeBacklog(t *testing.T) {
	w := newRig(t, stock, 2, 1)
	w.handler = func(pod, _ int) (time.Duration, bool) { return 100 * time.Millisecond, pod == 0 }
	w.submitMany(3000, 0)
	w.play(2 * time.Minute)
	if s := w.p.Snapshot(w.now); s.Rejected > 50 {
		t.Errorf("%d jobs were rejected", s.Rejected)
	}
}

func TestPodsThatFailAlikeAreNotPaused(t *testing.T) {
	var random *rand.Rand
	cases := map[string]func(now time.Duration, job int) bool{
		"an outage":     func(now time.Duration, _ int) bool { return now > 20*time.Second && now < time.Minute },
		"many outages":  func(now time.Duration, _ int) bool { return now/(7*time.Second)%2 == 0 },
		"some bad jobs": func(_ time.Duration, job int) bool { return job/30%4 == 0 },
	}
	for _, percent := range []int{10, 50, 90} {
		cases[strconv.Itoa(percent)+"% at random"] = func(time.Duration, int) bool { return random.IntN(100) < percent }
	}
	for name, fails := range cases {
		for _, gap := range []time.Duration{0, 500 * time.Millisecond} {
			t.Run(fmt.Sprintf("%s, a job every %v", name, gap), func(t *testing.T) {
				random = rand.New(rand.NewPCG(1, 0))
				w := newRig(t, stock, 5, 2)
				w.handler = func(pod, job int) (time.Duration, bool) {
					return time.Duration(1+pod) * 300 * time.Millisecond, fails(w.now, job)
				}
				pauses := w.pauses()
				w.submitMany(300, gap)
				w.play(10 * time.Minute)
				if s := w.p.Snapshot(w.now); len(pauses) > 0 || int(s.Confirmed)+s.Dead != 300 {
					t.Errorf("the pauses are %v; %d jobs are confirmed and %d dead", pauses, s.Confirmed, s.Dead)
				}
			})
		}
	}
}

// Eight jobs fail at pod 0 and then at pod 1. Pod 0 confirms them, so pod 1 has only its failures.
// It then gets a bad job, while pod 0 is full.
func TestABadJobAfterAnOutagePausesNoPod(t *testing.T) {
	w := newRig(t, stock, 2, 8)
	runs := map[int]int{}
	w.handler = func(_, job int) (time.Duration, bool) {
		if runs[job]++; job < 8 {
			return 100 * time.Millisecond, runs[job] < 3
		}
		return time.Second, job == 16
	}
	pauses := w.pauses()
	w.submitMany(8, 0)
	for job := 8; job <= 16; job++ {
		w.submit(30*time.Second, job)
	}
	w.play(6 * time.Minute)
	if w.want(16, 1); len(pauses) > 0 {
		t.Errorf("the pauses are %v", pauses)
	}
}

// An outage lets pod 1 fail five jobs at once and one slowly, while pod 0 is busy. Later, job 7 fails everywhere.
func TestNeitherAnEarlyJobNorABadOnePausesAPod(t *testing.T) {
	cfg := stock
	cfg.MaxAttempts = 2
	w := newRig(t, cfg, 2, 1)
	w.handler = func(pod, job int) (time.Duration, bool) {
		switch {
		case job == 0:
			return 5 * time.Second, false
		case job == 6 && pod == 1:
			return 20 * time.Second, true
		}
		return time.Millisecond, pod == 1 || job == 7
	}
	pauses := w.pauses()
	w.submitMany(7, 100*time.Millisecond)
	w.submit(30*time.Second, 7)
	w.play(time.Minute)
	if w.want(7, 1); len(pauses) > 0 || w.p.workers.pods["1"].evidence < longStreak {
		t.Errorf("the pauses are %v, with the evidence of %d jobs", pauses, w.p.workers.pods["1"].evidence)
	}
}

func TestAStreakEndsWithoutFurtherFailures(t *testing.T) {
	w := newRig(t, stock, 2, 1)
	w.handler = brokenBelow(1, 2*time.Second)
	w.submitMany(30, time.Second)
	w.play(2 * time.Minute)
	before := w.p.Snapshot(w.now).Workers[0]
	w.play(podMemory)
	if after := w.want(30, 0).Workers[0]; before.Pauses == 0 || after.Pauses != 0 {
		t.Errorf("the pod had %d pauses, and has %d", before.Pauses, after.Pauses)
	}
}

func TestAPodThatGivesNoAnswersIsPausedAndMakesNoJobRunAlone(t *testing.T) {
	w := newRig(t, stock, 4, 8)
	w.handler, w.silent = brokenBelow(1, 5*time.Second), true
	pauses := w.pauses()
	w.submitMany(1000, 0)
	w.play(4 * time.Minute)
	if w.want(1000, 0); len(pauses) != 1 || len(pauses["0"]) == 0 {
		t.Errorf("the pauses are %v", pauses)
	}
}

func TestTheDefaultIdentitiesOfOneSystemAreOnePod(t *testing.T) {
	for identity, want := range map[string]string{"goakt://s@10.0.0.1:9000/w1": "goakt://s@10.0.0.1:9000", "uid/boot/0": "uid", "w1": "w1"} {
		if got := podName(identity); got != want {
			t.Errorf("the pod of %s is %s, wanted %s", identity, got, want)
		}
	}
}

// The job is short, so only its dispatch before the pause keeps its success from counting.
func TestAJobFromBeforeAPauseDoesNotEndIt(t *testing.T) {
	w := newRig(t, stock, 1, 1)
	w.handler = func(int, int) (time.Duration, bool) { return time.Second, false }
	w.submit(0, 0)
	w.play(100 * time.Millisecond)
	o := w.p.workers.pods["0"]
	o.failures, o.failed = 1, w.now
	w.p.workers.pause(w.now, o)
	w.play(2 * time.Second)
	if w.want(1, 0); !o.paused() {
		t.Fatal("the job has ended the pause")
	}
	w.submit(0, 1)
	w.play(2 * firstPause)
	if w.want(2, 0); o.pauses != 0 {
		t.Error("a later job has not ended the streak")
	}
}
