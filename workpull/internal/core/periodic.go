package core

import (
	"cmp"
	"container/heap"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
)

// periodic has the periodic entries, and knows which of them is due next.
//
// An entry has no job until it is due. The commit that stores that run also stores the due time in the entry's state,
// so a restart neither loses nor doubles it.
type periodic struct {
	byName    map[string]*entry // a removed entry stays until the queue has removed it
	sorted    []string          // the names, or nil if they have changed
	timetable entryHeap         // the entries that are not due
	unwritten []*entry
	invalid   invalidEntries
	failed    []*Job // the runs that were delayed or have died since the last takeUseless
	bytes     int
	passed    bool     // take has passed over an entry
	lastWall  wallTime // when the clock was last looked at
}

// Entry is what a user says of a periodic entry.
type Entry struct {
	Name     string
	Schedule job.Schedule
	// Manifest is set for an entry of ProducerConfig.Periodic.
	Manifest bool
	// Payload and Options are those of each run. Lifetime is the time from a run's due time to its deadline, or 0.
	Payload  Payload
	Options  job.Options
	Lifetime time.Duration
	// StartBy is the time from a run's due time to its start-by time, or 0.
	StartBy time.Duration
	// Fault says why an entry of the manifest is invalid. Such an entry has only a name, and is not stored.
	Fault string
}

func (e *Entry) equal(other *Entry) bool {
	return e.Schedule == other.Schedule && e.Manifest == other.Manifest && e.Options == other.Options && e.Lifetime == other.Lifetime &&
		e.StartBy == other.StartBy && e.Payload.TypeURL == other.Payload.TypeURL && slices.Equal(e.Payload.Value, other.Payload.Value)
}

// entryBytes is about the memory of an entry, beside its payload.
const entryBytes = 1024

func (e *Entry) size() int { return entryBytes + len(e.Payload.Value) }

// EntryState is what has happened to a periodic entry. job.Periodic describes most of its fields.
type EntryState struct {
	// Last is the latest due time that has had its run. Before the first, it is when the entry got its schedule.
	Last         time.Time      `json:"last"`
	LastOutcome  job.RunOutcome `json:"lastOutcome,omitzero"`
	LastSuccess  time.Time      `json:"lastSuccess,omitzero"`
	FailingSince time.Time      `json:"failingSince,omitzero"`
	Skipped      uint64         `json:"skipped,omitempty"`
	// Took is the time from the arrival of the last successful run to its end.
	Took time.Duration `json:"took,omitempty"`
}

// StoredEntry is a periodic entry as a queue has it.
type StoredEntry struct {
	*Entry
	State EntryState
}

// EntryChange is what one commit changes of a periodic entry.
type EntryChange struct {
	StoredEntry
	// Defined is set if the queue lacks the Entry, and not only the State. Removed is set if it must remove both.
	Defined, Removed bool

	entry    *entry
	version  uint64
	rescheds uint64
	due      time.Time // of the run that the commit stores, or zero
	asked    bool      // that run includes the one that was asked for
}

type entry struct {
	*Entry
	state  EntryState
	series recurrence.Series
	lane   *lane
	dead   []*Job // its latest runs that have died, the oldest first

	refused  fault // its stored schedule would be refused today
	heldBack fault // it applies while the clock is before state.Last

	next      time.Time // zero if it is never due again
	heapIndex int       // -1 while it is due, removed or never due
	asked     time.Time // the time of a run that was asked for and is not stored yet
	lastAsked time.Time // that of the latest such run, even if it is stored

	// version counts the changes, and written those that the queue has. definedIn is the version of the Entry.
	version, written, definedIn uint64
	rescheds                    uint64 // counts the changes of state.Last that no run has made
	removed, isUnwritten        bool
	removalHeld                 bool // the queue must not remove it yet
}

// get returns the entry with a name, or nil.
func (ps *periodic) get(name string) *entry {
	if e := ps.byName[name]; e != nil && !e.removed {
		return e
	}
	return nil
}

// of returns the entry of which a job is a run, or nil.
func (ps *periodic) of(j *Job) *entry {
	if name, ok := strings.CutPrefix(j.uniqueKey(), job.PeriodicKeyPrefix); ok {
		return ps.get(name)
	}
	return nil
}

// follow is called before a job with a unique key changes to the state to.
func (ps *periodic) follow(j *Job, to jobState) {
	if (to == jobDelayed || to == jobDead) && strings.HasPrefix(j.uniqueKey(), job.PeriodicKeyPrefix) {
		ps.failed = append(ps.failed, j)
	}
}

// keptDeadRuns bounds the dead runs of an entry. One that keeps failing would otherwise fill the producer.
const keptDeadRuns = 10

// takeUseless returns the delayed runs of removed entries, and the dead runs beyond keptDeadRuns.
func (ps *periodic) takeUseless() (useless []*Job) {
	for _, j := range ps.failed {
		switch e := ps.of(j); {
		case e == nil && j.state == jobDelayed:
			useless = append(useless, j)
		case e != nil && j.state == jobDead:
			e.dead = append(slices.DeleteFunc(e.dead, func(other *Job) bool { return other == j || other.state != jobDead }), j)
			if len(e.dead) > keptDeadRuns {
				useless = append(useless, e.dead[0])
				e.dead = slices.Delete(e.dead, 0, 1)
			}
		}
	}
	ps.failed = nil
	return useless
}

// load takes on a stored entry. One whose schedule is refused today keeps its times, or is never due if they are unknown.
func (ps *periodic) load(now wallTime, stored StoredEntry, l *lane) {
	series, err := recurrence.ParseStored(stored.Schedule)
	e := &entry{Entry: stored.Entry, state: stored.State, series: series, lane: l, heapIndex: -1}
	if err = cmp.Or(err, series.Fault()); err != nil {
		e.refused = fault{err.Error(), now.time()}
	}
	ps.insert(e)
	ps.bytes += e.size()
	ps.plan(e)
	ps.correct(now, e)
}

func (ps *periodic) insert(e *entry) {
	if ps.byName == nil {
		ps.byName = map[string]*entry{}
	}
	ps.byName[e.Name], ps.sorted = e, nil
}

// put makes an entry, or replaces the one with its name. The entry keeps its next time if it keeps its schedule.
func (ps *periodic) put(now wallTime, defined *Entry, series recurrence.Series, l *lane) {
	e := ps.byName[defined.Name]
	switch {
	case e == nil:
		e = &entry{Entry: defined, heapIndex: -1, removed: true}
		ps.insert(e)
	case e.removed:
		e.state = EntryState{}
	case e.equal(defined):
		return
	default:
		ps.bytes -= e.size()
	}
	moves := e.removed || e.Schedule != defined.Schedule
	e.Entry, e.series, e.lane, e.removed, e.refused = defined, series, l, false, fault{}
	if ps.bytes += e.size(); moves {
		ps.restart(e, now.time().Truncate(time.Second))
	}
	ps.change(e)
	e.definedIn = e.version
}

// restart lets an entry's series begin at a time.
func (ps *periodic) restart(e *entry, at time.Time) {
	e.state.Last, e.heldBack = at, fault{}
	e.rescheds++
	ps.plan(e)
}

func (ps *periodic) remove(e *entry) {
	ps.leaveTimetable(e)
	e.removed, e.asked, ps.bytes = true, time.Time{}, ps.bytes-e.size()
	ps.change(e)
}

func (e *entry) holdRemoval(held bool) { e.removalHeld = held }

// ask asks for a run at once, and returns its time.
func (ps *periodic) ask(now wallTime, e *entry) time.Time {
	if e.asked.IsZero() {
		e.asked = e.unusedTime(now.time().Truncate(time.Millisecond))
		e.lastAsked = e.asked
	}
	ps.change(e)
	return e.asked
}

// unusedTime returns the first time from now on that no other run has in its id. A queue would take a run with such an
// id for a repetition. A run that is far ahead does not count, because the clock was wrong then.
func (e *entry) unusedTime(now time.Time) time.Time {
	at := now
	if !at.After(e.lastAsked) && e.lastAsked.Sub(at) < time.Minute {
		at = e.lastAsked.Add(time.Millisecond)
	}
	for at.Equal(e.state.Last) || at.Equal(e.next) {
		at = at.Add(time.Millisecond)
	}
	return at
}

// route gives each entry the lane of its runs.
func (ps *periodic) route(laneOf func(*job.Options) *lane) {
	for _, e := range ps.byName {
		e.lane = laneOf(&e.Options)
	}
}

func (ps *periodic) change(e *entry) {
	e.version++
	ps.markUnwritten(e)
}

func (ps *periodic) markUnwritten(e *entry) {
	if !e.isUnwritten {
		e.isUnwritten, ps.unwritten = true, append(ps.unwritten, e)
	}
}

// plan puts an entry into the timetable, at the time that follows its last one.
func (ps *periodic) plan(e *entry) {
	ps.leaveTimetable(e)
	if e.next = e.series.Next(e.state.Last); !e.next.IsZero() {
		heap.Push(&ps.timetable, e)
	}
}

func (ps *periodic) leaveTimetable(e *entry) {
	if e.heapIndex >= 0 {
		heap.Remove(&ps.timetable, e.heapIndex)
	}
}

// correct restarts an entry whose last time is far ahead, because the clock was wrong then.
func (ps *periodic) correct(now wallTime, e *entry) {
	if at := now.time(); !e.removed && e.state.Last.Sub(at) > e.series.Patience() {
		ps.restart(e, at.Truncate(time.Millisecond))
		ps.change(e)
	}
	e.noteHoldBack(now.time())
}

// followClock notes the entries that are due.
func (ps *periodic) followClock(now wallTime) {
	if now < ps.lastWall-wallTime(time.Minute) {
		for _, name := range ps.names() {
			ps.correct(now, ps.byName[name])
		}
		ps.lastWall = now
	}
	ps.lastWall = max(ps.lastWall, now)
	for len(ps.timetable) > 0 && wallTimeOf(ps.timetable[0].next) <= now {
		ps.markUnwritten(heap.Pop(&ps.timetable).(*entry))
	}
}

// isDue reports whether an entry's next time has come, and its run is not stored.
func (e *entry) isDue() bool { return !e.removed && e.heapIndex < 0 && !e.next.IsZero() }

// maxEntryBytes bounds the payloads that one commit stores for entries.
const maxEntryBytes = 1 << 20

// take returns the changes for the next commit. At most room of them store a run or an Entry, which need room in the
// queue. The entries that wanted more, and those whose removal is held, are looked at again after retry.
func (ps *periodic) take(now wallTime, room int) (all []*EntryChange) {
	for bytes := 0; len(ps.unwritten) > 0 && len(all) < maxBatch && bytes < maxEntryBytes; {
		e := ps.unwritten[0]
		c := &EntryChange{StoredEntry: StoredEntry{e.Entry, e.state}, Defined: !e.removed && e.definedIn > e.written, Removed: e.removed, entry: e, version: e.version, rescheds: e.rescheds}
		if c.asked = !e.asked.IsZero(); c.asked {
			c.due = e.asked
		} else if e.isDue() && wallTimeOf(e.next) > now { // the clock was set back while the run waited for the queue
			ps.plan(e)
		} else if e.isDue() {
			c.due = e.series.Latest(e.next, now.time())
			c.State.Last = c.due
		}
		needsRoom := c.needsRoom()
		if needsRoom && room == 0 && len(all) > 0 {
			break
		}
		ps.unwritten[0], ps.unwritten, e.isUnwritten = nil, ps.unwritten[1:], false
		switch {
		case needsRoom && room == 0, e.removed && e.removalHeld:
			ps.passed = true
			continue
		case needsRoom:
			room, bytes = room-1, bytes+len(e.Payload.Value)
		}
		all = append(all, c)
	}
	return all
}

// refuse notes that the queue has refused some changes.
func (ps *periodic) refuse(changes []*EntryChange) {
	for _, c := range changes {
		ps.markUnwritten(c.entry)
	}
}

// retry marks the entries again that take has passed over.
func (ps *periodic) retry() {
	if !ps.passed {
		return
	}
	ps.passed = false
	for _, name := range ps.names() {
		if e := ps.byName[name]; e.isDue() || e.version > e.written {
			ps.markUnwritten(e)
		}
	}
}

// apply notes that the queue has a change.
func (ps *periodic) apply(now wallTime, c *EntryChange) {
	e := c.entry
	e.written = c.version
	switch {
	case c.Removed && e.version == c.version:
		delete(ps.byName, e.Name)
		ps.sorted = nil
	case c.asked && e.asked.Equal(c.due):
		if e.asked = (time.Time{}); e.isDue() {
			ps.markUnwritten(e)
		}
	case !c.asked && !c.due.IsZero() && !e.removed && e.rescheds == c.rescheds:
		e.state.Last = c.due
		ps.plan(e)
		ps.correct(now, e) // the clock may have been set back during the commit
	}
}

func (c *EntryChange) needsRoom() bool { return c.Defined || !c.due.IsZero() }

func needingRoom(changes []*EntryChange) (n int) {
	for _, c := range changes {
		if c.needsRoom() {
			n++
		}
	}
	return n
}

// run returns the job that a change stores. It reports false if there is none.
func (c *EntryChange) run() (StoredJob, bool) {
	if c.due.IsZero() {
		return StoredJob{}, false
	}
	options := c.Options
	if options.UniqueKey = job.PeriodicKeyPrefix + c.Name; c.Lifetime > 0 {
		options.Deadline = c.due.Add(c.Lifetime)
	}
	if c.StartBy > 0 {
		options.StartBy = c.due.Add(c.StartBy)
	}
	if options.Tag != "" {
		options.Parent = job.NoParent
	}
	return StoredJob{ID: job.RunID(c.Name, c.due), Payload: c.Payload, Options: &options}, true
}

// maxRunReason bounds the reason that an entry keeps.
const maxRunReason = 256

// note records the outcome of a run.
func (ps *periodic) note(now wallTime, e *entry, j *Job, outcome, reason string) {
	reason = strings.Clone(strings.ToValidUTF8(reason[:min(len(reason), maxRunReason)], ""))
	if outcome == job.RunDead && e.state.LastOutcome.ID == j.ID { // the reason is that of its last failure
		reason = e.state.LastOutcome.Reason
	}
	e.state.LastOutcome = job.RunOutcome{ID: j.ID, Outcome: outcome, Time: now.time(), Reason: reason}
	if outcome != job.RunSucceeded && outcome != job.RunCanceled {
		e.fail(now)
	}
	ps.change(e)
}

func (ps *periodic) eraseReason(e *entry) {
	e.state.LastOutcome.Reason = ""
	ps.change(e)
}

// noteSuccess records a successful run.
func (ps *periodic) noteSuccess(now wallTime, e *entry, j *Job, took time.Duration) {
	e.state.LastSuccess, e.state.FailingSince, e.state.Took = now.time(), time.Time{}, took
	ps.note(now, e, j, job.RunSucceeded, "")
}

// noteSkip counts a run that was replaced before it started.
func (ps *periodic) noteSkip(now wallTime, e *entry, excused bool) {
	if e.state.Skipped++; !excused {
		e.fail(now)
	}
	ps.change(e)
}

func (e *entry) fail(now wallTime) {
	if e.state.FailingSince.IsZero() {
		e.state.FailingSince = now.time()
	}
}

// failingSince also covers an entry whose runs cannot be stored, and one with a fault.
func (e *entry) failingSince(now wallTime, f fault) time.Time {
	switch {
	case !e.state.FailingSince.IsZero():
		return e.state.FailingSince
	case e.isDue() && now.time().Sub(e.next) > time.Minute:
		return e.next
	}
	return f.since
}

// names returns the names of all entries, in order. The caller must not change the list.
func (ps *periodic) names() []string {
	if ps.sorted == nil {
		ps.sorted = slices.Sorted(maps.Keys(ps.byName))
	}
	return ps.sorted
}

// describe adds the entries to the snapshots of their lanes. An invalid one without an earlier form counts in the default lane.
func (ps *periodic) describe(now wallTime, of map[*lane]*report.Lane) {
	count := func(s *report.Lane, next, failingSince time.Time) {
		due := farAhead
		if !next.IsZero() {
			due = max(0, time.Duration(wallTimeOf(next)-now))
		}
		if !s.Expects() || due < s.NextDue {
			s.NextDue = due
		}
		if s.Periodic++; !failingSince.IsZero() {
			s.FailingPeriodic++
		}
	}
	for _, e := range ps.byName {
		if !e.removed {
			f := ps.faultOf(now, e)
			count(of[e.lane], e.next, e.failingSince(now, f))
			f.addTo(of[e.lane], e.Name)
		}
	}
	for l, s := range of {
		if l.name != job.DefaultLane {
			continue
		}
		for _, e := range ps.invalid {
			if ps.get(e.name) == nil {
				count(s, time.Time{}, e.since)
				e.addTo(s, e.name)
			}
		}
	}
}

// farAhead stands for the due time of an entry that is never due, so that no worker is started for it.
const farAhead = job.MaxAhead

// check recounts the memory, and verifies the timetable.
func (ps *periodic) check() error {
	bytes := 0
	for name, e := range ps.byName {
		if e.heapIndex >= 0 && (e.removed || ps.timetable[e.heapIndex] != e) {
			return fmt.Errorf("the periodic entry %s is not in its place", name)
		}
		if !e.removed {
			bytes += e.size()
		}
	}
	if bytes != ps.bytes {
		return fmt.Errorf("the periodic entries have %d bytes, counted %d", ps.bytes, bytes)
	}
	return nil
}

// entryHeap has entries by their next times, the soonest first.
type entryHeap []*entry

func (h entryHeap) Len() int { return len(h) }

func (h entryHeap) Less(i, j int) bool { return h[i].next.Before(h[j].next) }

func (h entryHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex, h[j].heapIndex = i, j
}

// Push implements heap.Interface.
func (h *entryHeap) Push(x any) {
	e := x.(*entry)
	e.heapIndex, *h = len(*h), append(*h, e)
}

// Pop implements heap.Interface.
func (h *entryHeap) Pop() any {
	last := len(*h) - 1
	e := (*h)[last]
	e.heapIndex, *h = -1, slices.Delete(*h, last, last+1)
	return e
}

// byAfter returns the names of the entries whose runs wait for each tag.
func (ps *periodic) byAfter() map[string][]string {
	all := map[string][]string{}
	for name, e := range ps.byName {
		if after := e.Options.After; after != "" && !e.removed {
			all[after] = append(all[after], name)
		}
	}
	return all
}
