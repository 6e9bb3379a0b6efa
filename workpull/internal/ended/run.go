package ended

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// Run is a run that has not ended its job. It is stored when it ends, so that the job need not carry its log.
type Run struct {
	ID       string
	Sequence uint64 // of the job
	job.Failure
	// Ready is when the job began to wait for this run. It is zero if that was at its acceptance or its run-at time.
	Ready time.Time
	// Outcome is that of a job.Step.
	Outcome string
	// Omits is set if later runs that use no attempt are not kept.
	Omits bool
	Log   string
}

// Queues store these fields, so their numbers must never change.
func (r *Run) fields(f *fields) {
	f.text(1, &r.ID)
	f.number(2, &r.Sequence)
	f.time(3, &r.Time, time.Unix(0, 0))
	f.time(4, &r.Started, r.Time)
	f.time(5, &r.Ready, r.Time)
	f.count(6, &r.Attempt)
	f.text(7, &r.Outcome)
	f.text(8, &r.Pod)
	f.text(9, &r.Revision)
	f.text(10, &r.Reason)
	f.flag(11, &r.Omits)
	f.text(12, &r.Log)
}

// runsOf returns the id under which the index has a job's runs.
func runsOf(id string) string { return id + "\x00" }

// Trace says where the rows of a job may be.
type Trace struct {
	ID string
	// Sequence is the job's store sequence. With 0, the trace is of all jobs that have had the id.
	Sequence uint64
	// Accepted may be zero.
	Accepted time.Time
	// Position is that of its record in a Search, or 0.
	Position uint64
	// Finished is set if it may have a record, and HasRuns if it may have runs.
	Finished, HasRuns bool
}

func (t *Trace) is(sequence uint64) bool { return t.Sequence == 0 || t.Sequence == sequence }

// blocks calls visit for the blocks that the index has under an id during a job's life, the latest first.
func (j *Journal) blocks(ctx context.Context, s *state, id string, t *Trace, visit func(stamp) (more bool, err error)) error {
	oldest, latest, last := stamp(0), stamp(never), stamp(0)
	if !t.Accepted.IsZero() {
		oldest = stamp(max(0, t.Accepted.Add(-clockSlack).UnixMicro()))
	}
	if t.Position != 0 {
		latest = t.Position >> placeBits
	}
	return j.search(ctx, s, id, &oldest, latest, func(e entry) (bool, error) {
		if e.block < oldest || e.block == last {
			return e.block >= oldest, nil
		}
		last = e.block
		return visit(e.block)
	})
}

// Runs returns the last job.MaxRuns runs of a job that are kept, the oldest first.
func (j *Journal) Runs(ctx context.Context, t *Trace) (found []Run, err error) {
	s, now := j.view()
	err = j.blocks(ctx, &s, runsOf(t.ID), t, func(at stamp) (bool, error) {
		if at < max(s.swept[runs], before(now, j.Age)) {
			return false, nil
		}
		value, readErr := j.read.value(ctx, runs.key(at))
		all, err := compressedItems(value)
		for _, item := range slices.Backward(all) {
			if string(idOf(item)) != t.ID {
				continue
			}
			r, f := Run{}, reader(item)
			if r.fields(f); t.is(r.Sequence) && len(found) < job.MaxRuns {
				found = append(found, r)
			}
			err = cmp.Or(err, f.err())
		}
		return len(found) < job.MaxRuns, cmp.Or(readErr, err)
	})
	slices.Reverse(found)
	return found, err
}
