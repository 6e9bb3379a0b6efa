package core

import "time"

// succeed ends a job that a worker has confirmed. If the job was canceled, the queue has recorded it as dropped. That
// record is changed to done first.
func (p *Producer) succeed(now time.Duration, j *Job, result *Result) {
	if result = result.Within(p.cfg.Results.MaxBytes); result != nil {
		p.storage.results.set(j, result)
	}
	p.endEarlier(now, j)
	if p.noteRunEnd(now, j); !j.canceled {
		p.complete(now, j)
		return
	}
	j.canceled = false
	p.completeOnceSaved(now, j)
}

// completeOnceSaved completes a job. If the queue is complete, the job first waits until the queue has stored
// whether it was dropped.
func (p *Producer) completeOnceSaved(now time.Duration, j *Job) {
	if !p.cfg.Complete {
		p.complete(now, j)
		return
	}
	p.setState(j, jobEnding)
	p.storage.markUnsaved(j)
}

// drop gives up a job that is in no list and at no worker.
func (p *Producer) drop(now time.Duration, j *Job) {
	j.dropped = true
	p.noteRunEnd(now, j)
	p.completeOnceSaved(now, j)
}

// complete finishes a job. With a queue, it first has the queue store the confirmation.
func (p *Producer) complete(now time.Duration, j *Job) {
	if p.cfg.Durable || j.state == jobDead { // a tag's change counts an ending job as unfinished
		p.setState(j, jobConfirming)
	}
	if !p.cfg.Durable {
		p.finish(now, j)
		return
	}
	p.storage.confirm(j)
}

// finish stops holding a job whose end is final, and reports that end.
func (p *Producer) finish(now time.Duration, j *Job) {
	f := finished{job: j, origin: p.Origin, at: now, expired: p.clock.hasExpired(now, j)}
	if j.linked() && j.receipt.Options.tagged && !p.cfg.Complete {
		p.writeTagsInMemory(now, j)
	}
	p.follow(j, jobFinished)
	p.held.finish(j)
	p.totalsOf(j).countFinished(j, f.expired)
	if r := p.storage.results.of[j]; r != nil {
		p.storage.results.set(j, nil)
		f.retention = p.cfg.Results.Retention
		if r.Discarded() != "" {
			f.discarded = r
			p.totalsOf(j).count(resultsDiscarded)
		}
		if !p.cfg.Durable {
			f.result = r
		}
	}
	if p.history != nil {
		p.history.add(f)
	}
	if p.ReportsFinished {
		p.out.add(Effect{Kind: Finished, Session: p.session, Job: j})
	}
	if j.canceled {
		p.lastCanceled.add(f)
		if p.cfg.Confirmations {
			p.out.add(Effect{Kind: DeliveryCanceled, Session: p.session, Job: j})
		}
	}
	if !j.dropped {
		p.tellConfirmed(j)
	}
}

func (p *Producer) tellConfirmed(j *Job) {
	if p.cfg.Confirmations {
		p.out.add(Effect{Kind: DeliveryConfirmed, Session: p.session, Job: j})
	}
}
