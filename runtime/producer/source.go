package producer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/proto"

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
	ledger  *ledger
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
}

var _ endpoint = (*source)(nil)

func newSource(ledger *ledger) *source {
	return &source{ledger: ledger, timeout: inspectTimeout, asking: make(chan struct{}, 1)}
}

// connect says which endpoint runs now, and which queue it has.
func (s *source) connect(pid *actor.PID, queue durable) {
	s.mu.Lock()
	s.pid, s.queue = pid, queue
	s.mu.Unlock()
	s.expire()
}

// expire makes the next inspect ask the controller.
func (s *source) expire() {
	s.asking <- struct{}{}
	defer func() { <-s.asking }()
	s.asked = time.Time{}
}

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
	if !s.asked.IsZero() && time.Since(s.asked) < inspectAge {
		return s.last, nil
	}
	snapshot, err := workpull.Inspect(ctx, pid)
	if err != nil {
		return workpull.Snapshot{}, err
	}
	s.last, s.asked = snapshot, time.Now()
	s.ledger.observe(snapshot)
	return snapshot, nil
}

func (s *source) explain(ctx context.Context, id string) (workpull.JobState, error) {
	pid, _, _ := s.parts()
	if pid == nil {
		return workpull.JobState{}, errStarting
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	return workpull.Explain(ctx, pid, id)
}

func (s *source) redrive(ctx context.Context, id string) error {
	pid, _, _ := s.parts()
	if pid == nil {
		return errStarting
	}
	return workpull.Redrive(ctx, pid, id)
}

func (s *source) drop(ctx context.Context, id string) error {
	pid, _, _ := s.parts()
	if pid == nil {
		return errStarting
	}
	if err := workpull.Drop(ctx, pid, id); err != nil {
		return err
	}
	s.ledger.giveUp(id)
	return nil
}

func (s *source) cancel(ctx context.Context, id string) (running bool, err error) {
	pid, _, _ := s.parts()
	if pid == nil {
		return false, errStarting
	}
	if running, err = workpull.Cancel(ctx, pid, id); err == nil && !running {
		s.ledger.cancel(id) // the notice may come after the client's next request
		s.expire()
	}
	return running, err
}

func (s *source) completed(ctx context.Context, id string) (workpull.CompletedMessage, bool, error) {
	_, queue, _ := s.parts()
	if queue == nil {
		return workpull.CompletedMessage{}, false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	return queue.Completed(ctx, id)
}

func (s *source) body(ctx context.Context, id string) ([]byte, error) {
	_, queue, _ := s.parts()
	if queue == nil {
		return nil, errors.New("no durable queue is open")
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	held, err := s.inspect(ctx)
	if err != nil {
		return nil, err
	}
	epoch, err := workpull.NewQueueEpoch(held.Epoch)
	if err != nil {
		return nil, err
	}
	payloads, err := queue.Payloads(ctx, epoch, []string{id})
	if err != nil {
		return nil, err
	}
	var job jobpb.Job
	err = proto.Unmarshal(payloads[0].Value(), &job)
	return job.GetBody(), err
}

func (s *source) pods() map[string]string {
	if _, _, links := s.parts(); links != nil {
		return links.Pods()
	}
	return nil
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

func (s *source) podOf(identity string) string {
	if pod := podOf(identity, s.pods()); pod != "" {
		return pod
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return cmp.Or(podOf(identity, s.departed), podOf(identity, s.earlier))
}
