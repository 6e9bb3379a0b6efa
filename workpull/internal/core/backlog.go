package core

import (
	"cmp"
	"container/heap"
	"time"

	"github.com/workpull/operator/internal/admission"
)

// backlog has the jobs of one lane that no worker has, and decides which of them is next.
//
// Each scheduled, waiting, delayed or dead job is in exactly one of its lists. A waiting job is in the one that
// listOf returns. The counts by group, age and deadline agree with the states of the jobs, because follow sees each change.
// So a caller removes a job from its list, changes its state, and then adds it to the list for that state.
type backlog struct {
	*common
	waiting  lines
	retries  lines // jobs that were set aside, because only pods that had failed them were free
	loaded   lines // jobs that came from the queue, and are held back until holdBackUntil
	isolated line  // jobs that may have ended a process, and so must run alone
	overflow overflow

	scheduled timetable
	delayed   delayHeap
	withheld  delayHeap // delayed jobs whose backoff is over, and that the circuit breaker keeps back

	groups     groups
	turns      priorityTurns
	ages       ages
	dispatched int
	overload   overload
	admissions admissions
}

// common is what the backlogs of all lanes share.
type common struct {
	dead          jobList
	deadlines     deadlines
	holdBackUntil time.Duration // 0 if no job is held back
	allGroups     int
	gating
}

// reset empties the backlog. A backlog has pointers to its own lists, so it must not be copied afterwards.
func (bl *backlog) reset(shared *common, lane string, groupConcurrency int) {
	*bl = backlog{common: shared, admissions: admissions{lane: admission.Kind{Lane: lane}.Normalized().Lane}}
	bl.groups.start(lane, &shared.allGroups, groupConcurrency)
}

// tune applies a new limit to the groups.
func (bl *backlog) tune(groupConcurrency int) { bl.groups.tune(groupConcurrency) }

// follow updates the counts by group, age and deadline before a job changes to the state to. The job must be in no
// list. The argument lastToken is the token of the latest dispatch.
func (bl *backlog) follow(j *Job, to jobState, lastToken uint64, clock wallClock) {
	bl.groups.follow(j, to, lastToken)
	bl.followAtGate(j, to)
	if j.state == jobDispatched {
		bl.dispatched--
	}
	if to == jobDispatched {
		bl.dispatched++
	}
	if (j.state == jobWaiting || to == jobWaiting) && j.deadline() != 0 {
		bl.overload.count(clock.lifetime(j), sign(to == jobWaiting))
	}
	if to != jobWaiting && to != jobDispatched {
		bl.ages.remove(j)
	}
}

// listOf returns the list in which a job waits.
func (bl *backlog) listOf(j *Job) *groupList {
	l := &bl.waiting[j.priority()]
	switch {
	case j.isolated:
		l = &bl.isolated
	case j.runs != nil && j.runs.overflow:
		l = &bl.overflow.children
	case j.runs != nil && j.runs.setAside:
		l = &bl.retries[j.priority()]
	case j.loaded && bl.holdsBack():
		l = &bl.loaded[j.priority()]
	}
	return bl.groupList(bl.groups.of(j), j.source(), l)
}

// allLines returns the lines of all waiting jobs.
func (bl *backlog) allLines() []*line {
	all := []*line{&bl.isolated, &bl.overflow.children}
	for i := range priorities {
		all = append(all, &bl.retries[i], &bl.waiting[i], &bl.loaded[i])
	}
	return all
}

// length counts the waiting jobs.
func (bl *backlog) length() int {
	return bl.waiting.length() + bl.retries.length() + bl.loaded.length() + bl.isolated.length + bl.overflow.children.length
}

// pushBack adds a waiting job at the end of its list.
func (bl *backlog) pushBack(now time.Duration, j *Job) {
	bl.beginWait(now, j)
	bl.listOf(j).pushBack(j)
}

// pushFront adds a waiting job at the head of its list, behind the older jobs there.
func (bl *backlog) pushFront(now time.Duration, j *Job) {
	bl.beginWait(now, j)
	bl.listOf(j).pushFront(j)
}

// pushBehind adds a waiting job behind another, and with its age, if they belong in one list. Otherwise it is pushBack.
func (bl *backlog) pushBehind(now time.Duration, j, other *Job) {
	if l := bl.listOf(j); l == bl.listOf(other) {
		bl.ages.addLike(j, other)
		l.pushBehind(j, other)
	} else {
		bl.pushBack(now, j)
	}
}

func (bl *backlog) beginWait(now time.Duration, j *Job) {
	bl.ages.add(now, j)
	if j.runs != nil {
		j.runs.setAside = false
	}
}

// remove takes a scheduled, waiting, delayed or dead job out of its list. It does nothing with any other job.
func (bl *backlog) remove(j *Job) {
	switch j.state {
	case jobScheduled:
		bl.scheduled.remove(j)
	case jobWaiting:
		bl.listOf(j).remove(j)
	case jobDead:
		bl.dead.remove(j)
	case jobDelayed:
		heap.Remove(bl.heapOf(j), j.runs.heapIndex)
		j.runs.withheld = false
	}
}

// insert adds a job from another lane to the list for its state. A dead job stays in the list that all lanes share.
func (bl *backlog) insert(now time.Duration, j *Job, unstarted bool) {
	switch {
	case j.state == jobScheduled:
		bl.scheduled.add(j)
	case j.state == jobWaiting:
		bl.pushFront(now, j)
	case j.state == jobDelayed:
		bl.addDelayed(j)
	case unstarted:
		bl.ages.add(now, j)
	}
}

// heapOf returns the heap of a delayed job.
func (bl *backlog) heapOf(j *Job) *delayHeap {
	if j.runs.withheld {
		return &bl.withheld
	}
	return &bl.delayed
}

// delayedJobs counts the delayed jobs, including the withheld ones.
func (bl *backlog) delayedJobs() int { return len(bl.delayed) + len(bl.withheld) }

// addWithheld adds a delayed job that the circuit breaker keeps back, at most until its due time.
func (bl *backlog) addWithheld(j *Job) {
	j.runs.withheld = true
	heap.Push(&bl.withheld, j)
}

// addDelayed adds a delayed job, whose due time is set.
func (bl *backlog) addDelayed(j *Job) { heap.Push(&bl.delayed, j) }

// takeDelayed removes and returns a delayed job that is due, or nil.
func (bl *backlog) takeDelayed(now time.Duration) *Job {
	if len(bl.delayed) == 0 || bl.delayed[0].runs.due > now {
		return nil
	}
	return heap.Pop(&bl.delayed).(*Job)
}

// takeScheduled removes and returns a scheduled job that is due, or nil.
func (bl *backlog) takeScheduled(now wallTime) *Job {
	j := bl.scheduled.first
	if j == nil || j.runAt() > now {
		return nil
	}
	bl.scheduled.remove(j)
	return j
}

// setAside moves a waiting job to the line of retries.
func (bl *backlog) setAside(now time.Duration, j *Job) {
	bl.listOf(j).remove(j)
	j.runs.awaitOtherPod(now)
	j.runs.setAside = true
	bl.listOf(j).pushBack(j)
}

// moveBack moves the head of a line to its end.
func (l *line) moveBack() {
	s := cmp.Or(l.heir, l.turns.first())
	j := s.first()
	s.remove(j)
	s.pushBack(j)
	s.endTurn()
}

// tick forgets the estimates that hold only until the next tick.
func (bl *backlog) tick() { bl.overload.nearDeadline = false }

// describe fills in what a snapshot says of the jobs without a worker.
func (bl *backlog) describe(now time.Duration, clock wallClock, s *Snapshot) {
	s.Waiting, s.Delayed, s.Scheduled = bl.length(), bl.delayedJobs(), bl.scheduled.length
	s.BreakerOpen = len(bl.withheld) > 0
	s.Groups, s.FullGroups, s.FullGroupClasses, s.Blocked = bl.groups.named, bl.groups.full, bl.groups.classes, bl.groups.blocked
	s.DeadlineSlots, s.UnstartedAge = bl.overload.slots(), bl.ages.highest(now)
	s.Alone, s.OlderThanStart = bl.isolated.open, bl.ages.olderThanStart()
	if j := bl.scheduled.first; j != nil {
		s.NextDue = max(0, time.Duration(j.runAt()-clock.wall(now)))
	}
	for _, l := range bl.allLines() {
		if j := l.head(); j != nil {
			s.OldestAge = max(s.OldestAge, bl.ages.of(now, j))
		}
	}
}
