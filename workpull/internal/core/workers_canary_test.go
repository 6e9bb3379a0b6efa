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
func (w *rig) compare() canary.Tally { return w.compareTo(false) }

func (w *rig) compareTo(returned bool) canary.Tally {
	return w.p.Compare(w.now, []canary.Set{{Name: "release", Canaries: []string{"0"}, LastGood: []string{"1"}, Against: "old", Returned: returned}})[0]
}

// bringBack lets the last good template take jobs, as if its pod had been started for a check.
func (w *rig) bringBack() {
	w.compareTo(true)
	w.p.ReleasePods(w.now, []string{"1"})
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
				w.play(20 * time.Second)
				require.Equal(t, canary.Finding{Stage: canary.Bad, Jobs: 20}, w.compare().Finding)
			})
		}
	}
}

func TestAJobThatCanariesFailStillDies(t *testing.T) {
	for name, c := range map[string]struct {
		then   func(w *rig)
		within time.Duration
	}{
		"if the last good template fails it too": {func(w *rig) { w.p.ReleasePods(w.now, []string{"1"}) }, time.Minute},
		"if that has returned, and is warm":      {(*rig).bringBack, 2 * time.Minute},
		"if the comparison ends":                 {func(w *rig) { w.p.Compare(w.now, nil) }, time.Minute},
		"if the last good template never starts": {func(*rig) {}, 30 * time.Minute},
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
		})
	}
}

func slowRetries() ProducerConfig {
	cfg := guarded(5)
	cfg.FirstBackoff, cfg.LastBackoff = time.Hour, time.Hour
	return cfg
}

// No job arrives after the first, so only that can tell a bad template from an outage that has ended.
func TestOneJobDecidesWhateverTheBackoff(t *testing.T) {
	for name, c := range map[string]struct {
		outageEnds bool
		coldFor    time.Duration
		want       canary.Stage
	}{"bad": {want: canary.Bad}, "bad, and the old pod is cold": {coldFor: 10 * time.Second, want: canary.Bad}, "an outage": {outageEnds: true}} {
		t.Run(name, func(t *testing.T) {
			w := released(t, slowRetries(), 1)
			w.submit(0, 0)
			w.play(55 * time.Second)
			require.Equal(t, canary.Doubted, w.compare().Stage, "the canary may be cold")
			w.play(20 * time.Second)
			require.Equal(t, canary.Suspect, w.compare().Stage)
			warmAt := w.now + c.coldFor
			w.handler = func(worker, _ int) (time.Duration, bool) {
				return time.Second, worker == 0 && !c.outageEnds || worker == 1 && w.now < warmAt
			}
			w.bringBack()
			w.play(25*time.Second + 7*c.coldFor)
			w.want(1, 0)
			require.Equal(t, c.want, w.compareTo(true).Stage)
		})
	}
}

func TestOnlyAFewJobsRunBeforeTheirBackoffEnds(t *testing.T) {
	w := released(t, slowRetries(), 1)
	w.submitMany(20, 0)
	w.play(50 * time.Second)
	w.handler = brokenBelow(0, time.Second)
	w.play(time.Minute)
	w.want(5, 0)
}

// The other jobs keep all workers busy, and the pod of the last good template seldom asks for one.
func TestAWitnessWaitsForTheLastGoodTemplateInABusyPool(t *testing.T) {
	w := newRig(t, slowRetries(), 41, 1)
	set := canary.Set{Name: "release", LastGood: []string{"40"}, Against: "old"}
	for i := range 40 {
		set.Canaries = append(set.Canaries, fmt.Sprint(i))
	}
	w.p.Compare(w.now, []canary.Set{set})
	w.handler = func(worker, n int) (time.Duration, bool) {
		switch {
		case n == 0:
			return time.Second, worker < 40
		case worker == 40:
			return 20 * time.Second, false
		}
		return 3*time.Second + time.Duration(worker)*time.Millisecond, false
	}
	w.submitMany(4000, 0)
	w.play(50 * time.Second)
	require.NotNil(t, w.p.Job("0"), "it stays with the canaries at first")
	w.play(150 * time.Second)
	require.True(t, w.p.Job("0") == nil, "it is done")
}

func TestACanaryThatHangsIsBadOnceTheLastGoodTemplateFinishesSuchJobs(t *testing.T) {
	w := newRig(t, stock, 2, 1)
	w.handler = brokenBelow(0, time.Second)
	w.submitMany(30, time.Second)
	w.finish(30, 0)
	w.compare()
	w.handler = func(worker, _ int) (time.Duration, bool) {
		return []time.Duration{time.Hour, time.Second}[worker], false
	}
	for n := range 30 {
		w.submit(time.Duration(n)*5*time.Second, 30+n)
	}
	w.play(30 * time.Second)
	require.Equal(t, canary.Clear, w.compare().Stage)
	w.play(2 * time.Minute)
	require.Equal(t, canary.Finding{Stage: canary.Bad, Jobs: 1, Hangs: true}, w.compare().Finding)
}

func TestAThirdTemplateLeavesTheCanariesTheirJobs(t *testing.T) {
	for canaryPod, otherPod := range []string{"1", "0"} {
		w := newRig(t, stock, 2, 1)
		sets := []canary.Set{
			{Name: "release", Canaries: []string{fmt.Sprint(canaryPod)}, Against: "old"},
			{Name: "replaced", Canaries: []string{otherPod}, Successor: "release"},
		}
		w.p.Compare(w.now, sets)
		w.handler = brokenBelow(0, time.Second)
		w.submitMany(3, 5*time.Second)
		w.finish(3, 0)
		require.NotZero(t, w.p.Compare(w.now, sets)[0].Confirmed)
	}
}

func TestOneLongJobIsNoEvidenceAgainstCanariesThatHaveDoneItsKind(t *testing.T) {
	for long, want := range map[int]canary.Stage{1: canary.Clear, 2: canary.Clear, 3: canary.Suspect} {
		w := released(t, stock, 4)
		w.handler = brokenBelow(0, time.Second)
		w.submitMany(30, time.Second)
		w.finish(30, 0)
		w.handler = brokenBelow(0, time.Hour)
		for n := range long {
			w.submit(time.Second, 30+n)
		}
		w.play(2 * time.Minute)
		require.Equal(t, want, w.compare().Stage)
	}
}

// Jobs hang at both templates. When the service answers again, those of the last good template end a second earlier.
func TestTheEndOfAHangAtBothTemplatesIsNoVerdict(t *testing.T) {
	w := newRig(t, stock, 2, 4)
	w.handler = brokenBelow(0, time.Second)
	w.submitMany(30, time.Second)
	w.finish(30, 0)
	w.compare()
	w.p.RetirePods(w.now, []string{"1"})
	end := w.now + 2*time.Minute
	w.handler = func(worker, _ int) (time.Duration, bool) {
		return max(end-w.now, 0) + time.Duration(2-worker/4)*time.Second, false
	}
	for n := range 8 {
		w.submit(time.Duration(n/4)*80*time.Second, 30+n)
	}
	w.play(70 * time.Second)
	w.bringBack()
	for range 400 {
		w.play(time.Second / 4)
		require.Less(t, w.compareTo(true).Stage, canary.Bad)
	}
	w.want(38, 0)
}

// Job 0 is bad. The others are of a kind that only the canary knows.
func TestOldCodeThatHasReturnedKillsOnlyJobsThatCanariesFailToo(t *testing.T) {
	for _, dooms := range []bool{false, true} {
		w := released(t, attempts(2), 1)
		w.handler = func(worker, n int) (time.Duration, bool) { return time.Second, n == 0 || worker == 1 }
		w.submit(0, 0)
		w.play(time.Minute)
		w.p.RetirePods(w.now, []string{"0"})
		w.bringBack()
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

func TestNewJobsGoToACanaryUntilItHasConfirmedOne(t *testing.T) {
	for _, pods := range [][]string{{"0", "1"}, {"1", "0"}} {
		w, sets := newRig(t, stock, 2, 1), []canary.Set{{Name: "release", Canaries: pods[:1], LastGood: pods[1:], Against: "old"}}
		w.handler = brokenBelow(0, time.Second)
		w.p.Compare(w.now, sets)
		w.submit(0, 0)
		w.finish(1, 0)
		require.Equal(t, canary.Tally{Confirmed: 1}, w.p.Compare(w.now, sets)[0])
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
			w.want(5, 5)
			require.Equal(t, canary.Finding{Stage: canary.Suspect, Jobs: 5, Kills: true}, w.compare().Finding)
		})
	}
}

func TestCanariesGetAGoodJobAfterARunOfBadOnes(t *testing.T) {
	w := released(t, stock, 1)
	w.handler, w.dooms = func(_, n int) (time.Duration, bool) { return time.Second, n < 5 }, true
	w.submitMany(7, 10*time.Second)
	w.play(49 * time.Second)
	w.p.ReleasePods(w.now, []string{"1"})
	w.finish(2, 5)
	require.EqualValues(t, 1, w.compare().Confirmed)
}

func TestAJobWithOneAttemptRunsOnceAtACanary(t *testing.T) {
	w := released(t, attempts(1), 1)
	w.submit(0, 0)
	w.finish(0, 1)
	require.EqualValues(t, 1, w.compare().Failed)
}

func TestTheLastGoodTemplateGetsACanarysJobsBeforeAnotherPool(t *testing.T) {
	w := newRig(t, stock, 3, 1)
	sets := []canary.Set{{Name: "release", Canaries: []string{"0"}, LastGood: []string{"2"}, Against: "old"}}
	w.p.Compare(w.now, sets)
	w.handler = brokenBelow(1, time.Second)
	w.submit(0, 0)
	w.finish(1, 0)
	w.play(20 * time.Second)
	require.Equal(t, canary.Bad, w.p.Compare(w.now, sets)[0].Stage)
}

func TestACanaryAtWhichManyJobsDieIsPaused(t *testing.T) {
	w := released(t, attempts(1), 1)
	w.submitMany(100, 0)
	w.play(40 * time.Second)
	w.want(0, 12) // five, and those that the pod holds at each pause
	w.handler = brokenBelow(0, time.Second)
	w.finish(88, 12)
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
	require.Equal(t, canary.Tally{Failed: 5, Reason: "the handler is unavailable", Finding: canary.Finding{Stage: canary.Doubted}}, w.compare())
	require.Equal(t, "the handler is unavailable", w.p.Snapshot(w.now).FailingReason)
}

func TestANewProducerSparesALastAttemptUntilItKnowsTheCanaries(t *testing.T) {
	w := released(t, attempts(2), 1)
	w.submit(0, 0)
	w.play(3 * time.Second)
	w.p.Compare(w.now, nil)
	j := w.p.Job("0")
	w.p.workers.canaries, j.loaded, j.storedOrRunAt = canaries{}, true, 0 // as after a restart
	w.play(20 * time.Second)
	w.want(0, 0)
	w.play(2 * time.Minute)
	w.want(0, 1)
}
