package core

import (
	"slices"
	"time"

	table "github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
)

// indexTouched lets the lanes that an event has changed take their turns.
func (p *Producer) indexTouched(now time.Duration) {
	p.rates.recordStarts(now)
	p.lanes.unpark(now)
	for _, l := range p.lanes.touched {
		p.lanes.index(l)
		p.parkIfLimited(now, l)
		p.considerBuffering(now, l)
	}
}

// settleTouched ends an event for the lanes that it has changed.
func (p *Producer) settleTouched(now time.Duration) {
	for _, l := range p.lanes.touched {
		p.lanes.index(l)
		l.backlog.updateGate(p.lanes.dominates(l) && p.lanes.state.Memory > 0)
	}
	p.lanes.forgetTouched(p.held.payloads.cached)
	if len(p.lanes.parked) > 0 {
		p.setAlarm(now, p.clock.wall(p.lanes.unparkAt))
	}
}

// parkIfLimited parks a lane that rests, or whose waiting jobs are at its rate limit. It reports whether it has.
func (p *Producer) parkIfLimited(now time.Duration, l *lane) bool {
	if !l.cfg.rateLimited() && !l.harmful() || l.backlog.length() == 0 {
		return false
	}
	wait := l.resting(now)
	if l.cfg.rateLimited() {
		wait = max(wait, l.rate.untilRoom(now))
	}
	if wait > 0 {
		p.lanes.park(l, now+wait)
	}
	return wait > 0
}

// considerBuffering recalls a lane's buffered jobs once the producer must choose each of its starts.
func (p *Producer) considerBuffering(now time.Duration, l *lane) {
	if l.unbuffered > 0 || !l.choosesEachStart() {
		return
	}
	l.stopBuffering(1 + unbufferedRounds*(p.workers.countIn(l.set.crew)+l.backlog.dispatched))
	p.lanes.index(l)
	p.recallMisplaced(now)
}

// misplaced reports whether a worker has buffered a job that must not start from its buffer.
func (p *Producer) misplaced(b *binding) bool {
	for s := b.confirmed + 2; s <= b.dispatched; s++ {
		if j := b.job(s); j != nil && !p.lanes.of(j).mayBufferAt(b) {
			return true
		}
	}
	return false
}

func (l *lane) mayBufferAt(b *binding) bool {
	return l.buffers() && !l.paused && l.set.crew == b.crew() && (l.limit == 0 || l.backlog.dispatched <= l.limit)
}

// recallMisplaced recalls all buffered jobs of the workers that have a misplaced one.
func (p *Producer) recallMisplaced(now time.Duration) {
	for b := range p.workers.all {
		for misplaced := p.misplaced(b); misplaced && b.hasRecallable(); {
			p.workers.recallBuffered(now, b)
		}
	}
}

// tuneLanes applies the settings to the lanes that follow those of a memory, and moves the jobs and workers that belong elsewhere now.
func (p *Producer) tuneLanes(now time.Duration, memory table.Memory) {
	before, next := p.lanes.table, p.cfg.Lanes.After(memory)
	p.lanes.configure(&p.cfg, next, &p.rates)
	for _, lane := range next.Renamed() {
		p.rates.of(lane.To).inherit(now, p.rates.of(lane.From))
	}
	p.workers.setCrews(now, p.lanes.crews(), p.lanes.crewOf)
	if !next.RoutesLike(before) {
		p.lanes.forgetRoutes()
		for _, j := range p.held.bySequence.jobs {
			if o := p.lanes.optionsOf(j); j.state != jobFinished && o.lane != p.lanes.route(&o.Options) {
				p.move(now, j, j.options())
			}
		}
		p.periodic.route(p.lanes.route)
		p.lanes.forgetRemoved()
	}
	if !p.stopped {
		p.recallMisplaced(now)
	}
	p.announceLanes()
}

// HoldLane pauses or resumes a lane beside its settings. It reports whether there is such a lane.
func (p *Producer) HoldLane(now time.Duration, name string, held bool) bool {
	memory, known := p.lanes.table.Holding(name, held)
	if known && !p.stopped {
		p.tuneLanes(now, memory)
		p.pump(now)
	}
	return known
}

// LanesStored reports whether the queue has the present lanes.
func (p *Producer) LanesStored() bool {
	o := p.storage.underWay.operation
	return !p.pastLanes.unsaved && !p.pastLanes.refused && (o == nil || o.Starts == nil)
}

// announceLanes tells the queue and the intake of the present lanes.
func (p *Producer) announceLanes() {
	if p.pastLanes.set(p.lanes.table.Memory()); p.LanesChanged != nil {
		p.LanesChanged(p.lanes.table)
	}
}

// loadLanes continues from the lanes that a queue has stored. The argument is nil if it stores none.
func (p *Producer) loadLanes(now time.Duration, stored *StoredStarts) {
	if stored == nil {
		return
	}
	if p.pastLanes.load(stored.Lanes); len(stored.Lanes) > 0 {
		p.tuneLanes(now, stored.Lanes)
	} else {
		p.announceLanes()
	}
}

// forgetEmptyLanes forgets the removed lanes that have neither jobs nor periodic entries. It waits while the lane of a loaded job is unknown.
func (p *Producer) forgetEmptyLanes(now time.Duration) {
	if p.storage.loading || p.held.sweeping() {
		return
	}
	var empty []string
	for i, l := range p.lanes.all {
		if l.held == 0 && p.lanes.table.Dispensable(i) && !p.hasEntries(l) {
			empty = append(empty, l.name)
		}
	}
	if len(empty) > 0 {
		p.tuneLanes(now, slices.DeleteFunc(p.lanes.table.Memory(), func(k table.Known) bool { return slices.Contains(empty, k.Name) }))
	}
}

func (p *Producer) hasEntries(l *lane) bool {
	for _, e := range p.periodic.byName {
		if e.lane == l && !e.removed {
			return true
		}
	}
	return false
}

// move gives a held job other options, and with them perhaps another lane. The job keeps its state, and its place
// by age. A dispatched job stays with its worker.
func (p *Producer) move(now time.Duration, j *Job, options job.Options) {
	state, unstarted := j.state, j.cohort != 0
	if !p.held.has(j) { // it is being loaded
		p.lanes.setOptions(j, &options)
		return
	}
	if state != jobStored && p.lanes.route(&options) == p.lanes.of(j) { // leaving the backlog could cost its group a turn
		p.held.count(j, -1)
		p.lanes.changeKind(j, &options)
		p.held.count(j, 1)
		return
	}
	if state != jobDead { // all lanes share that list
		p.backlogOf(j).remove(j)
	}
	p.held.count(j, -1)
	if state != jobStored { // the job leaves its lane as if it had finished, and enters the other from there
		p.lanes.follow(j, jobFinished, p.workers.lastToken, p.clock)
		j.state = jobFinished
	}
	if p.lanes.setOptions(j, &options); state != jobStored {
		p.lanes.follow(j, state, p.workers.lastToken, p.clock)
		j.state = state
	}
	p.held.count(j, 1)
	if j.runs != nil {
		j.runs.outage = outageMark{} // it belongs to the other lane's breaker
	}
	p.backlogOf(j).insert(now, j, unstarted)
}

// A queue may have stored a job without its kind, which only the payload has then. The controller looks at each such
// payload when it is fetched, so no job is dispatched from the wrong lane. If kinds matter, it also sweeps the loaded
// jobs: it fetches those payloads whenever no other is needed.

// lacksKind reports whether a job's payload may say more than its options.
func (p *Producer) lacksKind(j *Job) bool {
	return j.loaded && p.Classify != nil && j.state < jobEnding && p.lanes.optionsOf(j).Kind == ""
}

// classify gives a job the kind that its payload names.
func (p *Producer) classify(now time.Duration, j *Job, payload Payload) {
	if p.lacksKind(j) {
		if options := p.Classify(j.options(), payload); options.Kind != "" {
			p.move(now, j, options)
		}
	}
}

// nextSwept returns the next jobs whose payloads are fetched only for their kinds.
func (p *Producer) nextSwept() []*Job {
	if len(p.lanes.all) == 1 && p.lanes.named == 0 {
		return nil
	}
	return p.held.sweep(func(j *Job) bool { return j.payload == nil && p.lacksKind(j) })
}
