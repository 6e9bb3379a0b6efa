package core

import "time"

// Each priority has its own line of waiting jobs and its own line of retries. The next job comes from the highest
// priority that has any, but one dispatch in ten goes to the lower priorities. One in ten of those dispatches goes to
// the lowest priority.
//
// A worker runs its buffered jobs in order, so a buffered job would start before a later one of a higher
// priority. Therefore workers buffer none of a lane's jobs while its unstarted jobs differ in priority. The same holds while
// a job of a group waits, under a rate limit, while the backlog overflows, and while deadlines are too near for a wait in a buffer.

const (
	highLine = iota
	normalLine
	lowLine
	priorities
)

// noLine stands for no priority.
const noLine = -1

// lowerTurn is how many jobs of a higher priority are dispatched before a lower priority gets one turn.
const lowerTurn = 9

// lines are the waiting jobs, by priority.
type lines [priorities]line

func (l *lines) length() int { return l[highLine].length + l[normalLine].length + l[lowLine].length }

// open counts the jobs whose groups are not full.
func (l *lines) open() int { return l[highLine].open + l[normalLine].open + l[lowLine].open }

// priorityTurns counts the dispatches by which a lower priority earns its turn.
type priorityTurns struct {
	higher int // dispatches since a lower priority last had a turn
	normal int // turns of a lower priority since the low priority last had one
}

// duePriorities returns as due the priority whose turn it is, or noLine if no job can start. If several priorities have
// jobs that can start, lower is the one that gets the next turn reserved for lower priorities. Otherwise lower is
// noLine.
func (bl *backlog) duePriorities() (due, lower int) {
	if n := &bl.ages.byPriority; n[highLine]+n[lowLine] == 0 { // the usual case, kept fast
		bl.turns = priorityTurns{}
		return normalLine, noLine
	}
	due, lower = noLine, noLine
	for i := range priorities {
		switch {
		case bl.retries[i].head() == nil && bl.waiting[i].head() == nil:
		case due == noLine:
			due = i
		case lower == noLine || bl.turns.normal >= lowerTurn:
			lower = i
		}
	}
	switch {
	case due == noLine:
	case lower == noLine:
		if bl.groups.blocked == 0 { // otherwise a full group may still have jobs of a lower priority
			bl.turns.higher = 0
		}
	case bl.turns.higher >= lowerTurn:
		due = lower
	}
	return due, lower
}

// countTurn counts a dispatch from priority while jobs of the priority lower were waiting for their turn.
func (bl *backlog) countTurn(priority, lower int) {
	n := &bl.turns
	if priority != lower {
		n.higher++
		return
	}
	if n.higher, n.normal = 0, n.normal+1; priority == lowLine {
		n.normal = 0
	}
}

// restoreTurns undoes countTurn for a job that could not be dispatched, so that its priority keeps the turn.
func (bl *backlog) restoreTurns(before priorityTurns) { bl.turns = before }

// candidates returns the first retry that was set aside and the first other job of a priority. Either may be nil.
// The retry is left out if the other job's group has the turn.
func (bl *backlog) candidates(now time.Duration, clock wallClock, priority int) (retry, other *Job) {
	if bl.deadlines.Len() > 0 {
		bl.passOver(now, clock, &bl.retries[priority])
		bl.passOver(now, clock, &bl.waiting[priority])
	}
	retry, other = bl.retries[priority].head(), bl.waiting[priority].head()
	if retry != nil && other != nil && bl.hasTurnBefore(other, retry) {
		retry = nil
	}
	return retry, other
}

// reorders reports whether a job may have to start before one that was dispatched earlier.
func (bl *backlog) reorders() bool {
	n := &bl.ages.byPriority
	return max(n[highLine], n[normalLine], n[lowLine]) < n[highLine]+n[normalLine]+n[lowLine] ||
		bl.overload.nearDeadline || bl.overflow.children.length > 0 || bl.groups.mayCompete() && bl.length() > bl.groups.none.waiting
}
