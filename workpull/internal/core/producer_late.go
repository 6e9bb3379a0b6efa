package core

import (
	"cmp"
	"slices"
	"time"
)

// lateControl handles a control message of a binding that has ended. Only its outcomes count.
func (p *Producer) lateControl(now time.Duration, from Peer, m *Control) {
	e := p.workers.ended[m.Binding]
	if e == nil || e.binding.peer != from || m.Confirmed > e.dispatched {
		return
	}
	for _, o := range e.takeOutcomes(now, m) {
		p.applyLate(now, from, e.binding, &o)
	}
}

// Late handles the outcome of an attempt whose binding has ended. Only the worker that ran the attempt can report it.
// The outcome is ignored if the binding ended because of a protocol violation. An attempt that an earlier controller of
// the same queue dispatched counts too.
func (p *Producer) Late(now time.Duration, from Peer, o *Outcome) {
	p.applyLate(now, from, p.workers.byPeer[from], o)
}

// applyLate applies a late outcome if it is genuine. The binding is the worker's present or ended one, or nil.
func (p *Producer) applyLate(now time.Duration, from Peer, b *binding, o *Outcome) {
	j := p.held.get(o.ID)
	if p.stopped || j == nil || !o.of(j) || j.state == jobConfirming || j.state == jobStored || j.state == jobEnding {
		return
	}
	if !p.fromEarlierEpoch(from, o.Epoch) && (o.Session != p.session || !slices.Contains(j.readRuns().openAttempts, openAttempt{token: o.Token, peer: from})) {
		return
	}
	switch {
	case o.Declined == nil:
		p.confirmLate(now, b, j, o.Result)
	case b == nil: // the worker repeats the outcome once it has a binding
	case o.Session != p.session && !p.cfg.Complete: // the restart has reset the attempts, and lost any record of a redrive
	default:
		p.declineLate(now, b, j, o)
	}
}

// fromEarlierEpoch reports whether an outcome is of an attempt that an earlier controller of the same queue has dispatched,
// and comes from a worker that is bound by now.
func (p *Producer) fromEarlierEpoch(from Peer, epoch uint64) bool {
	return p.storage.continues(epoch) && p.workers.byPeer[from] != nil
}

// declineLate applies a late rejection, snooze or Dead exception. It ignores the outcome if the job's progress has
// changed since the attempt was dispatched. It also ignores it if the job has been dispatched again, because the new
// attempt decides. A late failure does not add to the pod's streak, because its order among the pod's confirmations is
// unknown.
func (p *Producer) declineLate(now time.Duration, b *binding, j *Job, o *Outcome) {
	x := o.Declined
	if j.state != jobWaiting && j.state != jobBlocked && j.state != jobDelayed || !o.current(j) || x.Kind == Recalled || x.Unanswered {
		return
	}
	p.noteLateOutcome(now, b, j, nil)
	p.backlogOf(j).remove(j)
	p.catchUp(j, &o.HeldAttempt)
	if x.Drop != "" {
		p.dropLate(now, b, j, o)
		return
	}
	run := p.describeRun(o.Ended, b, j)
	p.keepCheckpoint(j, cmp.Or(o.run, RunID{o.Epoch, o.Token}), x.Checkpoint)
	switch x.Kind {
	case Snoozed: // a move too, which then waits for a second
		p.snooze(o.Ended, j, x.After)
	case Dead:
		p.totalsOf(j).count(jobsRejected)
		p.charge(o.Ended, b, j, x.Reason)
		p.markDead(now, j)
	default:
		p.totalsOf(j).count(jobsRejected)
		j.editRuns().notePodFailure(b.pod.name, o.Ended)
		if !p.spare(now, o.Ended, b, j, x.Reason) {
			p.charge(o.Ended, b, j, x.Reason)
			p.retry(o.Ended, j)
		}
	}
	if p.keepRun(o.Ended, run, j, x.Log); j.state == jobDelayed && j.runs.due <= now {
		// The job may have run again since this attempt. The smallest possible new revision lets the outcome of that
		// run count too.
		p.backlogOf(j).remove(j)
		j.runs.revision = o.Revision + 1
		p.endDelay(now, j)
	}
	p.pump(now)
}

// confirmLate applies a late confirmation. The first confirmation wins, in any state of the job.
func (p *Producer) confirmLate(now time.Duration, b *binding, j *Job, result *Result) {
	if result != nil && p.storage.results.bytes > refusedLateResults*p.Budget.Results { // the job runs again
		return
	}
	if j.binding != nil {
		p.workers.withdraw(now, j)
	} else {
		p.backlogOf(j).remove(j)
	}
	if b != nil {
		p.noteLateOutcome(now, b, j, result)
		p.noteLastRun(b, j, 0, now)
	}
	p.lanes.optionsOf(j).kind.failures.countSuccess()
	p.succeed(now, j, result)
	p.pump(now)
}

// noteLateOutcome counts an outcome against a binding that may have ended.
func (p *Producer) noteLateOutcome(now time.Duration, b *binding, j *Job, result *Result) {
	if p.noteOutcome(now, b, j, result); !b.ended {
		p.workers.index(b)
	}
}

// catchUp restores the attempt number and the revision that a job had when h was dispatched, if a restart lost them
// before the queue stored them. The failures in between are counted, but their reasons are lost.
func (p *Producer) catchUp(j *Job, h *HeldAttempt) {
	if h.Revision > j.Revision() || h.Attempt > j.Attempt {
		j.Attempt, j.editRuns().revision = h.Attempt, h.Revision
		p.storage.markUnsaved(j)
	}
}
