package sim

import (
	"cmp"
	"strings"
	"time"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// In some histories, jobs have time-outs. A handler that obeys cancellations also stops at its deadline.

const keepsTimeout = "a job keeps its time-out"

// ownTimeout returns the time-out with which a job is submitted, or 0. Some are shorter than ordinary work.
func (w *World) ownTimeout(n int32) time.Duration {
	if !w.opt.Timeouts || n%3 == 0 {
		return 0
	}
	return w.opt.Work*3/4 + time.Duration(n%3-1)*2*time.Second + 1
}

// timeoutOf returns the time-out that each attempt of a job must have, or 0.
func (w *World) timeoutOf(id string) time.Duration {
	return cmp.Or(w.ownTimeout(jobNumber(id)), w.opt.JobTimeout)
}

// watchDeadline checks the deadline of the job that a handler has just got, and lets the handler stop then.
// A job that is told again after a panic keeps its deadline.
func (w *World) watchDeadline(v *process, retold bool) {
	timeout := w.timeoutOf(v.running.ID)
	if !retold {
		v.deadline = w.now + timeout
	}
	if at, ok := v.consumer.Deadline(); ok != (timeout > 0) || ok && at != v.deadline {
		w.fail(keepsTimeout, "%s has the time-out %s, and the deadline %s in place of %s", v.running.ID, timeout, at, v.deadline)
	}
	if timeout > 0 && v.manner == obeys && w.faults {
		dice, _ := w.roll(placeOf(v.slot, atDeadline))
		outcome := [...]runOutcome{rejected, rejected, rejected, unanswered, finished, snoozed}[dice.below(6)]
		w.at(max(0, v.deadline-w.now)+dice.upTo(20*time.Millisecond), finish, v.index, v.run<<outcomeBits|uint64(outcome), nil)
	}
}

func (w *World) overdue(v *process) bool { return w.timeoutOf(v.running.ID) > 0 && w.now >= v.deadline }

// counted returns the outcome that the controller must make of a handler's answer.
func (w *World) counted(v *process, answer runOutcome) runOutcome {
	if w.overdue(v) && (answer == rejected || answer == unanswered) {
		return timedOut
	}
	return answer
}

// judgeTimedOut checks that only a run which has timed out is charged with that reason.
func (w *World) judgeTimedOut(b *binding, x core.Exception, s *core.Explanation) {
	en := b.entry(x.Sequence)
	j := &w.jobs[en.job]
	if en.outcome != timedOut {
		if strings.HasPrefix(x.Reason, "timed out") {
			w.fail(keepsTimeout, "%s is %s, and has the reason %q", j.id, en.outcome, x.Reason)
		}
		return
	}
	w.Seen[TimedOut]++
	if b.adopted != nil && x.Sequence == 1 {
		w.Seen[AdoptedTimedOut]++
	}
	if want := "timed out after " + described.Duration(w.timeoutOf(j.id)).String(); x.Reason != want || s.Attempt != en.attempt+1 && !w.spared(en.attempt, s) {
		w.fail("a time-out is charged", "%s has %s in attempt %d, with the reason %q, and is %+v", j.id, want, en.attempt, x.Reason, *s)
	}
}
