// Package endpoint connects the control service in a producer's pod to the
// controller of a work-pulling producer endpoint.
//
// This package is the operator's own, and is not meant for other programs.
package endpoint

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/workpull"
)

// Current has the methods of control.Source that ask the controller. A process's producer endpoint comes and goes, and
// while there is none, Current answers with the reason. So the control service can be served for as long as the
// process lives, and a refused connection means that there is no service.
type Current struct {
	pods   func() map[string]string
	absent func() string

	mu       sync.Mutex
	producer *actor.PID
	changes  chan<- struct{}
	unlisten func()
}

// NewCurrent returns a Current without an endpoint. Pods maps the worker processes that are connected, by what their
// workers' identities begin with, to the names of their pods. Absent says why there is no endpoint.
func NewCurrent(pods func() map[string]string, absent func() string) *Current {
	return &Current{pods: pods, absent: absent}
}

// Set says which producer endpoint runs now; nil for none.
func (c *Current) Set(producer *actor.PID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.producer = producer
	c.listen()
	select {
	case c.changes <- struct{}{}:
	default:
	}
}

// listen subscribes to the changes of the present endpoint only.
func (c *Current) listen() {
	if c.unlisten != nil {
		c.unlisten()
		c.unlisten = nil
	}
	if c.producer != nil && c.changes != nil {
		c.unlisten, _ = workpull.Notify(c.producer, c.changes) // fails only for an actor that is no producer endpoint
	}
}

// Notify implements control.Source. There is one listener at a time, the server.
func (c *Current) Notify(changes chan<- struct{}) (stop func()) {
	set := func(to chan<- struct{}) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.changes = to
		c.listen()
	}
	set(changes)
	return func() { set(nil) }
}

// ask puts a question to the endpoint that runs now.
func ask[A any](c *Current, question func(*actor.PID) (A, error)) (answer A, err error) {
	c.mu.Lock()
	producer := c.producer
	c.mu.Unlock()
	if producer == nil {
		return answer, fmt.Errorf("this producer is not dispatching jobs: %s", c.absent())
	}
	return question(producer)
}

// order is ask where there is no answer.
func order(c *Current, do func(*actor.PID) error) error {
	_, err := ask(c, func(p *actor.PID) (struct{}, error) { return struct{}{}, do(p) })
	return err
}

// Inspect implements control.Source.
func (c *Current) Inspect(ctx context.Context) (*control.Snapshot, error) {
	s, err := ask(c, func(p *actor.PID) (report.Producer, error) { return workpull.Inspect(ctx, p) })
	if err != nil {
		return nil, err
	}
	pods := c.pods()
	for i := range s.Workers {
		s.Workers[i].Pod = pods[process(s.Workers[i].Identity)]
	}
	return &control.Snapshot{Producer: s}, nil
}

// process is what the identities of a process begin with: all but the number of
// the endpoint.
func process(identity string) string {
	if slash := strings.LastIndexByte(identity, '/'); slash >= 0 {
		return identity[:slash]
	}
	return identity
}

// Count implements control.Source.
func (c *Current) Count(ctx context.Context) (report.Totals, error) {
	return ask(c, func(p *actor.PID) (report.Totals, error) { return workpull.Count(ctx, p) })
}

// RetirePods implements control.Source.
func (c *Current) RetirePods(ctx context.Context, uids []string) ([]control.PodRetirement, error) {
	return ask(c, func(p *actor.PID) ([]control.PodRetirement, error) {
		retired, err := workpull.RetirePods(ctx, p, uids...)
		out := make([]control.PodRetirement, len(retired))
		for i, r := range retired {
			out[i] = control.PodRetirement{PodUID: uids[i], Workers: r.Workers, Held: r.Held, Session: r.Session}
		}
		return out, err
	})
}

// ReleasePods implements control.Source.
func (c *Current) ReleasePods(ctx context.Context, uids []string) error {
	return order(c, func(p *actor.PID) error { return workpull.ReleasePods(ctx, p, uids...) })
}

// Gone implements control.Source.
func (c *Current) Gone(ctx context.Context, podUID string) (int, error) {
	return ask(c, func(p *actor.PID) (int, error) { return workpull.PodEnded(ctx, p, podUID) })
}

// SetUnready implements control.Source.
func (c *Current) SetUnready(ctx context.Context, uids []string) error {
	return order(c, func(p *actor.PID) error { return workpull.SetUnready(ctx, p, uids...) })
}

// ExplainCrash implements control.Source.
func (c *Current) ExplainCrash(ctx context.Context, podUID string, at time.Time, cause string) ([]string, error) {
	return ask(c, func(p *actor.PID) ([]string, error) { return workpull.ExplainCrash(ctx, p, podUID, at, cause) })
}

// Compare implements control.Source.
func (c *Current) Compare(ctx context.Context, sets []canary.Set) (control.Comparison, error) {
	return ask(c, func(p *actor.PID) (control.Comparison, error) {
		session, tallies, err := workpull.CompareCanaries(ctx, p, sets)
		return control.Comparison{Session: session, Tallies: tallies}, err
	})
}

// RetryFailed implements control.Source.
func (c *Current) RetryFailed(ctx context.Context) error {
	return order(c, func(p *actor.PID) error { return workpull.RetryFailed(ctx, p) })
}
