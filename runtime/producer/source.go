package producer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/workpull"
)

const (
	// inspectAge is how old an answer of the controller may be: many clients
	// may ask, and each answer costs time in proportion to the workers.
	inspectAge = 50 * time.Millisecond
	// inspectTimeout bounds one question.
	inspectTimeout = time.Second
	// departedKept is the least number of ended worker processes whose pods' names are remembered.
	departedKept = 5000
)

// errStarting is the answer before there is an endpoint.
var errStarting = errors.New("the dispatcher is starting")

// source is the endpoint that runs in this process.
type source struct {
	timeout time.Duration // inspectTimeout, unless a test sets it

	mu    sync.Mutex
	pid   *actor.PID
	queue durable // nil in memory
	links *node.LinkServer
	// departed maps ended worker processes to the names of their pods. When it is full, it replaces earlier.
	departed, earlier map[string]string

	asking chan struct{} // holds a token over one question, so that others wait for its answer
	last   workpull.Snapshot
	asked  time.Time
	stale  atomic.Bool
}

var _ endpoint = (*source)(nil)

func newSource() *source {
	return &source{timeout: inspectTimeout, asking: make(chan struct{}, 1)}
}

// connect says which endpoint runs now, and which queue it has.
func (s *source) connect(pid *actor.PID, queue durable) {
	s.mu.Lock()
	s.pid, s.queue = pid, queue
	s.mu.Unlock()
	s.expire()
}

// expire makes the next inspect ask the controller.
func (s *source) expire() { s.stale.Store(true) }

// link says where workers hold their connections.
func (s *source) link(links *node.LinkServer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.links = links
}

func (s *source) parts() (*actor.PID, durable, *node.LinkServer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pid, s.queue, s.links
}

func (s *source) wake(ctx context.Context) error {
	pid, _, _ := s.parts()
	if pid == nil {
		return errStarting
	}
	return actor.Tell(context.WithoutCancel(ctx), pid, &jobpb.Wake{})
}

func (s *source) inspect(ctx context.Context) (workpull.Snapshot, error) {
	pid, _, _ := s.parts()
	if pid == nil {
		return workpull.Snapshot{}, errStarting
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout) // the wait for others included
	defer cancel()
	select {
	case s.asking <- struct{}{}:
		defer func() { <-s.asking }()
	case <-ctx.Done():
		return workpull.Snapshot{}, fmt.Errorf("wait for an earlier status query to finish: %w", ctx.Err())
	}
	if s.stale.Swap(false) {
		s.asked = time.Time{}
	}
	if !s.asked.IsZero() && time.Since(s.asked) < inspectAge {
		return s.last, nil
	}
	snapshot, err := workpull.Inspect(ctx, pid)
	if err != nil {
		return workpull.Snapshot{}, err
	}
	s.last, s.asked = snapshot, time.Now()
	return snapshot, nil
}

// call calls a function of package workpull for the endpoint that runs now.
func call[A, R any](ctx context.Context, s *source, f func(context.Context, *actor.PID, A) (R, error), argument A) (none R, _ error) {
	pid, _, _ := s.parts()
	if pid == nil {
		return none, errStarting
	}
	return f(ctx, pid, argument)
}

func (s *source) lookup(ctx context.Context, id string) (job.Info, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	return call(ctx, s, workpull.Lookup, id)
}

func (s *source) result(ctx context.Context, id string) (job.Result, error) {
	return call(ctx, s, workpull.Result, id)
}

func (s *source) payload(ctx context.Context, id string) (*jobpb.Job, error) {
	encoded, err := call(ctx, s, workpull.Payload, id)
	if err != nil {
		return nil, err
	}
	payload := new(jobpb.Job)
	return payload, proto.Unmarshal(encoded.Value(), payload)
}

func (s *source) list(ctx context.Context, filter job.Filter) (job.Page, error) {
	defer s.expire() // the next status must count each canceled job that the list lacks
	return call(ctx, s, workpull.List, filter)
}

func (s *source) reasons(ctx context.Context, filter job.Filter) (job.Reasons, error) {
	return call(ctx, s, workpull.CountReasons, filter)
}

func (s *source) awaitStored(ctx context.Context) error {
	pid, _, _ := s.parts()
	if pid == nil {
		return errStarting
	}
	return workpull.AwaitStored(ctx, pid)
}

func (s *source) redrive(ctx context.Context, id string) error {
	return s.change(ctx, workpull.Redrive, id)
}

func (s *source) drop(ctx context.Context, id string) error { return s.change(ctx, workpull.Drop, id) }

func (s *source) cancel(ctx context.Context, id string) (running bool, err error) {
	defer s.expire()
	return call(ctx, s, workpull.Cancel, id)
}

// change changes a job, so that the next status shows it.
func (s *source) change(ctx context.Context, do func(context.Context, *actor.PID, string) error, id string) error {
	pid, _, _ := s.parts()
	if pid == nil {
		return errStarting
	}
	defer s.expire()
	return do(ctx, pid, id)
}

func (s *source) pods() map[string]string {
	if _, _, links := s.parts(); links != nil {
		return links.Pods()
	}
	return nil
}

func (s *source) fromWorker(address, pod string) bool {
	_, _, links := s.parts()
	return links != nil && links.FromWorker(address, pod)
}

// noteDeparture remembers the pod of a process whose link has ended. Jobs that it failed still name it.
func (s *source) noteDeparture(worker node.Hello) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.departed == nil || len(s.departed) == departedKept {
		s.earlier, s.departed = s.departed, map[string]string{}
	}
	s.departed[worker.Process] = worker.Pod
}

func (s *source) podNames() func(identity string) string {
	linked := sync.OnceValue(s.pods) // it copies a map
	return func(identity string) string {
		if identity == "" {
			return ""
		}
		pod := podOf(identity, linked())
		s.mu.Lock()
		defer s.mu.Unlock()
		return cmp.Or(pod, podOf(identity, s.departed), podOf(identity, s.earlier))
	}
}
