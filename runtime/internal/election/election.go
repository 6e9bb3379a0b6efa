// Package election chooses the active one among the pods of a producer, by a
// Lease (docs/decisions/006-producer-failover.md).
//
// The Lease only says whose turn it is. That two never write is the queue's
// affair: whoever loads it fences all before. So an active producer that cannot
// renew its Lease goes on, unlike client-go's leaders: the outage of an API
// server must not stop every queue.
//
// A pod writes the Lease only while it is fit for the work. So the Lease of an
// unfit pod goes to a fit one, and stays where it is if no pod is fit. A pod that
// is unfit and cannot read the Lease would never learn of a successor, so its term ends.
//
// This package is the operator's own, and is not meant for other programs.
package election

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/util/retry"
	"k8s.io/klog/v2"
)

const (
	// Duration is how long a Lease lasts by default. It is renewed every RetryPeriod.
	Duration = 3 * time.Second
	// QuietDuration is the shortest duration with which a Lease is renewed only every two seconds.
	QuietDuration = Duration + longestRenewal
	// RetryPeriod is the pause between two requests while a renewal fails or is overdue.
	RetryPeriod = 500 * time.Millisecond
	// RequestTimeout bounds one request to the API server: one that is lost must
	// not use up the deadline.
	RequestTimeout = time.Second
	// resignTimeout bounds the return of the Lease.
	resignTimeout = 2 * time.Second
)

// Candidate is a pod that may become the active one.
type Candidate struct {
	// Leases of the API server. A time-out of the client would also end its watches.
	Leases coordinationv1.LeasesGetter
	// Namespace and Name of the Lease, which the operator has made.
	Namespace, Name string
	// Duration is how long the Lease lasts without a renewal, more than a second;
	// 0 means the package's Duration.
	Duration time.Duration
	// Identity of the pod. It stays the same when the pod's process restarts,
	// which then goes on at once with the Lease that it still has.
	Identity string
	// Logger tells of turns.
	Logger *slog.Logger
	// Standby is told who has the Lease, each time that it is another pod; nil
	// where nobody asks.
	Standby func(holder string)
	// Read is told the result of each read of the Lease; nil where that is not needed.
	Read func(error)
	// Fit reports whether the pod could do the active one's work now; nil means always.
	Fit func() bool
	// Resumes reports whether a fit pod that cannot read the Lease knows by other means
	// that it is still the active one; nil means never.
	Resumes func() bool
}

func (c *Candidate) fit() bool { return c.Fit == nil || c.Fit() }

func (c *Candidate) duration() time.Duration { return cmp.Or(c.Duration, Duration) }

// Term is the time for which a pod is the active one.
type Term struct {
	candidate Candidate
	cancel    context.CancelFunc
	won       chan struct{}
	lost      chan struct{}
	lose      func() // ends the election and closes lost, once
	ended     chan struct{}

	mu      sync.Mutex
	active  bool
	holder  string    // another one, when it was seen last
	renewed time.Time // when the last successful write of the Lease began
	seen    time.Time // when it was last read or written
}

// Campaign waits until the pod is the active one, or ctx ends. The term goes on
// beyond ctx, until it is lost or Resign is called.
func (c Candidate) Campaign(ctx context.Context) (*Term, error) {
	if c.Identity == "" || c.duration() <= RequestTimeout {
		return nil, fmt.Errorf("start leader election for Lease %s/%s: invalid settings", c.Namespace, c.Name)
	}
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	t := &Term{candidate: c, cancel: cancel, won: make(chan struct{}), lost: make(chan struct{}), ended: make(chan struct{})}
	t.lose = sync.OnceFunc(func() {
		cancel()
		close(t.lost)
	})
	go func() {
		defer close(t.ended)
		(&elector{Candidate: &c, term: t}).run(klog.NewContext(running, logr.Discard()))
	}()
	select {
	case <-t.won:
		return t, nil
	case <-ctx.Done():
		t.Resign()
		return nil, context.Cause(ctx)
	}
}

// Lost is closed when another holder of the Lease was seen, or may have been missed by an unfit pod.
func (t *Term) Lost() <-chan struct{} { return t.lost }

// Renewed reports whether the pod has written the Lease within its duration, so that no other pod can hold it.
func (t *Term) Renewed() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.holder == "" && time.Since(t.renewed) < t.candidate.duration()
}

// Holder is the pod that took over, once the term is lost. It is "" if none was seen.
func (t *Term) Holder() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.holder
}

// Resign ends the term and gives the Lease back if it is still this pod's, so
// that a standby need not wait for it to run out. Whoever resigns has stopped
// before all that only the active one may do.
func (t *Term) Resign() {
	t.cancel()
	<-t.ended
	t.mu.Lock()
	release := t.active && t.holder == ""
	t.mu.Unlock()
	if !release {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), resignTimeout)
	defer cancel()
	// A canceled renewal can still reach the API server, between the read and the write.
	if err := retry.RetryOnConflict(retry.DefaultRetry, func() error { return t.release(ctx) }); err != nil {
		t.candidate.Logger.Warn("failed to release the Lease; a standby takes over when it expires", "lease", t.candidate.Name, "error", err)
	}
}

func (t *Term) release(ctx context.Context) error {
	lock := t.candidate.lock()
	record, _, err := lock.Get(ctx)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return err
	}
	if record.HolderIdentity != t.candidate.Identity {
		return nil
	}
	now := metav1.Now()
	return lock.Update(ctx, resourcelock.LeaderElectionRecord{
		LeaderTransitions: record.LeaderTransitions, LeaseDurationSeconds: 1, RenewTime: now, AcquireTime: now,
	})
}

func (c *Candidate) lock() *resourcelock.LeaseLock {
	return &resourcelock.LeaseLock{
		LeaseMeta:  metav1.ObjectMeta{Namespace: c.Namespace, Name: c.Name},
		Client:     c.Leases,
		LockConfig: resourcelock.ResourceLockConfig{Identity: c.Identity},
	}
}

// win begins the term, once. The time is that of the write of the Lease, or zero without one.
func (t *Term) win(renewed time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !renewed.IsZero() {
		t.renewed, t.seen = renewed, renewed
	}
	if t.active {
		return
	}
	t.active, t.holder = true, ""
	close(t.won)
}

// other takes note of another holder, which ends the term of an active pod.
func (t *Term) other(holder string) {
	t.mu.Lock()
	active, again := t.active, t.holder == holder
	t.holder = holder
	t.mu.Unlock()
	switch {
	case again:
	case active:
		t.candidate.Logger.Warn("lost the Lease to another pod", "lease", t.candidate.Name, "holder", holder)
		t.lose()
	case t.candidate.Standby != nil:
		t.candidate.Standby(holder)
	}
}

// noteRead takes the result of a read of the Lease, and ends the term of a pod that is cut off from everything.
func (t *Term) noteRead(err error) {
	t.mu.Lock()
	if err == nil || apierrors.IsNotFound(err) {
		t.seen = time.Now()
	}
	blind := t.active && time.Since(t.seen) > t.candidate.duration()
	t.mu.Unlock()
	if t.candidate.Read != nil {
		t.candidate.Read(err)
	}
	if blind && !t.candidate.fit() {
		t.lose()
	}
}
