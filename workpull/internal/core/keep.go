package core

import (
	"slices"
	"time"
)

// The queue keeps a job's progress, so that attempts, backoff and dead letters outlive the
// controller. A job does not wait for that write. A requeue without a charge writes nothing, so
// interruptions and deaths are stored with the next charge.

// markUnsaved notes that the queue has to store the job's progress.
func (p *Producer) markUnsaved(j *Job) {
	if p.cfg.Keeps && !j.unsaved {
		j.unsaved = true
		p.storage.saves = append(p.storage.saves, j)
	}
}

// progress returns what the queue keeps of the job.
func (j *Job) progress() *Progress {
	t := j.readRuns()
	return &Progress{
		Attempt: j.Attempt, Interruptions: t.interruptions, Deaths: t.deaths,
		Failures: append([]Failure(nil), t.failures...), Due: t.due, Revision: t.revision,
		Delayed: j.state == jobDelayed, Dead: j.state == jobDead, Dropped: j.dropped || j.canceled,
		Snoozed: j.state == jobDelayed && t.snoozed, Canceled: j.canceled, Done: j.state == jobEnding && !j.dropped,
		RunAt: j.runAt().time(), Scheduled: j.state == jobScheduled,
	}
}

// saving takes up to n jobs whose progress is not stored. It skips those that are confirming or
// finished.
func (p *Producer) saving(n int) []*Job {
	l := &p.storage
	var taken []*Job
	for len(l.saves) > 0 && len(taken) < n {
		j := l.saves[0]
		l.saves = l.saves[1:]
		j.unsaved = false
		if p.jobs.Get(j.ID) == j && j.state != jobConfirming {
			taken = append(taken, j)
		}
	}
	return taken
}

// save begins to store unsaved progress, and reports whether there was any.
func (p *Producer) save() bool {
	c := write{saves: p.saving(maxBatch)}
	if len(c.saves) == 0 {
		return false
	}
	p.storage.lastNumber++
	c.operation = &QueueOperation{Number: p.storage.lastNumber, Epoch: p.storage.epoch}
	for _, j := range c.saves {
		c.operation.Saves = append(c.operation.Saves, SavedProgress{ID: j.ID, Progress: j.progress()})
	}
	p.storage.underWay = c
	p.emit(Effect{Kind: Save, Session: p.session, Operation: c.operation})
	return true
}

// saved notes that the queue has the job's progress. An ending job is completed
// now, unless it has changed since the write began.
func (p *Producer) saved(now time.Duration, j *Job) {
	if j.state == jobEnding && !j.unsaved {
		p.complete(now, j)
	}
}

// Kept reports whether the queue has stored the last change of a job, so that no restart undoes it. A
// confirmed or dropped job must be gone from the queue. A queue that keeps no progress has nothing to
// store of a redrive.
func (p *Producer) Kept(id string) bool {
	if p.stopped || p.storage.loading {
		return false
	}
	j := p.jobs.Get(id)
	if j == nil || !p.storage.durable {
		return true
	}
	return !j.unsaved && !j.dropped && j.state != jobConfirming && !slices.Contains(p.storage.underWay.saves, j)
}

// Unsaved returns the ids of the jobs whose progress the queue does not have yet, and of the
// dropped jobs that it has not removed yet. A removal can wait for the fetch of the job's payload.
func (p *Producer) Unsaved() (ids []string) {
	for _, j := range slices.Concat(p.storage.underWay.saves, p.storage.saves) {
		ids = append(ids, j.ID)
	}
	for _, j := range slices.Concat(p.storage.underWay.confirms, p.storage.confirms, p.fetch.jobs) {
		if j.dropped && j.state == jobConfirming {
			ids = append(ids, j.ID)
		}
	}
	return ids
}

// OutcomesStored reports whether the queue has every confirmation and all progress.
func (p *Producer) OutcomesStored() bool {
	l := &p.storage
	return len(l.confirms)+len(l.underWay.confirms)+len(l.saves)+len(l.underWay.saves) == 0 &&
		!slices.ContainsFunc(p.fetch.jobs, func(j *Job) bool { return j.state == jobConfirming })
}

// watchStall notes at each tick if no outcome waits for the queue.
func (p *Producer) watchStall(now time.Duration) {
	if p.OutcomesStored() {
		p.storage.movedAt = now
	}
}

// stalled returns how long the queue had stored nothing at the last tick, while outcomes waited for it.
// Workers remember their outcomes for that much longer.
func (p *Producer) stalled() time.Duration {
	if p.OutcomesStored() {
		return 0
	}
	return max(0, p.lastTick-p.storage.movedAt)
}

// restoreProgress restores a job's progress, and reports whether the job stays out of the backlog. A clock that
// was set back delays it by at most the longest backoff or snooze.
func (p *Producer) restoreProgress(now time.Duration, j *Job, k *Progress) (elsewhere bool) {
	j.Attempt = max(1, k.Attempt)
	t := j.editRuns()
	t.interruptions, t.deaths, t.failures = k.Interruptions, k.Deaths, keepLast(k.Failures)
	for _, f := range t.failures {
		if !k.Dead {
			t.podFailures = append(t.podFailures, podFailure{pod: podName(f.Worker), at: f.At})
		}
	}
	j.isolated = k.Deaths >= deathsBeforeIsolation
	switch {
	case k.Dropped:
		j.dropped, j.canceled = true, k.Canceled
		p.complete(now, j)
	case k.Done && p.cfg.Results.MaxBytes > 0: // its result is lost, so the cancellation counts
		j.canceled = true
		p.drop(now, j)
	case k.Done:
		p.complete(now, j)
	case k.Dead:
		p.setState(j, jobDead)
		p.dead.pushBack(j)
	case k.Snoozed && k.Due > now:
		t.due, t.snoozed = min(k.Due, now+MaxSnooze), true
		p.delay(now, j)
	case k.Delayed && k.Due > now:
		t.due = min(k.Due, now+p.cfg.LastBackoff)
		p.delay(now, j)
	}
	t.revision = k.Revision // whatever the clock says now
	return j.state != jobStored
}
