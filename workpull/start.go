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

// ErrNotHeld means that a run has lost its job, or that the job is canceled or has ended.
var ErrNotHeld = errors.New("the run does not hold its job")

// StartRequest names a run that is about to begin work which must not begin twice.
type StartRequest struct {
	// MessageID, Epoch and Token are those of its Delivery.
	MessageID    string
	Epoch, Token uint64
	// Unless is a unique key, or "". While an unfinished job has it, the run gets no mark.
	Unless string
}

// Start marks a job as started, unless an earlier run has done so or has saved a checkpoint. The mark is the job's
// checkpoint. A run can repeat the call. The error is ErrNotHeld if the run must not begin at all.
//
// With a CompleteWorkQueue, Start returns when the queue has stored the mark, so at most one run is the first. When ctx
// ends before that, the mark may still be stored.
func Start(ctx context.Context, producer *actor.PID, r StartRequest) (job.Start, error) {
	var start core.Start // not to be read after an error: the order may still be under way
	var forbidden bool
	err := orderUntil(ctx, producer, func(p *core.Producer, now time.Duration) (over bool) {
		if loading(producer, p) || p.HeldBack(now, r.MessageID) {
			return false
		}
		if start != core.StartFirst && r.Unless != "" && p.HoldsKey(r.Unless) {
			forbidden = true
			return true
		}
		start = p.MarkStart(now, r.MessageID, core.RunID{Epoch: r.Epoch, Token: r.Token}) // again in each turn, because a reload forgets what was not stored
		return start != core.StartFirst || p.Kept(r.MessageID)
	})
	switch {
	case err != nil:
	case forbidden:
		return job.StartForbidden, nil
	case start == core.StartFirst:
		return job.StartFirst, nil
	case start == core.StartAgain:
		return job.StartAgain, nil
	default:
		err = ErrNotHeld
	}
	return "", fmt.Errorf("start %s: %w", r.MessageID, err)
}
