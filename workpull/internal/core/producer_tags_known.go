package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// A set outlasts the deduplication window, so it knows the ids of its finished members itself. Otherwise a fan-out that
// is repeated on the next day would run them again, and its join would count them twice.

// clockSlack is how far the queue's clock may be ahead of the controller's.
const clockSlack = time.Minute

// mayHaveForgotten reports whether the id of a job that ended at a wall time may no longer be known.
func (p *Producer) mayHaveForgotten(now time.Duration, ended int64) bool {
	return !p.cfg.Complete || time.Duration(int64(p.clock.wall(now))-ended) >= p.cfg.Remembered()-clockSlack
}

// doubt returns the member that a new job may repeat, and reports whether only its set can tell. The job's tag is in memory.
func (p *Producer) doubt(now time.Duration, id string, o *job.Options) (MemberID, bool) {
	if o == nil || o.Tag == "" {
		return MemberID{}, false
	}
	s := p.tags.setFor(o, p.held.get(o.Parent), nil)
	if s == nil || s.summary.Outcomes == 0 || s.summary.Lost || !p.mayHaveForgotten(now, s.summary.Began) {
		return MemberID{}, false
	}
	return MemberID{SetID{o.Tag, s.number}, id}, true
}

// doubts returns the members that the pending stores may repeat, and the tokens of those stores.
func (p *Producer) doubts(now time.Duration) (members []MemberID, tokens []uint64) {
	stores := p.storage.pending.stores
	for _, token := range stores[:min(len(stores), p.storage.roomForJobs())] {
		if h := p.handshakes.find(token); !h.isNew && p.hasTagsOf(now, h.receipt.options()) {
			if m, ok := p.doubt(now, h.id, h.receipt.options()); ok {
				members, tokens = append(members, m), append(tokens, token)
			}
		}
	}
	return members, tokens
}

// answerIfKnown answers the handshake of a job that repeats a finished member, and reports whether it did. It leaves a
// job that is still known to the queue, which has more of it.
func (p *Producer) answerIfKnown(now time.Duration, h *handshake, m KnownMember) bool {
	if m.Sequence == 0 || !p.mayHaveForgotten(now, m.Ended) || p.held.get(h.id) != nil {
		h.markNew()
		return false
	}
	if m.Digest == 0 { // the member was loaded
		m.Digest = h.receipt.digest()
	}
	p.handshakes.markStored(h, p.finishedJob(h.id, m.Sequence, m.Digest, h.receipt.options(), m.Dropped, true), true)
	return true
}

// answerIfKnownInMemory is answerIfKnown without a queue.
func (p *Producer) answerIfKnownInMemory(now time.Duration, h *handshake) bool {
	p.hasTagsOf(now, h.receipt.options())
	m, ok := p.doubt(now, h.id, h.receipt.options())
	return ok && p.answerIfKnown(now, h, p.tags.memory.member(m))
}
