package jobs

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/workpull"
)

const (
	// verifyInterval is the pause between two background verifications. They report a loss even if no request comes.
	verifyInterval = 5 * time.Second
	// idleVerifyInterval is that pause for an idle queue. It bounds how long the jobs of a restored dump go unnoticed.
	idleVerifyInterval = 6 * time.Hour
	// unverified tells a client why its request is not answered from memory.
	unverified = "the producer cannot confirm that its database has all that it stored there"
)

// verifier checks that the database still has every write that it has acknowledged. A database can lose such writes in
// a restore or a failover, and the producer must then not answer from its memory. At most one verification runs at a
// time. The verifier is nil for a queue that loses no writes.
type verifier struct {
	verify func(context.Context) bool

	running  chan struct{} // holds a token during a verification
	last     atomic.Pointer[verification]
	reloaded atomic.Pointer[time.Time] // when the producer last discarded its memory of the queue
	read     atomic.Bool               // a client has read jobs since WatchDatabase last looked
}

// verification is one check that the database has all writes that it has acknowledged.
type verification struct {
	began  time.Time
	passed bool
}

func newVerifier(verify func(context.Context) bool) *verifier {
	if verify == nil {
		return nil
	}
	v := &verifier{verify: verify, running: make(chan struct{}, 1)}
	v.last.Store(&verification{})
	v.reloaded.Store(&time.Time{})
	return v
}

// WatchDatabase verifies the database at intervals until ctx ends. It returns at once without [Config.Verify].
// With letSleep, it leaves the database of an idle queue alone, so that a serverless one can be suspended.
func (s *Service) WatchDatabase(ctx context.Context, letSleep bool) {
	var before workpull.Snapshot
	for passed, last := true, time.Now(); s.verifier != nil; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(verifyInterval):
		}
		now, err := s.Inspect(ctx)
		wasRead := s.verifier.read.Swap(false)
		idle := err == nil && !wasRead && now.Accepted == before.Accepted && !hasWork(now) && !hasWork(before)
		before = now
		if letSleep && idle && passed && time.Since(last) < idleVerifyInterval {
			continue
		}
		last = time.Now()
		passed = s.verifier.passedSince(ctx, last)
	}
}

func hasWork(s workpull.Snapshot) bool { return s.Unfinished()+s.Periodic > 0 }

// noteRead has the database verified within verifyInterval, because a client has read jobs from the producer's memory.
func (v *verifier) noteRead() {
	if v != nil {
		v.read.Store(true)
	}
}

// verified reports whether a request may be answered from memory. That needs a passed verification that began after the
// request arrived. The memory must not have been discarded since the arrival, because the request may have read it
// before.
func (v *verifier) verified(ctx context.Context, arrived time.Time) bool {
	return v == nil || v.passedSince(ctx, arrived) && !v.reloadedSince(arrived)
}

func (v *verifier) noteReload() {
	if v != nil {
		v.reloaded.Store(new(time.Now()))
	}
}

// reloadedSince reports whether the producer has discarded its memory of the queue since a time.
func (v *verifier) reloadedSince(since time.Time) bool {
	return v != nil && !v.reloaded.Load().Before(since)
}

// passedSince returns the result of a verification that began after the given time, and runs one if there is none. All
// requests and all jobs of a batch that arrived before a verification share its result. The result is false if ctx ends
// during the wait for another verification.
func (v *verifier) passedSince(ctx context.Context, since time.Time) bool {
	if last := v.last.Load(); last.began.After(since) {
		return last.passed
	}
	select {
	case v.running <- struct{}{}:
		defer func() { <-v.running }()
	case <-ctx.Done():
		return false
	}
	if !v.last.Load().began.After(since) {
		next := &verification{began: time.Now()}
		next.passed = v.verify(context.WithoutCancel(ctx)) // other requests share the result
		v.last.Store(next)
	}
	return v.last.Load().passed
}
