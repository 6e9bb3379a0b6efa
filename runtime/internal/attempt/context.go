// Package attempt is one call of a handler: its context, its result and its outcome.
// The packages worker and workertest share it, so that a unit test sees what a worker does.
package attempt

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/mask"
	"github.com/workpull/operator/job"
)

// Context is a handler's context. It holds all values of the call in one allocation.
type Context struct {
	context.Context
	Job                     joboption.Running
	Epoch, Token            uint64
	TraceParent, TraceState string
	Draining                <-chan struct{}
	ResultLimit             int // in bytes
	LastAttempt             bool
	Progress                Reporter
	Attempt                 int
	Log                     *Log // the caller closes it

	mu     sync.Mutex
	last   *Result // nil for none
	closed bool
	moved  bool // the handler was told so
}

// Result is what a handler has set.
type Result struct {
	job.Result       // zero if the body was above the limit
	Exceeded   int   // that limit, or 0
	Err        error // why the result could not be encoded, or nil
}

// Reporter takes the progress that a handler reports, whether it is valid or not. Its calls do not overlap.
type Reporter interface {
	Report(job.Progress)
	// Save takes a checkpoint, and reports whether the job should move.
	Save(value []byte) (move bool, _ error)
}

// InvalidProgress is the message with which a Reporter logs an invalid report.
const InvalidProgress = "the handler's report of progress is ignored"

type key struct{}

// Of returns the Context from which ctx is derived.
func Of(ctx context.Context) (*Context, bool) {
	c, ok := ctx.Value(key{}).(*Context)
	return c, ok
}

// Value implements [context.Context].
func (c *Context) Value(k any) any {
	switch k.(type) {
	case key:
		return c
	case joboption.RunningKey:
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.closed {
			return joboption.Running{}
		}
		return c.Job
	}
	return c.Context.Value(k)
}

// Call runs the handler of a job's attempt, and returns its result, which may be nil.
// A panic is logged and becomes an error. The error is ErrMoved for a run that was told to move.
func (c *Context) Call(logger *slog.Logger, secrets mask.Secrets, id string, attempt int, handler func() error) (result *Result, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the handler panicked: %v", cause)
			fmt.Fprintf(c.Log, "panic: %v\n%s", cause, debug.Stack())
			logger.Error("handler panicked", "id", id, "attempt", attempt, "panic", secrets.Text(fmt.Sprint(cause)), "stack", string(debug.Stack()))
		}
		var moved bool
		if result, moved = c.close(); moved {
			result, err = nil, ErrMoved
		}
	}()
	return nil, handler()
}

// SetResult replaces the result, unless the handler has returned.
func (c *Context) SetResult(body []byte, contentType string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.closed:
	case len(body) == 0:
		c.last = nil
	case len(body) > c.ResultLimit:
		c.last = &Result{Exceeded: c.ResultLimit}
	default:
		c.last = &Result{Result: job.Result{Body: bytes.Clone(body), ContentType: contentType}}
	}
}

// SetResultError replaces the result with the reason for its absence, unless the handler has returned.
func (c *Context) SetResultError(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed && err != nil {
		c.last = &Result{Err: err}
	}
}

// SetProgress passes a report on, unless the handler has returned.
func (c *Context) SetProgress(p job.Progress) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed {
		c.Progress.Report(p)
	}
}

// ErrMoved tells a handler that its job goes on at another worker.
var ErrMoved = errors.New("the job moves to another worker, because this one should leave")

// Save passes a checkpoint on, unless the handler has returned.
func (c *Context) Save(value []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil
	}
	move, err := c.Progress.Save(value)
	if c.moved = c.moved || move; c.moved {
		return ErrMoved
	}
	return err
}

// close returns the last result. It releases that and the Reporter, because a handler may keep its context.
func (c *Context) close() (last *Result, moved bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last, c.last, c.Progress, c.closed = c.last, nil, nil, true
	return last, c.moved
}
