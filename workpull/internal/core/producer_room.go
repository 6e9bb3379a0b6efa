package core

import (
	"math"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// No result is left out for lack of room (docs/decisions/026-results.md). Two rules take its place:
//
// A result that the queue refuses is deferred, and other confirmations pass it (storage_deferred.go). Only joins start
// meanwhile. Room comes back by itself, because results expire.
//
// The results of a set do not expire before its join has run, so they could take all room for good. So the members of a
// set wait once it has setShare times the room that is still free. That leaves room for all other jobs.

// Room describes the queue's room for results, in bytes. The zero value means that it is not known.
type Room struct {
	Size int
	// Free includes what would yield to results. It can be negative.
	Free int
	// Spare is further room, which only the first member of a set may use.
	Spare int
	// Results is what the results outside of sets take.
	Results int
}

const (
	// setShare is how many times the free room a set may take. One set thus gets eight ninths of an empty queue.
	setShare = 8
	// leastShare is the part of a queue's size that a set, and all results together, may take even if jobs have filled it.
	leastShare = 128
	// smallResult is the size up to which a result takes no more room than the end of its job frees, beside the payload.
	smallResult = 128
	// largestRoom keeps the products of sizes from overflowing.
	largestRoom = math.MaxInt >> 8
)

// measureRoom asks for the queue's room.
func (p *Producer) measureRoom() {
	if p.Room != nil {
		p.room = p.Room()
		p.storage.noteFewResults(p.room.Results+p.TagBytes() < p.room.Size/leastShare)
	}
}

// roomFor returns how many more members of a set may start. If grows is false, each of them frees more than it stores.
func (p *Producer) roomFor(s *set, grows bool) int {
	size, free, each := p.room.Size, p.room.Free, s.expectedResult()
	if limit := p.tagRooms()[recent]; limit != math.MaxInt { // the outcomes are in memory, and nothing refuses them
		size, free = limit, limit-p.tags.expiry.bytes[recent]
		if free < 0 && !s.summary.Lost && (each > 0 || s.summary.Outcomes == 0 && p.cfg.Results.MaxBytes > 0) {
			return 0
		}
	}
	least := 0
	if s.untried() {
		if each, grows = p.tags.latestSize, p.tags.latestSize > smallResult; each <= free+p.room.Spare {
			least = 1 // that member shows what the others need
		}
	}
	if size == 0 || each == 0 || !grows {
		return math.MaxInt
	}
	each += outcomeBytes
	taken := s.summary.Bytes
	return max((setShare*min(free, largestRoom)-taken)/((setShare+1)*each), (size/leastShare-taken)/each, least) - s.started
}

// holdForRoom blocks the next job of a lane if its set has no room for another result, and reports whether it did. A
// job whose payload is larger than its result goes on, because it makes room.
func (p *Producer) holdForRoom(j *Job) bool {
	if j.tag() == "" || j.after() != "" || p.held.payloads.lacks(j) {
		return false
	}
	s := p.tags.setOf(j)
	if p.roomFor(s, s.expectedResult() > smallResult+len(j.Body().Value)) > 0 {
		return false
	}
	l := p.lanes.of(j)
	l.backlog.remove(j)
	p.setState(j, jobBlocked)
	p.lanes.index(l)
	p.tags.awaitRoom(s, j)
	return true
}

// releaseForRoom lets as many members of each set go on as have room now.
func (p *Producer) releaseForRoom(now time.Duration) {
	for _, s := range p.tags.crowded {
		for n := min(s.withoutRoom.length, p.roomFor(s, true)); n > 0; n-- {
			p.arrive(now, s.takeWithoutRoom())
		}
	}
	p.tags.forgetUncrowded()
}

// maxJoinsSeen bounds the waiting joins that one event looks at.
const maxJoinsSeen = 1024

// dispatchJoins starts the waiting joins out of turn while results are deferred, because their sets can expire only
// afterwards. It returns those that lack their payloads.
func (p *Producer) dispatchJoins(now time.Duration) (lacking []*Job) {
	if p.tags.ready.empty() || p.expiring || p.storage.results.bytes > refusedLateResults*p.resultsBudget() {
		return nil
	}
	var idle []*binding
	for b := range p.workers.all {
		if b.takesJoin(p.cfg.Results.MaxBytes) {
			idle = append(idle, b)
		}
	}
	for n, next := 0, p.tags.ready.head; next != nil && len(idle) > len(lacking) && n < maxJoinsSeen; n++ {
		j := next.job
		next = next.node.next
		l := p.lanes.of(j)
		at := slices.IndexFunc(idle, func(b *binding) bool { return b.crew() == l.set.crew && !p.avoids(now, j, b) })
		switch {
		case at < 0 || j.isolated || j.loaded && p.lanes.holdsBack() || l.backlog.listOf(j).closed:
		case l.paused || l.parked || l.full(false) || p.parkIfLimited(now, l):
		case p.held.payloads.lacks(j):
			lacking = append(lacking, j)
		case p.sendable(now, j):
			l.backlog.takeTurn(j, p.workers.lastToken+1)
			p.assign(now, idle[at], j)
			p.lanes.endTurn(l, p.workers.lastToken)
			idle = slices.Delete(idle, at, at+1)
		}
	}
	return lacking
}

// TagBytes returns about how much room the sets take.
func (p *Producer) TagBytes() int { return p.tags.expiry.bytes.sum() }

// describeRoom counts the jobs that wait for room.
func (p *Producer) describeRoom() job.Room {
	r := job.Room{Outcomes: p.TagBytes(), DeferredResults: len(p.storage.results.deferred)}
	for _, s := range p.tags.crowded {
		if r.HeldJobs += s.withoutRoom.length; s.withoutRoom.length > 0 && (r.HeldTag == "" || s.summary.Bytes > r.HeldTagBytes) {
			r.HeldTag, r.HeldTagBytes = s.tag.name, s.summary.Bytes
		}
	}
	return r
}
