package core

import "time"

const (
	// MovesAfter is how long a job runs at least before it leaves a retired worker. Otherwise it could do nothing but move.
	MovesAfter = 5 * time.Second
	// lastingRetirement is how long a worker must be retired for that. The operator also retires a pod for a moment, to
	// find out whether it is idle.
	lastingRetirement = 2 * time.Second
)

// ShouldMove reports whether the running job should end at its next checkpoint, to go on at another worker. Without a
// producer that takes the checkpoint, the job stays.
func (c *Consumer) ShouldMove(now time.Duration) bool {
	if !c.holds() || !c.checkpoints || !c.Status().Registered {
		return false
	}
	return c.draining && !c.pausing || c.retiredBy != 0 && now-c.retiredAt >= lastingRetirement && now-c.running.began >= MovesAfter
}
