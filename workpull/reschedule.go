package workpull

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// ErrNotRescheduled means that there is no scheduled job with that MessageID, or that its deadline is not after the new time.
var ErrNotRescheduled = errors.New("the job is not scheduled, or its deadline is not after the new time")

// Reschedule gives a scheduled job another run-at time. A time in the past means now. A job that has this
// time already is left as it is, in any state, so a call can be repeated. The error is a *MessageError for the
// zero time or one beyond job.MaxAhead, and ErrNotRescheduled if the job cannot be moved.
//
// With a CompleteWorkQueue, Reschedule returns when the queue has stored the change. When ctx ends first,
// the change may still be made.
func Reschedule(ctx context.Context, producer *actor.PID, messageID string, runAt time.Time) error {
	if runAt.IsZero() || time.Until(runAt) > job.MaxAhead {
		return &MessageError{Message: "Reschedule", Field: "runAt", Reason: fmt.Sprintf("is %v, wanted a time at most 366 days ahead", runAt)}
	}
	var moved bool // not to be read after an error: the order may still be under way
	var session uint64
	err := orderUntil(ctx, producer, func(p *core.Producer, now time.Duration) (over bool) {
		if loading(producer, p) {
			return false
		}
		if session != p.Session() { // a controller that reloads its queue forgets what was not stored
			session, moved = p.Session(), p.Reschedule(now, messageID, runAt)
		}
		return !moved || p.Kept(messageID)
	})
	if err == nil && !moved {
		err = ErrNotRescheduled
	}
	if err != nil {
		return fmt.Errorf("reschedule %s: %w", messageID, err)
	}
	return nil
}
