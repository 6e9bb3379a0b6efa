package core

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func guarded(attempts int) ProducerConfig {
	cfg := stock
	cfg.MaxAttempts, cfg.Breaker = attempts, Breaker{Jobs: 10}
	return cfg
}

// plain returns the settings of a Producer that names none.
func plain() ProducerConfig {
	cfg := guarded(25)
	cfg.LastBackoff = time.Hour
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

// scaled returns n, or a tenth of it under -short.
func scaled[T int | time.Duration](n T) T {
	if testing.Short() {
		return n / 10
	}
	return n
}

func durable(cfg *ProducerConfig) {
	cfg.Durable, cfg.Complete = true, true
}

func tenants(n int) func(int) job.Options {
	return func(i int) job.Options { return job.Options{Group: strconv.Itoa(i % n)} }
}

// finish plays until each job is confirmed or dead, or for an hour.
func (w *rig) finish(confirmed, dead int) {
	w.t.Helper()
	for end := w.now + time.Hour; w.now < end && int(w.p.Totals().Confirmed)+w.p.lanes.dead.length < confirmed+dead; {
		w.play(30 * time.Second)
	}
	w.want(uint64(confirmed), dead)
}

func TestAnOutageKillsNoJobAndWorkResumesSoon(t *testing.T) {
	jobs := scaled(2000)
	for name, c := range map[string]struct {
		gap, takes, failsAfter time.Duration
		silent                 bool
		restarts, busy         int
		tune                   func(*ProducerConfig)
		options                func(int) job.Options
	}{
		"a backlog":               {failsAfter: 5 * time.Millisecond},
		"a stream":                {gap: 360 * time.Millisecond},
		"time-outs":               {failsAfter: 30 * time.Second},
		"long jobs":               {takes: 10 * time.Minute},
		"time-outs and long jobs": {failsAfter: 30 * time.Second, takes: 10 * time.Minute},
		"crashes":                 {silent: true},
		"slow crashes":            {silent: true, failsAfter: 8 * time.Second},
		"restarts and pages":      {restarts: 2, tune: durable},
		"a rate limit":            {busy: 4, tune: func(c *ProducerConfig) { c.RateLimit = RateLimit{Jobs: 5, Interval: time.Second} }},
		"group limits":            {busy: 3, options: tenants(3), tune: func(c *ProducerConfig) { c.GroupConcurrency = 1 }},
		"many tenants":            {options: tenants(500)},
		"priorities":              {options: func(n int) job.Options { return job.Options{Priority: []job.Priority{job.High, "", job.Low}[n%3]} }},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := plain()
			if c.tune != nil {
				c.tune(&cfg)
			}
			w, s := newRig(t, cfg, 4, 2), &service{down: true, takes: cmp.Or(c.takes, time.Second), failsAfter: cmp.Or(c.failsAfter, 100*time.Millisecond)}
			w.handler, w.silent, w.options, w.p.Jitter = s.handle, c.silent, c.options, true
			w.submitMany(jobs, c.gap)
			for range c.restarts {
				w.play(time.Minute)
				w.restart()
			}
			w.play(20*time.Minute - w.now)
			during := w.want(0, 0)
			require.True(t, during.BreakerTripped)
			require.NotZero(t, during.FailingJobs)

			s.down = false
			w.play(time.Minute)
			after := w.p.Snapshot(w.now)
			require.False(t, after.BreakerTripped || after.BreakerOpen)
			require.GreaterOrEqual(t, after.InFlight+int(after.Confirmed), cmp.Or(c.busy, 8))
			s.takes = time.Millisecond
			w.finish(jobs, 0)
		})
	}
}

func TestAnOutageOfTwelveHoursKillsNoJob(t *testing.T) {
	jobs := scaled(5000)
	w, s := newRig(t, plain(), 1, 1), &service{down: true, failsAfter: time.Millisecond}
	w.handler, w.p.Jitter = s.handle, true
	w.submitMany(jobs, 0)
	w.play(12 * time.Hour)
	s.down = false
	w.finish(jobs, 0)
}

// Without the breaker, the jobs would have failed ten times, and would wait for up to nine more minutes.
func TestTheBreakerSavesAttemptsAndSoShortensTheRecovery(t *testing.T) {
	w, s := newRig(t, plain(), 1, 4), &service{down: true}
	w.handler = s.handle
	w.submitMany(100, 0)
	w.play(10 * time.Minute)
	require.True(t, w.want(0, 0).BreakerOpen)
	require.LessOrEqual(t, s.calls, 750)
	s.down = false
	w.play(longestProbeInterval + 2*time.Second)
	require.GreaterOrEqual(t, w.p.Totals().Confirmed, uint64(50))
}

func TestAnOutageWithoutSharpEdgesKillsNoJob(t *testing.T) {
	ramp := func(at, from, to float64) float64 { return min(1, max(0, (at-from)/(to-from))) }
	for name, fails := range map[string]func(pod int, at float64) float64{ // the chance, by the time in seconds
		"a gradual onset":       func(_ int, at float64) float64 { return ramp(at, 0, 30) - ramp(at, 400, 401) },
		"a gradual recovery":    func(_ int, at float64) float64 { return 1 - ramp(at, 100, 150) },
		"one pod after another": func(pod int, at float64) float64 { return 100 + 40*float64(pod) - at },
		"flapping":              func(_ int, at float64) float64 { return 1e6 * min(math.Mod(at, 15)-2, 400-at) },
		"rare successes":        func(_ int, at float64) float64 { return 0.99 - ramp(at, 400, 401) },
	} {
		t.Run(name, func(t *testing.T) {
			w, random := newRig(t, plain(), 2, 2), rand.New(rand.NewPCG(1, 0))
			w.handler = func(pod, _ int) (time.Duration, bool) {
				return 200 * time.Millisecond, random.Float64() < fails(pod, w.now.Seconds())
			}
			w.submitMany(500, 0)
			w.finish(500, 0)
		})
	}
}

func TestBadJobsRunOnceForEachAttemptAndWaitForEachBackoff(t *testing.T) {
	for _, n := range []int{1, 2, 4, 8} {
		cfg := plain()
		cfg.MaxAttempts = n
		w, runs := newRig(t, cfg, 2, 2), map[int][]time.Duration{}
		w.handler = func(_, n int) (time.Duration, bool) {
			runs[n] = append(runs[n], w.now)
			return 0, true
		}
		w.submitMany(40, 0)
		w.finish(0, 40)
		for _, at := range runs {
			require.Len(t, at, n)
			for i := 1; i < n; i++ {
				backoff, failing := time.Second<<(i-1), at[i-1]-at[0]
				require.GreaterOrEqual(t, at[i]-at[i-1], backoff)
				require.LessOrEqual(t, at[i]-at[i-1], max(backoff, FirstHold, failing)+time.Second)
			}
		}
	}
}

func TestBadJobsBesideSlowerGoodOnesAreNoOutage(t *testing.T) {
	for takes, failsAfter := range map[time.Duration]time.Duration{4 * time.Second: 0, time.Minute: 0, 50 * time.Second: 15 * time.Second} {
		w := newRig(t, guarded(3), 4, 15)
		w.handler = func(_, n int) (time.Duration, bool) {
			if n%2 == 0 {
				return failsAfter, true
			}
			return takes, false
		}
		w.submitMany(400, takes/60)
		w.play(2 * takes)
		for end := w.now + 4*takes; w.now < end; w.play(time.Second) {
			s := w.p.Snapshot(w.now)
			require.False(t, s.BreakerOpen || s.FailingJobs > 0 || s.BreakerTripped && failsAfter == 0, "jobs of %v, at %v", takes, w.now)
		}
		w.finish(200, 200)
	}
}

func TestQuickBadJobsBetweenGoodOnesDoNotTripTheBreaker(t *testing.T) {
	w := newRig(t, plain(), 1, 2)
	w.handler = func(_, n int) (time.Duration, bool) { return 0, n%50 > 0 }
	w.submitMany(500, 20*time.Millisecond)
	for range 100 {
		w.play(100 * time.Millisecond)
		require.False(t, w.p.Snapshot(w.now).BreakerTripped, w.now)
	}
}

// Each case runs with and without the breaker. A good job may fail a few times before it succeeds.
func TestBadJobsDelayGoodOnesByAtMostAMinute(t *testing.T) {
	jobs := scaled(3000)
	gap := 5 * time.Minute / time.Duration(jobs)
	every := func(k int) func(int) bool { return func(n int) bool { return n%k == k-1 } }
	for _, c := range []struct {
		name, by        string
		gap             time.Duration
		good            func(n int) bool
		flaky, attempts int
	}{
		{name: "one good job behind a run", good: every(jobs)},
		{name: "one good job between two runs", good: func(n int) bool { return n == jobs/2 }},
		{name: "the same with one attempt", good: func(n int) bool { return n == jobs/2 }, attempts: 1},
		{name: "the same with a restart", by: "restart", good: func(n int) bool { return n == jobs/2 }, flaky: 3},
		{name: "a job that fails twice", good: func(n int) bool { return n == jobs/2 }, flaky: 2},
		{name: "a job that fails three times", good: func(n int) bool { return n == jobs/2 }, flaky: 3},
		{name: "rare good jobs in a stream of bad ones", gap: gap, good: every(jobs / 5), flaky: 1},
		{name: "a good job long after the run", by: "later", good: every(jobs), flaky: 3},
		{name: "one in twenty is good", good: every(20)},
		{name: "a tenant beside a rare one", by: "group", gap: gap, good: every(jobs / 3)},
		{name: "a high priority", by: "priority", good: every(10)},
	} {
		t.Run(c.name, func(t *testing.T) {
			done := [2]map[int]time.Duration{{}, {}}
			for i, breaker := range []Breaker{{}, {Jobs: 10}} {
				cfg, runs := plain(), map[int]int{}
				cfg.Breaker, cfg.MaxAttempts = breaker, cmp.Or(c.attempts, cfg.MaxAttempts)
				if c.by == "restart" {
					durable(&cfg)
				}
				w := newRig(t, cfg, 4, 2)
				w.handler = func(_, n int) (time.Duration, bool) {
					if runs[n]++; !c.good(n) || runs[n] <= c.flaky {
						return 20 * time.Millisecond, true
					}
					done[i][n] = w.now
					return 100 * time.Millisecond, false
				}
				w.options = func(n int) job.Options {
					return map[string]job.Options{
						"group":    {Group: fmt.Sprint(c.good(n))},
						"priority": {Priority: map[bool]job.Priority{false: job.High}[c.good(n)]},
					}[c.by]
				}
				w.submitMany(jobs-1, c.gap)
				w.submit(map[bool]time.Duration{true: 5 * time.Minute, false: c.gap * time.Duration(jobs)}[c.by == "later"], jobs-1)
				if w.play(5 * time.Second); c.by == "restart" {
					w.restart()
				}
				w.play(7 * time.Minute)
			}
			require.NotEmpty(t, done[0])
			require.Len(t, done[1], len(done[0]))
			for n, at := range done[0] {
				require.LessOrEqual(t, done[1][n]-at, time.Minute, "job %d", n)
			}
		})
	}
}

func TestProbesFindTheEndOfAnOutageBehindBadJobs(t *testing.T) {
	const bad, good = 400, 400
	for upAt := 3 * time.Minute; upAt < 15*time.Minute; upAt += 3 * time.Minute {
		w := newRig(t, plain(), 1, 4)
		w.handler = func(_, n int) (time.Duration, bool) { return 10 * time.Millisecond, w.now < upAt || n < bad }
		w.submitMany(bad+good, 0)
		w.play(upAt + time.Minute - w.now)
		require.NotZero(t, w.p.Totals().Confirmed, upAt)
	}
}

// withheld returns a rig whose breaker has just begun to withhold 100 jobs.
func withheld(t *testing.T, cfg ProducerConfig) (*rig, *service) {
	w, s := newRig(t, cfg, 1, 4), &service{down: true}
	w.p.Limited, w.handler = true, s.handle
	w.p.openGate()
	w.submitMany(100, 0)
	w.play(10 * time.Second)
	require.True(t, w.want(0, 0).BreakerOpen)
	return w, s
}

func TestWithheldJobsLeaveRoomInTheBacklogAndSayWhyTheyWait(t *testing.T) {
	cfg := plain()
	cfg.StoreAhead = 100
	w, _ := withheld(t, cfg)
	require.False(t, w.p.Full())
	info := w.p.Describe(w.p.onlyLane().backlog.withheld[0])
	require.Equal(t, []any{job.Delayed, job.CircuitOpen, 4}, []any{info.State, info.Detail, info.Attempt})
}

func TestProbesSlowDownAsAnOutageLasts(t *testing.T) {
	w, s := withheld(t, plain())
	s.calls = 0
	w.play(10 * time.Second)
	require.InDelta(t, 10, s.calls, 1)
	w.play(240*time.Second - w.now)
	s.calls = 0
	w.play(time.Minute)
	require.Less(t, s.calls, 30)
}

func TestWhatReleasesWithheldJobs(t *testing.T) {
	for name, release := range map[string]func(*rig){
		"a success": func(w *rig) { w.submit(0, 100) },
		"turning the breaker off": func(w *rig) {
			w.p.Tune(w.now, Tuning{RetryInterval: 500 * time.Millisecond, StoreAhead: 1000, LastBackoff: time.Hour})
		},
		"a new template": func(w *rig) { w.p.RetryFailed(w.now) },
	} {
		t.Run(name, func(t *testing.T) {
			w, _ := withheld(t, plain())
			runs := 0
			w.handler = func(_, n int) (time.Duration, bool) { runs++; return 0, n < 100 }
			release(w)
			w.settleProducer()
			w.play(time.Second)
			require.GreaterOrEqual(t, runs, 90)
		})
	}
}

func TestTheBreakerWithholdsNoJobBeyondTheLongestBackoffOrWithADeadline(t *testing.T) {
	for name, c := range map[string]struct {
		longest time.Duration
		options job.Options
	}{"a short backoff": {longest: 5 * time.Second}, "a deadline": {time.Hour, job.Options{Deadline: time.Unix(40, 0)}}} {
		t.Run(name, func(t *testing.T) {
			cfg, runs := plain(), map[int]int{}
			cfg.LastBackoff = c.longest
			w := newRig(t, cfg, 1, 4)
			w.handler = func(_, n int) (time.Duration, bool) { runs[n]++; return 0, true }
			w.options = func(int) job.Options { return c.options }
			w.submitMany(100, 0)
			w.play(20 * time.Second)
			for _, n := range runs {
				require.GreaterOrEqual(t, n, 5)
			}
		})
	}
}

func TestAJobThatHangsDoesNotHideAnOutage(t *testing.T) {
	w := newRig(t, plain(), 1, 4)
	w.handler = func(_, n int) (time.Duration, bool) { return map[int]time.Duration{50: time.Hour}[n], true }
	w.submitMany(100, 100*time.Millisecond)
	w.play(2 * time.Minute)
	s := w.want(0, 0)
	require.True(t, s.BreakerTripped && s.FailingJobs > 0)
}

func TestJobsThatHaveFailedBesideASuccessAreReportedOnlyIfTheyAreMany(t *testing.T) {
	for bad, reported := range map[int]int{manyBad - 1: 0, 50: 50} {
		w := newRig(t, plain(), 1, 2)
		w.handler = func(_, n int) (time.Duration, bool) { return 100 * time.Millisecond, n < bad }
		w.submitMany(bad, 0)
		w.submit(20*time.Second, bad)
		w.play(3 * time.Minute)
		require.Equal(t, reported, w.want(1, 0).FailingJobs)
	}
}

func TestRetryFailedLeavesSnoozedJobsAlone(t *testing.T) {
	for _, snoozes := range []bool{false, true} {
		cfg := plain()
		cfg.FirstBackoff = time.Hour
		durable(&cfg)
		w, s := newRig(t, cfg, 1, 1), &service{down: true}
		w.handler, w.snoozes = s.handle, snoozes
		w.submit(0, 0)
		w.play(time.Second / 4)
		s.down = false
		w.p.RetryFailed(w.now)
		w.settleProducer()
		w.play(time.Second / 4)
		require.Equal(t, snoozes, w.p.Snapshot(w.now).Delayed == 1)
		require.Equal(t, snoozes, w.p.Totals().Confirmed == 0)
	}
}

func TestASnoozeWithoutATimeLastsAtMostAMinute(t *testing.T) {
	w, s := newRig(t, plain(), 1, 1), &service{down: true}
	w.handler = s.handle
	w.submit(0, 0)
	w.play(time.Second / 4)
	j := w.p.Job("0")
	w.p.onlyLane().backlog.remove(j)
	w.p.snooze(w.now, j, 0)
	require.Equal(t, w.now+time.Minute, j.runs.due)
}

func TestCrashesWithManyJobsTripTheBreakerBeforeOneRunsAlone(t *testing.T) {
	w := newRig(t, guarded(3), 1, 10)
	w.handler, w.silent = func(_, _ int) (time.Duration, bool) { return 20 * time.Second, true }, true
	w.submitMany(10, 0)
	w.play(30 * time.Second)
	require.False(t, w.p.Snapshot(w.now).BreakerTripped)
	w.play(15 * time.Second)
	require.True(t, w.p.Snapshot(w.now).BreakerTripped)
	w.play(30 * time.Second)
	require.Equal(t, 10, w.p.Snapshot(w.now).FailingJobs)
}

func TestAHandlerThatBecomesUnavailableTripsTheBreaker(t *testing.T) {
	for _, worked := range []bool{false, true} {
		w := newRig(t, guarded(3), 1, 10)
		w.snoozes, w.handler = true, func(_, n int) (time.Duration, bool) { return time.Second, n < 10 }
		if worked {
			w.submit(0, 10)
			w.play(5 * time.Second)
		}
		w.submitMany(10, 0)
		w.play(time.Second / 2)
		for i := range w.c {
			w.c[i].Drain(w.now)
			w.settleWorker(i)
		}
		w.play(5 * time.Second)
		require.Equal(t, worked, w.p.Snapshot(w.now).BreakerTripped, "a new pod may be loading a model")
	}
}

func TestTheMemoryEstimatesCoverTheirStructs(t *testing.T) {
	require.LessOrEqual(t, unsafe.Sizeof(runHistory{})+unsafe.Sizeof(Progress{}), uintptr(historyBytes))
	require.LessOrEqual(t, unsafe.Sizeof(group{})+2*unsafe.Sizeof(groupList{}), uintptr(groupBytes))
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
		all.add("a", "no such user "+string(rune('a'+i)))
		if i > 20 && i%3 == 0 {
			all.add("a", fmt.Sprintf("job %d: connection refused", i))
		}
	}
	require.Equal(t, "job 21: connection refused", all.commonest())
}

func TestTheCommonestReasonTellsStatusCodesApart(t *testing.T) {
	var all reasons
	all.add("a", "GET /users: HTTP 404")
	for range 30 {
		all.add("b", "GET /users: HTTP 503")
	}
	require.Equal(t, "GET /users: HTTP 503", all.commonest())
}
