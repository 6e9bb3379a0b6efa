package core

import (
	"cmp"
	"time"

	"github.com/workpull/operator/job"
)

// Each priority has its own line, and its own list of retries. Jobs come from the highest priority that has
// any, but one dispatch in ten goes to the lower ones. Of those, again one in ten goes to the lowest.
//
// A worker runs its buffered jobs in order, so a buffered job would start before a later one of a higher
// priority. Therefore workers buffer nothing while unstarted jobs differ in priority. The same holds while
// a job of a group waits, under a rate limit, while the backlog overflows, and while deadlines are too near for a wait in a buffer.

const (
	highLine = iota
	normalLine
	lowLine
	priorities
)

// lowerTurn is after how many jobs of a higher line the lower lines have a turn.
const lowerTurn = 9

// unbufferedRounds is how many jobs are dispatched without buffering, at least, for each worker and each job
// that it held. It bounds the recalls that rare urgent jobs cause to a share of the dispatches.
const unbufferedRounds = 4

// lines are the waiting jobs, by priority.
type lines [priorities]line

func (l *lines) length() int { return l[highLine].length + l[normalLine].length + l[lowLine].length }

// open counts the jobs whose groups are not full.
func (l *lines) open() int { return l[highLine].open + l[normalLine].open + l[lowLine].open }

// priority returns the number of the job's line.
func (j *Job) priority() int {
	switch o := j.receipt.options(); {
	case o == nil:
	case o.Priority == job.High:
		return highLine
	case o.Priority == job.Low:
		return lowLine
	}
	return normalLine
}

// priorityTurns counts the dispatches by which a lower priority earns its turn.
type priorityTurns struct {
	higher int // since a lower line had a turn
	normal int // such turns since the low line had one
}

// lowerHadTurn counts a dispatch that passed a higher line.
func (n *priorityTurns) lowerHadTurn(priority int) {
	if n.higher, n.normal = 0, n.normal+1; priority == lowLine {
		n.normal = 0
	}
}

// heads returns the first job of the highest priority that has any, and that of the lower one whose turn is next.
func (p *Producer) heads() (highest, lower *Job) {
	for i := range priorities {
		switch j := cmp.Or(p.retries[i].head(), p.waiting[i].head()); {
		case j == nil:
		case highest == nil:
			highest = j
		case lower == nil || p.turns.normal >= lowerTurn:
			lower = j
		}
	}
	return highest, lower
}

// next returns the next job and its worker, or no worker, and counts the job's turn. A priority is
// passed over only if all its jobs wait for another pod.
func (p *Producer) next(now time.Duration) (*Job, *binding) {
	if n := &p.ages.byPriority; n[highLine]+n[lowLine] == 0 { // the usual case, kept fast
		p.turns = priorityTurns{}
		return p.match(now, normalLine)
	}
	first, lower := p.heads()
	switch {
	case first == nil:
		return nil, nil
	case lower == nil:
		if p.groups.blocked == 0 { // else a full group may have lower jobs
			p.turns.higher = 0
		}
		return p.match(now, first.priority())
	case p.turns.higher >= lowerTurn:
		first = lower
	}
	for _, priority := range [...]int{first.priority(), highLine, normalLine, lowLine} {
		j, b := p.match(now, priority)
		switch {
		case b != nil && priority == lower.priority():
			p.turns.lowerHadTurn(priority)
		case b != nil:
			p.turns.higher++
		case p.waiting[priority].open == 0:
			continue
		}
		return j, b
	}
	return nil, nil
}

// choosesEachStart reports whether the producer has to choose each job at the moment of its start.
func (p *Producer) choosesEachStart() bool {
	n := &p.ages.byPriority
	return max(n[highLine], n[normalLine], n[lowLine]) < n[highLine]+n[normalLine]+n[lowLine] ||
		p.rateLimited() || p.overload.nearDeadline || p.overflow.children.length > 0 || len(p.groups.byName) > 0 && p.length() > p.groups.none.waiting
}

// stopBuffering recalls all buffered jobs when ordered becomes true.
func (p *Producer) stopBuffering(now time.Duration) {
	if p.unbuffered > 0 || !p.choosesEachStart() {
		return
	}
	p.unbuffered = 1
	for _, b := range p.ordered {
		if b != nil {
			p.unbuffered += unbufferedRounds * (1 + b.held)
			for b.hasRecallable() {
				p.recallBuffered(now, b)
			}
		}
	}
}

// countUnbuffered counts a dispatch. Buffering begins again when the count is used up and ordered is false.
func (p *Producer) countUnbuffered() {
	if p.unbuffered > 1 || p.unbuffered == 1 && !p.choosesEachStart() {
		p.unbuffered--
	}
}
