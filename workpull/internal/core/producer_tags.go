package core

import (
	"errors"
	"time"

	"github.com/workpull/operator/job"
)

// block makes a job wait for its unique key or its tag if it has to, and reports whether it did. The job is in no list.
// The key comes first, because the running job of a join's key may still add members.
func (p *Producer) block(j *Job) bool {
	var list *jobList
	awaitsKey := p.awaitsKey(j)
	if p.tags.revokeOvertaken(j, awaitsKey); !awaitsKey {
		if list = p.tags.listFor(j, p.storage.savesStored); list == nil {
			return false
		}
	}
	if list == &p.tags.closing && p.lanes.holdsBack() && p.keys.rivals[j] != nil { // the workers have yet to say which job of its key runs
		list = &p.tags.heldBack
	}
	if j.state != jobBlocked {
		p.setState(j, jobBlocked)
	}
	if list != nil {
		p.tags.wait(j, list)
	}
	return true
}

// releaseJoins lets the joins go on whose reasons to wait may have ended.
func (p *Producer) releaseJoins(now time.Duration) {
	for range timedPerTurn {
		j := p.tags.takeRipe(p.storage.savesStored)
		if j == nil {
			return
		}
		p.arrive(now, j)
	}
	p.setAlarm(now, p.clock.wall(now))
}

// tagRooms returns the room of each shelf.
func (p *Producer) tagRooms() ShelfBytes {
	rooms := queueRooms
	if !p.held.payloads.cached {
		return ShelfBytes{recent: p.Budget.Jobs / 3, spare: p.Budget.Jobs / 8, marks: min(rooms[marks], p.Budget.Jobs/16)}
	}
	if p.tags.expiry.full {
		rooms[spare] = 0
	}
	return rooms
}

// planTags returns the changes of the tags that go with the end of some jobs, and all that are pending. It gives the new
// jobs their sets. The result is nil if there is no tag.
func (p *Producer) planTags(now time.Duration, ending []*Job, records []Ended, stores []StoredJob) *TagChanges {
	if len(p.tags.byName) == 0 {
		return nil
	}
	var entries map[string][]string
	plan := p.tags.plan(tagRules{
		now: int64(p.clock.wall(now)), cursor: p.storage.cursor, saved: p.storage.savesStored,
		retention: int64(max(leastTagRetention, p.cfg.Results.Retention)), rooms: p.tagRooms(), awaitsKey: p.awaitsKey,
		entries: func(tag string) []string {
			if entries == nil {
				entries = p.periodic.byAfter()
			}
			return entries[tag]
		},
	})
	for i, j := range ending {
		if j.linked() {
			plan.end(j, &records[i])
		}
	}
	plan.release()
	plan.review()
	plan.finish()
	for i := range stores {
		if o := stores[i].Options; o != nil && o.Tag != "" {
			stores[i].Options = plan.place(*o, p.held.get(o.Parent))
		}
	}
	return plan.TagChanges
}

// LoadTag reports whether a tag is in memory. If not, it has the tag read from the queue. The tag stays in memory
// until the next event.
func (p *Producer) LoadTag(now time.Duration, name string) bool {
	if !p.hasTag(now, name) {
		p.writeNext(now)
	}
	return p.tags.byName[name].loaded
}

// hasTag is like LoadTag, but begins no operation on the queue.
func (p *Producer) hasTag(now time.Duration, name string) bool {
	t := p.tags.want(name)
	for !t.loaded && !p.cfg.Complete {
		p.readTagsInMemory(now)
	}
	return t.loaded
}

// hasTagsOf is hasTag for both tags of a new job.
func (p *Producer) hasTagsOf(now time.Duration, o *job.Options) bool {
	if o == nil {
		return true
	}
	own := o.Tag == "" || p.hasTag(now, o.Tag)
	return (o.After == "" || p.hasTag(now, o.After)) && own
}

// storable returns how many pending stores the next commit can take, because nothing has to be read for them.
func (p *Producer) storable(now time.Duration) int {
	stores := p.storage.pending.stores
	stores = stores[:min(len(stores), p.storage.roomForJobs())]
	for i, token := range stores {
		h := p.handshakes.find(token)
		if !p.hasTagsOf(now, h.receipt.options()) {
			return i
		}
		if _, doubtful := p.doubt(now, h.id, h.receipt.options()); doubtful && !h.isNew && p.cfg.Complete {
			return i
		}
	}
	return len(stores)
}

// entriesReady reports whether the next commit can take changes of periodic entries.
func (p *Producer) entriesReady(now time.Duration) bool {
	ready := len(p.periodic.unwritten) > 0
	for _, e := range p.periodic.unwritten {
		ready = p.hasTagsOf(now, &e.Options) && ready
	}
	return ready
}

// beginTagRead begins to read tags, members or reviews from the queue, and reports whether it did.
func (p *Producer) beginTagRead(now time.Duration) bool {
	if !p.cfg.Complete || len(p.tags.byName) == 0 && !p.tags.expiry.looks {
		return false
	}
	members, tokens := p.doubts(now)
	read := p.tags.nextRead(int64(p.clock.wall(now)), p.tagRooms(), members, tokens)
	if read != nil {
		p.storage.beginTagRead(read)
	}
	return read != nil
}

// TagsRead answers ReadTags. It treats a stale answer and an error as Fetched does.
func (p *Producer) TagsRead(now time.Duration, session, number uint64, found *TagsFound, err error, fresh uint64) {
	o := p.awaitedOperation(session, number)
	if o == nil {
		return
	}
	switch {
	case errors.Is(err, ErrQueueFenced) || errors.Is(err, ErrQueueConflict):
		p.fail(StageLoad, err)
	case err != nil:
		p.restart(now, fresh)
	default:
		p.storage.abandonWrite()
		p.tags.endRead(o.Read, found)
		for i, token := range o.Read.tokens {
			if p.answerIfKnown(now, p.handshakes.find(token), found.Members[i]) {
				p.storage.withdraw(token)
			}
		}
		p.pump(now)
	}
}

// The next methods do without a queue what reads and commits do with one.

func (p *Producer) readTagsInMemory(now time.Duration) {
	if read := p.tags.nextRead(int64(p.clock.wall(now)), p.tagRooms(), nil, nil); read != nil {
		p.tags.endRead(read, new(p.tags.memory.Read(read)))
	}
}

func (p *Producer) writeTagsInMemory(now time.Duration, ending []*Job, records []Ended) {
	changes := p.planTags(now, ending, records, nil)
	p.tags.memory.Write(changes)
	p.tags.apply(changes)
}

// placeInMemory returns the options of a new job with its set.
func (p *Producer) placeInMemory(now time.Duration, j *Job, o *job.Options) *job.Options {
	if p.hasTagsOf(now, o); o == nil || o.Tag == "" {
		return o
	}
	return p.tags.plan(tagRules{cursor: j.StoreSequence - 1}).place(*o, p.held.get(o.Parent))
}

func (p *Producer) followTagsInMemory(now time.Duration) {
	p.readTagsInMemory(now) // the reviews that are due
	p.readTagsInMemory(now) // their tags
	if p.tags.unwritten() {
		p.writeTagsInMemory(now, nil, nil)
		p.releaseJoins(now)
		p.settleKeys(now)
	}
	if p.tags.evict(); p.tags.unwritten() || p.tags.expiry.looks {
		p.setAlarm(now, p.clock.wall(now))
	}
}
