package agent

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/workpull"
)

const (
	// heartbeatTimeout is how long an attempt lasts without a heartbeat or an answer.
	heartbeatTimeout = time.Minute
	// absenceTimeout is how long a slot may be free without a request for a job. After it the handler is absent.
	absenceTimeout = 10 * time.Second
	// shutdownTimeout is how long the agent waits at its exit for responses that are being written.
	shutdownTimeout = time.Second
)

var (
	errNoHeartbeat = worker.Unanswered(errors.New("the handler sent no heartbeat and no answer for a minute, or for the time that it asked for; before a longer step, post heartbeat?extend=1h"))
	errStopped     = fmt.Errorf("the handler stopped after a heartbeat got 410: %w", context.Canceled)
	errKilled      = errors.New("the handler was hung, and was killed")
	errAskedAgain  = worker.Unanswered(errors.New("the handler asked for the next job without answering this one: it has restarted, or it runs more loops than the concurrency of 1"))
)

// runPull serves a pull handler on a port of 127.0.0.1.
func runPull(ctx context.Context, port int, kills *killRequests, environment map[string]string, options []worker.Option) error {
	var s worker.Settings
	if err := node.Parse(&s, environment); err != nil {
		return node.WithoutFlag(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(port))
	if err != nil {
		return fmt.Errorf("listen for the handler (%s): %w", podenv.PullPort, err)
	}
	x := newExchange(s.Concurrency, "http://"+listener.Addr().String())
	kills.done = x.endCanceled
	serving, endWaits := context.WithCancel(context.WithoutCancel(ctx))
	server := &http.Server{
		Handler: pullAPI{x}, BaseContext: func(net.Listener) context.Context { return serving },
		// There is no idle time-out, because a client may not repeat an answer that meets a closing connection.
		ReadHeaderTimeout: heartbeatTimeout, WriteTimeout: maxWait + heartbeatTimeout,
	}
	go func() { _ = server.Serve(listener) }() // it retries errors of Accept, and ends with Shutdown
	defer func() {
		endWaits()
		closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
		defer cancel()
		_ = server.Shutdown(closing) // the last answer's response may not be written yet
		_ = server.Close()
	}()
	own := []worker.Option{worker.WithEnvironment(environment), worker.WithReadyCheck(x.check), worker.WithOutages(x.outages)}
	return worker.Run(ctx, x.offer, append(own, options...)...)
}

// exchange matches the jobs in the worker's slots with the requests of a pull handler.
type exchange struct {
	concurrency int
	errAbsent   error
	requests    chan chan<- *attempt // unbuffered; the slot that receives one replies at once
	outages     chan error

	mu       sync.Mutex
	attempts map[string]*attempt // by token
	asking   int                 // open requests for a job
	loops    int                 // the most loops that were seen at once, up to the concurrency
	absent   chan struct{}       // closed while the handler is absent
	changes  uint64              // of attempts and asking; a timer for an earlier state does nothing
	absence  *time.Timer
}

// attempt is a job that the handler has taken.
type attempt struct {
	ctx      context.Context // of the job
	job      *worker.Job
	delivery worker.Delivery
	expiry   *time.Timer
	outcome  chan error      // gets one value
	canceled <-chan struct{} // closed when the job's context ends
	told     bool            // a heartbeat got 410

	resultLimit int
	result      job.Result // valid once outcome has its value
}

func newExchange(concurrency int, url string) *exchange {
	x := &exchange{
		concurrency: concurrency, errAbsent: fmt.Errorf("the handler does not ask for jobs at %s%s", url, nextPath),
		requests: make(chan chan<- *attempt), outages: make(chan error, 1),
		attempts: map[string]*attempt{}, absent: make(chan struct{}),
	}
	close(x.absent) // until the first request
	return x
}

// check is the worker's ready check.
func (x *exchange) check(context.Context) error {
	if closed(x.whenAbsent()) {
		return x.errAbsent
	}
	return nil
}

func (x *exchange) whenAbsent() <-chan struct{} {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.absent
}

// offer is a worker.Handler. It waits until the handler takes the job, and then for its answer.
// A job that the handler has not taken is snoozed, so it spends no attempt. A taken job
// keeps its slot after the end of ctx, until its loop answers or asks for the next job.
func (x *exchange) offer(ctx context.Context, job *worker.Job) error {
	draining := worker.Draining(ctx)
	if !closed(draining) {
		select {
		case reply := <-x.requests:
			a := x.begin(ctx, job)
			reply <- a
			outcome := <-a.outcome
			worker.SetResult(ctx, a.result.Body, a.result.ContentType)
			return outcome
		case <-ctx.Done():
			return fmt.Errorf("%w; %w", ctx.Err(), worker.Snooze(workpull.MinSnooze))
		case <-x.whenAbsent():
			return fmt.Errorf("%w; %w", x.errAbsent, worker.Unavailable(workpull.MinSnooze))
		case <-draining:
		}
	}
	return fmt.Errorf("the worker is draining; %w", worker.Snooze(workpull.MinSnooze))
}

// next returns a job for the handler, or nil if none comes within wait or before ctx ends.
func (x *exchange) next(ctx context.Context, wait time.Duration) *attempt {
	x.beginAsking() // begin or endAsking ends it
	reply := make(chan *attempt, 1)
	select {
	case x.requests <- reply: // without this, a wait of 0 would miss a job half of the time
		return <-reply
	default:
	}
	select {
	case x.requests <- reply:
		return <-reply
	case <-time.After(wait):
	case <-ctx.Done():
	}
	x.endAsking()
	return nil
}

func (x *exchange) beginAsking() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.asking++
	// A request does not name its loop. If there are more requests and attempts than loops, a loop has left its attempt.
	if x.asking+len(x.attempts) > x.loops {
		if a := x.left(); a != nil {
			x.endLocked(a, errAskedAgain)
		}
	}
	x.loops = min(max(x.loops, x.asking+len(x.attempts)), x.concurrency)
	if closed(x.absent) {
		x.absent = make(chan struct{})
	}
	x.changed()
}

// left returns the attempt that a loop has most likely left without an answer, or nil if that is unknown.
func (x *exchange) left() (left *attempt) {
	for _, a := range x.attempts {
		if a.told {
			return a
		}
		if x.concurrency == 1 || closed(a.canceled) {
			left = a
		}
	}
	return left
}

func (x *exchange) endAsking() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.asking--
	x.changed()
}

func (x *exchange) begin(ctx context.Context, job *worker.Job) *attempt {
	d := worker.DeliveryOf(ctx)
	// Tokens repeat after a producer has lost its queue. The suffix keeps a late answer from ending another job.
	d.Token += "-" + rand.Text()[:tokenSuffixLength]
	x.mu.Lock()
	defer x.mu.Unlock()
	a := &attempt{ctx: ctx, job: job, delivery: d, outcome: make(chan error, 1), canceled: ctx.Done(), resultLimit: worker.ResultLimit(ctx)}
	a.expiry = time.AfterFunc(heartbeatTimeout, func() {
		if !closed(a.canceled) { // silence does not show that a canceled job has stopped
			x.end(d.Token, answer{outcome: errNoHeartbeat})
		}
	})
	x.asking--
	x.attempts[d.Token] = a
	x.changed()
	return a
}

// heartbeat lets an attempt last for d or heartbeatTimeout, whichever is longer, unless its job was canceled.
// It reports whether the attempt goes on.
func (x *exchange) heartbeat(token string, d time.Duration) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	a, open := x.attempts[token]
	if !open {
		return false
	}
	if closed(a.canceled) {
		a.told = true
		return false
	}
	a.expiry.Reset(max(d, heartbeatTimeout))
	return true
}

// report reports whether the attempt is open. It is no heartbeat, which would shorten the time of an earlier one.
func (x *exchange) report(token string, give report) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	a, open := x.attempts[token]
	if !open {
		return false
	}
	moved := give(a.ctx)
	if moved != nil { // the loop waits for this answer, so it does no further work
		x.endLocked(a, moved)
	}
	return moved == nil
}

// resultLimit returns the limit of an attempt's result, or 0 if the attempt is over.
func (x *exchange) resultLimit(token string) int {
	x.mu.Lock()
	defer x.mu.Unlock()
	if a, open := x.attempts[token]; open {
		return a.resultLimit
	}
	return 0
}

// answer is what a request says about an attempt.
type answer struct {
	outcome error         // what a worker.Handler returns
	result  job.Result    // of a confirmation
	extend  time.Duration // of a heartbeat
	report  report
}

// end gives an attempt its answer. It reports whether that answer counts.
func (x *exchange) end(token string, given answer) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	a, open := x.attempts[token]
	if !open {
		return false
	}
	a.result = given.result
	x.endLocked(a, given.outcome)
	return !a.told
}

// endCanceled ends the attempts that wait for their loops to stop. The handler has been killed.
func (x *exchange) endCanceled() {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, a := range x.attempts {
		if closed(a.canceled) {
			x.endLocked(a, errKilled)
		}
	}
}

func (x *exchange) endLocked(a *attempt, outcome error) {
	if a.told { // a loop that stops early must not confirm its job
		outcome = errStopped
	}
	a.expiry.Stop()
	delete(x.attempts, a.delivery.Token)
	a.outcome <- outcome
	x.changed()
}

// changed restarts the time after which the handler is absent. That time runs only while a slot
// is free and no request is open. The caller holds mu.
func (x *exchange) changed() {
	x.changes++
	if x.absence != nil {
		x.absence.Stop()
	}
	if x.asking > 0 || len(x.attempts) >= x.concurrency || closed(x.absent) {
		return
	}
	changes := x.changes
	x.absence = time.AfterFunc(absenceTimeout, func() {
		x.mu.Lock()
		defer x.mu.Unlock()
		if x.changes != changes {
			return
		}
		close(x.absent)
		select {
		case x.outages <- x.errAbsent:
		default: // the worker has not read the last one yet
		}
	})
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
