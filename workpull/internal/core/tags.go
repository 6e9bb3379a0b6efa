package core

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// tags has each tag that a held job has or waits for, and those whose outcomes are still kept.
//
// A member of a tag is a job that has it, and a join is a job that names it in Options.After. The counts of the held
// jobs are rebuilt at each load. Only the summary is stored, and tags_outcomes.go has all that changes it.
type tags struct {
	byName map[string]*tag
	ripe   []*tag // those whose waiting joins may be free to run

	idle      linkedList[*tag] // those without held jobs, the longest idle first
	idleCount int
	unwritten []*tag // those whose summaries change with the next commit, even if it confirms none of their jobs

	outcomeBytes int // the sum of the summaries' Bytes
}

type tag struct {
	name    string
	summary TagSummary

	members, joins int // held jobs
	unfinished     int // members that are not dead
	liveJoins      int // joins that are not dead
	inState        [jobDead + 1]int
	span           Span // covers the members' store sequences

	waiters     jobList    // the joins that are blocked because of this tag
	deathsSaved uint64     // the number of the save that stores the latest death of a member
	joinExpired lastExpiry // of the waiters

	// firstSince says what the first job after the tag's closing was.
	firstSince tie

	isRipe, isIdle, isUnwritten, expiring bool
	node                                  listNode[*tag]

	kept keptOutcomes // only if the queue has no records
}

func (t *tag) listNode() *listNode[*tag] { return &t.node }

// tie is what a job has to do with a tag.
type tie uint8

const (
	noTie tie = iota
	member
	join
)

// tagBytes is about the memory of a tag, with the options that its members share.
const tagBytes = 832

// ensure returns a tag, and makes it if it does not exist.
func (ts *tags) ensure(name string) *tag {
	t := ts.byName[name]
	if t == nil {
		if ts.byName == nil {
			ts.byName = map[string]*tag{}
		}
		t = &tag{name: name}
		ts.byName[name] = t
	}
	return t
}

// load takes on the stored summaries. The caller must then add the loaded jobs.
func (ts *tags) load(stored []StoredTag) {
	slices.SortStableFunc(stored, func(a, b StoredTag) int { return a.Changed.Compare(b.Changed) })
	for i := range stored {
		t := ts.ensure(stored[i].Name)
		t.summary, ts.outcomeBytes = stored[i].TagSummary, ts.outcomeBytes+stored[i].Bytes
		if ts.rest(t); t.summary.Garbage > 0 {
			ts.markUnwritten(t)
		}
	}
}

// add counts a job that has just been stored or loaded.
func (ts *tags) add(j *Job) {
	if name := j.tag(); name != "" {
		t := ts.enter(name, j, member)
		if t.members == 0 {
			t.span.After = j.StoreSequence - 1
		}
		t.members, t.unfinished, t.span.Last = t.members+1, t.unfinished+1, j.StoreSequence
	}
	if name := j.after(); name != "" {
		t := ts.enter(name, j, join)
		t.joins, t.liveJoins = t.joins+1, t.liveJoins+1
	}
}

func (ts *tags) enter(name string, j *Job, as tie) *tag {
	t := ts.ensure(name)
	if t.expiring = false; t.isIdle {
		ts.wake(t)
	}
	if closed := t.summary.Closed; closed != 0 && j.StoreSequence > closed && t.firstSince == noTie {
		t.firstSince = as
		ts.markUnwritten(t)
	}
	return t
}

// follow is called before a member or a join changes to the state to.
func (ts *tags) follow(j *Job, to jobState) {
	if j.state == jobBlocked && ts.isWaiter(j) {
		ts.byName[j.after()].waiters.remove(j)
	}
	was, is := j.state != jobDead, to != jobDead && to != jobFinished
	if t := ts.byName[j.after()]; t != nil {
		if was != is {
			t.liveJoins += sign(is)
		}
		if to == jobFinished {
			t.joins--
			ts.rest(t)
		}
	}
	t := ts.byName[j.tag()]
	if t == nil {
		return
	}
	if j.state <= jobDead {
		t.inState[j.state]--
	}
	if to <= jobDead {
		t.inState[to]++
	}
	if was != is {
		t.unfinished += sign(is)
		ts.markRipe(t)
	}
	if to == jobFinished {
		t.members--
		ts.rest(t)
	}
}

// noteDeath keeps the joins of a member's tag waiting until a save is stored. Until then, a restart would run the
// member again.
func (ts *tags) noteDeath(j *Job, save uint64) {
	if t := ts.byName[j.tag()]; t != nil {
		t.deathsSaved = save
	}
}

// busy reports whether a join must wait. The argument saved counts the saves that the queue has stored.
func (ts *tags) busy(j *Job, saved uint64) bool {
	t := ts.byName[j.after()]
	return t != nil && (t.unfinished > 0 || t.deathsSaved > saved)
}

// wait lets a blocked join wait for its tag.
func (ts *tags) wait(j *Job) {
	t := ts.byName[j.after()]
	t.waiters.pushBack(j)
	ts.markRipe(t)
}

// isWaiter reports whether a blocked job waits for a tag.
func (ts *tags) isWaiter(j *Job) bool {
	t := ts.byName[j.after()]
	return t != nil && (j.prev != nil || t.waiters.head == j)
}

func (ts *tags) markRipe(t *tag) {
	if t.unfinished == 0 && t.waiters.length > 0 && !t.isRipe {
		t.isRipe, ts.ripe = true, append(ts.ripe, t)
	}
}

// nextFree returns a waiting join that may run now, or nil. The caller must change its state, or call release.
func (ts *tags) nextFree(saved uint64) *Job {
	for ; len(ts.ripe) > 0; ts.ripe[0], ts.ripe = nil, ts.ripe[1:] {
		switch t := ts.ripe[0]; {
		case t.unfinished > 0 || t.waiters.length == 0:
			t.isRipe = false
		case t.deathsSaved > saved:
			return nil
		default:
			return t.waiters.head
		}
	}
	return nil
}

// noteExpiry notes that a join has waited for its tag until its deadline.
func (ts *tags) noteExpiry(now time.Duration, j *Job) {
	ts.byName[j.after()].joinExpired = lastExpiry(now)
}

// release ends a join's wait for its tag.
func (ts *tags) release(j *Job) { ts.byName[j.after()].waiters.remove(j) }

// rest makes a tag idle if it has no held jobs.
func (ts *tags) rest(t *tag) {
	if t.members+t.joins == 0 && !t.isIdle && !t.expiring {
		t.isIdle, ts.idleCount = true, ts.idleCount+1
		ts.idle.put(t, false)
	}
}

func (ts *tags) wake(t *tag) {
	t.isIdle, ts.idleCount = false, ts.idleCount-1
	ts.idle.remove(t)
}

// expire begins to forget the tags that have been idle since before a time, and the longest idle ones beyond a number.
func (ts *tags) expire(before time.Time, most int) {
	for t := ts.idle.head; t != nil && (ts.idleCount > most || t.summary.Changed.Before(before)); t = ts.idle.head {
		ts.wake(t)
		t.expiring = true
		ts.markUnwritten(t)
	}
}

// count returns the numbers of a tag's jobs, given how many of the dispatched ones run. A job whose end is not stored
// yet counts as running, so that the total does not vary.
func (ts *tags) count(name string, running int) job.Counts {
	t := ts.byName[name]
	if t == nil {
		return job.Counts{}
	}
	n, s := &t.inState, t.current()
	counts := job.Counts{
		Scheduled: n[jobScheduled], Waiting: n[jobBlocked] + n[jobWaiting] + n[jobDispatched] - running, Delayed: n[jobDelayed], Dead: n[jobDead],
	}
	counts.Running, counts.Confirmed, counts.Dropped = t.members-counts.Total(), s.Confirmed, s.Dropped
	return counts
}

// narrow returns the part of a span that can have held members of a tag.
func (ts *tags) narrow(name string, in Span) Span {
	t := ts.byName[name]
	if t == nil || t.members == 0 {
		return Span{After: in.Last, Last: in.Last}
	}
	return Span{After: min(in.Last, max(in.After, t.span.After)), Last: min(in.Last, t.span.Last)}
}

// check recounts the jobs of each tag.
func (ts *tags) check(held *heldJobs, jobs iter.Seq[*Job]) error {
	var recount tags
	for j := range jobs {
		if recount.add(j); j.after() != "" && j.state == jobDead {
			recount.byName[j.after()].liveJoins--
		}
		if t := recount.byName[j.tag()]; t != nil && j.state <= jobDead {
			t.inState[j.state]++
			if own := ts.byName[j.tag()]; own == nil || j.StoreSequence <= own.span.After || j.StoreSequence > own.span.Last {
				return fmt.Errorf("job %s is outside the span of its tag", j.ID)
			}
		}
	}
	for name := range recount.byName {
		if ts.byName[name] == nil {
			return fmt.Errorf("the tag %q has jobs, but is unknown", name)
		}
	}
	idle, bytes := 0, 0
	for name, t := range ts.byName {
		r := cmp.Or(recount.byName[name], &tag{})
		switch {
		case t.members != r.members || t.joins != r.joins || t.liveJoins != r.liveJoins || t.unfinished != r.members-r.inState[jobDead] || !slices.Equal(t.inState[jobScheduled:], r.inState[jobScheduled:]):
			return fmt.Errorf("the tag %q has %d members (%v) and %d joins, counted %d (%v) and %d", name, t.members, t.inState, t.joins, r.members, r.inState, r.joins)
		case (t.members+t.joins == 0) != (t.isIdle || t.expiring):
			return fmt.Errorf("the tag %q has %d jobs; idle: %v, expiring: %v", name, t.members+t.joins, t.isIdle, t.expiring)
		case t.unfinished == 0 && t.waiters.length > 0 && !t.isRipe:
			return fmt.Errorf("the joins of the tag %q wait for nothing", name)
		case t.isIdle:
			idle++
		}
		if err := t.waiters.check(held, jobBlocked); err != nil {
			return err
		}
		bytes += t.summary.Bytes
	}
	if idle != ts.idleCount || bytes != ts.outcomeBytes {
		return fmt.Errorf("%d tags are idle and the outcomes have %d bytes, counted %d and %d", ts.idleCount, ts.outcomeBytes, idle, bytes)
	}
	return nil
}
