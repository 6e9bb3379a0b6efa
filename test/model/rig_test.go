package model

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/log"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// The settings of the producer and its workers.
const (
	slots       = 4
	maxAttempts = 2
	backoff     = 2 * time.Hour
	// The ticks are rare, so that days pass quickly. The producer's are rare only then.
	rareTick, frequentTick = 30 * time.Minute, 250 * time.Millisecond
	// settling is enough for all that follows from a step.
	settling = time.Second
)

// violation is the value of the panic that ends a history.
type violation string

func violated(format string, args ...any) { panic(violation(fmt.Sprintf(format, args...))) }

func check(err error) {
	if err != nil {
		violated("unexpected error: %v", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// rig is a real producer with real workers in virtual time. Their handlers run until the test ends them.
type rig struct {
	ctx      context.Context
	queue    queue
	options  []workpull.ProducerOption
	system   actor.ActorSystem
	producer *actor.PID
	history  *workpull.History
	paused   bool
	ticked   time.Time // a time at which the workers ticked

	mu      sync.Mutex
	running map[string]attempt
	started []string                               // since the last call of takeStarted
	handler func(*workpull.Delivery) proto.Message // answers at once, unless it is nil or returns nil
	offers  []offer
	stored  int
}

type attempt struct {
	*workpull.Delivery
	worker, controller *actor.PID
}

type offer struct {
	id      string
	options job.Options
}

// withRig runs a function in virtual time, and returns its violation or "".
func withRig(t *testing.T, newQueue newQueue, f func(*rig), options ...workpull.ProducerOption) (found violation) {
	t.Helper()
	q, remove := newQueue()
	defer remove()
	defer emptyPools()
	synctest.Test(t, func(t *testing.T) {
		r := &rig{ctx: t.Context(), queue: q, options: options, history: workpull.NewHistory(10_000, time.Hour)}
		defer func() {
			p := recover()
			r.stop()
			var ok bool
			if found, ok = p.(violation); p != nil && !ok {
				panic(p)
			}
		}()
		r.start()
		f(r)
	})
	return found
}

func (r *rig) start() {
	r.system = must(actor.NewActorSystem("model", actor.WithLogger(log.DiscardLogger)))
	check(r.system.Start(r.ctx))
	r.running = map[string]attempt{}
	r.startProducer()
	for n := range slots {
		must(workpull.Spawn(r.ctx, r.system, fmt.Sprint("worker-", n), behavior(r.work), workpull.AsReliableWorkPullingWorker("producer",
			workpull.WithReliableFlowControlWindow(1), workpull.WithReliableResendInterval(rareTick))))
	}
	synctest.Wait()
	r.ticked = time.Now()
}

// startProducer gives it the options of the stock producer.
func (r *rig) startProducer() {
	options := []workpull.ProducerOption{
		workpull.WithReliableStoreAhead(1_000_000),
		workpull.WithReliableRetryPolicy(maxAttempts, backoff), workpull.WithReliableRetryInterval(frequentTick),
		workpull.WithReliableLease(100 * rareTick), workpull.WithReliableResults(time.Hour, job.MaxResultBytes),
		workpull.WithReliableLanes(r.lanes(), func(string) string { return "pool" }, func(o job.Options, _ []byte) job.Options { return o }),
	}
	if r.queue == nil {
		options = append(options, workpull.WithReliableHistory(r.history))
	} else {
		options = append(options, workpull.WithReliableRecords(workpull.RecordLimits{Age: 7 * day}), workpull.WithReliableDurableWorkQueue(r.queue), workpull.WithReliableOneCommit(),
			workpull.WithReliableStoredDigests(), workpull.WithReliablePagedFailures(), workpull.WithReliableAdoption(settling/2))
	}
	r.producer = must(workpull.Spawn(r.ctx, r.system, "producer", r.dispatcher(), workpull.AsReliableWorkPullingProducer(append(options, r.options...)...)))
}

func (r *rig) stop() {
	_ = r.producer.Shutdown(r.ctx) // first, so that it does not hear of its workers' end
	_ = workpull.Stop(r.ctx, r.system)
	synctest.Wait()
}

// restartProducer leaves the handlers running. The workers find the new producer at their next tick.
func (r *rig) restartProducer() {
	check(r.producer.Shutdown(r.ctx))
	synctest.Wait()
	r.startProducer()
}

func (r *rig) nextTick() time.Time {
	return r.ticked.Add(time.Since(r.ticked).Truncate(rareTick) + rareTick)
}

func (r *rig) lanes() *lanes.Table {
	return must(lanes.New(lanes.Config{Lanes: []lanes.Lane{{Name: job.DefaultLane, Paused: r.paused}}}))
}

func (r *rig) tune(tick time.Duration) {
	check(workpull.Tune(r.ctx, r.producer, workpull.Tuning{
		RetryInterval: tick, StoreAhead: 1_000_000, MaxAttempts: maxAttempts, Backoff: backoff, MaxBackoff: backoff, Lanes: r.lanes(),
	}))
}

func (r *rig) sleep(d time.Duration) {
	if d > 2*settling {
		r.tune(rareTick)
		<-time.After(d - settling)
		r.tune(frequentTick)
		d = settling
	}
	<-time.After(d)
	synctest.Wait()
}

// behavior is an actor.
type behavior func(*actor.ReceiveContext)

func (behavior) PreStart(*actor.Context) error       { return nil }
func (behavior) PostStop(*actor.Context) error       { return nil }
func (b behavior) Receive(ctx *actor.ReceiveContext) { b(ctx) }

func (r *rig) dispatcher() behavior {
	var controller *actor.PID
	var requests []*workpull.RequestNext
	var lastToken uint64
	return func(ctx *actor.ReceiveContext) {
		r.mu.Lock()
		defer r.mu.Unlock()
		switch m := ctx.Message().(type) {
		case *workpull.RequestNext:
			if m.Token() > lastToken {
				controller, requests, lastToken = ctx.Sender(), append(requests, m), m.Token()
			}
		case *workpull.Stored:
			r.stored++
			ctx.Tell(controller, must(workpull.NewStoredAck(m)))
		}
		for ; len(requests) > 0 && len(r.offers) > 0; requests, r.offers = requests[1:], r.offers[1:] {
			ctx.Tell(controller, must(must(workpull.NewProduced(requests[0], r.offers[0].id, &emptypb.Empty{})).WithOptions(r.offers[0].options)))
		}
	}
}

// submit returns when the producer has stored the jobs.
func (r *rig) submit(offers ...offer) {
	r.mu.Lock()
	r.offers, r.stored = offers, 0
	r.mu.Unlock()
	check(actor.Tell(r.ctx, r.producer, &emptypb.Empty{}))
	for range 1000 {
		if synctest.Wait(); r.stored >= len(offers) {
			return
		}
		<-time.After(time.Millisecond)
	}
	violated("the producer has stored %d of %d jobs", r.stored, len(offers))
}

func (r *rig) work(ctx *actor.ReceiveContext) {
	d, ok := ctx.Message().(*workpull.Delivery)
	if !ok {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.handler != nil {
		if answer := r.handler(d); answer != nil {
			ctx.Tell(ctx.Sender(), answer)
			return
		}
	}
	r.running[d.MessageID()], r.started = attempt{d, ctx.Self(), ctx.Sender()}, append(r.started, d.MessageID())
}

func (r *rig) takeStarted() (ids []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	ids, r.started = r.started, nil
	return ids
}

// end ends the handler of a running job.
func (r *rig) end(id string, answer func(*workpull.Delivery) proto.Message) {
	r.mu.Lock()
	a := r.running[id]
	delete(r.running, id)
	r.mu.Unlock()
	check(a.worker.Tell(r.ctx, a.controller, answer(a.Delivery)))
}

func confirm(result string) func(*workpull.Delivery) proto.Message {
	return func(d *workpull.Delivery) proto.Message {
		return must(workpull.NewConfirmed(d)).WithResult(job.Result{Body: []byte(result)})
	}
}

func die(d *workpull.Delivery) proto.Message { return must(workpull.NewDead(d, "it gives up")) }

// cancelTag does what POST /v1/cancel does with a tag alone.
func (r *rig) cancelTag(tag string) {
	selected := must(workpull.Select(r.ctx, r.producer, job.Filter{Tag: tag, Limit: job.MaxLimit}))
	must(workpull.CancelAll(r.ctx, r.producer, selected.Jobs))
	check(workpull.CloseSet(r.ctx, r.producer, tag))
}

// outcomes returns what a join reads, in pages of a size.
func (r *rig) outcomes(tag, join string, limit int) (all []job.Outcome, gone bool) {
	for filter := (job.Filter{Tag: tag, Join: join, Limit: limit}); ; {
		page, err := workpull.Outcomes(r.ctx, r.producer, filter)
		if errors.Is(err, workpull.ErrOutcomesGone) {
			return nil, true
		}
		check(err)
		if all, filter.After = slices.Concat(all, page.Outcomes), page.Next; page.Next == "" {
			return all, false
		}
	}
}
