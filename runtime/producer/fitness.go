package producer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/workpull"
)

const (
	// probePause is the time between two probes of the database.
	probePause = 2 * time.Second
	// unfitPause is that time while the pod is unfit.
	unfitPause = time.Second
	// probeTimeout is how long a database that worked may take to answer.
	probeTimeout = 2 * time.Second
	// reconnectTimeout bounds a probe after a failure. It lets several silent hosts of a URL time out.
	reconnectTimeout = 30 * time.Second
)

// prober is a queue that can be checked without fencing its writer.
type prober interface {
	Probe(context.Context) (workpull.QueueEpoch, error)
}

// fitness tracks whether this pod can use the database. A pod that cannot use it is not ready, and does not write the
// Lease. The active pod and its standbys make the same check, so an outage that affects them all causes no takeover.
type fitness struct {
	logger *slog.Logger

	mu      sync.Mutex
	failure error               // nil while the pod is fit
	epoch   workpull.QueueEpoch // the queue's epoch at the last successful probe
	worked  bool                // an operation of the queue has succeeded since the last probe began
}

// errUnprobed is the failure before the first probe has ended.
var errUnprobed = errors.New("connecting to the database")

func newFitness(logger *slog.Logger) *fitness { return &fitness{logger: logger, failure: errUnprobed} }

// keepProbing probes a queue until ctx ends.
func (f *fitness) keepProbing(ctx context.Context, queue prober) {
	for {
		wait := probePause
		if f.err() != nil {
			wait = unfitPause
		}
		if sleep.For(ctx, wait) != nil {
			return
		}
		f.probe(ctx, queue)
	}
}

func (f *fitness) probe(ctx context.Context, queue prober) {
	f.mu.Lock()
	limit := probeTimeout
	if f.failure != nil {
		limit = reconnectTimeout
	}
	f.worked = false
	f.mu.Unlock()
	probing, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	epoch, err := queue.Probe(probing)

	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case err == nil:
		f.epoch = epoch
		f.set(nil)
	case ctx.Err() == nil && !errors.Is(err, postgres.ErrBusy) && (!f.worked || refusedByServer(err)):
		f.set(err)
	}
}

// refusedByServer reports whether the database itself has sent the error. Other operations may succeed despite such an
// error, so their success does not make the pod fit.
func refusedByServer(err error) bool {
	var answer interface{ SQLState() string }
	return errors.As(err, &answer)
}

// note records the result of a queue operation. A pod whose queue works is fit, even if its probe is slow.
func (f *fitness) note(err error) {
	if err != nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.worked = true; f.failure != nil && !refusedByServer(f.failure) {
		f.set(nil)
	}
}

// set records the failure, and logs each change between fit and unfit. The caller holds mu.
func (f *fitness) set(failure error) {
	first := errors.Is(f.failure, errUnprobed)
	switch {
	case failure != nil && (f.failure == nil || first):
		f.logger.Warn("this pod cannot use the database; it leaves the Lease to a pod that can", "error", failure)
	case failure == nil && f.failure != nil && !first:
		f.logger.Info("this pod can use the database again")
	}
	f.failure = failure
}

// err returns why this pod cannot use the database, or nil. A pod without standbys has a nil fitness, for which the
// result is nil.
func (f *fitness) err() error {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.failure == nil || errors.Is(f.failure, errUnprobed) {
		return f.failure
	}
	return fmt.Errorf("%s: %w", podenv.QueueUnavailable, f.failure)
}

// queueEpoch returns the epoch that the last good probe saw.
func (f *fitness) queueEpoch() workpull.QueueEpoch {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.epoch
}
