package core

import (
	"cmp"
	"math/bits"
	"slices"
	"time"
)

// A probe must find the end of an outage, but also a good job among bad ones. So probes take three kinds of job in
// turn: the latest of a kind, one of the group that has the turn, and one from anywhere in the backlog.

// NoteKind tells the circuit breaker the kind of a job that is about to be produced. The argument kind is any hash of it.
func (p *Producer) NoteKind(id string, kind uint64) { p.breaker.probes.noteKind(id, kind) }

// dispatchProbe dispatches one probe, if that is due.
func (p *Producer) dispatchProbe(now time.Duration) {
	br, w := &p.breaker, &p.workers
	if p.backlog.length() == 0 || !br.probeDue(now, w.lastToken) || p.rate.wait(now, p.cfg.RateLimit) > 0 {
		return
	}
	b, j := w.nextWorker(), br.probes.chosen
	if b == nil {
		return
	}
	if !p.mayProbe(j) {
		j = p.chooseProbe(now)
	}
	switch br.probes.choose(j); {
	case j == nil, !br.open && (j.isolated || p.Overdrawn() || j.runs == nil && j.prev == nil): // the head of a list runs soon anyway
		b = nil
	case j.isolated:
		b = w.emptyProcessFor(nil)
	case br.open:
		b = w.forProbe()
	case p.avoids(now, j, b):
		if b = p.idleFor(now, j); b == nil {
			return
		}
	}
	if b != nil && !p.sendable(now, j) {
		return
	}
	if b == nil || p.lacksMemoryFor(now, j) {
		br.endProbeTurn(now, nil, w.usable)
		return
	}
	if w.endTurn(b); j.isolated {
		w.isolate(now, b)
	}
	p.backlog.takeTurn(j, w.lastToken+1)
	p.assign(now, b, j)
	b.pod.noteProbe(j)
	br.endProbeTurn(now, j, w.usable)
}

// mayProbe reports whether a job waits for nothing but its turn. The job may be nil.
func (p *Producer) mayProbe(j *Job) bool {
	return j != nil && j.state == jobWaiting && (!p.backlog.holdsBack() || !j.loaded && !j.isolated) && !p.backlog.listOf(j).closed
}

// untried reports whether a job may be a probe, and has never failed.
func (p *Producer) untried(j *Job) bool { return p.mayProbe(j) && j.runs == nil }

// chooseProbe returns the next probe, or nil.
func (p *Producer) chooseProbe(now time.Duration) *Job {
	pr, all := &p.breaker.probes, p.held.bySequence.jobs
	switch open := p.breaker.open; {
	case !open && now < pr.nextAt:
		return lastThat(before(all, pr.near), p.untried)
	case !open:
		if j := lastThat(before(all, p.breaker.passed.middle()+1), p.untried); j != nil && pr.turn%2 == 0 {
			return j
		}
		return p.newestUntried()
	case now < pr.nextAt:
		return p.breaker.sweep.advance(all, p.untried)
	case pr.turn%3 == 0:
		return cmp.Or(p.newestUntried(), p.nextHead())
	case pr.turn%3 == 1:
		return p.nextHead()
	}
	place, _ := bits.Mul64(pr.turn/3*goldenRatio, uint64(len(all)))
	return cmp.Or(lastThat(all[:place+1], p.untried), lastThat(all[:place+1], p.mayProbe), p.nextHead())
}

// goldenRatio is the fraction 0.618 of 2 to the power of 64. Its multiples are evenly spread, however many there are.
const goldenRatio = 0x9e3779b97f4a7c15

func (p *Producer) newestUntried() *Job {
	for id := p.breaker.probes.takeNewest(); id != ""; id = p.breaker.probes.takeNewest() {
		if j := p.held.get(id); p.untried(j) {
			return j
		}
	}
	return lastThat(p.held.bySequence.jobs, p.untried)
}

// lastThat returns a wanted job from the end of a list, or nil.
func lastThat(jobs []*Job, wanted func(*Job) bool) *Job {
	for _, j := range slices.Backward(jobs[max(0, len(jobs)-MaxExamined):]) {
		if wanted(j) {
			return j
		}
	}
	return nil
}

// nextHead returns the first job of a line, or nil. The lines take turns.
func (p *Producer) nextHead() *Job {
	lines := slices.DeleteFunc(p.backlog.allLines(), func(l *line) bool { return !p.mayProbe(l.head()) })
	if len(lines) == 0 {
		return nil
	}
	return lines[p.breaker.probes.turn/3%uint64(len(lines))].head()
}

// countSuccess tells the breaker and the comparisons of a job that a worker has confirmed.
func (p *Producer) countSuccess(now time.Duration, b *binding, j *Job) {
	b.pod.countConfirmed(now, j)
	if p.breaker.enabled() {
		p.backlog.groups.of(j).streak.end()
	}
	if witness := p.breaker.countSuccess(now, j, p.backlog.length()+len(p.backlog.delayed)); p.mayProbe(witness) {
		p.breaker.probes.choose(witness)
	}
}

// tickBreaker does the breaker's periodic work.
func (p *Producer) tickBreaker(now time.Duration) {
	if p.breaker.reported() > 0 {
		for j, age := range p.workers.running(now) {
			p.breaker.noteRunning(j, age)
		}
	}
	p.breaker.tick(now, p.backlog.length()+len(p.backlog.delayed) == 0)
}
