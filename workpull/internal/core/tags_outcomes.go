package core

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/workpull/operator/job"
)

// The commit that confirms a member also stores its outcome and its tag's new summary. The outcomes are kept while the
// tag has held jobs, and for a while afterwards. They are forgotten all at once, in three cases:
//
//   - The tag has been idle for that while.
//   - A join was confirmed as the tag's last unfinished job, and then a new member arrives. A tag can thus be used again.
//   - No join waits or runs, and the first outcome is a week old. If all tags' outcomes exceed their room, that while is enough.
//     Otherwise a tag that always has a job would fill the queue.
//
// A dead job counts as finished in the last two cases. Otherwise one dead join would keep all later outcomes of its tag.

const (
	// leastTagRetention is how long an idle tag's outcomes are kept, unless results are kept for longer.
	leastTagRetention = time.Hour
	// longestUnjoined is how long outcomes are kept without a join.
	longestUnjoined = 7 * 24 * time.Hour
	// storedOutcomesRoom is the room for all outcomes in a queue, in bytes.
	storedOutcomesRoom = 1 << 30
	// maxIdleTags bounds the idle tags. A small memory allows fewer.
	maxIdleTags = 100_000
)

// TagSummary is what a queue keeps of a tag, beside the outcomes.
type TagSummary struct {
	// Confirmed and Dropped count the finished members.
	Confirmed int `json:"confirmed,omitempty"`
	Dropped   int `json:"dropped,omitempty"`
	// Since is the store sequence up to which outcomes are forgotten. Cut is set if the counts include such outcomes.
	Since uint64 `json:"since,omitempty"`
	Cut   bool   `json:"cut,omitempty"`
	// Closed is the highest store sequence at the time when a join was confirmed as the tag's last unfinished job, or 0.
	Closed uint64 `json:"closed,omitempty"`
	// Outcomes counts those that are kept, and Bytes is about their size. Garbage counts the forgotten ones that the queue still has.
	Outcomes int `json:"outcomes,omitempty"`
	Bytes    int `json:"bytes,omitempty"`
	Garbage  int `json:"garbage,omitempty"`
	// Began is when the first of the kept outcomes was stored. Changed is when a member or a join last finished.
	Began   time.Time `json:"began,omitzero"`
	Changed time.Time `json:"changed,omitzero"`
}

// forget returns the summary without the outcomes up to a store sequence, which must be all that it has.
func (s TagSummary) forget(upTo uint64) TagSummary {
	return TagSummary{Since: upTo, Garbage: s.Garbage + s.Outcomes, Changed: s.Changed}
}

// StoredTag is a tag as a queue has it.
type StoredTag struct {
	Name string
	TagSummary
}

// TagChange is what one commit changes of a tag.
type TagChange struct {
	StoredTag
	// Sweep is how many of the outcomes up to Since the queue removes, at most. Gone is set if it removes the summary too.
	Sweep int
	Gone  bool
	// Added are the new outcomes.
	Added []TagOutcome

	tag            *tag
	members, joins int  // that finish
	joined         bool // one of these joins is confirmed
}

// TagOutcome is a job that has ended. It has nothing that can change, so any goroutine may read it.
type TagOutcome struct {
	ID       string
	Sequence uint64
	Result   *Result // nil if it has none

	options                    *Options
	key                        string
	at                         wallTime
	attempt                    uint32
	dropped, expired, replaced bool
}

// Describe returns the description of the job.
func (o *TagOutcome) Describe() job.Info {
	info := job.Info{ID: o.ID, State: job.Confirmed, Attempt: int(o.attempt), Options: o.options.Options, Confirmed: o.at.time()}
	if info.UniqueKey = o.key; o.options.lane.name != job.DefaultLane {
		info.Lane = o.options.lane.name
	}
	switch {
	case o.expired:
		info.State, info.Detail = job.Dropped, job.Expired
	case o.replaced:
		info.State, info.Detail = job.Dropped, job.Replaced
	case o.dropped:
		info.State = job.Dropped
	}
	return info
}

// outcomeBytes is about what an outcome takes beside its id and its result, in memory or in a queue.
const outcomeBytes = 192

func (o *TagOutcome) size() int { return outcomeBytes + len(o.ID) + o.Result.size() }

// current returns the summary with the effect of the first job after the tag's closing.
func (t *tag) current() TagSummary {
	s := t.summary
	switch t.firstSince {
	case member:
		return s.forget(s.Closed)
	case join:
		s.Closed = 0
	}
	return s
}

func (ts *tags) markUnwritten(t *tag) {
	if !t.isUnwritten {
		t.isUnwritten, ts.unwritten = true, append(ts.unwritten, t)
	}
}

// tagRules has what the changes of a commit depend on, beside its jobs.
type tagRules struct {
	now       time.Time
	cursor    uint64
	retention time.Duration
	room      int  // for the outcomes of all tags
	inMemory  bool // the outcomes take memory, and beyond their room they keep no results
}

// plan returns the changes that go with the end of some jobs, and those of some unwritten tags. It changes nothing, so
// that a full queue can refuse the commit.
func (ts *tags) plan(r tagRules, ended iter.Seq[TagOutcome]) []*TagChange {
	var all []*TagChange
	byTag := map[*tag]*TagChange{}
	changeOf := func(t *tag) *TagChange {
		if byTag[t] == nil {
			byTag[t] = &TagChange{StoredTag: StoredTag{t.name, t.current()}, tag: t}
			all = append(all, byTag[t])
		}
		return byTag[t]
	}
	crowded := ts.outcomeBytes > r.room
	for o := range ended {
		if t := ts.byName[o.options.Tag]; t != nil {
			changeOf(t).add(r, o, crowded)
		}
		if t := ts.byName[o.options.After]; t != nil {
			c := changeOf(t)
			c.joins, c.joined, c.Changed = c.joins+1, c.joined || !o.dropped, r.now
		}
	}
	for _, t := range ts.unwritten[:min(len(ts.unwritten), maxBatch)] {
		if t.isUnwritten {
			changeOf(t)
		}
	}
	sweeps := maxBatch
	for _, c := range all {
		if t := c.tag; t.expiring {
			c.TagSummary = c.forget(r.cursor)
		} else if c.joined && t.liveJoins == c.joins && t.unfinished == c.members {
			c.Closed = r.cursor
		}
		if c.Sweep = min(c.Garbage, sweeps); r.inMemory {
			c.Sweep = c.Garbage
		}
		c.Garbage, sweeps = c.Garbage-c.Sweep, max(0, sweeps-c.Sweep)
		c.Gone = c.tag.expiring && c.Garbage == 0
	}
	return all
}

// add adds the outcome of a member.
func (c *TagChange) add(r tagRules, o TagOutcome, crowded bool) {
	age := r.now.Sub(c.Began)
	if c.members == 0 && c.tag.liveJoins == 0 && c.Outcomes > 0 && (age > longestUnjoined || crowded && (age > r.retention || r.inMemory)) {
		counted := c.TagSummary
		c.TagSummary = c.forget(r.cursor)
		c.Confirmed, c.Dropped, c.Cut = counted.Confirmed, counted.Dropped, true
	}
	c.members, c.Changed = c.members+1, r.now
	forgotten := o.Sequence <= c.Since
	switch {
	case forgotten && !c.Cut: // it is from an earlier use of the tag
	case o.dropped:
		c.Dropped++
	default:
		c.Confirmed++
	}
	if forgotten {
		return
	}
	if crowded && r.inMemory && o.Result != nil {
		o.Result = NoRoomForResult
	}
	if c.Outcomes == 0 {
		c.Began = r.now
	}
	c.Outcomes, c.Bytes, c.Added = c.Outcomes+1, c.Bytes+o.size(), append(c.Added, o)
}

// NoRoomForResult stands for the result of an outcome that was kept without it.
var NoRoomForResult = &Result{}

// apply takes on the changes of a plan, once the queue has them. No job may have been added since the plan, and the
// caller finishes the plan's jobs afterwards.
func (ts *tags) apply(changes []*TagChange, inMemory bool) {
	for _, c := range changes {
		t := c.tag
		if inMemory {
			t.kept.add(c.Added, c.Since != t.summary.Since)
		}
		ts.outcomeBytes += c.Bytes - t.summary.Bytes
		t.summary, t.firstSince, t.isUnwritten = c.TagSummary, noTie, false
	}
	for len(ts.unwritten) > 0 && !ts.unwritten[0].isUnwritten {
		ts.unwritten[0], ts.unwritten = nil, ts.unwritten[1:]
	}
	for _, c := range changes {
		if c.Gone {
			delete(ts.byName, c.Name)
		} else if c.Garbage > 0 || c.tag.expiring {
			ts.markUnwritten(c.tag)
		}
	}
}

// keptOutcomes has the outcomes of a tag in memory.
type keptOutcomes struct {
	all      []TagOutcome
	unsorted bool
}

func (k *keptOutcomes) add(outcomes []TagOutcome, forgetOthers bool) {
	if forgetOthers {
		*k = keptOutcomes{}
	}
	for _, o := range outcomes {
		k.unsorted = k.unsorted || len(k.all) > 0 && k.all[len(k.all)-1].Sequence > o.Sequence
		k.all = append(k.all, o)
	}
}

// in returns a copy of the first MaxExamined outcomes of a span.
func (k *keptOutcomes) in(span Span) []TagOutcome {
	if k.unsorted {
		slices.SortFunc(k.all, func(a, b TagOutcome) int { return cmp.Compare(a.Sequence, b.Sequence) })
		k.unsorted = false
	}
	after := func(sequence uint64) int {
		return sort.Search(len(k.all), func(i int) bool { return k.all[i].Sequence > sequence })
	}
	first := after(span.After)
	return slices.Clone(k.all[first:max(first, min(after(span.Last), first+MaxExamined))])
}
