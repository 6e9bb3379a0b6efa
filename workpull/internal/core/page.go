package core

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// With a long backlog, the controller holds the ids and only the queue has the payloads (B11). The
// payloads of the first jobs are fetched ahead, so that dispatch does not wait for the queue.

const (
	// pageBytes is about how much is fetched at once. The payloads of each line take up to twice that
	// in memory, and so do those of delayed jobs. Groups share that, but keep what they had
	// when they were fewer, which makes at most nine times as much.
	pageBytes = 4 << 20
	// maxPage bounds the payloads that are asked for at once.
	maxPage = 1024
	// guessedSize of a payload before any was seen, in bytes.
	guessedSize = 64 << 10
)

// paging is the state of the fetches.
type paging struct {
	wanted []*Job // in the order in which they are asked for
	asked  []*Job
	number uint64 // of the operation under way, 0 is none
	mean   int    // size of a payload, in bytes
}

// paged reports whether only the queue has a job's payload.
func (p *Producer) paged(j *Job) bool { return p.cfg.Pages && j.Payload == nil }

// pageSize is how many payloads make up a page.
func (p *Producer) pageSize() int {
	return max(1, min(maxPage, p.cfg.PageBytes/cmp.Or(p.paging.mean, guessedSize)))
}

// weigh adds the size of a payload to the mean.
func (p *Producer) weigh(payload *Payload) {
	mean := cmp.Or(p.paging.mean, guessedSize)
	p.paging.mean = max(1, mean+(len(payload.TypeURL)+len(payload.Value)-mean)/16)
}

// leave frees the payload of a job if enough jobs before it have theirs.
func (p *Producer) leave(l *sublist, j *Job) {
	if p.cfg.Pages && (l.rest != nil || l.covered >= 2*p.pageSize()/l.sharers()) {
		j.Payload = nil
	}
}

// unloadDead frees the payloads of new dead letters. It runs one tick later, because the effect
// DeadLettered needs them.
func (p *Producer) unloadDead() {
	for _, j := range p.newlyDead {
		if j.state == jobDead {
			j.Payload = nil
		}
	}
	p.newlyDead = nil
}

// page fetches the payloads of the first jobs.
func (p *Producer) page() {
	if !p.cfg.Pages {
		return
	}
	n := p.pageSize()
	p.cover(&p.solos, n)
	for i := range priorities {
		p.cover(&p.retries[i], n)
		p.cover(&p.waiting[i], n)
	}
	p.fetch(n)
}

// cover asks for the payloads of a line's next two pages of n jobs, unless it has more than one.
func (p *Producer) cover(l *line, n int) {
	if l.crowded = l.sublists > 2*n; l.open == 0 {
		return
	}
	p.coverGroup(l.turns.head, n)
	if l.fetched > n {
		return
	}
	for ; l.rest != nil && l.fetched < 2*n; l.rest = l.rest.beside.below {
		l.rest.fetched = true
		l.fetched++
		p.coverGroup(l.rest, n)
	}
}

// coverGroup does the same for a group's part of the pages. That is at least one job.
func (p *Producer) coverGroup(l *sublist, n int) {
	n /= l.sharers()
	if l.covered > n {
		return
	}
	for l.rest != nil && l.covered < max(1, 2*n) {
		if j := l.cover(); p.paged(j) {
			p.want(j)
		}
	}
}

// sharers is the number of groups with which a sublist shares its line's pages. A full group keeps its
// payloads, so groups that can become full share with those that are.
func (s *sublist) sharers() int {
	if s.group.limit > 0 {
		return max(1, s.line.sublists)
	}
	return max(1, s.line.inTurns)
}

// want asks for a job's payload with the next page.
func (p *Producer) want(j *Job) {
	if !j.fetching {
		j.fetching = true
		p.paging.wanted = append(p.paging.wanted, j)
	}
}

// fetch asks for the next page when none is under way.
func (p *Producer) fetch(n int) {
	g := &p.paging
	if g.number != 0 || len(g.wanted) == 0 || p.stopped {
		return
	}
	g.asked, g.wanted = split(g.wanted, n)
	p.lane.last++
	g.number = p.lane.last
	ids := make([]string, len(g.asked))
	for i, j := range g.asked {
		ids[i] = j.ID
	}
	p.emit(Effect{Kind: Fetch, Session: p.session, Operation: &QueueOperation{Number: g.number, Epoch: p.lane.epoch, Fetches: ids}})
}

// Fetched answers Fetch with the payloads in its order. A stale answer changes
// nothing (rules 57, 63). An error is that of Committed; fresh is a random
// session for it.
func (p *Producer) Fetched(now time.Duration, session, number uint64, payloads []Payload, err error, fresh uint64) {
	g := &p.paging
	if p.stopped || session != p.session || g.number == 0 || number != g.number {
		return
	}
	if err == nil && len(payloads) != len(g.asked) {
		err = fmt.Errorf("the queue returned %d payloads, wanted %d: %w", len(payloads), len(g.asked), ErrQueueConflict)
	}
	if errors.Is(err, ErrQueueFenced) || errors.Is(err, ErrQueueConflict) { // rule 61
		p.fail(StageLoad, err)
		return
	}
	if err != nil {
		p.reset(now, fresh)
		return
	}
	asked := g.asked
	g.asked, g.number = nil, 0
	for i, j := range asked {
		j.fetching = false
		p.weigh(&payloads[i])
		if j.state == jobConfirming { // while it was on its way
			p.lane.confirms = append(p.lane.confirms, j)
			continue
		}
		if p.paged(j) {
			payload := payloads[i] // a copy, so that one job does not keep the page in memory
			j.Payload = &payload
		}
	}
	p.pump(now)
}
