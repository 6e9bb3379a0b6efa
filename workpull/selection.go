package workpull

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// Selection is a page of the jobs that a filter selects.
type Selection struct {
	Jobs []SelectedJob
	// Next is the Filter.After of the next page. It is empty in the last page.
	Next string
}

// SelectedJob has the fields of a job.Info that a change needs.
type SelectedJob struct {
	ID              string
	Dead, Canceling bool
}

// Select pages through unfinished jobs as List does, for RedriveAll and CancelAll. It reads failures from the queue only
// if the filter selects by them.
func Select(ctx context.Context, producer *actor.PID, filter job.Filter) (s Selection, err error) {
	s.Next, err = scan(ctx, producer, filter, visitor{limit: cmp.Or(filter.Limit, job.DefaultLimit), cost: encodeCost, visit: func(j *job.Info, _ uint64) {
		s.Jobs = append(s.Jobs, SelectedJob{ID: j.ID, Dead: j.State == job.Dead, Canceling: j.Canceling})
	}})
	if err != nil {
		return Selection{}, fmt.Errorf("select jobs: %w", err)
	}
	return s, nil
}

// RedriveAll is Redrive for many jobs, which share the queue's writes. It skips the jobs that can no longer be
// redriven, and returns the number of the others. After an error, more jobs may be changed than that.
func RedriveAll(ctx context.Context, producer *actor.PID, jobs []SelectedJob) (changed int, err error) {
	return changeSelected(ctx, "redrive", producer, jobs, func(j SelectedJob) change { return &deadOrder{id: j.ID, stays: true} })
}

// CancelAll is Cancel for many jobs. It spares a dead job that was redriven since its selection. Its results mean the
// same as those of RedriveAll.
func CancelAll(ctx context.Context, producer *actor.PID, jobs []SelectedJob) (changed int, err error) {
	return changeSelected(ctx, "cancel", producer, jobs, func(j SelectedJob) change {
		if j.Dead {
			return &deadOrder{id: j.ID}
		}
		return &cancellation{id: j.ID}
	})
}

func changeSelected(ctx context.Context, what string, producer *actor.PID, jobs []SelectedJob, changeOf func(SelectedJob) change) (changed int, _ error) {
	for page := range slices.Chunk(jobs, core.MaxExamined) { // as many as a list's turn handles
		changes := make([]change, 0, len(page))
		for _, j := range page {
			if !j.Canceling {
				changes = append(changes, changeOf(j))
			}
		}
		n, err := changeAll(ctx, producer, changes)
		if changed += n; err != nil {
			return changed, fmt.Errorf("%s jobs: %w", what, err)
		}
	}
	return changed, nil
}

// A change is an order about one job that is over only when the queue has stored it.
type change interface {
	// advance is called in turns of the controller until the change is made or refused.
	advance(p *core.Producer, now time.Duration) changeState
}

type changeState int

const (
	changePending changeState = iota
	changeLacksMemory
	changeMade
	changeRefused
)

// watchedChanges bounds how many pending changes of one call the controller checks after each message.
const watchedChanges = 64

// changeAll begins all changes in one turn, and returns how many were made once all are over.
func changeAll(ctx context.Context, producer *actor.PID, pending []change) (int, error) {
	var made atomic.Int64 // after an error, a turn may still be under way
	var noMemory atomic.Bool
	watched := len(pending)
	err := orderUntil(ctx, producer, func(p *core.Producer, now time.Duration) (over bool) {
		if loading(producer, p) {
			return false
		}
		left, checked, lacks := 0, 0, false
		for ; checked < len(pending) && left < watched; checked++ {
			switch state := pending[checked].advance(p, now); state {
			case changeMade:
				made.Add(1)
			case changePending, changeLacksMemory:
				pending[left], left, lacks = pending[checked], left+1, lacks || state == changeLacksMemory
			case changeRefused:
			}
		}
		copy(pending[checked-left:], pending[:left])
		pending, watched = pending[checked-left:], watchedChanges
		noMemory.Store(lacks)
		return len(pending) == 0
	})
	if err != nil && noMemory.Load() {
		err = fmt.Errorf("%w: %w", admission.ErrNoMemory, err)
	}
	return int(made.Load()), err
}
