package worker

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/workpull/operator/runtime/internal/attempt"
)

// ErrMoved is the error of [Save] when the job goes on at another worker. The handler must then return. Whatever it
// returns, the job is not confirmed and uses no attempt.
var ErrMoved = attempt.ErrMoved

// Save stores the position of the job of a handler's context, as JSON of up to 4 KiB. A later run of the job finds it in
// [Job.Checkpoint]. Call it after each step whose work is durable, and return its error.
//
// The error is [ErrMoved] if the worker's pod should leave. Save only replaces a value in memory, which reaches the queue
// after about a second. It has no effect after the handler has returned, or with another context.
func Save(ctx context.Context, value any) error {
	text, isRaw := value.(json.RawMessage)
	if !isRaw {
		var err error
		if text, err = json.Marshal(value); err != nil {
			return fmt.Errorf("encode the checkpoint: %w", err)
		}
	}
	if c, ok := attempt.Of(ctx); ok {
		return c.Save(text)
	}
	return nil
}

// Save implements [attempt.Reporter].
func (r *progressReporter) Save(value []byte) (move bool, _ error) { return r.delivery.Save(value) }
