package core

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func guarded(attempts int) ProducerConfig {
	cfg := stock
	cfg.MaxAttempts, cfg.Breaker = attempts, Breaker{Jobs: 10}
	return cfg
}

// service is what every job needs.
type service struct {
	down              bool
	takes, failsAfter time.Duration
	calls             int
}

func (s *service) handle(_, _ int) (time.Duration, bool) {
	if s.calls++; s.down {
		return s.failsAfter, true
	}
	return s.takes, false
}

func TestAnOutageOfAnHourMakesNoJobDead(t *testing.T) {
	for _, c := range []struct {
		name                   string
		attempts               int
		gap, takes, failsAfter time.Duration
		silent                 bool
	}{
		{"a backlog", 10, 0, time.Second, time.Millisecond, false},
		{"a stream with two attempts", 2, 360 * time.Millisecond, time.Second, time.Millisecond, false},
		{"time-outs", 3, 0, time.Second, 30 * time.Second, false},
		{"jobs of ten minutes", 3, 0, 10 * time.Minute, time.Second, false},
		{"a handler that crashes", 3, 0, time.Second, 100 * time.Millisecond, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			cfg := guarded(c.attempts)
			cfg.LastBackoff = time.Hour
			w, s := newRig(t, cfg, 4, 2), &service{down: true, takes: c.takes, failsAfter: c.failsAfter}
			w.handler, w.silent = s.handle, c.silent
			w.submitMany(10_000, c.gap)
			w.play(2 * time.Minute)
			require.True(t, w.p.Snapshot(w.now).BreakerOpen)
			s.calls = 0
			w.play(58 * time.Minute)
			require.LessOrEqual(t, s.calls, 58*60+1)
			charged := 0
			for j := range w.p.held.jobs.All() {
				charged += j.charged()
				require.LessOrEqual(t, len(j.Failures()), int(j.Attempt))
			}
			require.Less(t, charged, 20)

			s.down = false
			w.play(time.Minute)
			after := w.p.Snapshot(w.now)
			require.False(t, after.BreakerTripped)
			if !c.silent { // suspects run alone
				require.GreaterOrEqual(t, after.InFlight, 8)
			}
			s.takes = time.Millisecond
			w.play(c.takes + 5*time.Minute)
			w.want(10_000, 0)
		})
	}
}

func TestAnOutageThatComesAndGoesMakesNoJobDead(t *testing.T) {
	for _, failsAfter := range []time.Duration{time.Millisecond, 200 * time.Millisecond} {
		w, s := newRig(t, guarded(5), 2, 2), &service{takes: 300 * time.Millisecond, failsAfter: failsAfter}
		w.handler = s.handle
		w.options = func(n int) job.Options { return job.Options{Group: strconv.Itoa(n % 7)} }
		w.submitMany(3000, 0)
		for _, up := range []time.Duration{5, 3, 20, 3, 4, 10} {
			s.down = false
			w.play(up * time.Second)
			s.down = true
			w.play(5 * time.Minute)
		}
		s.down = false
		w.play(10 * time.Minute)
		w.want(3000, 0)
	}
}

// Each case runs with and without the breaker.
func TestBadJobsDieAndDelayGoodOnesByAtMostAMinute(t *testing.T) {
	const jobs = 3000
	for _, c := range []struct {
		name, by string
		gap      time.Duration
		good     func(n int) bool
	}{
		{"a run at the head", "", 0, func(n int) bool { return n >= 2900 }},
		{"one good job behind a run", "", 0, func(n int) bool { return n == jobs-1 }},
		{"good jobs between two runs", "", 0, func(n int) bool { return n/150 == 13 || n == jobs-1 }},
		{"good jobs long after the run began", "", 100 * time.Millisecond, func(n int) bool { return n >= 2500 }},
		{"one in twenty is good", "", 0, func(n int) bool { return n%20 == 19 }},
		{"a tenant with a backlog", "group", 0, func(n int) bool { return n < 200 }},
		{"a tenant beside a rare one", "group", 100 * time.Millisecond, func(n int) bool { return n%1000 == 999 }},
		{"a kind beside a rare one", "kind", 100 * time.Millisecond, func(n int) bool { return n%1000 == 999 }},
		{"a kind with a backlog", "kind", 0, func(n int) bool { return n%500 == 499 }},
	} {
		for _, takes := range []time.Duration{time.Millisecond, 250 * time.Millisecond} {
			t.Run(fmt.Sprint(c.name, " ", takes), func(t *testing.T) {
				var started [2][jobs]time.Duration
				for i, breaker := range []Breaker{{}, {Jobs: 10}} {
					cfg, good := guarded(3), 0
					cfg.Breaker = breaker
					w := newRig(t, cfg, 4, 2)
					w.handler = func(_, n int) (time.Duration, bool) {
						if c.good(n) {
							started[i][n], good = w.now, good+1
							return 100 * time.Millisecond, false
						}
						return takes, true
					}
					switch c.by {
					case "group":
						w.options = func(n int) job.Options { return job.Options{Group: fmt.Sprint(c.good(n))} }
					case "kind":
						w.kind = func(n int) uint64 { return uint64(len(fmt.Sprint(c.good(n)))) }
					}
					w.submitMany(jobs, c.gap)
					w.play(15 * time.Minute)
					w.want(uint64(good), jobs-good)
				}
				for n := range jobs {
					require.LessOrEqual(t, started[1][n]-started[0][n], time.Minute, "job %d", n)
				}
			})
		}
	}
}

func TestBadJobsWithoutAGoodOneDieAfterTheMaxDurationOrWithoutTheBreaker(t *testing.T) {
	for _, turnedOff := range []bool{false, true} {
		cfg := guarded(3)
		cfg.Breaker.MaxDuration = 10 * time.Minute
		w := newRig(t, cfg, 1, 1)
		w.handler = brokenBelow(1, 0)
		w.submitMany(50, 0)
		w.play(5 * time.Minute)
		w.want(0, 0)
		if turnedOff {
			w.p.Tune(w.now, Tuning{RetryInterval: 500 * time.Millisecond, MaxAttempts: 3, FirstBackoff: time.Second, LastBackoff: time.Minute})
		} else {
			w.play(5 * time.Minute)
		}
		w.play(time.Minute)
		w.want(0, 50)
	}
}

func TestProbesReachEveryPod(t *testing.T) {
	w := newRig(t, guarded(10), 4, 4)
	w.handler = brokenBelow(4, 0)
	w.submitMany(2000, 200*time.Millisecond)
	w.play(2 * time.Minute)
	w.handler = brokenBelow(3, time.Millisecond)
	w.play(5 * time.Second)
	require.False(t, w.p.Snapshot(w.now).BreakerOpen)
}

func TestFailingJobsAreReportedWithoutABreaker(t *testing.T) {
	w, s := newRig(t, stock, 1, 1), &service{down: true}
	w.handler = s.handle
	w.submit(0, 0)
	w.play(time.Minute)
	require.Zero(t, w.p.Snapshot(w.now).FailingJobs, "one job may be a bad one")
	w.submit(0, 1)
	w.play(time.Second)
	failing := w.p.Snapshot(w.now)
	require.Equal(t, 2, failing.FailingJobs)
	require.False(t, failing.BreakerTripped)
	s.down = false
	w.play(5 * time.Second)
	require.Zero(t, w.p.Snapshot(w.now).FailingJobs)
}

func TestTheCommonestReasonIgnoresNumbers(t *testing.T) {
	var all reasons
	for i := range 200 {
		all.add("no such user " + string(rune('a'+i)))
		if i > 20 && i%3 == 0 {
			all.add(fmt.Sprintf("job %d: connection refused", i))
		}
	}
	require.Equal(t, "job 21: connection refused", all.commonest())
}
