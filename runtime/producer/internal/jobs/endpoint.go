package jobs

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

const (
	// QueryTimeout is the default of [Endpoint.Timeout].
	QueryTimeout = time.Second
	// snapshotAge is how long a snapshot is reused. Many clients may ask for one, and each costs the controller
	// time in proportion to the workers.
	snapshotAge = 50 * time.Millisecond
)

// ErrNoDispatcher is the error of an Endpoint that is not connected.
var ErrNoDispatcher = errors.New("the dispatcher is starting")

// Controller is the service's view of the controller of package workpull, which owns the stored jobs. Except for Wake
// and LookupKnown, each method calls the function of the same name in that package.
type Controller interface {
	// Wake tells the dispatcher that the inbox has a job.
	Wake(ctx context.Context) error
	Inspect(ctx context.Context) (workpull.Snapshot, error)
	Lookup(ctx context.Context, id string) (job.Info, error)
	// LookupKnown is Lookup without the history, which also has jobs whose ids are free again.
	LookupKnown(ctx context.Context, id string) (job.Info, error)
	LookupAll(ctx context.Context, ids []string) (map[string]job.Info, error)
	RecordsOf() workpull.RecordUsage
	Replaces(ctx context.Context, options job.Options) (bool, error)
	Payload(ctx context.Context, id string) (*jobpb.Job, error)
	Result(ctx context.Context, id string) (job.Result, error)
	List(ctx context.Context, filter job.Filter) (job.Page, error)
	Select(ctx context.Context, filter job.Filter) (workpull.Selection, error)
	CountReasons(ctx context.Context, filter job.Filter) (job.Reasons, error)
	CountJobs(ctx context.Context, filter job.Filter) (job.Counts, error)
	Stats(ctx context.Context, filter job.Filter, by job.Grouping) (job.Stats, error)
	Outcomes(ctx context.Context, filter job.Filter) (job.Outcomes, error)
	Joins(ctx context.Context, filter job.Filter) (job.Joins, error)
	Timeline(ctx context.Context, id string) (job.Timeline, error)
	Logs(ctx context.Context, id string) (job.Logs, error)
	Erase(ctx context.Context, filter job.Filter) (job.Erasure, error)
	EraseJob(ctx context.Context, id string) error
	HoldLane(ctx context.Context, name string, held bool) error
	CloseSet(ctx context.Context, tag string) error
	AwaitStored(ctx context.Context) error
	Redrive(ctx context.Context, id string) error
	Drop(ctx context.Context, id string) error
	Reschedule(ctx context.Context, id string, runAt time.Time) error
	Start(ctx context.Context, r workpull.StartRequest) (job.Start, error)
	Cancel(ctx context.Context, id string) (running bool, err error)
	RedriveAll(ctx context.Context, jobs []workpull.SelectedJob) (changed int, err error)
	CancelAll(ctx context.Context, jobs []workpull.SelectedJob) (changed int, err error)

	Schedule(ctx context.Context, entry workpull.PeriodicEntry) error
	Unschedule(ctx context.Context, name string) error
	RunPeriodic(ctx context.Context, name string) (string, error)
	LookupPeriodic(ctx context.Context, name string) (job.Periodic, error)
	ListPeriodic(ctx context.Context, filter job.Filter) (job.PeriodicPage, error)
}

// Endpoint implements Controller by calling the controller of the current dispatcher. A producer starts a new
// dispatcher each time that it opens its queue, and the Endpoint outlives them all. A snapshot from Inspect is at most
// snapshotAge old, and shows every change that was made through the Endpoint before.
type Endpoint struct {
	// Timeout bounds Inspect and Lookup.
	Timeout time.Duration

	pid atomic.Pointer[actor.PID]

	inspecting chan struct{} // holds a token during Inspect, so that other callers wait for its snapshot
	snapshot   workpull.Snapshot
	taken      time.Time
	stale      atomic.Bool
}

var _ Controller = (*Endpoint)(nil)

// NewEndpoint returns an endpoint that is not connected.
func NewEndpoint() *Endpoint {
	return &Endpoint{Timeout: QueryTimeout, inspecting: make(chan struct{}, 1)}
}

// Connect sets the current dispatcher. Nil means that there is none.
func (e *Endpoint) Connect(pid *actor.PID) {
	e.pid.Store(pid)
	e.expire()
}

// PID returns the current dispatcher, or nil.
func (e *Endpoint) PID() *actor.PID { return e.pid.Load() }

// expire makes the next Inspect ask the controller.
func (e *Endpoint) expire() { e.stale.Store(true) }

// Inspect implements Controller.
func (e *Endpoint) Inspect(ctx context.Context) (workpull.Snapshot, error) {
	pid := e.PID()
	if pid == nil {
		return workpull.Snapshot{}, ErrNoDispatcher
	}
	ctx, cancel := context.WithTimeout(ctx, e.Timeout) // the time-out includes the wait for other callers
	defer cancel()
	select {
	case e.inspecting <- struct{}{}:
		defer func() { <-e.inspecting }()
	case <-ctx.Done():
		return workpull.Snapshot{}, fmt.Errorf("wait for an earlier status query to finish: %w", ctx.Err())
	}
	if e.stale.Swap(false) {
		e.taken = time.Time{}
	}
	if !e.taken.IsZero() && time.Since(e.taken) < snapshotAge {
		return e.snapshot, nil
	}
	snapshot, err := workpull.Inspect(ctx, pid)
	if err != nil {
		return workpull.Snapshot{}, err
	}
	e.snapshot, e.taken = snapshot, time.Now()
	return snapshot, nil
}

// call calls a function of package workpull with the current dispatcher. It returns ErrNoDispatcher if there is none.
func call[A, R any](ctx context.Context, e *Endpoint, f func(context.Context, *actor.PID, A) (R, error), argument A) (none R, _ error) {
	pid := e.PID()
	if pid == nil {
		return none, ErrNoDispatcher
	}
	return f(ctx, pid, argument)
}

// do is like call, for a function that returns only an error.
func (e *Endpoint) do(f func(*actor.PID) error) error {
	pid := e.PID()
	if pid == nil {
		return ErrNoDispatcher
	}
	return f(pid)
}

// Wake implements Controller.
func (e *Endpoint) Wake(ctx context.Context) error {
	return e.do(func(pid *actor.PID) error { return actor.Tell(context.WithoutCancel(ctx), pid, &jobpb.Wake{}) })
}

// Lookup implements Controller.
func (e *Endpoint) Lookup(ctx context.Context, id string) (job.Info, error) {
	ctx, cancel := context.WithTimeout(ctx, e.Timeout)
	defer cancel()
	return call(ctx, e, workpull.Lookup, id)
}

// LookupKnown implements Controller.
func (e *Endpoint) LookupKnown(ctx context.Context, id string) (job.Info, error) {
	ctx, cancel := context.WithTimeout(ctx, e.Timeout)
	defer cancel()
	known, err := e.LookupAll(ctx, []string{id})
	j, ok := known[id]
	if err == nil && !ok {
		err = workpull.ErrUnknownJob
	}
	return j, err
}

// RecordsOf implements Controller.
func (e *Endpoint) RecordsOf() (usage workpull.RecordUsage) {
	if pid := e.PID(); pid != nil {
		usage = workpull.RecordsOf(pid)
	}
	return usage
}

// Replaces implements Controller.
func (e *Endpoint) Replaces(ctx context.Context, options job.Options) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, e.Timeout)
	defer cancel()
	return call(ctx, e, workpull.Replaces, options)
}

// LookupAll implements Controller.
func (e *Endpoint) LookupAll(ctx context.Context, ids []string) (map[string]job.Info, error) {
	return call(ctx, e, workpull.LookupAll, ids)
}

// Result implements Controller.
func (e *Endpoint) Result(ctx context.Context, id string) (job.Result, error) {
	return call(ctx, e, workpull.Result, id)
}

// Payload implements Controller.
func (e *Endpoint) Payload(ctx context.Context, id string) (*jobpb.Job, error) {
	encoded, err := call(ctx, e, workpull.Payload, id)
	if err != nil {
		return nil, err
	}
	payload := new(jobpb.Job)
	return payload, proto.Unmarshal(encoded.Value(), payload)
}

// List implements Controller.
func (e *Endpoint) List(ctx context.Context, filter job.Filter) (job.Page, error) {
	defer e.expire() // a job that the list lacks because it was canceled must count as canceled in the next snapshot
	return call(ctx, e, workpull.List, filter)
}

// Select implements Controller.
func (e *Endpoint) Select(ctx context.Context, filter job.Filter) (workpull.Selection, error) {
	defer e.expire() // as in List
	return call(ctx, e, workpull.Select, filter)
}

// CountReasons implements Controller.
func (e *Endpoint) CountReasons(ctx context.Context, filter job.Filter) (job.Reasons, error) {
	return call(ctx, e, workpull.CountReasons, filter)
}

// Stats implements Controller.
func (e *Endpoint) Stats(ctx context.Context, filter job.Filter, by job.Grouping) (job.Stats, error) {
	return call(ctx, e, func(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Stats, error) {
		return workpull.Stats(ctx, producer, filter, by)
	}, filter)
}

// CountJobs implements Controller.
func (e *Endpoint) CountJobs(ctx context.Context, filter job.Filter) (job.Counts, error) {
	return call(ctx, e, workpull.CountJobs, filter)
}

// Joins implements Controller.
func (e *Endpoint) Joins(ctx context.Context, filter job.Filter) (job.Joins, error) {
	return call(ctx, e, workpull.Joins, filter)
}

// Timeline implements Controller.
func (e *Endpoint) Timeline(ctx context.Context, id string) (job.Timeline, error) {
	return call(ctx, e, workpull.Timeline, id)
}

// Logs implements Controller.
func (e *Endpoint) Logs(ctx context.Context, id string) (job.Logs, error) {
	return call(ctx, e, workpull.Logs, id)
}

// Erase implements Controller.
func (e *Endpoint) Erase(ctx context.Context, filter job.Filter) (job.Erasure, error) {
	defer e.expire()
	return call(ctx, e, workpull.Erase, filter)
}

// EraseJob implements Controller.
func (e *Endpoint) EraseJob(ctx context.Context, id string) error {
	defer e.expire()
	return e.do(func(pid *actor.PID) error { return workpull.EraseJob(ctx, pid, id) })
}

// HoldLane implements Controller.
func (e *Endpoint) HoldLane(ctx context.Context, name string, held bool) error {
	defer e.expire()
	return e.do(func(pid *actor.PID) error { return workpull.HoldLane(ctx, pid, name, held) })
}

// CloseSet implements Controller.
func (e *Endpoint) CloseSet(ctx context.Context, tag string) error {
	return e.do(func(pid *actor.PID) error { return workpull.CloseSet(ctx, pid, tag) })
}

// AwaitStored implements Controller.
func (e *Endpoint) AwaitStored(ctx context.Context) error {
	return e.do(func(pid *actor.PID) error { return workpull.AwaitStored(ctx, pid) })
}

// Redrive implements Controller.
func (e *Endpoint) Redrive(ctx context.Context, id string) error {
	defer e.expire()
	return e.do(func(pid *actor.PID) error { return workpull.Redrive(ctx, pid, id) })
}

// Drop implements Controller.
func (e *Endpoint) Drop(ctx context.Context, id string) error {
	defer e.expire()
	return e.do(func(pid *actor.PID) error { return workpull.Drop(ctx, pid, id) })
}

// Reschedule implements Controller.
func (e *Endpoint) Reschedule(ctx context.Context, id string, runAt time.Time) error {
	defer e.expire()
	return e.do(func(pid *actor.PID) error { return workpull.Reschedule(ctx, pid, id, runAt) })
}

// Start implements Controller.
func (e *Endpoint) Start(ctx context.Context, r workpull.StartRequest) (start job.Start, err error) {
	err = e.do(func(pid *actor.PID) error {
		start, err = workpull.Start(ctx, pid, r)
		return err
	})
	return start, err
}

// Cancel implements Controller.
func (e *Endpoint) Cancel(ctx context.Context, id string) (running bool, err error) {
	defer e.expire()
	return call(ctx, e, workpull.Cancel, id)
}

// RedriveAll implements Controller.
func (e *Endpoint) RedriveAll(ctx context.Context, jobs []workpull.SelectedJob) (changed int, err error) {
	defer e.expire()
	return call(ctx, e, workpull.RedriveAll, jobs)
}

// CancelAll implements Controller.
func (e *Endpoint) CancelAll(ctx context.Context, jobs []workpull.SelectedJob) (changed int, err error) {
	defer e.expire()
	return call(ctx, e, workpull.CancelAll, jobs)
}

// Outcomes implements Controller.
func (e *Endpoint) Outcomes(ctx context.Context, filter job.Filter) (job.Outcomes, error) {
	return call(ctx, e, workpull.Outcomes, filter)
}

// Schedule implements Controller.
func (e *Endpoint) Schedule(ctx context.Context, entry workpull.PeriodicEntry) error {
	defer e.expire()
	return e.do(func(pid *actor.PID) error { return workpull.Schedule(ctx, pid, entry) })
}

// Unschedule implements Controller.
func (e *Endpoint) Unschedule(ctx context.Context, name string) error {
	defer e.expire()
	return e.do(func(pid *actor.PID) error { return workpull.Unschedule(ctx, pid, name) })
}

// RunPeriodic implements Controller.
func (e *Endpoint) RunPeriodic(ctx context.Context, name string) (string, error) {
	defer e.expire()
	return call(ctx, e, workpull.RunPeriodic, name)
}

// LookupPeriodic implements Controller.
func (e *Endpoint) LookupPeriodic(ctx context.Context, name string) (job.Periodic, error) {
	return call(ctx, e, workpull.LookupPeriodic, name)
}

// ListPeriodic implements Controller.
func (e *Endpoint) ListPeriodic(ctx context.Context, filter job.Filter) (job.PeriodicPage, error) {
	return call(ctx, e, workpull.ListPeriodic, filter)
}

// Seal calls workpull.Seal, after which the next snapshot has the final counts. It does nothing without a dispatcher.
func (e *Endpoint) Seal(ctx context.Context) error {
	pid := e.PID()
	if pid == nil {
		return nil
	}
	defer e.expire()
	return workpull.Seal(ctx, pid)
}
