package workpull

import (
	"context"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/workpull/internal/core"
)

// AwaitStored returns when the queue of a producer endpoint has stored every change of a job that
// was made before the call, or when the controller has reloaded the queue and so has undone the
// others. Call it after a Redrive, Drop or Cancel whose context ended.
func AwaitStored(ctx context.Context, producer *actor.PID) error {
	var session uint64
	var unsaved []string
	err := orderUntil(ctx, producer, func(p *core.Producer, _ time.Duration) (over bool) {
		if loading(producer, p) {
			return false
		}
		if session != p.Session() {
			session, unsaved = p.Session(), p.Unsaved()
		}
		for len(unsaved) > 0 && p.Kept(unsaved[0]) {
			unsaved = unsaved[1:]
		}
		return len(unsaved) == 0
	})
	if err != nil {
		return fmt.Errorf("wait for the queue: %w", err)
	}
	return nil
}

// Reload makes the controller of a producer endpoint discard its jobs and load its queue again, as it does after a
// failed write. Call it when the queue may no longer have what the controller remembers. It has no effect if the
// controller has left that epoch, and does not wait for the load. A CompleteWorkQueue that another writer has
// loaded ends the controller.
func Reload(ctx context.Context, producer *actor.PID, epoch QueueEpoch) error {
	if err := order(ctx, producer, func(p *core.Producer, now time.Duration) { p.Reload(now, epoch.Value(), randomID()) }); err != nil {
		return fmt.Errorf("reload the queue: %w", err)
	}
	return nil
}
