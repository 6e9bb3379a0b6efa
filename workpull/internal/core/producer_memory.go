package core

import "time"

// heldBytes estimates the memory of the held jobs, their groups and tags, and the periodic entries.
func (p *Producer) heldBytes() int {
	bytes := p.held.memory.bytes + groupBytes*p.lanes.allGroups + p.tags.bytes() + p.periodic.bytes + rivalBytes*len(p.keys.rivals)
	if !p.held.payloads.cached { // nothing is stored outside the process
		bytes += p.tags.expiry.bytes.sum()
	}
	return bytes
}

// JobBytes returns how much of that memory counts against the budget for jobs.
func (p *Producer) JobBytes() int { return p.heldBytes() - p.Budget.Lent(p.held.memory.plain) }

// MemoryFull reports whether the held jobs have used up their budget.
func (p *Producer) MemoryFull() bool { return p.JobBytes() >= p.Budget.Jobs }

// addFailure records a failure of a job. Failures that will be paged stay whole, unless the queue is far behind.
func (p *Producer) addFailure(j *Job, f Failure) {
	whole := p.PagesFailures && p.held.memory.failures < p.Budget.Jobs/2/p.squeeze()
	j.editRuns().addFailure(f, p.JobBytes(), p.Budget.Jobs, whole)
}

// LacksMemoryToRedrive reports whether the redrive of a job has to wait until others have ended. It doubles the memory
// of a dead job whose failures are paged. Redrives stop a sixteenth of the limit before failures do, because they come
// much faster, and with the garbage of a search.
func (p *Producer) LacksMemoryToRedrive(id string) bool {
	j := p.held.get(id)
	return j != nil && j.state == jobDead && j.runs == nil && p.Budget.Overdrawn(p.heldBytes()+p.Budget.Limit/16, p.held.memory.plain)
}

// squeeze returns the number by which the budgets of the buffers are divided at the moment.
func (p *Producer) squeeze() int { return p.Budget.Squeeze(p.heldBytes(), p.held.memory.plain) }

func (p *Producer) payloadsBudget() int { return p.Budget.Payloads / p.squeeze() }

func (p *Producer) resultsBudget() int { return p.Budget.Results / p.squeeze() }

// resultsBudgetOf is resultsBudget for a worker. Deferred results must not keep a join from ending.
func (p *Producer) resultsBudgetOf(b *binding) int {
	if p.storage.defers() && b.held > 0 && b.first().after() != "" {
		return p.resultsBudget() * refusedLateResults / refusedResults
	}
	return p.resultsBudget()
}

// TakesResults reports whether a control message with results would be accepted now.
func (p *Producer) TakesResults() bool {
	return p.storage.results.bytes <= refusedResults*p.resultsBudget()
}

// Overdrawn reports whether failures have used up the memory beside a long backlog. Jobs that have not failed before are
// then dispatched only as trials.
func (p *Producer) Overdrawn() bool { return p.Budget.Overdrawn(p.heldBytes(), p.held.memory.plain) }

// Unread reports that a message of the process at a host waits for memory. Call it before each tick. The workers there
// keep their leases, because their heartbeats may wait behind it. If the message has a late outcome,
// the loaded jobs stay held back, because it may complete one of them.
func (p *Producer) Unread(now time.Duration, host string, late bool) {
	if p.stopped || !p.workers.excuse(now, host) {
		return
	}
	if late {
		p.Hold(now, max(p.cfg.Settle, p.lanes.holdBackUntil-now))
	}
}

// trialInterval is the time between two trials that fail. Their failures take a few megabytes a day.
const trialInterval = 10 * time.Second

// trials paces dispatch while the memory has no room for more failures. To dispatch nothing would stop the producer for
// good, because only jobs that succeed free memory. So each success allows two more jobs, until the next failure.
type trials struct {
	earned int
	nextAt time.Duration
}

// take reports whether a job may be dispatched, and counts it.
func (t *trials) take(now time.Duration) bool {
	switch {
	case t.earned > 0:
		t.earned--
	case now >= t.nextAt:
		t.nextAt = now + trialInterval
	default:
		return false
	}
	return true
}

func (t *trials) succeed() { t.earned += 2 }

func (t *trials) fail() { t.earned = 0 }
