package workpull

import (
	"context"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"

	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/outbox"
	"github.com/workpull/operator/workpull/internal/wire"
)

// LookupsUnderWay returns how many look-ups a system has begun and not ended.
func LookupsUnderWay(system actor.ActorSystem) int {
	n, _ := runningNode(system)
	return len(n.lookups)
}

// SendUntilFailure sends a message through an outbox, and returns when the outbox reports a failure.
func SendUntilFailure(from *actor.PID, to *address.Address) error {
	n, _ := runningNode(from.ActorSystem())
	failed := make(chan []uint64, 1)
	o := n.outbox(from, producerRole, to, outbox.Config{Failed: func(bindings []uint64) { failed <- bindings }})
	defer o.Close()
	o.Message(1, &wire.Lookup{})
	return fmt.Errorf("bindings %v failed", <-failed)
}

// OnlyIPv4 returns the addresses of a name that are asked for a producer.
var OnlyIPv4 = onlyIPv4

// QueueSettled tells whether a producer's controller has told its queue all that
// there is to tell.
func QueueSettled(ctx context.Context, producer *actor.PID) (settled bool, err error) {
	err = order(ctx, producer, func(p *core.Producer, _ time.Duration) { settled = p.QueueSettled() })
	return settled, err
}

// AcceptFinished has a queueClient accept jobs that were done before they were
// submitted, in one commit.
func AcceptFinished(ctx context.Context, queue DurableWorkQueue, epoch QueueEpoch, ids ...string) error {
	c := queueClient{spec: &spec{}}
	if err := c.keepIn(queue); err != nil {
		return err
	}
	_, err := c.commit(ctx, &core.QueueOperation{Epoch: epoch.value, Accepts: ids, Finished: ids})
	return err
}

// MaxPatterns bounds the groups of CountReasons.
const MaxPatterns = maxPatterns

// KeepNoPayloads makes a producer's controller free each payload after its dispatch.
func KeepNoPayloads(ctx context.Context, producer *actor.PID) error {
	return order(ctx, producer, func(p *core.Producer, _ time.Duration) { p.Budget.Payloads = 0 })
}
