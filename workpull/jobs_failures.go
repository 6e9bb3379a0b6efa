package workpull

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// A job is described in a turn of the controller, and its paged failures are read afterwards. If a redrive or the job's
// end has removed them meanwhile, the job is described again, up to describeTries times in all.
const describeTries = 4

var errFailuresGone = errors.New("the queue lacks the failures that it had stored")

// pagedJob is a job with paged failures, as one turn of the controller saw it.
type pagedJob struct {
	index   int // of its description in the caller's list
	id      string
	attempt int
	dead    bool
	held    []core.Failure
}

type pagedJobs []pagedJob

// note adds a job if its failures are paged. The job may be nil.
func (all *pagedJobs) note(index int, j *core.Job) {
	if j != nil && j.FailuresPaged() {
		*all = append(*all, pagedJob{index, j.ID, int(j.Attempt), j.Phase() == core.StateDead, slices.Clone(j.Failures())})
	}
}

// A shortcut may deal with a job by the summary of its progress. It reports false if the job needs all its failures.
type shortcut func(index int, summary rowSummary) (done bool)

// read calls with for all failures of each job, and returns the jobs whose failures are gone. The queue's watch is not
// told of an error, which would stop the producer from taking jobs. The shortcut may be nil. It gets only the jobs
// whose last failure is the last that the queue has.
func (all *pagedJobs) read(ctx context.Context, producer *actor.PID, short shortcut, with func(index int, failures []FailedAttempt)) (gone pagedJobs, err error) {
	if len(*all) == 0 {
		return nil, nil
	}
	e, _ := endpointOf(producer)
	queue, ids := e.node.queueClient(e.spec), make([]string, len(*all))
	for i, j := range *all {
		ids[i] = j.id
	}
	ctx, cancel := context.WithTimeout(ctx, queueTimeout)
	defer cancel()
	err = queue.readProgress(ctx, ids, func(i int, row progressRow) error {
		j := (*all)[i]
		if short != nil && len(j.held) == 0 {
			if s, ok := row.summary(); ok && s.attempt <= j.attempt && (s.dead || !j.dead) && short(j.index, s) {
				return nil
			}
		}
		stored, err := row.decode()
		if err != nil {
			return err
		}
		if len(stored.Failures) == 0 || j.dead && len(j.held) == 0 && stored.Fate != FateDead {
			gone = append(gone, j)
			return nil
		}
		if int(stored.Attempt) > j.attempt { // the job has failed again since the turn
			stored.Failures = slices.DeleteFunc(stored.Failures, func(f FailedAttempt) bool { return f.Attempt >= j.attempt })
		}
		with(j.index, queue.joinFailures(stored.Failures, j.held))
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read failures: %w", err)
	}
	return gone, nil
}

// descriptions are jobs as one turn has described them. An unknown job has no state.
type descriptions struct {
	jobs    []job.Info
	paged   pagedJobs
	records *endedRecords // may have the unknown ones
}

// describe returns the descriptions of the jobs that the controller holds or remembers, in the order of the ids.
func describe(ctx context.Context, producer *actor.PID, ids []string, tries int) (descriptions, error) {
	d, err := query(ctx, producer, func(p *core.Producer, now time.Duration) (descriptions, error) {
		d := descriptions{jobs: make([]job.Info, len(ids)), records: recordsOf(p)}
		for i, id := range ids {
			d.jobs[i], _ = p.Lookup(now, id)
			if len(ids) == 1 { // a caller that asks for one job usually waits for its end
				p.Await(now, id)
			}
			d.paged.note(i, p.Job(id))
		}
		return d, nil
	})
	if err == nil {
		err = d.addFailures(ctx, producer, nil, tries)
	}
	return d, err
}

// addFailures completes the descriptions with the paged failures.
func (d *descriptions) addFailures(ctx context.Context, producer *actor.PID, short shortcut, tries int) error {
	gone, err := d.paged.read(ctx, producer, short, func(i int, failures []FailedAttempt) {
		info := &d.jobs[i]
		info.Failures = slices.Clone(failures[max(0, len(failures)-job.MaxFailures):])
		info.NoteLastFailure()
	})
	if len(gone) == 0 {
		return err
	}
	if tries == 1 {
		return errFailuresGone
	}
	ids := make([]string, len(gone))
	for i, j := range gone {
		ids[i] = j.id
	}
	again, err := describe(ctx, producer, ids, tries-1)
	for i, info := range again.jobs {
		d.jobs[gone[i].index] = info
	}
	return err
}
