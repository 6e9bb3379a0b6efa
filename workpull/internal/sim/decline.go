package sim

import (
	"cmp"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// A handler declines a job when it rejects it, snoozes it or declares it dead.

// maxFailures is how many failures the controller remembers of a job.
const maxFailures = 32

func (o runOutcome) String() string {
	return [...]string{runs: "runs", finished: "done", rejected: "rejected", panicked: "panicked", snoozed: "snoozed", hopeless: "declared dead", unanswered: "unanswered", timedOut: "timed out", moved: "moved"}[o]
}

func (o runOutcome) declined() bool {
	return o == rejected || o == snoozed || o == hopeless || o == unanswered || o == timedOut || o == moved
}

// exception is what a handler answers when it declines a job. Some snoozes are longer
// than lastBackoff, so that a load which takes them for backoffs is noticed. Some name no time.
func (o runOutcome) exception(job int32, sequence uint64) core.Exception {
	switch o {
	case snoozed:
		return core.Exception{Sequence: sequence, Kind: core.Snoozed, After: time.Duration(job%9) * time.Second}
	case moved:
		return core.Exception{Sequence: sequence, Kind: core.Snoozed, After: time.Second, Moved: true}
	case hopeless:
		x := core.Exception{Sequence: sequence, Kind: core.Dead, Reason: "hopeless"}
		if job%5 == 4 {
			x.Drop = "failed"
		}
		return x
	default:
		return core.Exception{Sequence: sequence, Kind: core.Rejected, Reason: "bad", Unanswered: o == unanswered}
	}
}

// judgeDeclined checks that an exception matches the handler's answer, and that the
// producer has changed the job's state accordingly.
func (w *World) judgeDeclined(b *binding, x core.Exception) {
	en := b.entry(x.Sequence)
	j := &w.jobs[en.job]
	if want := en.outcome.exception(en.job, x.Sequence); !en.outcome.declined() || x.Kind != want.Kind || x.After != want.After || x.Unanswered != want.Unanswered || x.Moved != want.Moved {
		w.fail("a worker tells its handler's answer", "%s: %s, and binding %d tells %+v", j.id, en.outcome, b.id, x)
	}
	w.noteCounted(j, en.dispatch)
	if x.Kind != core.Snoozed || b.drained { // an unavailable handler does both
		w.noteFailure(j)
	}
	s, held := w.core.Explain(j.id)
	if x.Drop != "" {
		w.judgeHandled(en.job, held, &s)
		return
	}
	if j.pastDeadline(w.now) && (!held || s.Canceled) { // it has expired in the same turn
		return
	}
	w.judgeTimedOut(b, x, &s)
	if x.Unanswered {
		w.judgeUnanswered(en, &s)
	}
	if s.State == core.StateDelayed && en.job%8 == 7 { // see redriveDelayed
		w.at(firstBackoff, lookAtDead, producerParty, uint64(en.job), nil)
	}
	if x.Moved {
		w.judgeMoved(j, en, &s)
		return
	}
	switch x.Kind {
	case core.Rejected:
		if !x.Unanswered || s.Attempt > en.attempt || s.State == core.StateDelayed { // otherwise it has become a suspect
			w.judgeFailure(j, en.attempt, &s, false)
		}
	case core.Snoozed:
		w.Seen[Snoozes]++
		if b.adopted != nil && x.Sequence == 1 {
			w.Seen[AdoptedSnoozes]++
		}
		if s.Attempt != en.attempt {
			w.fail("a snooze charges no attempt", "%s is snoozed in attempt %d and is %+v", j.id, en.attempt, s)
		}
		if j.notBefore = w.now + cmp.Or(x.After, w.opt.lastBackoff()); s.State != core.StateDelayed || s.Due != j.notBefore {
			w.fail("a job waits for its snooze", "%s is snoozed until %s and is %+v", j.id, j.notBefore, s)
		}
	case core.Dead:
		w.Seen[DeclaredDead]++
		if w.overruled(j, en.attempt, &s) {
			return
		}
		if j.deadAfter = int(en.attempt); s.State != core.StateDead {
			w.fail("dead letters", "%s is declared dead and is %+v", j.id, s)
		}
	}
}

// judgeHandled checks that a job whose handler has dealt with its failure is dropped, whatever the comparisons want.
func (w *World) judgeHandled(n int32, held bool, s *core.Explanation) {
	if held && s.State != core.StateConfirming {
		w.fail("a handled failure ends its job", "%s is %+v", w.jobs[n].id, *s)
	}
	w.noteDropped(n)
}
