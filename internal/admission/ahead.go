package admission

const (
	// DefaultLimit is the only limit beyond which the messages of sources have room. A user has chosen any other one.
	DefaultLimit = 10_000
	// That room is aheadJobs, or as many messages of a size as have aheadBytes together. It leaves a part of ChildRoom to
	// children, and the queue's disk to other senders.
	aheadJobs, aheadBytes = ChildRoom - DefaultLimit, 64 << 20
)

// ReserveAhead takes a place for a source's message that Reserve has refused with ErrNoRoom, or returns that error too.
// A relay cannot skip a broker's messages, so an urgent one can pass only those that have become jobs.
//
// The room ends while memory is not ample, or while a further group would not get its whole share.
func (g *Gate) ReserveAhead(id string, k Kind, bytes int) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	room := min(aheadJobs, aheadBytes/max(bytes, 1))
	if g.limit != DefaultLimit || g.state.Memory != MemoryAmple || g.total[low] >= g.limit+room ||
		g.withinShares[low] > g.limit-g.share {
		return ErrNoRoom
	}
	g.reserved[id] = place{Kind: k}
	g.count(k, 1)
	return nil
}
