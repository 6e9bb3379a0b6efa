package core

import (
	"math"
	"slices"
	"time"
)

// The queue has a review for each stored set, in the order of their times. A tick reads the reviews that are due, and a
// commit then keeps or removes their sets. So a set takes no memory and no time at a start while its tag is unused.

const (
	// leastTagRetention is how long a joined set is kept after its last change, unless results are kept for longer.
	leastTagRetention = time.Hour
	// longestUnjoined is how long any other set keeps its outcomes while no join waits, and how long a mark stays.
	longestUnjoined = int64(7 * 24 * time.Hour)
	// maxUnreadSets bounds the sets of a tag that are kept only for a periodic entry.
	maxUnreadSets = 10_000
	// sweptBytes is the size of the results that a commit removes, divided by maxBatch. A queue may have to read them.
	sweptBytes = 32 << 10
)

// Shelf says why a set is kept. Each shelf has its own room. Beyond it, the sets that are due first go early.
// Recent results go only if a join has read them.
type Shelf uint8

const (
	recent Shelf = iota // it has changed lately, or a join waits for it
	spare               // it has had no join, or may be repaired
	marks               // it has lost its outcomes, and tells its readers so
	// Shelves is the number of shelves.
	Shelves
)

// ShelfBytes has a size for each shelf.
type ShelfBytes [Shelves]int

// queueRooms are the rooms in a queue with records.
var queueRooms = ShelfBytes{recent: math.MaxInt, spare: 1 << 30, marks: 64 << 20}

func (b ShelfBytes) sum() int { return b[recent] + b[spare] + b[marks] }

func (s *SetSummary) size(tag string) int { return summaryBytes + 2*len(tag) + s.Bytes }

// Review says when a set is looked at next.
type Review struct {
	Shelf Shelf
	Due   int64
	SetID
}

// expiry has the reviews that are under way.
type expiry struct {
	bytes   ShelfBytes
	next    [Shelves]int64 // the queue has no earlier review that is not pending
	pending []Review       // each holds its tag; Due is 0 if it does not come from the queue
	looks   bool           // the queue's reviews may be read
	full    bool           // a job or a result had no room before the last tick
}

// begin takes on a loaded queue.
func (ts *tags) begin(state *QueueState) {
	ts.expiry.bytes = state.TagBytes
	ts.load(state.Tags)
}

// tick lets the next read look for reviews, and the idle tags be evicted.
func (ts *tags) tick(queueFull bool) {
	ts.expiry.looks, ts.expiry.full, ts.evicts = ts.expiry.bytes.sum() > 0, queueFull, len(ts.idle) > 0
}

// review has a set reviewed before its time.
func (ts *tags) review(s *set) {
	ts.expiry.pending = append(ts.expiry.pending, Review{SetID: SetID{s.tag.name, s.number}})
	ts.hold(s.tag, 1)
}

// reviewSuperseded is called when a tag has begun a set, after which no new join can get an earlier one.
func (ts *tags) reviewSuperseded(t *tag) {
	for _, back := range [...]int{1, maxUnreadSets} {
		if i := len(t.sets) - 1 - back; i >= 0 {
			ts.review(t.sets[i])
		}
	}
}

// closeSet has the next commit close a set.
func (ts *tags) closeSet(s *set) {
	if !s.closes {
		s.closes = true
		ts.review(s)
	}
}

// nextRead returns what should be read from the queue beside some members, or nil.
func (ts *tags) nextRead(now int64, rooms ShelfBytes, members []MemberID, tokens []uint64) *TagRead {
	read := TagRead{Members: members, tokens: tokens}
	x, some := &ts.expiry, len(ts.wanted)+len(members) > 0
	if x.looks && len(x.pending) == 0 {
		x.looks = false
		for shelf, bytes := range x.bytes {
			if r := &read.Reviews[shelf]; bytes > rooms[shelf] {
				r.From, r.Until, some = x.next[shelf], math.MaxInt64, true
			} else if bytes > 0 && x.next[shelf] <= now {
				r.From, r.Until, some = x.next[shelf], now, true
			}
		}
	}
	if !some {
		return nil
	}
	for _, t := range ts.wanted[:min(len(ts.wanted), 2*maxBatch)] {
		read.Names = append(read.Names, t.name)
	}
	return new(read)
}

// endRead takes on the answer to a read.
func (ts *tags) endRead(read *TagRead, found *TagsFound) {
	x := &ts.expiry
	ts.wanted = slices.Delete(ts.wanted, 0, len(read.Names))
	ts.load(found.Tags)
	for shelf, asked := range read.Reviews {
		if asked.Until == 0 {
			continue
		}
		x.next[shelf] = math.MaxInt64
		for i, r := range found.Reviews[shelf] {
			if r.Due > asked.Until || i == MaxReviews {
				x.next[shelf] = r.Due
				break
			}
			x.pending = append(x.pending, r)
			ts.hold(ts.want(r.Tag), 1)
		}
	}
}

// unwritten reports whether a commit should follow, even if it has no job.
func (ts *tags) unwritten() bool {
	return ts.closing.length > 0 || len(ts.expiry.pending) > 0 && ts.byName[ts.expiry.pending[0].Tag].loaded
}

// review adds the changes of the pending reviews. It ends at a set that has more outcomes to remove than one commit takes.
func (p *plan) review() {
	sweeps, over := maxBatch, p.Bytes
	for _, r := range p.tags.expiry.pending[:min(len(p.tags.expiry.pending), maxBatch)] {
		t := p.tags.byName[r.Tag]
		if !t.loaded {
			return
		}
		s := t.set(r.Number)
		if r.Due != 0 && (s == nil || r.Shelf != s.summary.Shelf || r.Due != s.summary.Due) { // it has moved, or a salvage has lost it
			p.Unlisted = append(p.Unlisted, r)
		} else if s != nil && !p.reviewSet(s, &sweeps, &over) {
			return
		}
		p.reviewed++
	}
}

// reviewSet reports whether the review is complete. It takes what it removes off sweeps and bytes.
func (p *plan) reviewSet(s *set, sweeps *int, bytes *ShelfBytes) bool {
	if s.closes {
		p.close(s)
	}
	c := p.change(s)
	if c.Gone {
		return true
	}
	crowded := bytes[c.Shelf] > p.rooms[c.Shelf] && (c.Shelf != recent || c.Joined || c.ResultBytes == 0)
	shelf, due, keeps := p.keep(s, &c.SetSummary, crowded)
	if keeps {
		c.Shelf, c.Due, p.advances = shelf, due, p.advances || c.Due <= p.now
		return true
	}
	bytes[c.Shelf] -= c.size(c.Tag)
	if !c.Lost && c.Outcomes > 0 {
		for _, entry := range p.entries(c.Tag) {
			if s.owes(entry) {
				p.readers(s.tag)[entry] = Reader{From: p.readers(s.tag)[entry].From, Missed: true}
			}
		}
	}
	c.Outcomes, c.Added, p.advances = c.Outcomes-len(c.Added), nil, true
	each := 1 + c.ResultBytes/max(1, c.Outcomes)/sweptBytes // a large outcome counts as several
	swept := min(c.Outcomes, (*sweeps+each-1)/each)
	c.ResultBytes -= c.ResultBytes / max(1, c.Outcomes) * swept
	c.Lost, c.Sweep, c.Outcomes, c.Bytes, *sweeps = true, c.Sweep+swept, c.Outcomes-swept, 0, max(0, *sweeps-swept*each)
	if c.Outcomes > 0 {
		c.Shelf, c.Due = recent, p.now // a restart finds it at once
		return false
	}
	lastChance := c.Shelf == marks && (crowded || c.Due <= p.now)
	switch {
	case s.members+s.liveJoins+s.deadJoins == 0 && (s != s.tag.latest() || lastChance || c.Confirmed+c.Dropped == 0):
		if c.Gone = true; s.tag.readers != nil && !slices.ContainsFunc(s.tag.sets, p.stays) {
			clear(p.readers(s.tag))
		}
	case c.Shelf != marks || lastChance:
		c.Shelf, c.Due = marks, p.now+longestUnjoined
	}
	return true
}

func (p *plan) stays(s *set) bool { return p.bySet[s] == nil || !p.bySet[s].Gone }

// keep decides whether a set keeps its outcomes, and if so, where it waits for its next review.
func (p *plan) keep(s *set, c *SetSummary, crowded bool) (_ Shelf, due int64, keeps bool) {
	t, latest := s.tag, s == s.tag.latest()
	owed := slices.ContainsFunc(p.entries(t.name), s.owes) && len(t.sets)-t.index(s.number) <= maxUnreadSets
	needed := owed || s.deadJoins > 0
	for jn := range t.wide {
		needed = needed || jn.has(s.number)
	}
	for _, released := range p.Joins {
		needed = needed || released.join.tag == t && !released.Gone && released.has(s.number)
	}
	end, quiet := c.Began+max(longestUnjoined, p.retention), c.Changed+p.retention
	switch {
	case c.Lost:
	case s.liveJoins > 0, latest && t.lateJoins > 0, owed && c.Closed == 0, c.Outcomes == 0 && (s.members > 0 || needed):
		return recent, p.now + p.retention, true
	case !latest && !needed, c.Outcomes == 0, crowded, end <= p.now:
	case p.now < quiet:
		return recent, min(quiet, end), true
	case !c.Joined || needed || s.members > 0:
		return spare, end, true
	}
	return 0, 0, false
}

func (ts *tags) applyExpiry(changes *TagChanges) {
	x := &ts.expiry
	x.bytes, x.looks = changes.Bytes, x.looks || changes.advances
	for _, c := range changes.Sets {
		if t := c.set.tag; c.Gone {
			i := t.index(c.Number)
			t.sets, ts.sets = slices.Delete(t.sets, i, i+1), ts.sets-1
		} else {
			x.next[c.Shelf] = min(x.next[c.Shelf], c.Due)
		}
	}
	for _, r := range x.pending[:changes.reviewed] {
		ts.hold(ts.byName[r.Tag], -1)
	}
	if x.pending = x.pending[changes.reviewed:]; len(x.pending) == 0 {
		x.pending = nil
	}
}
