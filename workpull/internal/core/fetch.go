package core

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// Only dispatch causes fetches, so a producer at rest makes none. After some dispatches from a line, the
// controller looks at the line's next jobs, and fetches a page of the payloads that they lack (B11).
//
// The size of a payload is unknown until it is fetched. So a fetch names its jobs and a number of bytes,
// and the queue may answer with only the first payloads.

const (
	// pageBytes is about how much is fetched at once.
	pageBytes = 4 << 20
	// firstPage and maxPage are how many payloads of a line are asked for at first, and at most.
	firstPage, maxPage = 16, 1024
)

// readAhead is what the controller knows of the next payloads of a line.
type readAhead struct {
	page      int // how many payloads make a page, by the last fetch; 0 before the first
	untilLook int // dispatches until the next look, which is due below 0
}

func (r *readAhead) pageLength() int { return cmp.Or(r.page, firstPage) }

// fetch is the fetch under way. Its number is 0 if there is none.
type fetch struct {
	number uint64
	jobs   []*Job
	of     *readAhead // nil for payloads that are to be sent again
}

func (p *Producer) pageBytes() int { return max(1, min(p.cfg.PageBytes, p.Budget.Payloads/8)) }

// sendable reports whether a line's first job can be dispatched now. It has a missing payload fetched.
func (p *Producer) sendable(j *Job) bool {
	if p.payloads.lacks(j) {
		p.listOf(j).line.untilLook = -1
		return false
	}
	return p.sending.admits(j, p.Budget.Sending)
}

// prefetch frees the payloads beyond the budget, and begins the next fetch when none is under way.
func (p *Producer) prefetch() {
	if !p.cfg.Pages {
		return
	}
	p.payloads.trim(p.Budget.Payloads)
	if p.fetch.number == 0 {
		p.beginFetch(p.resendsWithoutPayload(), nil)
	}
	p.lookAhead(&p.isolated)
	p.lookAhead(&p.overflow.children)
	for i := range priorities {
		p.lookAhead(&p.retries[i])
		p.lookAhead(&p.waiting[i])
	}
}

// lookAhead fetches a page of a line's next payloads, unless a page of them is in memory.
func (p *Producer) lookAhead(l *line) {
	if l.untilLook >= 0 || l.open == 0 || p.fetch.number != 0 {
		return
	}
	var lacking []*Job
	page, present, bytes := l.pageLength(), 0, 0
	for j := range l.upcoming(2 * page) {
		if j.payload == nil {
			lacking = append(lacking, j)
		} else {
			present, bytes = present+1, bytes+j.payload.weight()
		}
		if len(lacking) == page || present == page || bytes >= p.pageBytes() {
			break
		}
	}
	l.untilLook = (present - 1) / 2
	p.beginFetch(lacking, &l.readAhead)
}

func (p *Producer) beginFetch(jobs []*Job, of *readAhead) {
	if len(jobs) == 0 {
		return
	}
	p.storage.lastNumber++
	p.fetch = fetch{number: p.storage.lastNumber, jobs: jobs, of: of}
	ids := make([]string, len(jobs))
	for i, j := range jobs {
		ids[i], j.fetching = j.ID, true
	}
	p.emit(Effect{Kind: Fetch, Session: p.session, Operation: &QueueOperation{Number: p.storage.lastNumber, Epoch: p.storage.epoch, Fetches: ids, FetchBytes: p.pageBytes()}})
}

// Fetched answers Fetch with its first payloads, of which there is at least one. A stale answer changes
// nothing (rules 57, 63). An error is that of Committed; fresh is a random session for it.
func (p *Producer) Fetched(now time.Duration, session, number uint64, payloads []Payload, err error, fresh uint64) {
	f := p.fetch
	if p.stopped || session != p.session || f.number == 0 || number != f.number {
		return
	}
	if err == nil && (len(payloads) == 0 || len(payloads) > len(f.jobs)) {
		err = fmt.Errorf("the queue returned %d payloads, wanted 1 to %d: %w", len(payloads), len(f.jobs), ErrQueueConflict)
	}
	if errors.Is(err, ErrQueueFenced) || errors.Is(err, ErrQueueConflict) { // rule 61
		p.fail(StageLoad, err)
		return
	}
	if err != nil {
		p.restart(now, fresh)
		return
	}
	p.fetch = fetch{}
	for _, j := range f.jobs {
		if j.fetching = false; j.state == jobConfirming { // since the fetch began
			p.storage.confirms = append(p.storage.confirms, j)
		}
	}
	bytes := 0
	for i, payload := range payloads {
		p.payloads.set(f.jobs[i], payload)
		bytes += payload.weight()
	}
	if f.of != nil {
		f.of.page = max(1, min(maxPage, p.pageBytes()/(bytes/len(payloads))))
		f.of.untilLook += (len(payloads) - 1) / 2
	}
	p.sendResends(now)
	p.pump(now)
}
