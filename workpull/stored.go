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
