package core

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	table "github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
)

const forever = 1000 * time.Hour

// stuck leaves out the jobs that run long, but hold up nothing.
func (w *rig) stuck() []job.Stuck {
	return slices.DeleteFunc(w.p.Snapshot(w.now).Stuck, func(s job.Stuck) bool { return s.Cause == job.Overlong })
}

// playWithoutAlarm fails if a kind is overdue or only fails at some time.
func (w *rig) playWithoutAlarm(d time.Duration) {
	w.t.Helper()
	for end := w.now + d; w.now < end; {
		w.play(10 * time.Second)
		for _, s := range w.stuck() {
			require.Equal(w.t, job.Unjudged, s.Cause, "at %v: %+v", w.now, s)
		}
	}
}

// wantStuck returns the only stuck kind.
func (w *rig) wantStuck(cause job.StuckCause, kind string, jobs int) job.Stuck {
	w.t.Helper()
	all := w.stuck()
	require.Len(w.t, all, 1)
	require.Equal(w.t, []any{cause, kind, jobs}, []any{all[0].Cause, all[0].Kind, all[0].Jobs})
	return all[0]
}

// warmRig returns a rig with four slots that have finished the jobs 0 to 19, in two seconds each. Later jobs take as long as given.
func warmRig(t *testing.T, cfg ProducerConfig, takes func(n int) time.Duration) *rig {
	w := newRig(t, cfg, 2, 2)
	w.handler = func(_, n int) (time.Duration, bool) {
		if n < 20 {
			return 2 * time.Second, false
		}
		return takes(n), false
	}
	w.submitTo(0, 0, 20)
	w.play(time.Minute)
	return w
}

func TestHangingJobsAreReportedInEachOutage(t *testing.T) {
	var back time.Duration
	var w *rig
	w = warmRig(t, plain(), func(int) time.Duration { return max(2*time.Second, back-w.now) })
	for outage := range 3 {
		back = w.now + 10*time.Minute
		w.submitTo(0, 100*(outage+1), 60)
		w.play(50 * time.Second)
		require.Empty(t, w.stuck())
		w.play(20 * time.Second)
		s := w.wantStuck(job.Overdue, "", 4)
		require.InDelta(t, 70, s.Seconds, 1)
		require.InDelta(t, 2, s.UsualSeconds, 0.1)
		w.play(10 * time.Minute)
		require.Empty(t, w.stuck())
	}
}

func TestOneHungJobIsReportedOnlyWhileOthersWait(t *testing.T) {
	w := warmRig(t, plain(), func(n int) time.Duration {
		if n == 20 {
			return forever
		}
		return 2 * time.Second
	})
	for n := 20; n < 300; n++ {
		w.submit(time.Duration(n-20)*time.Second, n)
	}
	w.playWithoutAlarm(5 * time.Minute)
	require.Equal(t, job.Overlong, w.p.Snapshot(w.now).Stuck[0].Cause)
	w.submitTo(0, 300, 200)
	w.play(time.Minute)
	w.wantStuck(job.Overdue, "", 1)
}

func TestTheFirstJobsOfAKindAreNotJudged(t *testing.T) {
	w := warmRig(t, plain(), func(int) time.Duration { return time.Hour })
	w.options = func(int) job.Options { return job.Options{Kind: "video"} }
	w.submitTo(0, 20, 60)
	w.play(70 * time.Second)
	w.wantStuck(job.Unjudged, "video", 4)
	w.playWithoutAlarm(time.Hour)
	require.Empty(t, w.stuck(), "the first runs have shown that these take long")
}

func TestAKindThatTakesSecondsToHoursRaisesNothing(t *testing.T) {
	for seed := range uint64(5) {
		random := rand.New(rand.NewPCG(seed, 0))
		w := newRig(t, plain(), 2, 2)
		w.handler = func(_, _ int) (time.Duration, bool) {
			return time.Duration(math.Pow(7200, random.Float64()) * float64(time.Second)), false
		}
		w.submitTo(0, 0, 200)
		w.playWithoutAlarm(3 * time.Hour)
	}
}

func TestProgressKeepsALongJobFromBeingOverdue(t *testing.T) {
	w := warmRig(t, plain(), func(int) time.Duration { return forever })
	w.submitTo(0, 20, 60)
	w.play(time.Second)
	fraction, step := 0.0, 0.01
	w.every(40*time.Second, func() {
		fraction += step
		for i, c := range w.c {
			c.Progress(w.now, c.running.session, c.running.binding, c.running.delivery.Sequence, Report{Progress: &job.Progress{Fraction: fraction}})
			w.settleWorker(i)
		}
	})
	w.playWithoutAlarm(30 * time.Minute)
	step = 0
	w.play(4 * time.Minute)
	w.wantStuck(job.Overdue, "", 4)
}

func TestAJobThatOutlivesItsProducerIsNotJudged(t *testing.T) {
	cfg := plain()
	durable(&cfg)
	cfg.Settle = 10 * time.Second
	w := newRig(t, cfg, 1, 2)
	w.handler = func(_, n int) (time.Duration, bool) {
		if n == 0 {
			return forever, false
		}
		return 2 * time.Second, false
	}
	w.submitTo(0, 0, 500)
	w.play(5 * time.Second)
	w.restart()
	w.playWithoutAlarm(5 * time.Minute)
	w.wantStuck(job.Unjudged, "", 1)
}

func TestHangingJobsAreReportedIfTheyHoldUpAnotherLane(t *testing.T) {
	for _, paused := range []bool{false, true} {
		w := newLaneRig(t, plain(), 2, table.Lane{}, table.Lane{Paused: paused})
		w.handler = func(_, n int) (time.Duration, bool) { return time.Second + forever*time.Duration(min(n/20, 1)), false }
		w.submitTo(0, 0, 22)
		w.play(20 * time.Second)
		w.submitTo(1, 0, 1)
		if w.play(time.Minute); paused {
			require.Empty(t, w.stuck())
		} else {
			require.Equal(t, "lane0", w.wantStuck(job.Overdue, "0", 2).Lane)
		}
	}
}

// mixedRig returns a rig in which a job of the kind "mail" succeeds each second. Jobs from perLane on have the given kind.
func mixedRig(t *testing.T, cfg ProducerConfig, kind string, handle func(n int) (time.Duration, bool)) *rig {
	w := newRig(t, cfg, 2, 2)
	w.options = func(n int) job.Options { return job.Options{Kind: []string{"mail", kind}[n/perLane]} }
	w.handler = func(_, n int) (time.Duration, bool) {
		if n < perLane {
			return time.Millisecond, false
		}
		return handle(n - perLane)
	}
	next := 0
	w.every(time.Second, func() { next++; w.submit(0, next) })
	return w
}

func TestARareKindThatOnlyFailsIsReported(t *testing.T) {
	for name, c := range map[string]struct {
		kind     string
		attempts int
		backoff  time.Duration
		dooms    bool
	}{
		"default settings": {"invoice", 25, time.Second, false},
		"long backoffs":    {"invoice", 25, time.Hour, false},
		"one attempt":      {"invoice", 1, time.Second, false},
		"declared dead":    {"invoice", 25, time.Second, true},
		"no kind":          {"", 25, time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			cfg, broken := plain(), true
			cfg.MaxAttempts, cfg.FirstBackoff = c.attempts, c.backoff
			w := mixedRig(t, cfg, c.kind, func(int) (time.Duration, bool) { return time.Millisecond, broken })
			w.dooms = c.dooms
			for n := range 3 {
				w.submit(time.Duration(n)*time.Minute, perLane+n)
			}
			w.playWithoutAlarm(50 * time.Second)
			w.play(15 * time.Second)
			w.wantStuck(job.OnlyFailing, c.kind, 2)
			broken = false
			w.play(time.Minute)
			require.Empty(t, w.stuck())
		})
	}
}

func TestAFailingKindIsNotReportedWhileItDoesNotCome(t *testing.T) {
	w := mixedRig(t, guarded(1), "invoice", func(int) (time.Duration, bool) { return time.Millisecond, true })
	w.submitTo(1, 0, 2)
	w.play(time.Minute)
	w.wantStuck(job.OnlyFailing, "invoice", 2)
	w.play(shortestQuiet)
	require.Empty(t, w.stuck())
	w.submitTo(1, 2, 1)
	w.play(time.Second)
	w.wantStuck(job.OnlyFailing, "invoice", 3)
}

func TestBadJobsMakeNoFailingKind(t *testing.T) {
	for name, c := range map[string]struct {
		jobs   int
		handle func(n int) (time.Duration, bool)
	}{
		"one alone":             {1, func(int) (time.Duration, bool) { return time.Second, true }},
		"with good ones":        {20, func(n int) (time.Duration, bool) { return time.Second, n%5 == 0 }},
		"in a flaky kind":       {20, func(n int) (time.Duration, bool) { return time.Second, n%2 == 0 || n == 15 }},
		"beside a job of hours": {3, func(n int) (time.Duration, bool) { return time.Second + forever*time.Duration(1-min(n, 1)), n > 0 }},
	} {
		t.Run(name, func(t *testing.T) {
			w := mixedRig(t, plain(), "invoice", c.handle)
			for n := range c.jobs {
				w.submit(time.Duration(n)*time.Minute, perLane+n)
			}
			w.playWithoutAlarm(25 * time.Minute)
		})
	}
}

func TestTheReportOfManyStuckKindsIsBounded(t *testing.T) {
	w := mixedRig(t, guarded(1), "", func(int) (time.Duration, bool) { return time.Millisecond, true })
	w.options = func(n int) job.Options { return job.Options{Kind: strconv.Itoa(n / perLane * (1 + n%20))} }
	w.submitTo(1, 0, 40)
	w.play(time.Minute)
	require.Len(t, w.stuck(), report.MostStuck)
	require.Len(t, w.lane(0).Stuck, 20)
}

func TestALongRunStaysUsualForADay(t *testing.T) {
	var r usualTime
	now := time.Duration(0)
	run := func(d time.Duration) {
		for end := now + d; now < end; now += time.Minute {
			r.add(now, time.Second)
		}
	}
	run(20 * time.Hour)
	r.add(now, 3*time.Hour)
	run(24 * time.Hour)
	require.Equal(t, 3*time.Hour, r.usual())
	run(2 * runsRemembered)
	require.Equal(t, time.Second, r.usual())
}

func TestAKindThatHasBecomeSlowIsLearned(t *testing.T) {
	w := warmRig(t, plain(), func(int) time.Duration { return 5 * time.Minute })
	w.submitTo(0, 20, 60)
	w.play(11 * time.Minute)
	w.playWithoutAlarm(20 * time.Minute)
}

func TestAHandlerThatIsUnavailableAtAllWorkersIsReported(t *testing.T) {
	w, s := newRig(t, plain(), 1, 1), &service{takes: time.Second, failsAfter: time.Second}
	w.snoozes, w.handler = true, s.handle
	w.submit(0, 0)
	w.play(5 * time.Second)
	s.down = true
	w.submit(0, 1)
	w.play(time.Second / 2)
	w.c[0].Pause(w.now)
	w.settleWorker(0)
	w.play(40 * time.Second)
	during := w.p.Snapshot(w.now)
	require.True(t, during.Workers[0].Unavailable)
	require.Equal(t, 1, during.FailingJobs)

	w.c[0].Drain(w.now)
	w.play(10 * time.Second)
	require.False(t, w.p.Snapshot(w.now).Workers[0].Unavailable, "it shuts down")
}

// firstHangs is for a warmRig whose next job never ends.
func firstHangs(n int) time.Duration {
	if n == 20 {
		return forever
	}
	return 2 * time.Second
}

// wallIn returns the time of day after a while.
func (w *rig) wallIn(d time.Duration) time.Time { return w.p.clock.wall(w.now + d).time() }

func TestAHangIsReportedIfAJobDependsOnIt(t *testing.T) {
	const day = 24 * time.Hour
	type options struct {
		key, tag, after string
		runIn, expires  time.Duration
	}
	for name, c := range map[string]struct {
		jobs     []options // the first one hangs
		reported bool
	}{
		"a join":                         {[]options{{tag: "a"}, {tag: "a"}, {after: "a"}}, true},
		"a join that expires":            {[]options{{tag: "a"}, {after: "a", expires: 25 * time.Second}}, true},
		"the same key":                   {[]options{{key: "k"}, {key: "k"}, {key: "k"}}, true},
		"the same key, and it expires":   {[]options{{key: "k"}, {key: "k", expires: 25 * time.Second}}, true},
		"no dependent":                   {[]options{{key: "k", tag: "a"}, {key: "l", tag: "a"}}, false},
		"a join of another tag":          {[]options{{tag: "a"}, {tag: "b", runIn: day}, {after: "b"}}, false},
		"an unrelated join that expires": {[]options{{tag: "a"}, {tag: "b", runIn: day}, {after: "b", expires: 25 * time.Second}}, false},
		"a join that waits for tomorrow": {[]options{{tag: "a"}, {tag: "a", runIn: day}, {after: "a"}}, false},
		"the same key tomorrow":          {[]options{{key: "k"}, {key: "k", runIn: day}}, false},
		"the same key in a join":         {[]options{{key: "k"}, {tag: "b", runIn: day}, {key: "k", after: "b"}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := warmRig(t, plain(), firstHangs)
			for i, o := range c.jobs {
				options := job.Options{UniqueKey: o.key, Tag: o.tag, After: o.after}
				if o.runIn > 0 {
					options.RunAt = w.wallIn(o.runIn)
				}
				if o.expires > 0 {
					options.Deadline = w.wallIn(o.expires)
				}
				w.options = func(int) job.Options { return options }
				w.submitTo(0, 20+i, 1)
				w.play(time.Second)
			}
			w.playWithoutAlarm(50 * time.Second)
			if w.play(20 * time.Second); c.reported {
				w.wantStuck(job.Overdue, "", 1)
			} else {
				require.Empty(t, w.stuck())
			}
		})
	}
}

func TestJobsThatExpireUnstartedHaveBeenHeldUp(t *testing.T) {
	for name, c := range map[string]struct {
		lanes    []table.Lane // jobs hang in the first, and expire in the last
		hung     int          // of three slots
		lifetime time.Duration
		reported bool
	}{
		"in the same lane":          {[]table.Lane{{}}, 3, 25 * time.Second, true},
		"at the same lane's limit":  {[]table.Lane{{Concurrency: 1}}, 1, 25 * time.Second, true},
		"in another lane":           {[]table.Lane{{}, {}}, 3, time.Second, true},
		"in a paused lane":          {[]table.Lane{{}, {Paused: true}}, 3, 25 * time.Second, false},
		"at another lane's limit":   {[]table.Lane{{}, {Concurrency: 1}}, 1, 25 * time.Second, false},
		"while they run":            {[]table.Lane{{}}, 1, time.Second, false},
		"before they are submitted": {[]table.Lane{{}}, 1, -time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			w, last := newLaneRig(t, plain(), 3, c.lanes...), len(c.lanes)-1
			w.handler = func(_, n int) (time.Duration, bool) {
				switch {
				case n < 20:
					return time.Second, false
				case n < 100:
					return forever, false
				}
				return 20 * time.Second, false
			}
			w.submitTo(0, 0, 20+c.hung)
			w.play(25 * time.Second)
			w.options = func(int) job.Options { return job.Options{Kind: strconv.Itoa(last), Deadline: w.wallIn(c.lifetime)} }
			for n := range 6 {
				w.submitTo(last, 100+3*n, min(3, 1+int(c.lifetime.Abs()/(10*time.Second))))
				w.play(15 * time.Second)
			}
			if !c.reported {
				require.Empty(t, w.stuck())
				return
			}
			w.wantStuck(job.Overdue, "0", c.hung)
			w.play(6 * time.Minute)
			require.Empty(t, w.stuck(), "nothing waits any longer")
		})
	}
}

func TestJobsThatExpiredBeforeAHangDoNotCount(t *testing.T) {
	w := warmRig(t, plain(), func(n int) time.Duration {
		if n == 100 {
			return forever
		}
		return 2 * time.Second
	})
	w.options = func(int) job.Options { return job.Options{Deadline: w.wallIn(3 * time.Second)} }
	w.submitTo(0, 20, 60)
	w.play(10 * time.Second)
	w.options = nil
	w.submitTo(0, 100, 1)
	w.playWithoutAlarm(3 * time.Minute)
}

func TestManyJobsThatFailAgainAfterASuccessAreReported(t *testing.T) {
	for _, jobs := range []int{manyBad - 1, manyBad, 40} {
		w := mixedRig(t, plain(), "hook", func(n int) (time.Duration, bool) { return time.Millisecond, n < jobs })
		w.submitTo(1, 0, jobs)
		w.play(45 * time.Second)
		w.wantStuck(job.OnlyFailing, "hook", jobs)
		w.submitTo(1, jobs, 1)
		w.playWithoutAlarm(20 * time.Second)
		if jobs < manyBad {
			w.playWithoutAlarm(10 * time.Minute)
			continue
		}
		w.play(100 * time.Second)
		w.wantStuck(job.OnlyFailing, "hook", jobs)
	}
}

func TestARetriedBadJobDoesNotHastenAReport(t *testing.T) {
	w := mixedRig(t, plain(), "hook", func(n int) (time.Duration, bool) { return time.Millisecond, n != 1 })
	w.submitTo(1, 0, 1)
	w.submit(time.Second/2, perLane+1)
	w.play(time.Minute)
	w.submitTo(1, 2, 2)
	w.playWithoutAlarm(20 * time.Second)
	w.play(20 * time.Second)
	require.Len(t, w.stuck(), 1)
}

func TestAHungJobDoesNotHideAKindThatOnlyFails(t *testing.T) {
	const hung = 7
	w := mixedRig(t, plain(), "hook", func(n int) (time.Duration, bool) {
		if n == hung {
			return forever, false
		}
		return time.Millisecond, n >= 5
	})
	w.submitTo(1, 0, 5)
	for n := range 25 {
		w.submit(time.Duration(1+3*n)*time.Second, perLane+5+n)
	}
	w.play(2 * time.Minute)
	w.wantStuck(job.OnlyFailing, "hook", 24)
}

func TestBadJobsAmongMoreJobsOfHoursMakeNoFailingKind(t *testing.T) {
	w := newRig(t, plain(), 10, 5)
	w.options = func(n int) job.Options { return job.Options{Kind: []string{"mail", "video"}[n/perLane]} }
	w.handler = func(_, n int) (time.Duration, bool) {
		switch {
		case n < perLane:
			return time.Millisecond, false
		case n == perLane+1:
			return 90 * time.Second, false
		case n%3 == 0:
			return time.Second, true
		}
		return 3 * time.Hour, false
	}
	next := 0
	w.every(time.Second, func() { next++; w.submit(0, next) })
	w.submitTo(1, 0, 45)
	w.playWithoutAlarm(15 * time.Minute)
}

func TestAKindThatOnlySnoozesGetsARemark(t *testing.T) {
	w, s := newRig(t, plain(), 2, 2), &service{down: true, failsAfter: time.Millisecond}
	w.snoozes, w.handler = true, s.handle
	w.submitTo(0, 0, 30)
	w.play(50 * time.Second)
	require.Empty(t, w.stuck())
	w.play(80 * time.Second)
	require.Len(t, w.stuck(), 1)
	require.Equal(t, job.OnlySnoozed, w.stuck()[0].Cause)
	s.down = false
	w.play(2 * time.Minute)
	require.Empty(t, w.stuck())
}

func TestFailuresAreNotReportedOnceTheirJobsAreDropped(t *testing.T) {
	w := newRig(t, plain(), 2, 2)
	w.dooms, w.handler = true, (&service{down: true}).handle
	w.submitTo(0, 0, 30)
	w.play(FailingAfter + time.Second)
	for n := range 30 {
		require.Positive(t, w.p.Snapshot(w.now).FailingJobs)
		require.True(t, w.p.Drop(w.now, strconv.Itoa(n)))
		w.settleProducer()
		w.play(100 * time.Millisecond)
	}
	require.Zero(t, w.p.Snapshot(w.now).FailingJobs)
	require.Empty(t, w.stuck())
}
