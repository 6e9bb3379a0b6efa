package election

import (
	"context"
	"math"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

const (
	// longestRenewal bounds the pause between two renewals.
	longestRenewal = 2 * time.Second
	// longestSilence bounds the time after which a standby reads a Lease of which its watch has said nothing.
	longestSilence = longestRenewal + RetryPeriod
	// blindness is how long the Lease may be unreadable before a standby observes it from the start.
	blindness = 2 * RetryPeriod
)

// elector reads and writes the Lease for one term, in one goroutine.
//
// It follows the rules of client-go's election, which older pods use. Each write names the version that was seen last.
// Another pod's Lease is taken only after it was seen unchanged for the duration that its holder wrote.
type elector struct {
	*Candidate
	term *Term

	lease    *coordinationv1.Lease // as seen last; nil before the first read
	since    time.Time             // from when it counts as unchanged
	blind    time.Time             // when reads began to fail; zero while they succeed
	renewing bool                  // the last step wrote the Lease, so the next needs no read
	warned   bool                  // a failure to renew was logged, and no renewal has followed
}

// run elects until ctx ends.
func (e *elector) run(ctx context.Context) {
	var watcher sync.WaitGroup
	defer watcher.Wait()
	standing, stopWatch := context.WithCancel(ctx)
	defer stopWatch()
	changes := make(chan *coordinationv1.Lease)
	startWatch := sync.OnceFunc(func() { watcher.Go(func() { e.watch(standing, changes) }) })

	for next := e.step(ctx); ctx.Err() == nil; {
		news := changes
		select {
		case <-e.term.won: // a late event could name an earlier holder, and so end the term
			stopWatch()
			news = nil
		default:
			startWatch()
		}
		select {
		case <-ctx.Done():
		case lease := <-news:
			next = e.decide(ctx, lease)
		case <-time.After(time.Until(next)):
			next = e.step(ctx)
		}
	}
}

// step renews or reads the Lease, and returns when the next step is due.
func (e *elector) step(ctx context.Context) time.Time {
	began := time.Now()
	defer e.logRenewal(ctx)
	if e.renewing = e.renewing && e.fit() && e.write(ctx, e.lease); e.renewing {
		return began.Add(e.renewal())
	}
	lease, err := e.read(ctx)
	switch {
	case ctx.Err() != nil:
		return began
	case err == nil:
		return e.decide(ctx, lease)
	}
	e.term.noteRead(err)
	if e.blind.IsZero() {
		e.blind = began
	}
	switch {
	case !e.fit():
	case apierrors.IsNotFound(err):
		e.renewing = e.write(ctx, &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: e.Name}})
	case e.Resumes != nil && e.Resumes():
		e.term.win(time.Time{})
	}
	return began.Add(RetryPeriod)
}

// decide takes the Lease if this pod may, and returns when the next step is due.
func (e *elector) decide(ctx context.Context, lease *coordinationv1.Lease) time.Time {
	now, fit := time.Now(), e.fit()
	// What kept this pod from the API server or the database may have kept the holder from renewing too.
	excused := !fit || !e.blind.IsZero() && now.Sub(e.blind) > blindness
	if excused || e.lease == nil || !equality.Semantic.DeepEqual(e.lease.Spec, lease.Spec) {
		e.since = now
	}
	e.lease, e.blind = lease, time.Time{}
	e.term.noteRead(nil)

	var lasts time.Duration // zero if the Lease is free, or this pod's
	switch holder := ptr.Deref(lease.Spec.HolderIdentity, ""); {
	case holder != "" && holder != e.Identity:
		e.term.other(holder)
		lasts = time.Duration(ptr.Deref(lease.Spec.LeaseDurationSeconds, 0)) * time.Second
	case lease.Spec.HolderIdentity == nil && e.term.Holder() != "":
		lasts = e.duration() // it was deleted and created again, and its holder is about to notice
	}
	unchanged := now.Sub(e.since)
	if e.renewing = fit && unchanged >= lasts && ctx.Err() == nil && e.write(ctx, lease); e.renewing {
		return now.Add(e.renewal())
	}
	if !fit { // the holder must renew, and a standby must begin to observe, soon after it is fit again
		return now.Add(RetryPeriod)
	}
	return now.Add(max(RetryPeriod, min(lasts/2, longestSilence)-unchanged))
}

// renewal is the pause between two renewals. It leaves most of the Lease's duration for further attempts.
func (e *elector) renewal() time.Duration {
	return min(max(e.duration()-Duration, RetryPeriod), longestRenewal)
}

func (e *elector) read(ctx context.Context) (*coordinationv1.Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	return e.Leases.Leases(e.Namespace).Get(ctx, e.Name, metav1.GetOptions{})
}

// write makes the Lease this pod's unless it has changed, and reports whether it did. A Lease without a version is created.
func (e *elector) write(ctx context.Context, seen *coordinationv1.Lease) bool {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	lease, now := seen.DeepCopy(), metav1.NowMicro()
	spec := &lease.Spec
	if ptr.Deref(spec.HolderIdentity, "") != e.Identity {
		spec.HolderIdentity, spec.AcquireTime, spec.LeaseTransitions = &e.Identity, &now, new(ptr.Deref(spec.LeaseTransitions, 0)+1)
	}
	spec.RenewTime, spec.LeaseDurationSeconds = &now, new(int32(math.Ceil(e.duration().Seconds())))
	var err error
	if leases := e.Leases.Leases(e.Namespace); lease.ResourceVersion == "" {
		lease, err = leases.Create(ctx, lease, metav1.CreateOptions{})
	} else {
		lease, err = leases.Update(ctx, lease, metav1.UpdateOptions{})
	}
	if err != nil {
		return false
	}
	e.lease = lease
	e.term.win(now.Time)
	return true
}

// logRenewal logs when the active pod's Lease has run out, and when it is renewed again. An unfit pod has logged its cause.
func (e *elector) logRenewal(ctx context.Context) {
	select {
	case <-e.term.won:
	default:
		return
	}
	switch renewed := e.term.Renewed(); {
	case renewed && e.warned:
		e.warned = false
		e.Logger.Info("the Lease is readable again", "lease", e.Name)
	case !renewed && !e.warned && e.fit() && ctx.Err() == nil:
		e.warned = true
		e.Logger.Warn("failed to renew the Lease; staying active until another pod acquires the Lease or takes over the queue", "lease", e.Name)
	}
}
