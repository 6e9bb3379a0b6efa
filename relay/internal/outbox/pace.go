package outbox

import "time"

const (
	// firstPause is the time before the relay looks for rows again, after some activity. It doubles up to the poll interval.
	// These early looks find the rows of transactions that sent no notification, because another one was sending it.
	firstPause = 10 * time.Millisecond

	// longestFullPause bounds the pause while a row has no room. No notification says that the producer has room again.
	longestFullPause = time.Second
	// fullRest bounds the rest while a row has no room. Without a rest, each new row of a full group would cause an attempt.
	fullRest = 50 * time.Millisecond

	// While any transaction of the database stays open, PostgreSQL keeps the deleted rows, and each search steps over them.
	// So the relay rests restFactor times as long as a pass has searched beyond usualSearch, but at most longestRest.
	usualSearch = 20 * time.Millisecond
	restFactor  = 3
	longestRest = 10 * time.Second
)

// passResult sums up the turns of all priorities.
type passResult struct {
	moved   bool          // some row has left the outbox or was set aside
	flowing bool          // that happened in a batch for which the producer had room
	behind  bool          // the priority of such a batch may have further rows
	full    bool          // some row has found no room
	search  time.Duration // how long the database took to find the rows
}

// pace decides how long the relay waits between two passes.
type pace struct {
	first, poll time.Duration // the shortest and the longest pause
	pause       time.Duration // the next one
	lastSearch  time.Duration
}

// after returns the rest, which nothing shortens, and the further wait, which a notification ends.
func (p *pace) after(r passResult) (rest, wait time.Duration) {
	search := min(r.search, p.lastSearch) // a single slow search may only have waited for a lock
	p.lastSearch = r.search
	if !r.behind {
		rest = min(restFactor*max(search-usualSearch, 0), longestRest)
	}
	if r.moved {
		p.pause = p.first
	}
	if r.flowing {
		return rest, 0
	}
	pause := min(p.pause, p.poll)
	if r.full {
		pause = min(pause, longestFullPause)
		rest = max(rest, min(pause, fullRest))
	}
	p.pause = 2 * pause
	return rest, max(pause-rest, 0)
}

// notified starts the early looks again. While the producer is full, they would be useless attempts.
func (p *pace) notified(r passResult) {
	if !r.full {
		p.pause = p.first
	}
}
