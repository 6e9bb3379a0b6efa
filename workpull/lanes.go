package workpull

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// LaneSnapshot is one lane in a Snapshot. [report.Lane] describes its fields.
type LaneSnapshot = report.Lane

// WithReliableLanes is for the stock producer, whose jobs wait in lanes and whose workers belong to pools.
//
// The function poolOf returns the pool of a worker's identity, or "" while that is not known. The function classify
// completes the options of a job that was stored without its kind, from the encoded payload. Both are called in the
// controller's turn.
func WithReliableLanes(table *lanes.Table, poolOf func(identity string) string, classify func(o job.Options, payload []byte) job.Options) ProducerOption {
	return func(s *spec) error {
		s.producer.Lanes, s.poolOf = table, poolOf
		s.classify = func(o job.Options, payload core.Payload) job.Options { return classify(o, payload.Value) }
		return nil
	}
}

// WithReliableLaneWatch is for the stock producer. The controller calls changed in its turn, with each table that it
// follows. That table also has what the queue remembers of earlier lanes.
func WithReliableLaneWatch(changed func(*lanes.Table)) ProducerOption {
	return func(s *spec) error {
		s.lanesChanged = changed
		return nil
	}
}

// ErrUnknownLane means that the endpoint has no lane with that name.
var ErrUnknownLane = errors.New("there is no such lane")

// HoldLane pauses a lane beside the table of WithReliableLanes, or ends that pause. It returns when the queue has stored
// the change. When ctx ends first, the change may still be made.
func HoldLane(ctx context.Context, producer *actor.PID, name string, held bool) error {
	var known bool // not to be read after an error: the order may still be under way
	var session uint64
	err := orderUntil(ctx, producer, func(p *core.Producer, now time.Duration) (over bool) {
		if loading(producer, p) {
			return false
		}
		if session != p.Session() { // a controller that reloads its queue forgets what was not stored
			session, known = p.Session(), p.HoldLane(now, name, held)
		}
		return !known || p.LanesStored()
	})
	if err == nil && !known {
		err = ErrUnknownLane
	}
	if err != nil {
		return fmt.Errorf("change the pause of the lane %s: %w", name, err)
	}
	return nil
}

// withPool returns a registration with the pool of its worker.
func (s *spec) withPool(r core.Registration) core.Registration {
	if s.poolOf != nil {
		r.Pool = s.poolOf(r.Identity)
	}
	return r
}
