package core

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// The methods in this file need a tag for which LoadTag has just reported true.

// These errors refuse a read of outcomes.
var (
	ErrOutcomesGone = errors.New("some outcomes of the tag are no longer kept")
	ErrJoinEnded    = errors.New("the join has ended, or is unknown")
	ErrSetsDiffer   = errors.New("the running joins of the tag read different sets")
)

// CountByTag counts the held jobs of a tag, and the finished ones of its latest set.
func (p *Producer) CountByTag(tag string) job.Counts {
	running := 0
	for b := range p.workers.all {
		if j := b.first(); j != nil && j.sequence <= b.started && j.tag() == tag {
			running++
		}
	}
	return p.tags.byName[tag].count(running)
}

// JoinsOf describes the joins of a tag. It looks at the joins of all tags.
func (p *Producer) JoinsOf(tag string) job.Joins {
	t, found := p.tags.byName[tag], job.Joins{Joins: []job.Info{}}
	var held []*Job
	for j, jn := range p.tags.joins {
		if jn.tag == t {
			held = append(held, j)
		}
	}
	slices.SortFunc(held, func(a, b *Job) int { return cmp.Compare(a.StoreSequence, b.StoreSequence) })
	for _, j := range held[:min(len(held), job.MaxJoins)] {
		found.Joins = append(found.Joins, p.Describe(j))
	}
	if s := t.latest(); s != nil && s.summary.LastJoin != "" {
		found.Last, found.Outdated = s.summary.LastJoin, s.unfinished > 0 || s.summary.Confirmed > s.summary.Seen
	}
	return found
}

// JoinDoubt says why a new join may not read what its submitter expects.
type JoinDoubt uint8

// The doubts about a join. The zero value is none.
const (
	// JoinsNothing means that no job has its tag.
	JoinsNothing JoinDoubt = iota + 1
	// JoinsEarlierJobs means that its set is still open, and has had a join before its latest member.
	JoinsEarlierJobs
)

// DoubtOf returns the doubt about a job that was just stored.
func (p *Producer) DoubtOf(j *Job) JoinDoubt {
	switch jn := p.tags.joins[j]; {
	case jn == nil:
	case len(jn.tag.sets) == 0:
		return JoinsNothing
	case jn.own != nil && jn.own.summary.Closed == 0 && jn.own.firstJoin != 0 && jn.own.firstJoin < jn.own.span.Last && j.uniqueKey() == "":
		return JoinsEarlierJobs
	}
	return 0
}

// LatestSet returns the view of a tag's latest set. It is empty if the tag has none.
func (p *Producer) LatestSet(tag string) View { return viewOf(p.tags.byName[tag].latest()) }

// CloseSets closes the sets of a view, and reports whether the queue has that.
func (p *Producer) CloseSets(now time.Duration, tag string, v View) bool {
	s := p.tags.byName[tag].latest()
	if s == nil || s.summary.Closed != 0 || !v.has(s.number) {
		return true
	}
	if !s.closes {
		p.tags.closeSet(s)
		p.pump(now)
	}
	return s.summary.Closed != 0
}

// SetsOf returns the sets whose outcomes a job reads. Unless it is a join of the tag, or if the id is empty, those are
// the sets of the running joins, or else the latest set.
func (p *Producer) SetsOf(tag, id string) (View, error) {
	t, j := p.tags.byName[tag], p.held.get(id)
	var joins []*join
	switch {
	case j == nil && id != "":
		return View{}, ErrJoinEnded
	case j != nil && j.after() == tag:
		joins = append(joins, p.tags.joins[j])
	case p.lanes.holdsBack(): // the workers have yet to say what they run
		for _, jn := range p.tags.joins {
			if jn.tag == t && jn.Released && p.mayRun(jn.job) {
				joins = append(joins, jn)
			}
		}
	default:
		for jn := range t.running {
			joins = append(joins, jn)
		}
	}
	v := p.LatestSet(tag)
	if len(joins) > 0 {
		v = joins[0].reads()
	}
	if slices.ContainsFunc(joins, func(jn *join) bool { return !jn.reads().equal(v) }) {
		return View{}, ErrSetsDiffer
	}
	if t.whole(v) {
		return v, nil
	}
	for _, jn := range joins {
		jn.noteRefused()
	}
	return View{}, ErrOutcomesGone
}

// Whole reports whether all outcomes of a view are there.
func (p *Producer) Whole(tag string, v View) bool { return p.tags.byName[tag].whole(v) }

// TagPart is what the controller has of the members of a set in a span.
type TagPart struct {
	Set SetID
	// Span is the part of the requested span that Held and Kept cover.
	Span
	// Held are the unfinished and dead jobs, and Kept the outcomes in memory. Both are in the order of their sequences.
	// With records, the queue has the outcome of each other member in the span.
	Held []*Job
	Kept []Ended
	// Rest has the sets of the view that follow this one.
	Rest View
}

// Tagged returns the beginning of the members of a view's first set within a span. It examines a bounded number of
// jobs. The part is empty if no set of the view has outcomes.
func (p *Producer) Tagged(tag string, v View, in Span) TagPart {
	for s := range p.tags.byName[tag].setsIn(v) {
		if !s.summary.Lost {
			part := p.members(s, in)
			part.Rest = v.after(s.number)
			return part
		}
	}
	return TagPart{Span: Span{After: in.Last, Last: in.Last}}
}

// after returns a view without its first set with outcomes, which has the given number.
func (v View) after(number uint64) View {
	rest := View{slices.DeleteFunc(slices.Clone(v.Ranges), func(r [2]uint64) bool { return r[1] <= number }), v.Sets - 1}
	if len(rest.Ranges) > 0 {
		rest.Ranges[0][0] = max(rest.Ranges[0][0], number+1)
	}
	return rest
}

func (p *Producer) members(s *set, in Span) TagPart {
	in.After = min(in.Last, max(in.After, s.summary.Since))
	part := TagPart{Set: SetID{s.tag.name, s.number}, Span: in}
	if part.Kept = p.tags.memory.Outcomes(part.Set, in); len(part.Kept) == MaxExamined {
		part.Last = part.Kept[MaxExamined-1].Sequence
	}
	if s.members == 0 {
		return part
	}
	held, rest := p.held.list(part.within(s.span), jobFinished, MaxExamined, func(j *Job) bool { return j.tag() == s.tag.name })
	if part.Held = slices.DeleteFunc(held, func(j *Job) bool { return j.receipt.Options.Set != s.number }); rest.After < rest.Last {
		part.Last = rest.After
		part.Kept = slices.DeleteFunc(part.Kept, func(o Ended) bool { return o.Sequence > part.Last })
	}
	return part
}
