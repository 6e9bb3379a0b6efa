package outbox

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"
)

const (
	// largeBytes is the size from which a send waits for its turn. Heartbeats are far below it.
	largeBytes = 16 << 10
	// uplinkBytes is how much the large sends to one host have under way. A larger send goes alone.
	uplinkBytes = 1 << 20
	// LargeTimeout bounds a large send from its turn on. The outbox sends no heartbeat meanwhile,
	// so this time must be shorter than the default lease.
	LargeTimeout = 10 * time.Second
)

// Uplinks lets the outboxes of one process take turns with their large sends to a host. If all sent at once
// over a slow network, each would miss its deadline and begin again.
type Uplinks struct {
	timedOut func(host string, bytes int)
	reports  rate.Sometimes

	mu    sync.Mutex
	hosts map[string]*uplink // only those with a large send
}

// NewUplinks returns the uplinks of a process. It reports a large send that has timed out, at most once a minute.
func NewUplinks(timedOut func(host string, bytes int)) *Uplinks {
	return &Uplinks{timedOut: timedOut, reports: rate.Sometimes{Interval: time.Minute}, hosts: map[string]*uplink{}}
}

type uplink struct {
	room  *semaphore.Weighted
	sends int // under way or waiting
}

// send calls do in its turn. It fails if the turn does not come within wait, so that the outbox's
// heartbeats go on.
func (u *Uplinks) send(host string, bytes int, wait time.Duration, do func(context.Context) error) error {
	link, share := u.join(host), int64(min(bytes, uplinkBytes))
	defer u.leave(host, link)
	waiting, stop := context.WithTimeout(context.Background(), wait)
	defer stop()
	if err := link.room.Acquire(waiting, share); err != nil {
		return fmt.Errorf("wait for other large sends: %w", err)
	}
	defer link.room.Release(share)
	deadline := time.Now().Add(LargeTimeout)
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	err := do(ctx)
	if err != nil && !time.Now().Before(deadline) {
		u.reports.Do(func() { u.timedOut(host, bytes) })
	}
	return err
}

func (u *Uplinks) join(host string) *uplink {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.hosts[host] == nil {
		u.hosts[host] = &uplink{room: semaphore.NewWeighted(uplinkBytes)}
	}
	u.hosts[host].sends++
	return u.hosts[host]
}

func (u *Uplinks) leave(host string, link *uplink) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if link.sends--; link.sends == 0 {
		delete(u.hosts, host)
	}
}
