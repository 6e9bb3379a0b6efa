package core

import (
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// A join is blocked until each member of its tag has ended, and the queue has stored that. It is not blocked again for
// a member that arrives later, unless it is loaded or redriven.

// block makes a job wait for its tag or its unique key if it has to, and reports whether it did. The job is in no list.
func (p *Producer) block(j *Job) bool {
	forTag := p.tags.busy(j, p.storage.savesStored)
	if !forTag && !p.awaitsKey(j) {
		return false
	}
	if j.state != jobBlocked {
		p.setState(j, jobBlocked)
	}
	if forTag {
		p.tags.wait(j)
	}
	return true
}

// releaseJoins lets the joins run whose tags have no unfinished jobs.
func (p *Producer) releaseJoins(now time.Duration) {
	for range timedPerTurn {
		j := p.tags.nextFree(p.storage.savesStored)
		if j == nil {
			return
		}
		p.tags.release(j)
		p.arrive(now, j)
	}
	p.setAlarm(now, p.clock.wall(now))
}

func (p *Producer) tagRules(now time.Duration) tagRules {
	room := storedOutcomesRoom
	if !p.cfg.Records {
		room = min(room, p.Budget.Jobs/4)
	}
	return tagRules{
		now: p.clock.wall(now).time(), cursor: p.storage.cursor, retention: max(leastTagRetention, p.cfg.Results.Retention),
		room: room, inMemory: !p.cfg.Records,
	}
}

// planTags returns the changes of the tags that go with the end of some jobs.
func (p *Producer) planTags(now time.Duration, ending []*Job) []*TagChange {
	if len(p.tags.byName) == 0 {
		return nil
	}
	return p.tags.plan(p.tagRules(now), func(yield func(TagOutcome) bool) {
		for _, j := range ending {
			if j.linked() && !yield(TagOutcome{
				ID: j.ID, Sequence: j.StoreSequence, Result: p.storage.results.of[j],
				options: j.receipt.Options, key: j.uniqueKey(), at: p.clock.wall(now), attempt: j.Attempt,
				dropped: j.dropped, expired: p.clock.hasExpired(now, j), replaced: j.replaced(),
			}) {
				return
			}
		}
	})
}

// expireTags begins to forget the idle tags that are too old or too many.
func (p *Producer) expireTags(now time.Duration) {
	r := p.tagRules(now)
	p.tags.expire(r.now.Add(-r.retention), min(maxIdleTags, p.Budget.Jobs/8/tagBytes))
}

// CountByTag counts the jobs of a tag, also the finished ones.
func (p *Producer) CountByTag(tag string) job.Counts {
	running := 0
	for b := range p.workers.all {
		if j := b.first(); j != nil && j.sequence <= b.started && j.tag() == tag {
			running++
		}
	}
	return p.tags.count(tag, running)
}

// TagPart is what the controller has of the jobs of a tag in a span.
type TagPart struct {
	// Span is the part of the requested span that Held and Kept cover, without the forgotten outcomes.
	Span
	// Held are the unfinished and dead jobs, and Kept the outcomes in memory. Both are in the order of their sequences.
	// With records, the queue has the outcome of each other job of the span.
	Held []*Job
	Kept []TagOutcome
	// Cut is set if outcomes were forgotten while the tag was in use.
	Cut bool
}

// TagSince returns a number that changes whenever outcomes of a tag are forgotten.
func (p *Producer) TagSince(tag string) uint64 {
	if t := p.tags.byName[tag]; t != nil {
		return t.current().Since
	}
	return 0
}

// Tagged returns the beginning of the jobs that have a tag within a span. It examines a bounded number of jobs.
func (p *Producer) Tagged(tag string, in Span) TagPart {
	t := p.tags.byName[tag]
	if t == nil {
		return TagPart{Span: Span{After: in.Last, Last: in.Last}}
	}
	s := t.current()
	in.After = min(in.Last, max(in.After, s.Since))
	part := TagPart{Span: in, Cut: s.Cut}
	if part.Kept = t.kept.in(in); len(part.Kept) == MaxExamined {
		part.Last = part.Kept[MaxExamined-1].Sequence
	}
	held, rest := p.held.list(p.tags.narrow(tag, part.Span), &job.Filter{Tag: tag}, jobFinished, MaxExamined)
	if part.Held = held; rest.After < rest.Last {
		part.Last = rest.After
		part.Kept = slices.DeleteFunc(part.Kept, func(o TagOutcome) bool { return o.Sequence > part.Last })
	}
	return part
}
