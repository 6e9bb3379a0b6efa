package workpull

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/ended"
)

// ErrEraseUnsupported means that the endpoint has no CompleteWorkQueue.
var ErrEraseUnsupported = errors.New("the queue cannot erase jobs")

// erasedJobs is how many jobs one call of Erase erases at most.
const erasedJobs = 250

// eraseSteps are the places where jobs can be. The sets come first, so that a join which the cancellations release reads
// no erased result. They come again for the jobs that have finished meanwhile, because the history may be off.
var eraseSteps = [...]func(*eraser, context.Context, job.Filter) (next string, err error){
	(*eraser).entries, (*eraser).members, (*eraser).unfinished, (*eraser).finished, (*eraser).members,
}

// Erase erases some of the jobs that a filter selects, in all states unless it names one. Continue with the answer's Next
// until that is empty. It cancels an unfinished job, and waits for its end. It removes the payload, the result, the
// logs and the summary of each. The MessageID stays known, and Lookup and Outcomes show the detail job.Erased. A filter
// with a Group and no state, prefix or time also removes the periodic entries that it selects.
//
// After an error, the same call does the rest. The error is a *job.FilterError for a bad filter.
func Erase(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Erasure, error) {
	if err := filter.Validate(); err != nil {
		return job.Erasure{}, err
	}
	number, place, _ := strings.Cut(cmp.Or(filter.After, "0-"), "-")
	if len(number) != 1 || int(number[0]-'0') >= len(eraseSteps) {
		return job.Erasure{}, &job.FilterError{Problem: fmt.Sprintf("after is %.80q", filter.After), Wanted: "the field next of the previous answer"}
	}
	filter.State, filter.After, filter.Limit = cmp.Or(filter.State, job.All), place, min(cmp.Or(filter.Limit, erasedJobs), erasedJobs)
	e, err := newEraser(ctx, producer)
	for step := int(number[0] - '0'); err == nil && step < len(eraseSteps); step++ {
		if e.Changed == 0 {
			filter.After, err = eraseSteps[step](e, ctx, filter)
		} else {
			e.Next = fmt.Sprint(step, "-")
			break
		}
		if filter.After != "" {
			e.Next = fmt.Sprint(step, "-", filter.After)
			break
		}
	}
	if err != nil {
		return e.Erasure, fmt.Errorf("erase jobs: %w", err)
	}
	if e.Next == "" {
		e.ResultsUntil = e.records.UnlistedResults()
	}
	return e.Erasure, nil
}

// EraseJob is Erase for all jobs that have had a MessageID. The error is ErrUnknownJob if Lookup finds none.
func EraseJob(ctx context.Context, producer *actor.PID, messageID string) error {
	e, err := newEraser(ctx, producer)
	var l *life
	if err == nil {
		l, err = lifeOf(ctx, producer, messageID)
	}
	if err == nil {
		all := []erasedJob{{Trace: ended.Trace{ID: messageID, HasRuns: true}, set: setOf(&l.info)}}
		if l.info.State.Finished() {
			all[0].member = l.trace.Sequence
		} else {
			err = e.end(ctx, all)
		}
		if all[0].Trace = (ended.Trace{ID: messageID, Finished: true, HasRuns: true}); err == nil {
			err = e.store(ctx, all)
		}
	}
	if err != nil {
		return fmt.Errorf("erase %s: %w", messageID, err)
	}
	return nil
}

// erasedJob says where the rows of a job are.
type erasedJob struct {
	ended.Trace
	set    core.SetID
	member uint64 // its store sequence, once its set may have its outcome
}

func setOf(j *job.Info) core.SetID { return core.SetID{Tag: j.Tag, Number: j.Set} }

// eraser is one call of Erase.
type eraser struct {
	job.Erasure
	*endpoint
	producer *actor.PID
	records  *endedRecords
}

func newEraser(ctx context.Context, producer *actor.PID) (e *eraser, err error) {
	e = &eraser{producer: producer}
	e.endpoint, _ = endpointOf(producer)
	e.records, err = query(ctx, producer, func(p *core.Producer, _ time.Duration) (*endedRecords, error) { return recordsOf(p), nil })
	if err == nil && e.records == nil {
		err = ErrEraseUnsupported
	}
	return e, err
}

func (e *eraser) entries(ctx context.Context, f job.Filter) (next string, _ error) {
	if f.Group == "" || f != (job.Filter{State: job.All, Group: f.Group, Tag: f.Tag, Kind: f.Kind, Lane: f.Lane, Limit: f.Limit, After: f.After}) {
		return "", nil
	}
	names, err := query(ctx, e.producer, func(p *core.Producer, _ time.Duration) ([]string, error) { return p.EntriesOf(&f), nil })
	names = slices.DeleteFunc(names, func(name string) bool { return name <= f.After })
	for i := 0; i < len(names) && err == nil; i++ {
		if err = Unschedule(ctx, e.producer, names[i]); errors.Is(err, ErrFixedPeriodic) {
			e.KeptEntries, err = append(e.KeptEntries, names[i]), nil
		} else if err == nil {
			e.Entries++
		}
		if i+1 == f.Limit {
			return names[i], err
		}
	}
	return "", err
}

func (e *eraser) unfinished(ctx context.Context, f job.Filter) (next string, err error) {
	if f.State.Finished() {
		return "", nil
	}
	var all []erasedJob
	next, err = scan(ctx, e.producer, f, visitor{limit: f.Limit, cost: encodeCost, visit: func(j *job.Info, sequence uint64) {
		all = append(all, erasedJob{Trace: ended.Trace{ID: j.ID, Sequence: sequence, Accepted: j.Accepted}, set: setOf(j)})
	}})
	if err == nil {
		err = e.end(ctx, all)
	}
	if err == nil {
		err = e.erase(ctx, all) // a job may have failed or finished just before its cancellation
	}
	return next, err
}

// end cancels jobs, and returns when they have finished. Their runs go first, because no selection finds an erased job again.
func (e *eraser) end(ctx context.Context, all []erasedJob) error {
	hasRuns, err := query(ctx, e.producer, func(p *core.Producer, _ time.Duration) (has []bool, _ error) {
		for i := range all {
			has = append(has, p.Job(all[i].ID) == nil || p.HasRuns(p.Job(all[i].ID)))
		}
		return has, nil
	})
	changes := make([]change, len(hasRuns))
	for i, has := range hasRuns {
		all[i].HasRuns, changes[i] = has, &eraseOrder{id: all[i].ID, sequence: all[i].Sequence, hasRuns: has}
	}
	if err == nil && slices.Contains(hasRuns, true) {
		err = e.store(ctx, all)
	}
	if err == nil {
		_, err = changeAll(ctx, e.producer, slices.Clone(changes))
	}
	for i := 0; i < len(changes) && err == nil; i++ {
		o := changes[i].(*eraseOrder)
		all[i].Finished, all[i].HasRuns, all[i].member = true, o.hasRuns, o.sequence
	}
	return err
}

// eraseOrder is the change that cancels a job for an erasure. It is over when the job has finished.
type eraseOrder struct {
	id       string
	sequence uint64 // 0 for whichever job has the id
	hasRuns  bool
	begun    bool
}

func (o *eraseOrder) advance(p *core.Producer, now time.Duration) changeState {
	j := p.Job(o.id)
	if j == nil || o.sequence != 0 && j.StoreSequence != o.sequence {
		o.hasRuns = o.hasRuns || !o.begun
		return changeMade
	}
	if o.sequence = j.StoreSequence; !p.HeldBack(now, o.id) {
		o.hasRuns, o.begun = o.hasRuns || !o.begun && p.HasRuns(j), true
		p.Erase(now, j)
		p.Await(now, o.id)
	}
	return changePending
}

func (e *eraser) finished(ctx context.Context, f job.Filter) (next string, _ error) {
	if !f.State.Finished() && f.State != job.All || e.spec.producer.HistoryAge == 0 {
		return "", nil
	}
	var all []erasedJob
	found, err := searchHistory(ctx, e.producer, f, ended.Search{Visit: func(r *ended.Record, position uint64) bool {
		if len(all) == f.Limit {
			return false
		}
		r = r.Clone()
		all = append(all, erasedJob{r.Trace(), setOf(&r.Info), r.Sequence})
		all[len(all)-1].Position = position
		return true
	}})
	if err == nil {
		err = e.erase(ctx, all)
	}
	return found.next, err
}

// erase stores the erasure of some finished jobs, and counts them.
func (e *eraser) erase(ctx context.Context, all []erasedJob) error {
	if len(all) == 0 {
		return nil
	}
	err := e.store(ctx, all)
	if err == nil {
		e.Changed += len(all)
	}
	return err
}
