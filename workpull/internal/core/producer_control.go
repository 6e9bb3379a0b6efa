package core

import (
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/ended"
)

// Control handles a worker's demand, confirmation, drain or stop. It drops a message of another session, binding or
// sender, and one that is older than the last.
func (p *Producer) Control(now time.Duration, from Peer, m *Control) {
	if p.stopped || m.Session != p.session {
		return
	}
	w := &p.workers
	b := w.bindings[m.Binding]
	switch {
	case b == nil:
		p.lateControl(now, from, m)
		return
	case !b.accepts(from, m):
		return
	case !b.legal(m): // only this binding ends
		p.endBinding(now, b, ReasonIllegal)
		p.pump(now)
		return
	case p.storage.results.refuses(b, m, p.resultsBudgetOf(b)): // the worker repeats the message
		w.hear(now, b)
		return
	}
	held := b.holds()
	w.beginControl(now, b, m)
	b.noteOldest(b.first())
	p.takeExceptions(now, b, m)
	p.confirm(now, b, m.Confirmed, m.Results)
	b.noteOldest(nil)
	p.noteStarted(now, b, min(m.Started, b.dispatched))
	b.reported.note(now, b.job(m.Started), b.startedAt, m.Progress)
	if j := b.job(m.Started); j != nil && p.keepCheckpoint(j, p.runOf(b, j), m.Checkpoint) {
		b.reported.noteLife(now, j, b.startedAt)
	}
	w.endStartedRecalls(b, max(m.Started, m.Confirmed))
	switch m.Kind {
	case Request:
		b.grantDemand(m)
	case Drain:
		b.drain(now)
		p.requeueUnstarted(now, b, max(m.KeepUpTo, b.confirmed))
		w.dropRecalls(b)
	case Stop: // jobs that it has not started are not suspected of its end
		p.requeueUnstarted(now, b, max(b.started, b.confirmed))
		p.endBinding(now, b, ReasonStopped)
		p.pump(now)
		return
	}
	w.afterJobsLeft(now, b, held)
	if m.ViaTimeout {
		p.resend(now, b, m.Received)
	}
	if m.Kind == Drain || m.Announce || len(m.Exceptions) > 0 || len(m.Results) > 0 {
		w.send(ControlAck, b).Control = m.Number
	}
	p.pump(now)
}

// noteStarted notes that the worker has started the jobs up to a sequence.
func (p *Producer) noteStarted(now time.Duration, b *binding, upTo uint64) {
	for s := upTo; s > max(b.started, b.confirmed); s-- {
		if j := b.job(s); j != nil {
			p.backlogOf(j).ages.remove(j)
		}
	}
	b.start(now, upTo)
}

// takeExceptions handles the jobs that the worker did not complete.
func (p *Producer) takeExceptions(now time.Duration, b *binding, m *Control) {
	for _, x := range m.Exceptions {
		j := b.takeReturned(x)
		var run ended.Run
		if j != nil && x.Kind != Recalled {
			run = p.describeRun(now, b, j)
			p.noteOutcome(now, b, j, nil)
			p.keepCheckpoint(j, p.runOf(b, j), x.Checkpoint)
			if took := b.ranFor(now, j); took > 0 {
				p.lanes.of(j).measure(took)
			}
		}
		switch {
		case j == nil:
		case j.canceled || x.Drop == job.Canceled:
			j.canceled = true
			p.keepCanceledRun(run, j, x.Log)
			p.dropReturned(now, b, x, j)
		case x.Kind == Recalled:
			p.totalsOf(j).count(jobsRecalled)
			p.requeueRecalled(now, b, x.Sequence, j)
		case x.Moved:
			run.Reason = movedReason
			p.requeueMoved(now, j)
		case x.Kind == Snoozed:
			p.lanes.of(j).countDeclined()
			if m.Kind == Drain { // an unavailable handler also pauses its worker
				b.notePause()
				p.countUnavailable(now, b, j)
				p.lanes.countHarm(now, p.lanes.of(j), x.After)
			}
			b.process.demote()
			p.snooze(now, j, x.After)
		case x.Drop == job.Failed:
			p.countHandled(now, b, j, x.Reason)
			p.dropHandled(now, now, b, j, x)
			continue
		case x.Kind == Dead:
			p.totalsOf(j).count(jobsRejected)
			p.lanes.countFailedRun(now, j, b.ranFor(now, j), x.Reason)
			if !p.spareDeclared(now, b, j, x.Reason) {
				p.charge(now, b, j, x.Reason)
				p.markDead(now, j)
			}
		default:
			p.lanes.of(j).countDeclined()
			p.reject(now, b, j, x)
		}
		if run.ID != "" {
			p.keepRun(now, run, j, x.Log)
		}
	}
}

// confirm completes a worker's jobs up to a sequence, in order.
func (p *Producer) confirm(now time.Duration, b *binding, upTo uint64, results []SequenceResult) {
	if upTo <= b.confirmed {
		return
	}
	elapsed, held := now-b.progressedAt, b.held
	adopted := b.runsAdopted()                                 // it began before this controller did
	took := elapsed / time.Duration(upTo-b.confirmed)          // by each job
	share := elapsed / time.Duration(max(1, b.heldUpTo(upTo))) // the same, if the returned jobs took no time
	began, later := b.beganAt(now, b.first()), b.heldUpTo(upTo)
	for b.confirmed < upTo {
		j := b.confirmNext(now)
		if j == nil {
			continue
		}
		later--
		ended := now - time.Duration(later)*min(share, shortRun)
		l := p.lanes.of(j)
		p.held.trials.succeed()
		p.backlogOf(j).overload.completed(now, p.clock.lifetime(j), took)
		p.workers.confirmedAt(now, b, j, now-began)
		p.compareConfirmed(now, b, j, took)
		if p.lanes.countConfirmed(now, l, took); !adopted {
			l.measure(took)
			p.totalsOf(j).countWork(share)
		}
		p.lanes.countConfirmedRun(now, j, max(b.ranFor(now, j), min(share, time.Second))) // a worker reports the start of a longer run
		result := resultOf(results, b.confirmed)
		p.noteOutcome(now, b, j, result)
		p.noteLastRun(b, j, began, ended)
		p.succeed(now, j, result)
		began = ended
	}
	if held > b.held && !adopted {
		b.measure(share)
	}
}
