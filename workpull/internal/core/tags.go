package core

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/workpull/operator/job"
)

// A member of a tag is a job that has it, and a join is a job that names it in Options.After. A tag's members form
// sets, one after the other (docs/decisions/048-keys-tags-and-periodic-jobs.md):
//
//	tags.go         the tags in memory, their sets, and the counts of their members
//	tags_joins.go   the sets that each join reads, and the joins that wait
//	tags_stored.go  what a queue has of a tag
//	tags_plan.go    what one commit changes of that
//	tags_expiry.go  how long a set is kept
//	tags_room.go    the members that wait for room for their results
//	tags_memory.go  the store of a controller without a queue
//
// A tag is in memory only while it is in use. The counts of held jobs are rebuilt at each load.

// tags has the tags that are in memory.
type tags struct {
	byName map[string]*tag
	wanted []*tag // those that are yet to be read from the queue
	idle   []*tag // those that may have no holds
	evicts bool   // a tick has passed since the idle ones were evicted
	sets   int

	joins    map[*Job]*join
	ripe     jobList           // the joins that may be free to go on
	closing  jobList           // the joins that wait for the commit that releases them
	heldBack jobList           // the joins that wait for the end of the hold-back
	ready    linkedList[*join] // the joins in the backlog

	crowded    []*set // those that may have members without room
	latestSize int    // the size of the latest result of any set

	expiry expiry
	memory MemoryTags // only if the queue has no records
}

type tag struct {
	name           string
	loaded, isIdle bool
	holds          int // its held jobs and its pending reviews

	sets    []*set            // in the order of their numbers; only the last can be open
	readers map[string]Reader // by the name of a periodic entry
	stored  map[uint64]StoredJoin

	members, unfinished int // held members, and those of them that are not dead
	inState             [jobDead + 1]int
	span                Span          // covers the members' store sequences
	repairs             map[*Job]*set // the members that were dispatched after their sets had closed
	deathsSaved         uint64        // the number of the save that stores the latest death of a member

	tagJoins
}

// set is the members of a tag that are joined together.
type set struct {
	tag     *tag
	number  uint64
	summary SetSummary

	members, unfinished  int
	span                 Span
	liveJoins, deadJoins int     // whose own set it is
	waiters              jobList // the joins that wait for its members
	firstJoin            uint64  // the store sequence of its first join without a key
	closes               bool    // its tag was canceled

	setRoom
}

// These are about the memory of a tag, of a set with the options that its members share, and of a join.
const tagBytes, setBytes, joinBytes = 448, 640, 176

// maxIdleTags bounds the tags without holds that stay in memory until the next tick.
const maxIdleTags = 4096

func (ts *tags) bytes() int {
	return tagBytes*len(ts.byName) + setBytes*ts.sets + joinBytes*len(ts.joins)
}

// ensure returns a tag, which may not be loaded.
func (ts *tags) ensure(name string) *tag {
	t := ts.byName[name]
	if t == nil {
		if ts.byName == nil {
			ts.byName, ts.joins = map[string]*tag{}, map[*Job]*join{}
		}
		t = &tag{name: name}
		ts.byName[name] = t
	}
	return t
}

// want returns a tag, and has it read from the queue unless it is in memory.
func (ts *tags) want(name string) *tag {
	t := ts.byName[name]
	if t == nil {
		t = ts.ensure(name)
		ts.wanted = append(ts.wanted, t)
	}
	return t
}

// load takes on what the queue has of some tags.
func (ts *tags) load(found []StoredTag) {
	for _, stored := range found {
		t := ts.ensure(stored.Name)
		t.loaded, t.readers, t.stored = true, stored.Readers, stored.Joins
		for _, number := range slices.Sorted(maps.Keys(stored.Sets)) {
			s := ts.ensureSet(t, number)
			if s.summary = stored.Sets[number]; s.summary.Due == 0 { // v0.6.0 has stored it
				ts.review(s)
			}
		}
		ts.hold(t, 0)
	}
}

// hold changes the number of a tag's holds.
func (ts *tags) hold(t *tag, n int) {
	if t.holds += n; t.holds == 0 && !t.isIdle {
		t.isIdle, ts.idle = true, append(ts.idle, t)
	}
}

// evict removes the idle tags from memory, if it is time for that. No write may be under way.
func (ts *tags) evict() {
	if !ts.evicts && len(ts.idle) <= maxIdleTags {
		return
	}
	for _, t := range ts.idle {
		if t.isIdle = false; t.holds == 0 {
			ts.sets -= len(t.sets)
			delete(ts.byName, t.name)
		}
	}
	ts.idle, ts.evicts = nil, false
}

// index returns the place of the first set whose number is at least the given one.
func (t *tag) index(number uint64) int {
	return sort.Search(len(t.sets), func(i int) bool { return t.sets[i].number >= number })
}

// set returns the set with a number, or nil.
func (t *tag) set(number uint64) *set {
	if i := t.index(number); i < len(t.sets) && t.sets[i].number == number {
		return t.sets[i]
	}
	return nil
}

// latest returns the set that has begun last, or nil.
func (t *tag) latest() *set {
	if len(t.sets) == 0 {
		return nil
	}
	return t.sets[len(t.sets)-1]
}

func (ts *tags) ensureSet(t *tag, number uint64) *set {
	s := t.set(number)
	if s == nil {
		s = &set{tag: t, number: number}
		t.sets, ts.sets = slices.Insert(t.sets, t.index(number), s), ts.sets+1
	}
	return s
}

// setOf returns the set of a held job, or nil if it has no tag.
func (ts *tags) setOf(j *Job) *set {
	if t := ts.byName[j.tag()]; t != nil {
		return t.set(j.receipt.Options.Set)
	}
	return nil
}

// add counts a job that has just been stored or loaded. Its tags are in memory, unless the queue has nothing of them.
func (ts *tags) add(j *Job) {
	if name := j.tag(); name != "" {
		ts.addMember(ts.enter(name), j)
	}
	if name := j.after(); name != "" {
		ts.addJoin(ts.enter(name), j)
	}
}

func (ts *tags) enter(name string) *tag {
	t := ts.ensure(name)
	t.loaded = true
	ts.hold(t, 1)
	return t
}

func (ts *tags) addMember(t *tag, j *Job) {
	s := t.set(j.receipt.Options.Set)
	if s == nil {
		s = ts.ensureSet(t, j.receipt.Options.Set)
		s.summary.First = j.StoreSequence
		ts.reviewSuperseded(t)
	}
	if t.members == 0 {
		t.span.After = j.StoreSequence - 1
	}
	if s.members == 0 {
		s.span.After = j.StoreSequence - 1
	}
	t.members, t.unfinished, t.span.Last = t.members+1, t.unfinished+1, j.StoreSequence
	s.members, s.unfinished, s.span.Last = s.members+1, s.unfinished+1, j.StoreSequence
}

// follow is called before a member or a join changes to the state to.
func (ts *tags) follow(j *Job, to jobState) {
	if jn := ts.joins[j]; jn != nil {
		ts.followJoin(jn, to)
	}
	s := ts.setOf(j)
	if s == nil {
		return
	}
	t := s.tag
	s.followRoom(j, to)
	if j.state <= jobDead {
		t.inState[j.state]--
	}
	if to <= jobDead {
		t.inState[to]++
	}
	if delete(t.repairs, j); to == jobDispatched && s.summary.Closed != 0 && !s.summary.Drained {
		t.repairs = with(t.repairs, j, s)
	}
	if was, is := j.state != jobDead, to != jobDead && to != jobFinished; was != is {
		if t.unfinished, s.unfinished = t.unfinished+sign(is), s.unfinished+sign(is); s.unfinished == 0 {
			ts.ripen(&s.waiters)
		}
	}
	if to == jobFinished {
		t.members, s.members = t.members-1, s.members-1
		ts.hold(t, -1)
	}
}

// with adds an element to a map, which it makes if that is nil.
func with[K comparable, V any](m map[K]V, key K, value V) map[K]V {
	if m == nil {
		m = map[K]V{}
	}
	m[key] = value
	return m
}

// repaired returns the latest closed set with a running member that is not canceled, or nil.
func (t *tag) repaired() (latest *set) {
	for j, s := range t.repairs {
		if !j.canceled && (latest == nil || s.number > latest.number) {
			latest = s
		}
	}
	return latest
}

// noteDeath keeps the joins of a member's tag waiting until a save is stored. Until then, a restart would run the
// member again.
func (ts *tags) noteDeath(j *Job, save uint64) {
	if t := ts.byName[j.tag()]; t != nil {
		t.deathsSaved = save
	}
}

// count returns the numbers of a tag's held jobs and of the finished ones of its latest set, given how many of the
// dispatched ones run. A job whose end is not stored yet counts as running, so that the total does not vary.
func (t *tag) count(running int) job.Counts {
	n, s := &t.inState, &cmp.Or(t.latest(), &set{}).summary
	counts := job.Counts{
		Scheduled: n[jobScheduled], Waiting: n[jobBlocked] + n[jobWaiting] + n[jobDispatched] - running, Delayed: n[jobDelayed], Dead: n[jobDead],
	}
	counts.Running, counts.Confirmed, counts.Dropped = t.members-counts.Total(), s.Confirmed, s.Dropped
	return counts
}

// narrow returns the part of a span that can have held members of a tag.
func (ts *tags) narrow(name string, in Span) Span {
	if t := ts.byName[name]; t != nil && t.members > 0 {
		return in.within(t.span)
	}
	return Span{After: in.Last, Last: in.Last}
}

// within returns the part of a span that lies in another.
func (s Span) within(other Span) Span {
	return Span{After: min(s.Last, max(s.After, other.After)), Last: min(s.Last, other.Last)}
}
