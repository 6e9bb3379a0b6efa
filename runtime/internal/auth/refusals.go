package auth

import (
	"fmt"
	"net/netip"
	"sync"
	"time"
)

const (
	// Refusals last once they have gone on for lastingAfter. They end with a pause of refusalPause.
	lastingAfter = 30 * time.Second
	refusalPause = 5 * time.Minute
	// exampleAge is how long one refusal stands for its kind. Each new example is a write of the Producer's status.
	exampleAge = time.Minute
)

// kind is a class of refusals. The earlier ones are more likely to hit all clients, so they are reported first.
type kind int

const (
	bySidecar kind = iota
	byTLS
	byProxy
	byAddress
	byCredentials
	kinds
)

// refusals remembers one streak of refusals for each kind. It is safe for concurrent use.
type refusals struct {
	mu      sync.Mutex
	streaks [kinds]streak
}

type streak struct {
	first, last time.Time
	example     string
	exampleAt   time.Time
}

func (r *refusals) note(k kind, peer netip.Addr, refused *Refusal, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := &r.streaks[k]
	if now.Sub(s.last) >= refusalPause {
		s.first = now
	}
	if s.last = now; now.Sub(s.exampleAt) >= exampleAge {
		s.example, s.exampleAt = fmt.Sprintf("the intake keeps refusing clients, such as one at %s: %s; wanted %s", peer, refused.Problem, refused.Wanted), now
	}
}

// lasting describes the first kind of refusals that lasts, or returns "".
func (r *refusals) lasting(now time.Time) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.streaks {
		if now.Sub(s.last) < refusalPause && s.last.Sub(s.first) >= lastingAfter {
			return s.example
		}
	}
	return ""
}
