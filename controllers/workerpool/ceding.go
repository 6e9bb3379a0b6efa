package workerpool

import "time"

// cedesEvery is how long a waiting pod has to take the room that idle workers have left. The scheduler's backoff is at most 10 s.
const cedesEvery = 20 * time.Second

// ceding is how far a pool gives up its warm workers while other pods wait for room. It does not wait for the cluster to add a
// node, because no worker that is needed leaves. It is zero while no pod waits.
type ceding struct {
	to    string // names the owner of such a pod
	keeps int    // the workers that may still stay for the chosen idle timeout
	gave  int    // those of the last step
	until time.Time
}

// advance first gives up the workers that hold the wanted room. If a pod still waits, they were in the wrong place, so each
// further step gives up twice as many.
func (c ceding) advance(s *state, wanted int, by string) ceding {
	if wanted == 0 {
		return ceding{}
	}
	if c.to == "" {
		c.keeps = min(int(s.order.Decision.WarmReplicas), len(s.workers))
	}
	if c.to = by; c.keeps > 0 && !s.before(c.until) {
		c.gave = max(wanted, 2*c.gave)
		c.keeps, c.until = max(0, c.keeps-c.gave), s.now.Add(cedesEvery)
		s.lookAgain(cedesEvery)
	}
	return c
}
