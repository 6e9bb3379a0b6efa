package core

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/canary"
)

// compare makes pod 0 a canary, and pod 1 one of the last good template.
func (w *rig) compare() canary.Tally {
	return w.p.Compare([]canary.Set{{Name: "release", Canaries: []string{"0"}, LastGood: []string{"1"}}})[0]
}

// released returns a rig in which only the canary takes jobs, until pod 1 is released.
func released(t *testing.T, cfg ProducerConfig, slots int) *rig {
	w := newRig(t, cfg, 2, slots)
	w.compare()
	w.p.RetirePods(w.now, []string{"1"})
	w.handler = brokenBelow(1, time.Second)
	return w
}

func attempts(n int) ProducerConfig {
	cfg := stock
	cfg.MaxAttempts = n
	return cfg
}

func TestTheLastGoodTemplateRescuesWhatCanariesFail(t *testing.T) {
	for _, cfg := range []ProducerConfig{attempts(2), attempts(5), guarded(2)} {
		for _, silent := range []bool{false, true} {
			t.Run(fmt.Sprint(cfg.MaxAttempts, cfg.Breaker, silent), func(t *testing.T) {
				w := released(t, cfg, 2)
				w.silent = silent
				w.submitMany(20, 0)
				w.play(3 * time.Minute)
				w.p.ReleasePods(w.now, []string{"1"})
				w.finish(20, 0)
				got := w.compare()
				require.Equal(t, []uint64{20, 20, 0, 0}, []uint64{got.Stuck, got.RescuedStuck, got.Confirmed, got.Died})
			})
		}
	}
}

func TestAJobThatCanariesFailStillDies(t *testing.T) {
	for name, c := range map[string]struct {
		then          func(w *rig)
		within        time.Duration
		cleared, died uint64
	}{
		"if the last good template fails it too": {func(w *rig) { w.p.ReleasePods(w.now, []string{"1"}) }, time.Minute, 1, 0},
		"if the comparison ends":                 {func(w *rig) { w.p.Compare(nil) }, time.Minute, 0, 0},
		"if the last good template never starts": {func(*rig) {}, 30 * time.Minute, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := released(t, attempts(2), 1)
			w.handler = brokenBelow(2, 0)
			w.submit(0, 0)
			w.play(2 * time.Minute)
			w.want(0, 0)
			c.then(w)
			w.play(c.within)
			w.want(0, 1)
			require.Equal(t, []uint64{c.cleared, c.died}, []uint64{w.compare().Cleared, w.compare().Died})
		})
	}
}

// No job arrives after the batch, so only its stuck jobs can tell a bad template from an outage that has ended.
func TestCanariesGetAnotherTryAfterARescue(t *testing.T) {
	for _, bad := range []bool{true, false} {
		w, ended := released(t, attempts(2), 4), false
		w.handler = func(worker, n int) (time.Duration, bool) {
			return 100 * time.Millisecond, worker == 0 && n%2 == 1 && (bad || !ended)
		}
		w.submitMany(12, 0)
		w.play(time.Minute)
		w.p.ReleasePods(w.now, []string{"1"})
		ended = true
		w.finish(12, 0)
		got := w.compare()
		require.Equal(t, []bool{bad, !bad}, []bool{got.Relapses > 0, got.Recovered > 0}, "%+v", got)
	}
}

// The last good template starts so late that the next failure of either job at the canary would be charged.
func TestNoJobDiesOfTheTryAfterARescue(t *testing.T) {
	w := released(t, attempts(2), 1)
	w.submitMany(2, 10*time.Second)
	w.play(time.Minute)
	for w.p.Job("1").runs.sparedByCanaries < maxSparedByCanaries {
		w.play(time.Second)
	}
	w.p.ReleasePods(w.now, []string{"1"})
	w.play(2 * time.Minute)
	w.want(2, 0)
}

// Job 0 is bad. The others are of a kind that only the canary knows.
func TestOldCodeThatHasReturnedKillsOnlyJobsThatCanariesFailToo(t *testing.T) {
	for _, dooms := range []bool{false, true} {
		w := released(t, attempts(2), 1)
		w.handler = func(worker, n int) (time.Duration, bool) { return time.Second, n == 0 || worker == 1 }
		w.submit(0, 0)
		w.play(time.Minute)
		w.p.Compare([]canary.Set{{Name: "release", Canaries: []string{"0"}, LastGood: []string{"1"}, Returned: true}})
		w.p.RetirePods(w.now, []string{"0"})
		w.p.ReleasePods(w.now, []string{"1"})
		w.dooms = dooms
		for n := 1; n <= 3; n++ {
			w.submit(0, n)
		}
		w.play(3 * time.Minute)
		w.want(0, 1)
		w.p.ReleasePods(w.now, []string{"0"})
		w.finish(3, 1)
	}
}

func TestAPodThatHasReturnedGetsTheFailedJobsOfCanariesAtOnce(t *testing.T) {
	w := released(t, plain(), 1)
	w.submitMany(5, 0)
	w.play(10 * time.Minute)
	w.p.Compare([]canary.Set{{Name: "release", Canaries: []string{"0"}, LastGood: []string{"1"}, Returned: true}})
	w.play(time.Second)
	w.p.ReleasePods(w.now, []string{"1"})
	w.play(15 * time.Second)
	require.NotZero(t, w.compare().RescuedStuck)
}

func TestNewJobsGoToACanaryUntilItHasConfirmedOne(t *testing.T) {
	for _, pods := range [][]string{{"0", "1"}, {"1", "0"}} {
		w, sets := newRig(t, stock, 2, 1), []canary.Set{{Name: "release", Canaries: pods[:1], LastGood: pods[1:]}}
		w.handler = brokenBelow(0, time.Second)
		w.p.Compare(sets)
		w.submit(0, 0)
		w.finish(1, 0)
		require.Equal(t, canary.Tally{Confirmed: 1}, w.p.Compare(sets)[0])
	}
}

func TestTemplatesTakeTurnsWhileJobsDieAtCanaries(t *testing.T) {
	for name, n := range map[string]int{"declared dead": 5, "one attempt": 1} {
		t.Run(name, func(t *testing.T) {
			w := newRig(t, attempts(n), 2, 1)
			w.compare()
			w.handler, w.dooms = brokenBelow(1, time.Millisecond), n > 1
			for i := range 10 {
				w.submit(time.Duration(i)*time.Second, i)
			}
			w.play(time.Minute)
			require.Equal(t, canary.Tally{Failed: 5, Died: 5, GoodConfirmed: 5}, w.compare())
		})
	}
}

func TestCanariesGetAGoodJobAfterARunOfBadOnes(t *testing.T) {
	w := released(t, stock, 1)
	w.handler, w.dooms = func(_, n int) (time.Duration, bool) { return time.Second, n < 5 }, true
	w.submitMany(7, 2*time.Second)
	w.play(9 * time.Second)
	w.p.ReleasePods(w.now, []string{"1"})
	w.finish(2, 5)
	require.EqualValues(t, 1, w.compare().Confirmed)
}

func TestAJobWithOneAttemptRunsOnceAtACanary(t *testing.T) {
	w := released(t, attempts(1), 1)
	w.submit(0, 0)
	w.finish(0, 1)
	require.Equal(t, canary.Tally{Failed: 1, Died: 1}, w.compare())
}

func TestTheLastGoodTemplateGetsACanarysJobsBeforeAnotherPool(t *testing.T) {
	w := newRig(t, stock, 3, 1)
	w.p.Compare([]canary.Set{{Name: "release", Canaries: []string{"0"}, LastGood: []string{"2"}}})
	w.handler = brokenBelow(1, time.Second)
	w.submit(0, 0)
	w.finish(1, 0)
	require.EqualValues(t, 1, w.compare().Rescued)
}

func TestCanariesThatLetManyJobsDieLoseTheNextOnes(t *testing.T) {
	w := released(t, attempts(1), 1)
	w.submitMany(20, 2*time.Second)
	w.play(9 * time.Second)
	w.p.ReleasePods(w.now, []string{"1"})
	w.finish(13, 7) // they get two more, in case the first jobs were bad
}

func TestALongReasonKeepsBothEnds(t *testing.T) {
	short := brief("Traceback: " + strings.Repeat("é", 400) + " OperationalError")
	require.Regexp(t, "^Traceback: é+ … é+ OperationalError$", short)
	require.LessOrEqual(t, len(short), reportedReason)
}

func TestAnUnavailableHandlerIsCountedAndReported(t *testing.T) {
	w := released(t, stock, 5)
	w.snoozes, w.handler = true, func(int, int) (time.Duration, bool) { return time.Second, true }
	w.submitMany(5, 0)
	w.play(time.Second / 2)
	for i := range 5 {
		w.c[i].Drain(w.now)
		w.settleWorker(i)
	}
	w.play(time.Minute)
	require.Equal(t, canary.Tally{Refused: 5}, w.compare())
	require.Equal(t, "the handler is unavailable", w.p.Snapshot(w.now).FailingReason)
}

func TestANewProducerSparesALastAttemptUntilItKnowsTheCanaries(t *testing.T) {
	w := released(t, attempts(2), 1)
	w.submit(0, 0)
	w.play(3 * time.Second)
	w.p.Compare(nil)
	j := w.p.Job("0")
	w.p.workers.canaries, j.loaded, j.storedOrRunAt = canaries{}, true, 0 // as after a restart
	w.play(20 * time.Second)
	w.want(0, 0)
	w.play(2 * time.Minute)
	w.want(0, 1)
}
