package core

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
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
	cfg.Durable, cfg.Batches, cfg.Keeps, cfg.Pages = true, true, true, true
}

func tenants(n int) func(int) job.Options {
	return func(i int) job.Options { return job.Options{Group: strconv.Itoa(i % n)} }
}

// finish plays until each job is confirmed or dead, or for an hour.
func (w *rig) finish(confirmed, dead int) {
	w.t.Helper()
	for end := w.now + time.Hour; w.now < end && int(w.p.Totals().Confirmed)+w.p.backlog.dead.length < confirmed+dead; {
		w.play(30 * time.Second)
	}
	w.want(uint64(confirmed), dead)
}

func TestAnOutageOfAnHourMakesNoJobDead(t *testing.T) {
	const settled = SweepsFor + time.Minute
	jobs, rest := scaled(10_000), scaled(time.Hour-settled)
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
		"restarts and pages":      {restarts: 4, tune: durable},
		"a rate limit":            {busy: 4, tune: func(c *ProducerConfig) { c.RateLimit = RateLimit{5, time.Second} }},
		"group limits":            {busy: 3, options: tenants(3), tune: func(c *ProducerConfig) { c.GroupConcurrency = 1 }},
		"many tenants":            {options: tenants(500)},
		"priorities":              {options: func(n int) job.Options { return job.Options{Priority: []job.Priority{job.High, "", job.Low}[n%3]} }},
		"deadlines":               {options: func(int) job.Options { return job.Options{Deadline: time.Unix(86_400, 0)} }},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := guarded(2)
			if cfg.LastBackoff = time.Hour; c.tune != nil {
				c.tune(&cfg)
			}
			w, s := newRig(t, cfg, 4, 2), &service{down: true, takes: cmp.Or(c.takes, time.Second), failsAfter: cmp.Or(c.failsAfter, 100*time.Millisecond)}
			w.handler, w.silent, w.options = s.handle, c.silent, c.options
			w.submitMany(jobs, c.gap)
			for range c.restarts {
				w.play(time.Minute)
				w.restart()
			}
			w.play(2 * time.Minute)
			s.calls = 0
			w.play(time.Minute)
			require.True(t, w.p.Snapshot(w.now).BreakerOpen)
			require.LessOrEqual(t, s.calls, 5*60, "probes in the third minute")
			w.play(settled - 3*time.Minute)
			s.calls = 0
			w.play(rest)
			require.InDelta(t, 0.55, float64(s.calls)/rest.Seconds(), 0.47, "probes in a second")
			charged := 0
			for j := range w.p.held.jobs.All() {
				charged += j.charged()
				require.LessOrEqual(t, len(j.Failures()), int(j.Attempt))
			}
			require.Less(t, charged, 10*(1+c.restarts))

			s.down = false
			w.play(time.Minute)
			after := w.p.Snapshot(w.now)
			require.False(t, after.BreakerTripped)
			require.GreaterOrEqual(t, after.InFlight, cmp.Or(c.busy, 8))
			s.takes = time.Millisecond
			w.finish(jobs, 0)
		})
	}
}

// ramp rises from 0 to 1 between two times, in seconds.
func ramp(at, from, to float64) float64 { return min(1, max(0, (at-from)/(to-from))) }

func TestAnOutageWithoutSharpEdgesMakesNoJobDead(t *testing.T) {
	for name, c := range map[string]struct {
		attempts, tenants int
		poison            int                               // every such job is bad, if it is not 0
		fails             func(pod int, at float64) float64 // the chance, by the time in seconds
	}{
		"a gradual onset":        {10, 1, 0, func(_ int, at float64) float64 { return ramp(at, 0, 30) - ramp(at, 400, 401) }},
		"the same with tenants":  {10, 50, 0, func(_ int, at float64) float64 { return ramp(at, 0, 30) - ramp(at, 400, 401) }},
		"an outage and bad jobs": {10, 1, 10, func(_ int, at float64) float64 { return 1e6 * (100 - at) }},
		"an onset of seconds":    {3, 1, 0, func(_ int, at float64) float64 { return ramp(at, 5, 9) - ramp(at, 200, 201) }},
		"a gradual recovery":     {3, 1, 0, func(_ int, at float64) float64 { return 1 - ramp(at, 100, 150) }},
		"one pod after another":  {3, 1, 0, func(pod int, at float64) float64 { return 100 + 40*float64(pod) - at }},
		"flapping":               {3, 7, 0, func(_ int, at float64) float64 { return 1e6 * min(math.Mod(at, 70)-4, 400-at) }},
		"quick flapping":         {5, 1, 0, func(_ int, at float64) float64 { return 1e6 * min(math.Mod(at, 15)-2, 100-at) }},
		"flapping and bad jobs":  {5, 1, 5, func(_ int, at float64) float64 { return 1e6 * min(math.Mod(at, 150)-10, 400-at) }},
	} {
		for seed := uint64(4); seed < 4+uint64(scaled(20)); seed++ { // with seed 4, an onset makes every job look bad
			t.Run(fmt.Sprint(name, " ", seed), func(t *testing.T) {
				const jobs = 500
				w, random := newRig(t, guarded(c.attempts), 2, 2), rand.New(rand.NewPCG(seed, 0))
				w.options = tenants(c.tenants)
				w.handler = func(pod, n int) (time.Duration, bool) {
					if random.Float64() < c.fails(pod, w.now.Seconds()) || c.poison > 0 && n%c.poison == 0 && n < jobs {
						return []time.Duration{2, 200}[seed%2] * time.Millisecond, true
					}
					return time.Duration(200+random.IntN(400)) * time.Millisecond, false
				}
				w.submitMany(jobs, 0)
				bad := jobs / cmp.Or(c.poison, jobs+1)
				for n := range doubtsFor { // the bad jobs at the end of a batch may wait for later successes
					w.submit(10*time.Minute+time.Duration(n)*time.Second, jobs+n)
				}
				w.finish(jobs-bad+doubtsFor, bad)
			})
		}
	}
}

// Half of the running jobs fail when the outage begins. The others no longer need the service, and succeed during it.
func TestLongJobsFromBeforeAnOutageNeitherEndItNorSlowTheRecovery(t *testing.T) {
	const slots, takes, downAt, upAt = 200, 2 * time.Minute, 100 * time.Second, 4 * time.Minute
	w := newRig(t, guarded(2), 10, slots/10)
	w.handler = func(_, n int) (time.Duration, bool) {
		switch {
		case w.now >= downAt && w.now < upAt:
			return time.Second, true
		case w.now < downAt && n%2 == 0:
			return downAt - w.now + time.Duration(n), true
		}
		return takes, false
	}
	w.submitMany(16, 5*time.Second)
	for n := 16; n < 2*slots; n++ {
		w.submit(downAt, n)
	}
	w.play(upAt - w.now)
	require.True(t, w.want(8, 0).BreakerOpen)
	w.play(15 * time.Second)
	require.Equal(t, slots, w.want(8, 0).Running)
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

// Each case runs with and without the breaker.
func TestBadJobsDieAndDelayGoodOnesByAtMostAMinute(t *testing.T) {
	jobs := scaled(3000)
	gap := 5 * time.Minute / time.Duration(jobs)
	every := func(k int) func(int) bool { return func(n int) bool { return n%k == k-1 } }
	for _, c := range []struct {
		name, by string
		gap      time.Duration
		good     func(n int) bool
	}{
		{"a run at the head", "", 0, func(n int) bool { return n >= jobs-100 }},
		{"a few good jobs behind a run", "", 0, func(n int) bool { return n >= jobs-3 }},
		{"one good job behind a run", "", 0, every(jobs)},
		{"good jobs between two runs", "", 0, func(n int) bool { return n*20/jobs == 13 || n == jobs-1 }},
		{"a few good jobs between two runs", "", 0, func(n int) bool { return n/5 == jobs/20 }},
		{"rare good jobs in a stream of bad ones", "", gap, every(jobs / 5)},
		{"good jobs long after the run began", "", gap, func(n int) bool { return n >= jobs*5/6 }},
		{"one in twenty is good", "", 0, every(20)},
		{"a tenant with a backlog", "group", 0, func(n int) bool { return n < 50 }},
		{"a tenant beside a rare one", "group", gap, every(jobs / 3)},
		{"a kind beside a rare one", "kind", gap, every(jobs / 3)},
		{"a kind with a backlog", "kind", 0, every(jobs / 6)},
		{"a high priority", "priority", 0, every(10)},
	} {
		for _, takes := range []time.Duration{time.Millisecond, gap * 5 / 2} {
			t.Run(fmt.Sprint(c.name, " ", takes), func(t *testing.T) {
				started, good := [2]map[int]time.Duration{{}, {}}, 0
				for n := range jobs {
					if c.good(n) {
						good++
					}
				}
				for i, breaker := range []Breaker{{}, {Jobs: 10}} {
					cfg := guarded(3)
					cfg.Breaker = breaker
					w := newRig(t, cfg, 4, 2)
					w.handler = func(_, n int) (time.Duration, bool) {
						if c.good(n) || n >= jobs {
							started[i][n] = w.now
							return 100 * time.Millisecond, false
						}
						return takes, true
					}
					switch c.by {
					case "group":
						w.options = func(n int) job.Options { return job.Options{Group: fmt.Sprint(c.good(n))} }
					case "priority":
						w.options = func(n int) job.Options {
							return job.Options{Priority: map[bool]job.Priority{false: job.High}[c.good(n)]}
						}
					case "kind":
						w.kind = func(n int) uint64 { return uint64(len(fmt.Sprint(c.good(n)))) }
					}
					w.submitMany(jobs, c.gap)
					later := max(0, jobs/jobsPerSuccess-good)
					if c.by == "priority" || strings.Contains(c.name, "between two runs") { // the last run looks like an outage until a job succeeds
						later = 3
					}
					for n := range later {
						w.submit(10*time.Minute, jobs+n)
					}
					w.finish(good+later, jobs-good)
				}
				for n, at := range started[0] {
					require.LessOrEqual(t, started[1][n]-at, time.Minute, "job %d", n)
				}
			})
		}
	}
}

func TestAFewSuccessesInAnOutageDoNotCondemnALargeBacklog(t *testing.T) {
	const jobs, strays = 4000, 3
	w, down := newRig(t, guarded(2), 4, 2), true
	w.handler = func(_, n int) (time.Duration, bool) { return 100 * time.Millisecond, down && n < jobs }
	w.submitMany(jobs, 0)
	for n := range strays {
		w.submit(time.Duration(n+1)*time.Minute, jobs+n)
	}
	w.play(10 * time.Minute)
	require.True(t, w.want(strays, 0).BreakerOpen)
	down = false
	w.finish(jobs+strays, 0)
}

func TestAnOutageThatBeginsBehindARunOfBadJobsKillsNoGoodOne(t *testing.T) {
	const bad, good = 300, 1000
	w, down := newRig(t, guarded(3), 4, 2), false
	w.handler = func(_, n int) (time.Duration, bool) { return time.Second, down || n < bad }
	w.submitMany(bad+good, 0)
	for w.p.Totals().Confirmed < 30 {
		w.play(time.Second)
	}
	down = true
	w.play(10 * time.Minute)
	require.True(t, w.p.Snapshot(w.now).BreakerOpen)
	down = false
	w.finish(good, bad)
}

func TestProbesFindTheEndOfAnOutageBehindBadJobsWhenAllHaveFailed(t *testing.T) {
	const bad, good = 400, 400
	for upAt := 3 * time.Minute; upAt < 15*time.Minute; upAt += 3 * time.Minute {
		w := newRig(t, guarded(3), 1, 4)
		w.handler = func(_, n int) (time.Duration, bool) { return 10 * time.Millisecond, w.now < upAt || n < bad }
		w.submitMany(bad+good, 0)
		w.play(upAt + time.Minute - w.now)
		require.EqualValues(t, good, w.p.Totals().Confirmed, upAt)
	}
}

func TestJobsThatAreTakenForBadOnesAreStillReported(t *testing.T) {
	for _, cfg := range []ProducerConfig{stock, guarded(10)} {
		w := newRig(t, cfg, 1, 2)
		w.handler = func(_, n int) (time.Duration, bool) { return 100 * time.Millisecond, n < 50 }
		w.submitMany(50, 0)
		w.submit(20*time.Second, 50)
		w.play(2 * time.Minute)
		require.Equal(t, 50, w.want(1, 0).FailingJobs)
	}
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

func TestTheSweepEndsWhileJobsAreStillUntried(t *testing.T) {
	w, s := newRig(t, guarded(3), 1, 2), &service{down: true, failsAfter: 900 * time.Millisecond}
	w.handler = s.handle
	w.submitMany(2000, 0)
	w.play(SweepsFor + 10*time.Second)
	s.calls = 0
	w.play(time.Minute)
	require.InDelta(t, 60, s.calls, 1)
}

func TestProbesThatHangLeaveASlotForTheNextOne(t *testing.T) {
	for upAt := 15 * time.Minute; upAt < 17*time.Minute; upAt += 10 * time.Second {
		w, s := newRig(t, guarded(3), 1, 4), &service{down: true, takes: time.Second, failsAfter: 2 * time.Minute}
		w.handler = s.handle
		w.submitMany(100, 0)
		w.play(upAt)
		s.down = false
		w.play(35 * time.Second)
		require.False(t, w.want(w.p.Totals().Confirmed, 0).BreakerOpen, upAt)
	}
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

func TestBadJobsThatFillTheBacklogLeaveRoomForAGoodOne(t *testing.T) {
	cfg := guarded(3)
	cfg.StoreAhead = 100
	durable(&cfg)
	w := newRig(t, cfg, 1, 2)
	w.p.Limited = true
	w.p.openGate()
	w.handler = func(_, n int) (time.Duration, bool) { return 100 * time.Millisecond, n < 100 }
	w.submitMany(100, 0)
	w.play(time.Minute)
	require.False(t, w.p.Full())
	w.restart()
	require.False(t, w.p.Full())
	w.submit(time.Minute, 100)
	w.finish(1, 100)
}

func TestAnOpenBreakerSparesAJobThatLooksBad(t *testing.T) {
	w := newRig(t, guarded(7), 1, 1)
	w.handler = func(_, n int) (time.Duration, bool) { return 0, n != 1 }
	w.submitMany(15, 100*time.Millisecond)
	w.play(10 * time.Minute)
	require.True(t, w.p.Job("0").runs.outage.bad)
	w.want(1, 0)
}

func TestASparedJobRunsAgainBeforeItsDeadline(t *testing.T) {
	w := newRig(t, guarded(2), 1, 1)
	w.handler = func(_, _ int) (time.Duration, bool) { return 0, w.now < 5*time.Second }
	w.options = func(int) job.Options { return job.Options{Deadline: time.Unix(20, 0)} }
	w.submit(0, 0)
	w.play(20 * time.Second)
	w.want(1, 0)
}

func TestAStreamOfBadJobsDiesAfterTheMaxDurationAndIsStillReported(t *testing.T) {
	cfg := guarded(7)
	cfg.Breaker.MaxDuration = 3 * time.Minute
	w := newRig(t, cfg, 1, 1)
	w.handler = brokenBelow(1, 0)
	w.submitMany(300, time.Second)
	w.play(7 * time.Minute)
	require.Equal(t, 300, w.want(0, 300).FailingJobs)
}

func TestTheMemoryEstimatesCoverTheirStructs(t *testing.T) {
	require.LessOrEqual(t, unsafe.Sizeof(runHistory{})+unsafe.Sizeof(Progress{}), uintptr(historyBytes))
	require.LessOrEqual(t, unsafe.Sizeof(group{})+2*unsafe.Sizeof(groupList{}), uintptr(groupBytes))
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
