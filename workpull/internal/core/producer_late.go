package core

import (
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

// Late takes the outcome of an attempt whose binding has ended. Only the worker that had the attempt can
// report it, and not if its binding ended for a violation. An attempt under an earlier controller
// of the same queue counts too.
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
		p.confirmLate(now, j, o.Result)
	case b == nil: // the worker repeats it when it is bound
	case o.Session != p.session && !p.cfg.Keeps: // the job has all its attempts again, and a redrive has left no trace
	default:
		p.declineLate(now, b, j, o)
	}
}

// fromEarlierEpoch reports whether an outcome is of an attempt that an earlier controller of the same queue has dispatched,
// and comes from a worker that is bound by now.
func (p *Producer) fromEarlierEpoch(from Peer, epoch uint64) bool {
	return epoch > 0 && epoch < p.storage.epoch && p.workers.byPeer[from] != nil
}

// declineLate applies a late failure, snooze or "dead", unless the job's progress is later than the attempt.
// If the job is dispatched again, that attempt decides. A failure does not add to its pod's streak,
// because its order among the pod's confirmations is not known.
func (p *Producer) declineLate(now time.Duration, b *binding, j *Job, o *Outcome) {
	x := o.Declined
	if j.state != jobWaiting && j.state != jobDelayed || !o.current(j) || x.Kind == Recalled || x.Unanswered {
		return
	}
	p.backlog.remove(j)
	p.catchUp(j, &o.HeldAttempt)
	switch x.Kind {
	case Snoozed:
		p.snooze(o.Ended, j, x.After)
	case Dead:
		p.totals.count(jobsRejected)
		p.charge(o.Ended, b, j, x.Reason)
		p.markDead(j)
	default:
		p.totals.count(jobsRejected)
		j.editRuns().notePodFailure(b.pod.name, o.Ended)
		p.charge(o.Ended, b, j, x.Reason)
		p.retry(o.Ended, j)
	}
	if j.state == jobDelayed && j.runs.due <= now {
		// The job may have run again since. The least new revision lets that outcome count too.
		p.backlog.remove(j)
		j.runs.revision = o.Revision + 1
		p.endDelay(now, j)
	}
	p.pump(now)
}

// confirmLate applies a late confirmation. The first confirmation wins, in any state of the job.
func (p *Producer) confirmLate(now time.Duration, j *Job, result *Result) {
	if result != nil && p.storage.results.bytes > refusedLateResults*p.Budget.Results { // the job runs again
		return
	}
	if j.binding != nil {
		p.workers.withdraw(now, j)
	} else {
		p.backlog.remove(j)
	}
	p.succeed(now, j, result)
	p.pump(now)
}

// catchUp restores the progress that a job had at the dispatch of a current attempt, if the queue had not
// stored it. The failures between are counted, but their reasons are lost.
func (p *Producer) catchUp(j *Job, h *HeldAttempt) {
	if h.Revision > j.Revision() || h.Attempt > j.Attempt {
		j.Attempt, j.editRuns().revision = h.Attempt, h.Revision
		p.storage.markUnsaved(j)
	}
}
