package core

import (
	"math/bits"

	"github.com/workpull/operator/workpull/internal/ended"
)

// If the queue returns payloads, those in memory are only a cache. Any of them can be freed at the
// end of a turn, and is fetched when it is needed again.

// payloadOverhead is the number of bytes that is added to each payload's size in the budget. It also bounds the number
// of tiny payloads in memory.
const payloadOverhead = 512

func (p *Payload) weight() int { return payloadOverhead + len(p.Value) }

// resident is a job's payload while it is in memory.
type resident struct {
	Payload
	job  *Job
	node listNode[*resident]
}

func (r *resident) listNode() *listNode[*resident] { return &r.node }

// residents is a list of payloads, the oldest first.
type residents struct {
	linkedList[*resident]
	bytes int
}

// payloads owns the payloads of all jobs.
type payloads struct {
	cached bool // the queue returns payloads; otherwise none is freed before its job has finished
	// keepsBodies is set if the records of ended jobs need the payloads.
	keepsBodies bool
	needed      residents // the payloads of waiting jobs
	spare       residents // the payloads of blocked, dispatched, delayed, dead and ending jobs, which may not be needed soon
}

// listFor returns the list for the payloads of jobs in a state, or nil.
func (c *payloads) listFor(state jobState) *residents {
	switch {
	case !c.cached:
	case state == jobWaiting:
		return &c.needed
	case state == jobBlocked, state == jobDispatched, state == jobDelayed, state == jobDead,
		c.keepsBodies && (state == jobEnding || state == jobConfirming):
		return &c.spare
	}
	return nil
}

// set gives a job its payload.
func (c *payloads) set(j *Job, payload Payload) {
	if j.payload = (&resident{Payload: payload, job: j}); j.state != jobDispatched { // its worker has counted the earlier size
		j.sizeBits = uint8(bits.Len(uint(len(payload.Value))))
	}
	if j.state != jobStored { // until then, the producer actor's credits bound the payloads
		c.link(j, j.state)
	}
}

// large reports whether the job's payload is known to be too large for its record.
func (j *Job) large() bool { return 1<<j.sizeBits > 2*ended.MaxBodyBytes }

// move follows a job to its next state.
func (c *payloads) move(j *Job, to jobState) {
	if j.payload != nil {
		c.unlink(j)
		c.link(j, to)
	}
}

// link adds a payload to the list for a state, or frees it if a job in that state has no use for it.
func (c *payloads) link(j *Job, state jobState) {
	if l := c.listFor(state); l != nil {
		l.put(j.payload, false)
		l.bytes += j.payload.weight()
	} else if c.cached || state == jobFinished {
		j.payload = nil
	}
}

func (c *payloads) unlink(j *Job) {
	if l := c.listFor(j.state); l != nil {
		l.remove(j.payload)
		l.bytes -= j.payload.weight()
	}
}

func (c *payloads) free(j *Job) {
	c.unlink(j)
	j.payload = nil
}

// lacks reports whether only the queue has a job's payload.
func (c *payloads) lacks(j *Job) bool { return c.cached && j.payload == nil }

// freeIfFarBack frees the payload of a job that has just joined the end of a list, unless the payload will be needed
// soon. The payload is freed if the job before it has no payload in memory and is not fetching one. It is also freed if
// waiting jobs use more than half of the limit, because the other half is for fetched and dispatched payloads.
func (c *payloads) freeIfFarBack(j, before *Job, limit int) {
	if c.cached && j.payload != nil && (c.needed.bytes > limit/2 || before != nil && before.payload == nil && !before.fetching) {
		c.free(j)
	}
}

// trim frees payloads until they fit into limit bytes. It frees the spare payloads first. Of the needed payloads it
// frees the oldest, because other jobs have overtaken its job for the longest time.
func (c *payloads) trim(limit int) {
	for c.needed.bytes+c.spare.bytes > limit {
		if c.spare.empty() {
			c.free(c.needed.head.job)
		} else {
			c.free(c.spare.head.job)
		}
	}
}
