package sqs

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/workpull/operator/internal/sleep"
)

// leaseTime is the visibility timeout that the relay asks for. The messages of a killed relay come again after it.
const leaseTime = 30 * time.Second

// Receipt is the lease on a received message.
type Receipt struct {
	handle string
	envelope
	// copied is set once the dead-letter queue has the message.
	copied bool

	mu sync.Mutex
	// until is never later than the end of the visibility timeout.
	until time.Time
}

// Held implements broker.Receipt.
func (r *Receipt) Held() bool { return r.left() > 0 }

func (r *Receipt) left() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Until(r.until)
}

// extend does not revive a lease that has ended.
func (r *Receipt) extend(until time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Now().Before(r.until) {
		r.until = until
	}
}

func (r *Receipt) end() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.until = time.Time{}
}

// leases renews the leases of the held messages in the background, from the first message until close.
type leases struct {
	client *client
	period time.Duration // of each lease, in whole seconds
	stop   func()        // nil until the renewals have begun

	mu       sync.Mutex
	receipts []*Receipt
	failure  error // of the latest renewal
}

func (l *leases) add(ctx context.Context, r *Receipt) {
	if l.stop == nil {
		ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
		var running sync.WaitGroup
		running.Go(func() { l.keepRenewing(ctx) })
		l.stop = func() {
			cancel()
			running.Wait()
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.receipts = append(l.receipts, r)
}

// held returns the receipts that are held, and forgets the others.
func (l *leases) held() []*Receipt {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.receipts = slices.DeleteFunc(l.receipts, func(r *Receipt) bool { return !r.Held() })
	return slices.Clone(l.receipts)
}

// keepRenewing renews a lease when a third of it has passed, which leaves time for more attempts.
func (l *leases) keepRenewing(ctx context.Context) {
	const looksPerLease = 15
	for sleep.For(ctx, l.period/looksPerLease) == nil {
		due := slices.DeleteFunc(l.held(), func(r *Receipt) bool { return r.left() > l.period*2/3 })
		until := time.Now().Add(l.period)
		err := l.client.hide(ctx, due, l.period, func(r *Receipt) { r.extend(until) })
		l.mu.Lock()
		l.failure = err
		l.mu.Unlock()
	}
}

// check returns the error of the latest renewal, unless no message is held.
func (l *leases) check() error {
	if len(l.held()) == 0 {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.failure
}

// close makes the held messages visible. If that fails, their leases run out.
func (l *leases) close(ctx context.Context) {
	if l.stop != nil {
		l.stop()
	}
	_ = l.client.hide(ctx, l.held(), 0, (*Receipt).end)
}
