package core

import (
	"maps"

	"github.com/workpull/operator/job"
)

// plan collects the changes of the tags for one commit. It changes nothing in memory, so that a full queue can refuse
// the commit. Call its steps in this order: end, release, review, finish, and place.
type plan struct {
	*TagChanges
	tags *tags
	tagRules
}

// tagRules has what the changes of a commit depend on, beside its jobs.
type tagRules struct {
	now       int64
	cursor    uint64
	saved     uint64 // counts the saves that the queue has stored
	retention int64  // how long a joined set is kept after its last change
	rooms     ShelfBytes
	// entries returns the names of the periodic entries whose runs wait for a tag.
	entries func(tag string) []string
	// awaitsKey reports whether another job has the turn of a job's key.
	awaitsKey func(*Job) bool
}

func (ts *tags) plan(r tagRules) *plan {
	return &plan{&TagChanges{Bytes: ts.expiry.bytes}, ts, r}
}

func (p *plan) change(s *set) *SetChange {
	c := p.bySet[s]
	if c == nil {
		c = &SetChange{SetID: SetID{s.tag.name, s.number}, SetSummary: s.summary, New: s.summary.Due == 0, set: s}
		p.bySet, p.Sets = with(p.bySet, s, c), append(p.Sets, c)
	}
	return c
}

// touch returns the change of a set that is in use.
func (p *plan) touch(s *set) *SetChange {
	c := p.change(s)
	if c.Changed = p.now; c.Due == 0 || c.Shelf != recent {
		c.Shelf, c.Due = recent, p.now+p.retention
	}
	return c
}

func (p *plan) close(s *set) {
	if s != nil && s.summary.Closed == 0 {
		p.touch(s).Closed = p.cursor
	}
}

func (p *plan) changeJoin(jn *join) *JoinChange {
	c := p.byJoin[jn]
	if c == nil {
		c = &JoinChange{Tag: jn.tag.name, Sequence: jn.job.StoreSequence, StoredJoin: jn.StoredJoin, join: jn}
		p.byJoin, p.Joins = with(p.byJoin, jn, c), append(p.Joins, c)
	}
	return c
}

// readers returns a tag's readers, for the caller to change.
func (p *plan) readers(t *tag) map[string]Reader {
	if p.Readers[t.name] == nil {
		p.Readers = with(p.Readers, t.name, map[string]Reader{})
		maps.Copy(p.Readers[t.name], t.readers)
	}
	return p.Readers[t.name]
}

// end adds the changes that go with the end of a job.
func (p *plan) end(j *Job, o *Ended) {
	if s := p.tags.setOf(j); s != nil {
		p.endMember(s, o)
	}
	if jn := p.tags.joins[j]; jn != nil {
		p.endJoin(jn)
	}
}

func (p *plan) endMember(s *set, o *Ended) {
	c := p.touch(s)
	switch {
	case o.Sequence <= c.Since && !c.Lost:
		return
	case o.State == job.Dropped:
		c.Dropped++
	default:
		c.Confirmed++
	}
	if c.Lost {
		return
	}
	if o.HasResult {
		c.LastResult, c.ResultBytes = max(c.LastResult, p.now), c.ResultBytes+o.Result.Size()
	}
	if c.Began == 0 {
		c.Began = p.now
	}
	c.Outcomes, c.Bytes, c.Added = c.Outcomes+1, c.Bytes+outcomeBytes+3*len(c.Tag)+2*len(o.ID)+len(o.Kind)+len(o.Group)+len(o.Reason)+o.Result.Size(), append(c.Added, o)
}

func (p *plan) endJoin(jn *join) {
	t := jn.tag
	if jn.Released || jn.Sets > 0 {
		p.changeJoin(jn).Gone = true
	}
	if jn.own != nil && jn.own.summary.Due != 0 {
		p.touch(jn.own)
	}
	if jn.job.replaced() {
		p.bequeath(jn)
	}
	if jn.job.dropped {
		return
	}
	v := jn.reads()
	for s := range t.setsIn(v) {
		p.close(s) // it is open only if v0.6.0 has started the join
		p.touch(s).Joined = true
	}
	if entry, isRun := entryOf(jn.job); isRun && v.Sets > 0 {
		r := p.readers(t)[entry]
		if r.Missed = r.Missed && t.whole(v); len(v.Ranges) > 0 {
			r.From = max(r.From, v.last()+1)
		}
		p.readers(t)[entry] = r
	}
}

// bequeath leaves the sets of a replaced join to its successor. One that is released has them already.
func (p *plan) bequeath(jn *join) {
	if heir := jn.heir(); heir != nil && !heir.Released && jn.claims().Sets > 0 && !jn.claims().equal(heir.claims()) {
		c := p.changeJoin(heir)
		c.View = jn.tag.union(c.View, jn.claims())
	}
}

// release adds the releases of the joins that wait for a commit. A member may have arrived since they began to, or a
// job of their key may have started.
func (p *plan) release() {
	for j := p.tags.closing.head; j != nil && len(p.closing) < maxBatch; j = j.next {
		jn := p.tags.joins[j]
		if p.closing = append(p.closing, jn); p.tags.listFor(j, p.saved) != &p.tags.closing || p.awaitsKey(j) {
			continue
		}
		if _, isRun := entryOf(j); isRun && jn.tag.endingRuns > 0 { // it must not read what the run before it has confirmed
			continue
		}
		v := jn.reads()
		if latest := jn.tag.latest(); latest != nil && v.has(latest.number) {
			p.close(latest)
			c := p.change(latest)
			c.LastJoin, c.Seen = j.ID, c.Confirmed
		}
		if _, isRun := entryOf(j); isRun {
			for s := range jn.tag.setsIn(v) {
				p.change(s).Drained = true
			}
		}
		p.changeJoin(jn).StoredJoin = StoredJoin{View: v, Released: true}
	}
}

// finish adds the reviews and the sizes that follow from the changes of the sets.
func (p *plan) finish() {
	for _, c := range p.Sets {
		before, after := Review{c.set.summary.Shelf, c.set.summary.Due, c.SetID}, Review{c.Shelf, c.Due, c.SetID}
		if !c.New {
			p.Bytes[before.Shelf] -= c.set.summary.size(c.Tag)
		}
		if !c.New && (c.Gone || before != after) {
			p.Unlisted = append(p.Unlisted, before)
		}
		if c.Gone {
			continue
		}
		if p.Bytes[c.Shelf] += c.size(c.Tag); before != after {
			p.Listed = append(p.Listed, after)
		}
	}
}

// place returns the options with which a new job is stored. The argument parent is the held job that they name, or nil.
func (p *plan) place(o job.Options, parent *Job) *job.Options {
	s := p.tags.setFor(&o, parent, p.bySet)
	if o.Parent, o.Set = "", p.cursor+1; s != nil {
		o.Set = s.number
	}
	return &o
}

// setFor returns the set that a new job would join after some changes, or nil if it would begin one.
func (ts *tags) setFor(o *job.Options, parent *Job, changes map[*set]*SetChange) *set {
	t := ts.byName[o.Tag]
	latest := t.latest()
	drained := func(s *set) bool { return s.summary.Drained || changes[s] != nil && changes[s].Drained }
	switch c := changes[latest]; {
	case parent != nil && parent.tag() == o.Tag && !drained(ts.setOf(parent)):
		return ts.setOf(parent)
	case latest != nil && latest.summary.Closed == 0 && (c == nil || c.Closed == 0 && !c.Gone):
		return latest
	case o.Parent == "":
		return t.repaired()
	}
	return nil
}

// Empty reports whether the queue has nothing to write.
func (c *TagChanges) Empty() bool {
	return c == nil || len(c.Sets)+len(c.Joins)+len(c.Readers)+len(c.Unlisted) == 0
}

// apply takes on the changes of a plan, once the queue has them. No job may have been added since the plan, and the
// caller finishes the plan's jobs afterwards.
func (ts *tags) apply(changes *TagChanges) {
	if changes == nil {
		return
	}
	for _, c := range changes.Sets {
		c.set.summary = c.SetSummary
	}
	for _, c := range changes.Joins {
		if !c.Gone {
			c.join.take(c.StoredJoin)
		}
	}
	for name, readers := range changes.Readers {
		ts.byName[name].readers = maps.Clone(readers)
	}
	for _, jn := range changes.closing {
		if jn.waitsIn == &ts.closing {
			ts.move(jn, &ts.ripe)
		}
	}
	ts.applyExpiry(changes)
}
