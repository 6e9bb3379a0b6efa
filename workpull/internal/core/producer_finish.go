package core

import (
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/ended"
)

// succeed ends a job that a worker has confirmed. If the job was canceled, the queue has recorded it as dropped. That
// record is changed to done first.
func (p *Producer) succeed(now time.Duration, j *Job, result *Result) {
	if result = result.Within(p.cfg.Results.MaxBytes); result != nil && !j.erased() {
		p.storage.results.set(j, result)
		p.tags.noteResult(j, result)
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
		p.finish(now, j, nil)
		return
	}
	p.storage.confirm(j)
}

// finish stops holding a job whose end is final, and reports that end. The record is nil unless a commit has stored it.
func (p *Producer) finish(now time.Duration, j *Job, e *Ended) {
	inSet := j.linked() && j.receipt.Options.tagged && !p.cfg.Complete
	if e == nil && (inSet || p.history != nil || p.ReportsFinished) {
		e = new(Ended)
		p.record(now, j, e)
	}
	expired := p.clock.hasExpired(now, j)
	if inSet {
		p.writeTagsInMemory(now, []*Job{j}, []Ended{*e})
	}
	p.follow(j, jobFinished)
	p.held.finish(j)
	p.totalsOf(j).countFinished(j, expired)
	p.storage.forgetLastRun(j)
	r := p.storage.results.of[j]
	if r != nil {
		if p.storage.results.set(j, nil); r.Discarded() != "" {
			p.totalsOf(j).count(resultsDiscarded)
		}
	}
	if p.cfg.Durable { // the queue has it
		r = nil
	}
	if p.history != nil {
		e.Acknowledged = j.accepted
		p.history.Add(p.Origin.Add(now), &e.Record, r, p.cfg.Results.Retention)
	}
	if p.ReportsFinished {
		p.out.add(Effect{Kind: Finished, Session: p.session, Job: j, Ended: e})
	}
	if j.canceled {
		p.lastCanceled.Add(p.Origin, &ended.Record{Info: job.Info{ID: j.ID}}, nil, 0)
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
