package core

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/workpull/operator/job"
)

// A join is blocked until no member of its sets is unfinished. A commit then releases it: it closes the open set, and
// stores which sets the join reads. Those never change once it has started.

// join is a held job that waits for a tag.
type join struct {
	job *Job
	tag *tag
	// own is the last set that it reads. It is nil if there is none, and while late is set.
	own *set
	// late is set if it gets the latest set at its release, and has not been released.
	late, dead bool
	StoredJoin
	waitsIn *jobList // nil unless it is blocked because of its tag
	node    listNode[*join]
}

func (jn *join) listNode() *listNode[*join] { return &jn.node }

// tagJoins has the joins of a tag that are looked for.
type tagJoins struct {
	lateJoins   int                // that are not dead
	endingRuns  int                // periodic runs whose ends the queue has yet to store
	keyed       map[string][]*join // by unique key, the oldest first; without periodic runs
	wide        map[*join]bool     // those that may read more than their own sets
	running     map[*join]bool
	joinExpired lastExpiry // of the waiters
}

// entryOf returns the name of the periodic entry whose run a job is.
func entryOf(j *Job) (name string, isRun bool) {
	return strings.CutPrefix(j.uniqueKey(), job.PeriodicKeyPrefix)
}

// addJoin decides a join's set from the store sequences alone, so that a load decides the same.
func (ts *tags) addJoin(t *tag, j *Job) {
	jn := &join{job: j, tag: t}
	if n := sort.Search(len(t.sets), func(i int) bool { return t.sets[i].summary.First >= j.StoreSequence }); n > 0 {
		jn.own = t.sets[n-1]
	}
	wasOpen := jn.own != nil && (jn.own.summary.Closed == 0 || jn.own.summary.Closed >= j.StoreSequence)
	_, isRun := entryOf(j)
	if jn.late = isRun || !wasOpen && (j.runAt() != 0 || j.uniqueKey() != ""); jn.late {
		jn.own = nil
	}
	if jn.own != nil && jn.own.firstJoin == 0 && j.uniqueKey() == "" {
		jn.own.firstJoin = j.StoreSequence
	}
	if key := j.uniqueKey(); key != "" && !isRun {
		t.keyed = with(t.keyed, key, append(t.keyed[key], jn))
	}
	ts.joins[j] = jn
	jn.count(1)
	jn.take(t.stored[j.StoreSequence])
	delete(t.stored, j.StoreSequence)
}

// count adds a join to the counts that keep its set if n is 1, and removes it if n is -1.
func (jn *join) count(n int) {
	switch {
	case jn.own != nil && jn.dead:
		jn.own.deadJoins += n
	case jn.own != nil:
		jn.own.liveJoins += n
	case jn.late && !jn.dead:
		jn.tag.lateJoins += n
	}
}

// take takes on what the queue has of a join.
func (jn *join) take(stored StoredJoin) {
	jn.count(-1)
	if jn.StoredJoin = stored; stored.Released {
		if jn.late, jn.own = false, nil; len(stored.Ranges) > 0 {
			jn.own = jn.tag.set(stored.last())
		}
	}
	if len(stored.Ranges) > 0 && (!stored.Released || stored.Ranges[0][0] != stored.last()) {
		jn.tag.wide = with(jn.tag.wide, jn, true)
	}
	jn.count(1)
}

func (ts *tags) followJoin(jn *join, to jobState) {
	t := jn.tag
	if ts.move(jn, nil); jn.job.state == jobWaiting {
		ts.ready.remove(jn)
	}
	if to == jobWaiting {
		ts.ready.put(jn, false)
	}
	if delete(t.running, jn); to == jobDispatched {
		t.running = with(t.running, jn, true)
	}
	was, is := jn.job.state >= jobEnding, to >= jobEnding && to != jobFinished
	if _, isRun := entryOf(jn.job); isRun && was != is {
		t.endingRuns += sign(is)
	}
	if jn.count(-1); to != jobFinished {
		jn.dead = to == jobDead
		jn.count(1)
		return
	}
	if key := jn.job.uniqueKey(); len(t.keyed[key]) > 1 {
		t.keyed[key] = slices.DeleteFunc(t.keyed[key], func(other *join) bool { return other == jn })
	} else {
		delete(t.keyed, key)
	}
	delete(t.wide, jn)
	delete(ts.joins, jn.job)
	ts.hold(t, -1)
	if jn.own != nil && jn.own != t.latest() {
		ts.review(jn.own)
	}
}

// setsIn yields those sets of a view that still exist.
func (t *tag) setsIn(v View) iter.Seq[*set] {
	return func(yield func(*set) bool) {
		for _, r := range v.Ranges {
			for _, s := range t.sets[t.index(r[0]):t.index(r[1]+1)] {
				if !yield(s) {
					return
				}
			}
		}
	}
}

// kept counts the sets of a view that have their outcomes.
func (t *tag) kept(v View) (n int) {
	for s := range t.setsIn(v) {
		if !s.summary.Lost {
			n++
		}
	}
	return n
}

// whole reports whether all outcomes of a view are there.
func (t *tag) whole(v View) bool { return t.kept(v) == v.Sets }

// viewOf returns the view of one set, or of none.
func viewOf(s *set) View {
	if s == nil {
		return View{}
	}
	return View{Ranges: [][2]uint64{{s.number, s.number}}, Sets: 1}
}

// union returns the view with the sets of two others. It is whole only if both are.
func (t *tag) union(a, b View) (v View) {
	if b.Sets == 0 {
		return a
	}
	ranges := slices.Concat(a.Ranges, b.Ranges)
	slices.SortFunc(ranges, func(a, b [2]uint64) int { return cmp.Compare(a[0], b[0]) })
	for _, r := range ranges {
		if n := len(v.Ranges); n > 0 && t.index(r[0]) <= t.index(v.last()+1) { // no set lies between them
			v.Ranges[n-1][1] = max(v.last(), r[1])
		} else {
			v.Ranges = append(v.Ranges, r)
		}
	}
	if v.Sets = t.kept(v); !t.whole(a) || !t.whole(b) {
		v.Sets++
	}
	return v
}

// claims returns the sets that a join is certain to read.
func (jn *join) claims() View {
	if jn.Released {
		return jn.View
	}
	return jn.tag.union(viewOf(jn.own), jn.View)
}

// reads returns the sets that a join reads, or would read if it were released now.
func (jn *join) reads() View {
	t, v := jn.tag, jn.claims()
	switch entry, isRun := entryOf(jn.job); {
	case jn.Released:
		return v
	case isRun:
		return t.unread(entry)
	case jn.late:
		v = t.union(viewOf(t.latest()), v)
	}
	// It may end the earlier joins of its key that are delayed or dead, so it does their work too.
	for _, other := range slices.Backward(t.keyed[jn.job.uniqueKey()]) {
		if e := other.job; e.StoreSequence < jn.job.StoreSequence && other.sameWork(jn) && (e.replaced() || !other.ending()) {
			if v = t.union(v, other.claims()); other.Released { // it has done the same
				break
			}
		}
	}
	return v
}

func (jn *join) ending() bool { return jn.job.dropped || jn.job.state >= jobEnding }

// sameWork reports whether two joins with one key and one tag can replace each other.
func (jn *join) sameWork(other *join) bool {
	return jn.job.kindName() == other.job.kindName() && jn.job.Group() == other.job.Group()
}

// heir returns the join that takes on the sets of a replaced one, or nil.
func (jn *join) heir() *join {
	for _, other := range jn.tag.keyed[jn.job.uniqueKey()] {
		if other.job.StoreSequence > jn.job.StoreSequence && other.sameWork(jn) && !other.ending() {
			return other
		}
	}
	return nil
}

// owes reports whether no run of an entry has confirmed a set.
func (s *set) owes(entry string) bool {
	return s.number >= s.tag.readers[entry].From && !s.summary.Taken
}

// unread returns the sets that no run of an entry has confirmed.
func (t *tag) unread(entry string) (v View) {
	latest := t.latest()
	if latest != nil && latest.owes(entry) {
		first := t.index(t.readers[entry].From)
		if !t.sets[first].owes(entry) {
			first++
		}
		v.Ranges = [][2]uint64{{t.sets[first].number, latest.number}}
	}
	if v.Sets = t.kept(v); t.readers[entry].Missed || latest != nil && latest.summary.Lost && latest.summary.Closed == 0 {
		v.Sets++
	}
	return v
}

// noteRefused notes that a join was told of lost outcomes. If it is a periodic run, the later runs go on without them.
// A restart can only lose this note, and one more run then fails.
func (jn *join) noteRefused() {
	if entry, isRun := entryOf(jn.job); isRun && jn.tag.readers[entry].Missed {
		jn.tag.readers[entry] = Reader{From: jn.tag.readers[entry].From}
	}
}

// busySet returns a set of a join that has an unfinished member, or nil.
func (jn *join) busySet() *set {
	if jn.tag.unfinished == 0 {
		return nil
	}
	for s := range jn.tag.setsIn(jn.reads()) {
		if s.unfinished > 0 {
			return s
		}
	}
	return nil
}

// listFor returns the list in which a job has to wait for its tag, or nil. The argument saved counts the saves that
// the queue has stored.
func (ts *tags) listFor(j *Job, saved uint64) *jobList {
	jn := ts.joins[j]
	if jn == nil {
		return nil
	}
	switch s := jn.busySet(); {
	case s != nil:
		return &s.waiters
	case jn.tag.deathsSaved > saved:
		return &ts.ripe
	case !jn.Released:
		return &ts.closing
	}
	return nil
}

// revokeOvertaken undoes the release of a periodic run if the run before it has started while the queue stored that.
// Otherwise both would read the same sets.
func (ts *tags) revokeOvertaken(j *Job, awaitsKey bool) {
	jn := ts.joins[j]
	if _, isRun := entryOf(j); isRun && jn != nil && jn.Sets > 0 && j.token == 0 && !j.loaded && (awaitsKey || jn.tag.endingRuns > 0) {
		jn.Released = false
	}
}

// wait lets a blocked join wait in a list.
func (ts *tags) wait(j *Job, in *jobList) { ts.move(ts.joins[j], in) }

func (ts *tags) move(jn *join, to *jobList) {
	if jn.waitsIn != nil {
		jn.waitsIn.remove(jn.job)
	}
	if jn.waitsIn = to; to != nil {
		to.pushBack(jn.job)
	}
}

// ripen has the joins of a list looked at again.
func (ts *tags) ripen(from *jobList) {
	for from.head != nil {
		ts.wait(from.head, &ts.ripe)
	}
}

// isWaiter reports whether a blocked job waits for a tag.
func (ts *tags) isWaiter(j *Job) bool {
	return j.after() != "" && ts.joins[j] != nil && ts.joins[j].waitsIn != nil
}

// awaitsMembers reports whether a blocked job waits for the members of a set. The other waits for a tag need no job to run.
func (ts *tags) awaitsMembers(j *Job) bool {
	return ts.isWaiter(j) && !slices.Contains([]*jobList{&ts.ripe, &ts.closing, &ts.heldBack}, ts.joins[j].waitsIn)
}

// takeRipe ends the wait of a join that may be free to go on, and returns it. It returns nil if there is none.
func (ts *tags) takeRipe(saved uint64) *Job {
	jn := ts.joins[ts.ripe.head]
	if jn == nil || jn.tag.deathsSaved > saved {
		return nil
	}
	ts.move(jn, nil)
	return jn.job
}

// noteExpiry notes that a join has waited for its tag until its deadline.
func (ts *tags) noteExpiry(now time.Duration, j *Job) { ts.joins[j].tag.joinExpired = lastExpiry(now) }
