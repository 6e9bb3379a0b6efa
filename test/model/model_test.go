package model

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// model has the rules of tags and keys. It looks at all jobs for each decision, and keeps everything for ever.
// It leaves open which of the jobs that may start gets a free slot.
type model struct {
	now time.Time
	// storing is set from a step until the queue has its effects. Jobs may start meanwhile, but no join is released.
	storing, durable bool
	tasks            []*task // in the order of their acceptance
	byName           map[string]*task
	sets             []*set // in the order of their beginnings
	entries          map[string]reader
}

// reader is a periodic entry.
type reader struct {
	after string
	made  time.Time
}

type task struct {
	*submission
	state      job.State
	due        time.Time // of a scheduled or delayed job
	snoozed    bool      // by its handler, or by that of a job that it has replaced
	failures   int
	canceled   bool // while it runs
	replacedBy *task
	unstored   bool // its end

	set *set // of which it is a member

	// Of a join:
	own      []*set // the sets that it is certain to read
	late     bool   // it gets the latest set at its release
	released bool   // its sets are fixed
	awaits   *set   // whose members it waits for
	cleared  bool   // it has waited for its sets, and does not again
}

type set struct {
	tag     string
	number  uint64 // as the producer has chosen it
	members []*task
	closed  bool
	drained bool            // a periodic run has closed it
	joined  bool            // a join of it was confirmed
	doneBy  map[string]bool // the entries with such a run
	told    map[string]bool // the entries with a run that was told of its loss

	began, changed time.Time // the first end of a member, and the latest of a member or a join
	unkept         time.Time // since when the producer need not keep its outcomes, or zero
}

const (
	week = 7 * day
	// retention is how long a joined set is kept.
	retention = time.Hour
)

func newModel(durable bool) *model {
	return &model{storing: durable, durable: durable, byName: map[string]*task{}, entries: map[string]reader{}}
}

// pending reports whether a job will start without anybody's help.
func (t *task) pending() bool {
	return t.state == job.Scheduled || t.state == job.Waiting || t.state == job.Delayed
}

func (m *model) find(match func(*task) bool) *task {
	if i := slices.IndexFunc(m.tasks, match); i >= 0 {
		return m.tasks[i]
	}
	return nil
}

func (m *model) latestSet(tag string) *set {
	for _, s := range slices.Backward(m.sets) {
		if s.tag == tag {
			return s
		}
	}
	return nil
}

func (m *model) openSet(tag string) *set {
	if s := m.latestSet(tag); s != nil && !s.closed {
		return s
	}
	return nil
}

func (m *model) accept(s *submission) {
	t := &task{submission: s, state: job.Waiting}
	if s.RunAt.After(m.now) {
		t.state, t.due = job.Scheduled, s.RunAt
	}
	if s.Tag != "" {
		t.set = m.setFor(s)
		t.set.members = append(t.set.members, t)
	}
	if t.late = s.entry != "" || m.openSet(s.After) == nil && (!s.RunAt.IsZero() || s.UniqueKey != ""); !t.late {
		t.own = []*set{m.latestSet(s.After)}
	}
	m.tasks, m.byName[s.name] = append(m.tasks, t), t
	m.settle()
}

// setFor returns the set of a new member.
func (m *model) setFor(s *submission) *set {
	if parent := m.find(func(t *task) bool { return t.id == s.Parent && t.Tag == s.Tag }); parent != nil && !parent.set.drained {
		return parent.set
	}
	if open := m.openSet(s.Tag); open != nil {
		return open
	}
	for _, closed := range slices.Backward(m.sets) {
		repairs := func(t *task) bool { return t.state == job.Running && !t.canceled }
		if closed.tag == s.Tag && !closed.drained && s.Parent == "" && slices.ContainsFunc(closed.members, repairs) {
			return closed
		}
	}
	m.sets = append(m.sets, &set{tag: s.Tag, doneBy: map[string]bool{}, told: map[string]bool{}})
	return m.latestSet(s.Tag)
}

// knows reports whether a job's id is known because of its set.
func (m *model) knows(name string) bool {
	s := m.byName[name].set
	return s != nil && !s.closed && s.unkept.IsZero()
}

// setsOf returns the sets that a join reads, or would read if it were released now.
func (m *model) setsOf(t *task) []*set {
	return slices.DeleteFunc(slices.Clone(m.sets), func(s *set) bool {
		switch {
		case slices.Contains(t.own, s) && (t.released || t.entry == ""):
			return false
		case s.tag != t.After || t.released:
			return true
		case t.entry != "":
			return s.doneBy[t.entry]
		}
		return (!t.late || s != m.latestSet(s.tag)) && m.find(func(old *task) bool {
			return old.order < t.order && t.UniqueKey != "" && old.work() == t.work() && !old.state.Finished() && slices.Contains(old.own, s)
		}) == nil
	})
}

// end is the end of a running job's handler.
func (m *model) end(name, how string) {
	switch t := m.byName[name]; {
	case how == "confirm":
		m.finish(t, job.Confirmed)
		for _, old := range m.tasks[:t.order] {
			if t.UniqueKey != "" && old.work() == t.work() && (old.pending() || old.state == job.Dead && old.entry == "") {
				m.replace(old, t)
			}
		}
	case t.canceled:
		m.finish(t, job.Dropped)
	case how == "snooze":
		t.state, t.due, t.snoozed = job.Delayed, m.now.Add(snoozeTime), true
	case how == "fail" && t.failures+1 < maxAttempts:
		t.state, t.due, t.snoozed, t.failures = job.Delayed, m.now.Add(backoff), false, t.failures+1
	default:
		m.finish(t, job.Dead)
	}
	m.settle()
}

func (m *model) finish(t *task, state job.State) {
	if t.state, t.unstored = state, true; t.set != nil && state.Finished() {
		t.set.began, t.set.changed = cmp.Or(t.set.began, m.now), m.now
	}
	if !m.durable {
		m.store(t)
	}
}

// store applies what follows from a job's end once the queue has that.
func (m *model) store(t *task) {
	if t.unstored && t.state == job.Confirmed {
		for _, s := range m.setsOf(t) {
			s.joined, s.doneBy[t.entry] = true, true
		}
	}
	t.unstored = false
}

func (m *model) drop(t *task) {
	if t.state == job.Running {
		t.canceled = true
	} else if !t.state.Finished() {
		m.finish(t, job.Dropped)
	}
}

func (m *model) cancel(name string) {
	m.drop(m.byName[name])
	m.settle()
}

func (m *model) cancelTag(tag string) {
	for _, t := range m.tasks {
		if t.Tag == tag {
			m.drop(t)
			t.set.closed = true
		}
	}
	m.settle()
}

func (m *model) redrive(name string) {
	t := m.byName[name]
	if t.state == job.Dead {
		t.failures, t.cleared = 0, false
	}
	t.state = job.Waiting
	m.settle()
}

// restart has the joins look at their sets again. Any of them may still run, so those behind another job of their key
// do that only after later jobs have replaced what they can. Without the workers, it also ends all handlers.
func (m *model) restart(withWorkers bool) {
	for _, t := range m.tasks {
		if t.state == job.Running && withWorkers {
			if t.state = job.Waiting; t.canceled {
				m.drop(t)
			}
		}
		if t.state == job.Waiting {
			t.cleared, t.awaits = false, nil
		}
		m.followClock(t)
	}
	for _, t := range m.tasks {
		ahead := func(o *task) bool { return o.order < t.order && o.UniqueKey == t.UniqueKey && o.nearness() > 0 }
		if t.released && (t.UniqueKey == "" || m.find(ahead) == nil) {
			m.release(t)
		}
	}
	for changed := true; changed; {
		changed = m.anyGivesWay()
	}
	m.settle()
}

// advance lets time pass, from one due time or deadline to the next.
func (m *model) advance(to time.Time) {
	for m.now.Before(to) {
		next := to
		for _, t := range m.tasks {
			for _, at := range []time.Time{t.due, t.StartBy, t.Deadline} {
				if at.After(m.now) && at.Before(next) {
					next = at
				}
			}
		}
		m.now = next
		m.age()
		m.settle()
	}
}

// settle applies the rules until none changes anything.
func (m *model) settle() {
	releaseAgain := func(t *task) bool { return t.released && m.release(t) }
	for changed := true; changed; {
		changed = m.find(m.followClock) != nil || m.find(releaseAgain) != nil || m.anyGivesWay() || m.find(m.release) != nil
	}
}

func (m *model) followClock(t *task) (changed bool) {
	switch {
	case t.pending() && expired(t.Options, m.now):
		m.drop(t)
	case t.state == job.Running && !t.canceled && !t.Deadline.IsZero() && !t.Deadline.After(m.now):
		m.drop(t)
	case t.pending() && t.state != job.Waiting && !t.due.After(m.now):
		t.state = job.Waiting
	default:
		return false
	}
	return true
}

// age notes which sets have been kept for long enough.
func (m *model) age() {
	for _, s := range m.sets {
		awaited, needed := false, false
		for _, t := range m.tasks {
			if t.After != s.tag || t.state.Finished() {
				continue
			}
			if sets := m.setsOf(t); slices.Contains(sets, s) {
				awaited, needed = awaited || t.state != job.Dead && s == sets[len(sets)-1], true
			}
		}
		for entry, r := range m.entries {
			needed = needed || r.after == s.tag && !s.doneBy[entry]
		}
		giveUp := func(at time.Time) {
			if !at.After(m.now) && (s.unkept.IsZero() || at.Before(s.unkept)) {
				s.unkept = at
			}
		}
		if !awaited && !s.began.IsZero() {
			giveUp(s.began.Add(week))
		}
		switch {
		case needed:
		case s != m.latestSet(s.tag):
			giveUp(m.now.Add(-week)) // no new join gets it, so it leaves no mark
		case s.joined && !slices.ContainsFunc(s.members, func(t *task) bool { return !t.state.Finished() }):
			giveUp(s.changed.Add(retention))
		}
	}
}

// nearness says how near a job is to its start: not due, a join that has yet to look at its sets, or due.
func (t *task) nearness() int {
	switch {
	case t.state == job.Running, t.state == job.Waiting && (t.After == "" || t.cleared):
		return 2
	case t.state == job.Waiting && t.awaits == nil:
		return 1
	}
	return 0
}

// sameWork reports whether two jobs differ only in their bodies and their times.
func (t *task) sameWork(o *task) bool {
	return t.UniqueKey != "" && o.work() == t.work() && (t.entry != "" || o.set == t.set && o.After == t.After)
}

// covers reports whether a job can do the work of an earlier one.
func (t *task) covers(old *task) bool {
	outlasts := t.Expires().IsZero() || !old.Expires().IsZero() && !old.Expires().After(t.Expires())
	return old.order < t.order && t.sameWork(old) && outlasts && !t.state.Ended() && !t.canceled
}

// anyGivesWay replaces the newest job that can be replaced.
func (m *model) anyGivesWay() bool {
	for _, t := range slices.Backward(m.tasks) {
		if m.giveWay(t) {
			return true
		}
	}
	return false
}

// giveWay lets a later job replace one that is no nearer to its start. Of jobs that each expire sooner than the one
// before, only the first and the last stay.
func (m *model) giveWay(old *task) (changed bool) {
	if !old.pending() {
		return false
	}
	alike := func(t *task) bool {
		return t.sameWork(old) && !t.state.Ended() && !t.canceled && t.nearness() == old.nearness()
	}
	for _, t := range slices.Backward(m.tasks[old.order+1:]) {
		first := m.find(alike)
		if t.covers(old) && t.nearness() >= old.nearness() || alike(t) && first != old && m.find(func(o *task) bool { return alike(o) && o.covers(first) }) == nil {
			snoozed := old.state == job.Delayed && old.snoozed
			if m.replace(old, t); snoozed && (t.state == job.Waiting || t.pending() && t.due.Before(old.due)) {
				t.state, t.due, t.snoozed, t.cleared, t.awaits = job.Delayed, old.due, true, false, nil
			}
			return true
		}
	}
	return false
}

func (m *model) replace(old, by *task) {
	m.finish(old, job.Dropped)
	old.replacedBy = by
	for _, t := range m.tasks[old.order+1:] {
		if t.work() == old.work() && t.After == old.After && !t.released {
			t.own = slices.Concat(t.own, old.own)
		}
	}
}

// awaitsKey reports whether a job with the same key runs, or is due and earlier. A join does not wait for one that it
// is about to replace.
func (m *model) awaitsKey(t *task) bool {
	return t.UniqueKey != "" && nil != m.find(func(o *task) bool {
		replaces := t.nearness() == 1 && o.cleared && t.covers(o)
		return o != t && o.UniqueKey == t.UniqueKey && (o.state == job.Running || o.order < t.order && o.nearness() > 0 && !replaces)
	})
}

// release lets a join go once its key is free and its sets have no unfinished member, and closes them.
func (m *model) release(t *task) (changed bool) {
	busy := func(s *set) bool {
		return slices.ContainsFunc(s.members, func(t *task) bool { return !t.state.Ended() || t.unstored })
	}
	switch {
	case t.After == "" || t.state != job.Waiting || t.cleared:
		return false
	case t.awaits != nil:
		if changed = !busy(t.awaits); changed {
			t.awaits = nil
		}
		return changed
	case m.awaitsKey(t):
		return false
	}
	sets := m.setsOf(t)
	if i := slices.IndexFunc(sets, busy); i >= 0 {
		t.awaits = sets[i]
		return true
	}
	if !t.released && (m.storing || t.entry != "" && m.find(func(o *task) bool { return o.entry == t.entry && o.unstored }) != nil) {
		return false
	}
	for _, s := range sets {
		s.drained, s.closed = s.drained || t.entry != "", true
	}
	t.own, t.released, t.cleared = sets, true, true
	return true
}

func (m *model) mayStart(t *task) bool {
	return t.state == job.Waiting && t.nearness() == 2 && !m.awaitsKey(t)
}

// compare takes on the starts, and compares the model with the producer at rest.
func (m *model) compare(started []string, seen map[string]job.Info, read map[string]reading, paused bool) {
	start := func(name string) bool {
		t := m.byName[name]
		may := !paused && m.mayStart(t)
		if may {
			t.state = job.Running
		}
		return may
	}
	started = slices.DeleteFunc(started, start)
	m.storing = false
	m.settle()
	for _, t := range m.tasks {
		m.store(t)
	}
	m.settle()
	if wrong := slices.DeleteFunc(started, start); len(wrong) > 0 {
		violated("%s starts, but the model has it %s and held back", wrong[0], m.byName[wrong[0]].state)
	}
	m.settle()
	m.storing = m.durable
	free := slots
	for _, t := range m.tasks {
		if t.state == job.Running {
			free--
		}
	}
	for _, t := range m.tasks {
		info := seen[t.name]
		switch {
		case m.mayStart(t) && free > 0 && !paused:
			violated("%s is %s (%s), but starts in the model", t.name, info.State, info.Detail)
		case t.pending() && t.state != job.Waiting && !info.Due.Equal(t.due):
			violated("%s is %s and due in %v, but is %s for %v in the model", t.name, info.State, max(0, info.Due.Sub(m.now)), t.state, t.due.Sub(m.now))
		case info.State != t.state:
			violated("%s is %s (%s), but %s in the model", t.name, info.State, info.Detail, t.state)
		case (info.Detail == job.Replaced) != (t.replacedBy != nil):
			violated("%s is %s (%s), but only one of the model and the producer has replaced it", t.name, info.State, info.Detail)
		case t.replacedBy != nil && info.ReplacedBy != t.replacedBy.id:
			violated("%s is replaced by %q, but by %s in the model", t.name, info.ReplacedBy, t.replacedBy.name)
		}
		if t.set != nil {
			m.compareSet(t, info.Set)
		}
		if got, ok := read[t.name]; ok {
			m.compareReading(t, got)
		}
	}
}

// compareSet checks that the producer's numbers stand for the model's sets, one to one.
func (m *model) compareSet(t *task, number uint64) {
	if t.set.number = cmp.Or(t.set.number, number); number != 0 && number != t.set.number {
		violated("%s is in set %d, but the model has it in set %d with %s", t.name, number, t.set.number, t.set.members[0].name)
	}
	for _, s := range m.sets {
		if s != t.set && s.tag == t.Tag && s.number == number {
			violated("%s is in the set of %s, but not in the model", t.name, s.members[0].name)
		}
	}
}

// compareReading allows an error for a set that has been kept for long enough. Its mark may be gone a week later,
// and is of no concern to a later entry. Only one run of an entry gets that error.
func (m *model) compareReading(join *task, got reading) {
	if lost := slices.DeleteFunc(slices.Clone(join.own), func(s *set) bool { return s.unkept.IsZero() }); got.gone && len(lost) > 0 {
		for _, s := range lost {
			s.told[join.entry] = join.entry != ""
		}
		return
	}
	var want reading
	for _, s := range join.own {
		switch {
		case s.unkept.IsZero():
		case (s.told[join.entry] || m.now.Sub(s.unkept) >= week || s.unkept.Before(m.entries[join.entry].made)) && !slices.Contains(got.members, s.members[0].name):
			continue
		}
		for _, t := range s.members {
			want.members = append(want.members, t.name)
		}
	}
	if got.String() != want.String() {
		violated("%s reads [%s], but [%s] in the model", join.name, got, want)
	}
}
