package core

import (
	"fmt"
	"slices"
	"time"
)

// A unique key has at most one running and one waiting job (docs/decisions/048-keys-tags-and-periodic-jobs.md).
//
// The job that was stored last wins. Each earlier one is dropped as soon as it cannot be running, and until then the
// last one is blocked. The rule needs only the order of the stored jobs, so it also holds after a restart that has lost
// a drop. A job with a key is never buffered at a worker, where nothing could replace it.

// admitKeyed admits a new job with a unique key as soon as it is stored, because the producer actor must be told which
// job it replaces. It returns the id of that job, or "".
func (p *Producer) admitKeyed(now time.Duration, j *Job) (replaced string) {
	before := p.keys.newestOf(j.uniqueKey())
	p.admit(now, j)
	if p.settleKeys(now); before != nil && before.replaced() {
		return before.ID
	}
	return ""
}

// mayRun reports whether a worker has a job, or may still report that it has.
func (p *Producer) mayRun(j *Job) bool {
	return j.state == jobDispatched || j.mayBeAdopted() && p.lanes.holdsBack() && !j.superseded()
}

// awaitsKey reports whether another job with the unique key of j may be running.
func (p *Producer) awaitsKey(j *Job) bool {
	key := j.uniqueKey()
	if key == "" {
		return false
	}
	newest := p.keys.newestOf(key)
	return newest != nil && newest != j && p.mayRun(newest) ||
		slices.ContainsFunc(p.keys.elders[key], func(elder *Job) bool { return elder != j && p.mayRun(elder) })
}

// settleKeys applies the rule to the keys whose jobs have changed.
func (p *Producer) settleKeys(now time.Duration) {
	for key := p.keys.takeUnsettled(); key != ""; key = p.keys.takeUnsettled() {
		for _, elder := range slices.Clone(p.keys.elders[key]) {
			if !p.mayRun(elder) {
				p.replace(now, elder)
			}
		}
		switch j, contested := p.keys.newestOf(key), len(p.keys.elders[key]) > 0; {
		case j == nil:
		case j.superseded():
			p.replace(now, j)
		case contested && j.state == jobWaiting:
			p.backlogOf(j).remove(j)
			p.setState(j, jobBlocked)
		case !contested && j.state == jobBlocked && !p.tags.isWaiter(j):
			p.arrive(now, j)
		}
	}
}

// replace drops a job for a later one. The queue stores that before any further confirmation. Otherwise the later job
// could be gone after a restart, and this one would run after it.
func (p *Producer) replace(now time.Duration, j *Job) {
	j.markSuperseded()
	p.cancel(now, j)
	p.storage.saveFirst()
}

// takePlace enqueues a job in the place of the waiting job that it is about to replace, and reports whether there is
// one. Otherwise a key that is submitted often would never reach the head of a long backlog.
func (p *Producer) takePlace(now time.Duration, j *Job) bool {
	before := p.keys.newestOf(j.uniqueKey())
	if j.state != jobStored || before == nil || before.state != jobWaiting || p.lanes.of(before) != p.lanes.of(j) {
		return false
	}
	p.setState(j, jobWaiting)
	p.backlogOf(j).pushBehind(now, j, before)
	p.held.payloads.freeIfFarBack(j, j.prev, p.payloadsBudget())
	return true
}

// checkBlocked verifies that the keys are settled, and that no job is blocked without a reason.
func (p *Producer) checkBlocked() error {
	for j := range p.held.jobs.All() {
		elders := p.keys.elders[j.uniqueKey()]
		switch isElder := slices.Contains(elders, j); {
		case isElder && !p.mayRun(j):
			return fmt.Errorf("job %s is %s, although a later job has its key", j.ID, j.state)
		case !isElder && len(elders) > 0 && j.state == jobWaiting:
			return fmt.Errorf("job %s may be dispatched while an earlier job with its key may run", j.ID)
		case j.state == jobBlocked && len(elders) == 0 && !p.tags.isWaiter(j):
			return fmt.Errorf("job %s is blocked without a reason", j.ID)
		}
	}
	return nil
}
