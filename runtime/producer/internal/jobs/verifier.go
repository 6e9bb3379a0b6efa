package jobs

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	// verifyInterval is how often the database is verified without a request, so that a loss is still reported.
	verifyInterval = 5 * time.Second
	// unverified is why a request is not answered from memory, in the words for clients.
	unverified = "the producer cannot confirm that its database has all that it stored there"
)

// verifier keeps the producer from answering out of its memory for writes that the database has lost, as after a
// restore or a failover. It runs one verification at a time. A nil verifier stands for a queue that loses no writes.
type verifier struct {
	verify func(context.Context) bool

	running  chan struct{} // holds a token during a verification
	last     atomic.Pointer[verification]
	reloaded atomic.Pointer[time.Time] // when the memory was last discarded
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
func (s *Service) WatchDatabase(ctx context.Context) {
	for s.verifier != nil {
		select {
		case <-ctx.Done():
			return
		case <-time.After(verifyInterval):
			s.verifier.passedSince(ctx, time.Now())
		}
	}
}

// verified reports whether the database has all that a request can have read from memory since it arrived.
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

// passedSince returns the result of a verification that began after a time. One verification serves all requests
// and all jobs of a batch that arrived before it.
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
		next.passed = v.verify(context.WithoutCancel(ctx)) // other requests wait for it too
		v.last.Store(next)
	}
	return v.last.Load().passed
}
