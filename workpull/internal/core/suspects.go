package core

import (
	"slices"
	"time"
)

// When a process dies with several jobs in its slots, no job is charged. Each becomes a suspect. A
// job that is a suspect twice goes to a process that holds nothing else, so that the next death
// has only one possible cause.

// deathsBeforeIsolation is the number of worker deaths after which a suspect runs alone. One death says
// little, and running alone costs throughput.
const deathsBeforeIsolation = 2

// MinIsolation is the shortest time for which a suspect runs alone.
const MinIsolation = time.Second

// noteDeath counts the death of a process that held the job.
func (j *Job) noteDeath(now time.Duration, b *binding) {
	t := j.editRuns()
	t.deaths++
	if j.sequence <= b.started {
		t.longestRun = max(t.longestRun, now-b.startedAt)
	}
}

// suspect requeues a job that may have ended its process, without a charge.
func (p *Producer) suspect(now time.Duration, b *binding, j *Job) {
	j.noteDeath(now, b)
	j.isolated = j.isolated || j.runs.deaths >= deathsBeforeIsolation
	p.requeue(now, j)
}

// endIsolation lets a suspect's process take jobs again once the suspect has run far longer than in any
// process that died. Another job caused those deaths. Otherwise a few long suspects could block a pool
// of one process.
func (p *Producer) endIsolation(now time.Duration, b *binding) {
	if !b.runsIsolated || b.held == 0 {
		return
	}
	// The suspect may not have started yet: its worker can still run a job that another
	// worker has confirmed.
	if j := b.first(); j.sequence <= b.started && now-b.startedAt > MinIsolation+2*j.readRuns().longestRun {
		b.runsIsolated = false
		p.index(b)
	}
}

// emptyProcessFor returns a worker for a suspect in a process that holds nothing, or nil. One in an
// unready pod comes last.
func (p *Producer) emptyProcessFor(now time.Duration, j *Job) (found *binding) {
	first, ok := p.emptyProcesses.next(p.nextPosition)
	if !ok {
		return nil
	}
	avoided := p.avoided(now, j)
	for slot := first; ; {
		slots := p.ordered[slot].process.bindings
		if i := slices.IndexFunc(slots, func(b *binding) bool { return b.freeDemand() > 0 && !slices.Contains(avoided, b.pod) }); i >= 0 {
			if found = slots[i]; !found.unready {
				return found
			}
		}
		if slot, _ = p.emptyProcesses.next(slot + 1); slot == first {
			return found
		}
	}
}

// dispatchIsolated gives each suspect to a process that holds nothing. The other slots of
// the process get no jobs until the suspect is done or acquitted.
func (p *Producer) dispatchIsolated(now time.Duration) {
	if p.holdsBack() {
		return
	}
	for j := p.isolated.head(); j != nil && p.rateWait(now) == 0; j = p.isolated.head() {
		b := p.emptyProcessFor(now, j)
		if b == nil || !p.sendable(j) || !p.rate.reserved(now, p.cfg.RateLimit) {
			break
		}
		p.nextPosition, p.isolatedSince, p.emptyTimeout = b.position+1, now, firstEmptyTimeout
		b.runsIsolated = true
		p.takeTurn(j)
		p.assign(now, b, j)
	}
	for p.emptyingCount > p.isolated.open { // another process was empty before
		slot, ok := p.emptying.seek(0)
		if !ok {
			return
		}
		p.setEmptying(p.ordered[slot].process, false)
	}
}
