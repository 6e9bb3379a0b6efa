package core

import (
	"slices"
	"time"
)

// When a process dies with several jobs in its slots, no job is charged. Each becomes a suspect. A
// job that is a suspect twice goes to a process that holds nothing else, so that the next death
// has only one possible cause.

// deathsBeforeSolo is the number of worker deaths after which a suspect runs alone. One death says
// little, and running alone costs throughput.
const deathsBeforeSolo = 2

// Acquittal is the shortest time for which a suspect runs alone.
const Acquittal = time.Second

// noteDeath counts the death of a process that held the job.
func (j *Job) noteDeath(now time.Duration, b *binding) {
	t := j.editRuns()
	t.deaths++
	if j.sequence <= b.started {
		t.lived = max(t.lived, now-b.startedAt)
	}
}

// suspect requeues a job that may have ended its process, without a charge.
func (p *Producer) suspect(now time.Duration, b *binding, j *Job) {
	j.noteDeath(now, b)
	j.solo = j.solo || j.runs.deaths >= deathsBeforeSolo
	p.requeue(now, j)
}

// acquit lets a suspect's process take jobs again once the suspect has run far longer than in any
// process that died. Another job caused those deaths. Otherwise a few long suspects could block a pool
// of one process.
func (p *Producer) acquit(now time.Duration, b *binding) {
	if !b.alone || b.held == 0 {
		return
	}
	// The suspect may not have started yet: its worker can still run a job that another
	// worker has confirmed.
	if j := b.first(); j.sequence <= b.started && now-b.startedAt > Acquittal+2*j.readRuns().lived {
		b.alone = false
		p.index(b)
	}
}

// roomFor returns a worker for a suspect in a process that holds nothing, or nil. One in an
// unready pod comes last.
func (p *Producer) roomFor(now time.Duration, j *Job) (found *binding) {
	first, ok := p.quiet.next(p.turn)
	if !ok {
		return nil
	}
	avoided := p.avoided(now, j)
	for slot := first; ; {
		slots := p.slots[slot].process.bindings
		if i := slices.IndexFunc(slots, func(b *binding) bool { return b.free() > 0 && !slices.Contains(avoided, b.pod) }); i >= 0 {
			if found = slots[i]; !found.unready {
				return found
			}
		}
		if slot, _ = p.quiet.next(slot + 1); slot == first {
			return found
		}
	}
}

// dispatchSolos gives each suspect to a process that holds nothing. The other slots of
// the process get no jobs until the suspect is done or acquitted.
func (p *Producer) dispatchSolos(now time.Duration) {
	if p.settles() {
		return
	}
	for j := p.solos.head(); j != nil && p.rateWait(now) == 0; j = p.solos.head() {
		b := p.roomFor(now, j)
		if b == nil || !p.sendable(j) || !p.starts.reserved(now, p.cfg.RateLimit) {
			break
		}
		p.turn, p.solosSince, p.patience = b.slot+1, now, firstPatience
		b.alone = true
		p.takeTurn(j)
		p.assign(now, b, j)
	}
	for p.reserved > p.solos.open { // another process was empty before
		slot, ok := p.emptying.seek(0)
		if !ok {
			return
		}
		p.empty(p.slots[slot].process, false)
	}
}
