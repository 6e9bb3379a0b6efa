package core

import "time"

// With OneCommit, one commit stores and accepts a job. Its confirmation waits briefly for the commit of a later
// job, which would otherwise wait for two syncs. Without a later job, it gets a second commit.

const (
	// storeWait is how long after a store the confirmations wait for the next one. A client that submits jobs one
	// after the other sends the next within that time.
	storeWait = 2 * time.Millisecond
	// confirmWait is how long after a commit without stores the confirmations wait for more.
	confirmWait = 10 * time.Millisecond
)

func (p *Producer) oneCommit() bool { return p.OneCommit && p.cfg.Batches }

// acceptWithStores has a commit accept the jobs that it stores.
func (p *Producer) acceptWithStores(o *QueueOperation) {
	if p.oneCommit() {
		for i := range o.Stores {
			o.Accepts = append(o.Accepts, o.Stores[i].ID)
		}
	}
}

// committedAsOne notes what a commit has accepted, and how long the next one may wait. The jobs still need their StoredAck.
func (p *Producer) committedAsOne(now time.Duration, c *write) {
	switch l := &p.storage; {
	case !p.oneCommit():
	case len(c.stores) > 0:
		l.delayUntil = now + storeWait
		for _, token := range c.stores {
			p.handshakes.find(token).job.accepted = true
		}
	case len(c.saves) > 0: // a caller may wait for the confirmation that ends a drop
		l.delayUntil = now
	default:
		l.delayUntil = now + confirmWait
	}
}

// awaitsRide reports whether the pending writes wait for others, and sets the alarm that ends the wait.
func (p *Producer) awaitsRide(now time.Duration) bool {
	l := &p.storage
	if now >= l.delayUntil || len(l.stores)+len(l.saves) > 0 || len(l.confirms) >= maxBatch || p.resultsFull() {
		return false
	}
	p.setAlarm(now, p.wall(l.delayUntil))
	return true
}
