package agent

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/worker"
)

// closedPortTimeout is how long the port of a handler that was available may stay closed before the agent exits.
const closedPortTimeout = time.Minute

// watchdog ends an agent whose handler has closed its port and does not open it again. A restart may cure that within a
// minute. The operator replaces an unready pod only after its startup deadline, and one at a time.
type watchdog struct {
	clock   clock.PassiveClock
	exit    func(cause error)
	running atomic.Int32 // jobs; a handler may close its port while it works

	// The worker calls its ready check from one goroutine at a time.
	wasOpen bool
	since   time.Time // since when the port is closed and no job runs, or zero
}

// count returns a handler that counts the running jobs.
func (w *watchdog) count(handler worker.Handler) worker.Handler {
	return func(ctx context.Context, job *worker.Job) error {
		w.running.Add(1)
		defer w.running.Add(-1)
		return handler(ctx, job)
	}
}

// watch returns a ready check that calls exit when check has failed for too long.
func (w *watchdog) watch(check func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		err := check(ctx)
		w.wasOpen = w.wasOpen || err == nil
		switch {
		case err == nil, !w.wasOpen, w.running.Load() > 0:
			w.since = time.Time{}
		case w.since.IsZero():
			w.since = w.clock.Now()
		case w.clock.Since(w.since) >= closedPortTimeout:
			w.exit(fmt.Errorf("exiting after %s without a handler: %w", closedPortTimeout, err))
		}
		return err
	}
}
