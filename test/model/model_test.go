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
	now    time.Time
	tasks  []*task // in the order of their acceptance
	byName map[string]*task
	sets   []*set // in the order of their beginnings
}

type task struct {
	*submission
	state      job.State
	due        time.Time // of a scheduled or delayed job
	snoozed    time.Time // until when its handler, or that of a job that it replaced, wants a rest
	failures   int
	canceled   bool // while it runs
	redriven   bool
	ended      time.Time
	replacedBy *task

	set      *set   // of which it is a member
	reads    []*set // of a join
	bound    bool   // the join has its own set, or is known to have none
	released bool
}

type set struct {
	tag     string
	number  uint64 // as the producer has chosen it
	members []*task
	closed  bool
}

func newModel() *model { return &model{byName: map[string]*task{}} }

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
	if s.After != "" && (m.openSet(s.After) != nil || s.RunAt.IsZero() && s.UniqueKey == "") {
		m.bind(t)
	}
	m.tasks, m.byName[s.name] = append(m.tasks, t), t
	m.settle()
}

// setFor returns the set of a new member.
func (m *model) setFor(s *submission) *set {
	if parent := m.find(func(t *task) bool { return t.id == s.Parent && t.Tag == s.Tag }); parent != nil {
		return parent.set
	}
	if open := m.openSet(s.Tag); open != nil {
		return open
	}
	if repaired := m.find(func(t *task) bool { return t.Tag == s.Tag && t.redriven && t.state == job.Running }); repaired != nil && s.Parent == "" {
		return repaired.set
	}
	m.sets = append(m.sets, &set{tag: s.Tag})
	return m.latestSet(s.Tag)
}

// bind gives a join the latest set of its tag.
func (m *model) bind(t *task) {
	if s := m.latestSet(t.After); s != nil {
		t.reads = append(t.reads, s)
	}
	t.bound = true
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
		t.state, t.due, t.snoozed = job.Delayed, m.now.Add(snoozeTime), m.now.Add(snoozeTime)
	case how == "fail" && t.failures+1 < maxAttempts:
		t.state, t.due, t.failures = job.Delayed, m.now.Add(backoff), t.failures+1
	default:
		m.finish(t, job.Dead)
	}
	m.settle()
}

func (m *model) finish(t *task, state job.State) { t.state, t.ended = state, m.now }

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
	t.state, t.failures, t.redriven, t.released = job.Waiting, 0, true, false
	m.settle()
}

// interrupt ends all handlers without an outcome.
func (m *model) interrupt() {
	for _, t := range m.tasks {
		if t.state == job.Running {
			if t.state = job.Waiting; t.canceled {
				m.drop(t)
			}
		}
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
		m.settle()
	}
}

// settle applies the rules until none changes anything.
func (m *model) settle() {
	for changed := true; changed; {
		changed = m.find(m.followClock) != nil || m.find(m.replaceEarlier) != nil || m.find(m.release) != nil
	}
}

func (m *model) followClock(t *task) (changed bool) {
	switch {
	case t.pending() && expired(t.Options, m.now), t.state == job.Delayed && !t.StartBy.IsZero() && expired(t.Options, t.due):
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

// replaceEarlier lets a job replace one that does the same work: a scheduled or delayed one at once, and a due one once
// it is due itself.
func (m *model) replaceEarlier(t *task) (changed bool) {
	if t.UniqueKey == "" || !t.pending() {
		return false
	}
	for _, old := range m.tasks[:t.order] {
		outlasts := t.Expires().IsZero() || !old.Expires().IsZero() && !old.Expires().After(t.Expires())
		same := old.work() == t.work() && (t.entry != "" || old.set == t.set && old.After == t.After && outlasts)
		if same && old.pending() && (old.state != job.Waiting || t.state == job.Waiting) {
			if m.replace(old, t); old.snoozed.After(m.now) && old.snoozed.After(t.due) {
				t.state, t.due, t.snoozed = job.Delayed, old.snoozed, old.snoozed
			}
			return true
		}
	}
	return false
}

func (m *model) replace(old, by *task) {
	m.finish(old, job.Dropped)
	old.replacedBy = by
}

// awaitsKey reports whether a job with the same key runs, or is due and earlier.
func (m *model) awaitsKey(t *task) bool {
	return t.UniqueKey != "" && nil != m.find(func(o *task) bool {
		return o != t && o.UniqueKey == t.UniqueKey && (o.state == job.Running || o.order < t.order && o.state == job.Waiting && (o.After == "" || o.released))
	})
}

// release lets a join go once its sets have no unfinished member, and closes them.
func (m *model) release(t *task) (changed bool) {
	if t.After == "" || t.released || t.state != job.Waiting || m.awaitsKey(t) {
		return false
	}
	candidate := *t
	if !t.bound {
		m.bind(&candidate)
	}
	for _, old := range m.tasks[:t.order] {
		if t.UniqueKey != "" && old.work() == t.work() && old.After == t.After && old.state != job.Confirmed {
			candidate.reads = slices.Concat(candidate.reads, old.reads)
		}
	}
	if m.find(func(o *task) bool { return slices.Contains(candidate.reads, o.set) && !o.state.Ended() }) != nil {
		return false
	}
	*t = candidate
	for _, s := range t.reads {
		s.closed = true
	}
	t.released = true
	return true
}

func (m *model) mayStart(t *task) bool {
	return t.state == job.Waiting && (t.After == "" || t.released) && !m.awaitsKey(t)
}

// compare takes on the starts, and compares the model with the producer at rest.
func (m *model) compare(started []string, seen map[string]job.Info, read map[string]reading, paused bool) {
	for _, name := range started {
		t := m.byName[name]
		if paused || !m.mayStart(t) {
			violated("%s starts, but the model has it %s and held back", name, t.state)
		}
		t.state = job.Running
	}
	free := slots
	for _, t := range m.tasks {
		if t.state == job.Running {
			free--
		}
	}
	for _, t := range m.tasks {
		info := seen[t.name]
		switch resting := t.snoozed.After(m.now) && t.pending(); {
		case m.mayStart(t) && free > 0 && !paused:
			violated("%s is %s (%s), but starts in the model", t.name, info.State, info.Detail)
		case t.pending() && t.state != job.Waiting && !info.Due.Equal(t.due):
			violated("%s is %s and due in %v, but is %s for %v in the model", t.name, info.State, max(0, info.Due.Sub(m.now)), t.state, t.due.Sub(m.now))
		case info.State != t.state && !resting:
			violated("%s is %s (%s), but %s in the model", t.name, info.State, info.Detail, t.state)
		case info.Detail == job.Replaced && t.replacedBy == nil:
			violated("%s is replaced, but not in the model", t.name)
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

func (m *model) compareReading(join *task, got reading) {
	var want reading
	for _, t := range m.tasks {
		if slices.Contains(join.reads, t.set) {
			want.members = append(want.members, t.name)
		}
	}
	if got.String() != want.String() {
		violated("%s reads [%s], but [%s] in the model", join.name, got, want)
	}
}
