package workpull

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/ended"
)

// Timeline returns the waits, runs and pauses of a job that Lookup finds. It is complete only with WithReliableRecords.
func Timeline(ctx context.Context, producer *actor.PID, messageID string) (job.Timeline, error) {
	l, err := lifeOf(ctx, producer, messageID)
	if err != nil {
		return job.Timeline{}, fmt.Errorf("read the timeline of %s: %w", messageID, err)
	}
	return ended.Timeline(&l.info, l.ready, l.runs), nil
}

// Logs returns the output of the failed runs of a job that Lookup finds. It needs WithReliableRecords, and workers that
// use Rejected.WithLog and Dead.WithLog.
func Logs(ctx context.Context, producer *actor.PID, messageID string) (job.Logs, error) {
	l, err := lifeOf(ctx, producer, messageID)
	if err != nil {
		return job.Logs{}, fmt.Errorf("read the logs of %s: %w", messageID, err)
	}
	logs := []job.Log{}
	for _, r := range l.runs {
		if r.Log != "" {
			logs = append(logs, job.Log{Attempt: r.Attempt, Time: r.Time, Pod: r.Pod, Text: r.Log})
		}
	}
	return job.Logs{Logs: logs}, nil
}

// life is what is known of a job's past.
type life struct {
	info    job.Info
	trace   ended.Trace
	ready   time.Time
	runs    []ended.Run
	paged   pagedJobs
	records *endedRecords
}

// lifeOf looks at the controller before the queue, because runs and records move from the one to the other.
func lifeOf(ctx context.Context, producer *actor.PID, id string) (*life, error) {
	l, err := query(ctx, producer, func(p *core.Producer, now time.Duration) (*life, error) {
		l := &life{records: recordsOf(p)}
		l.info, _ = p.Lookup(now, id)
		if j := p.Job(id); j != nil {
			l.trace, l.ready, l.runs = traceOf(p, j), p.Ready(now, j), p.UnstoredRuns(j)
			if l.paged.note(0, j); j.RunsAdopted() {
				l.info.Started = time.Time{}
			}
		}
		return l, nil
	})
	if err != nil {
		return nil, err
	}
	e, _ := endpointOf(producer)
	if l.trace.ID == "" {
		err = l.addRecord(ctx, e.spec.store, id)
	} else { // if the failures are gone, the runs stand in for them
		_, err = l.paged.read(ctx, producer, nil, func(_ int, failures []FailedAttempt) { l.info.Failures = failures })
	}
	if err == nil && l.trace.HasRuns && l.records != nil {
		err = l.addStoredRuns(ctx)
	}
	if podOf := e.spec.podOf; podOf != nil {
		for i := range l.runs {
			if r := &l.runs[i]; r.Pod == "" {
				r.Pod, r.Revision = podOf(r.Worker)
			}
		}
		if l.info.State == job.Running {
			l.info.Pod, l.info.Revision = podOf(l.info.Worker)
		}
	}
	return l, err
}

func traceOf(p *core.Producer, j *core.Job) ended.Trace {
	return ended.Trace{ID: j.ID, Sequence: j.StoreSequence, Accepted: p.Describe(j).Accepted, HasRuns: p.HasRuns(j)}
}

func (l *life) addRecord(ctx context.Context, store CompleteWorkQueue, id string) (err error) {
	var r *ended.Record
	if l.records != nil {
		r, err = l.records.Find(ctx, id)
	}
	switch {
	case r != nil:
		l.info, l.trace = r.Info, r.Trace()
	case err == nil && l.info.State == "":
		l.info, err = lookUpFinished(ctx, store, l.records, id)
	}
	return err
}

func (l *life) addStoredRuns(ctx context.Context) error {
	stored, err := l.records.Runs(ctx, &l.trace)
	l.runs = slices.Concat(stored, slices.DeleteFunc(l.runs, func(r ended.Run) bool {
		return slices.ContainsFunc(stored, func(s ended.Run) bool { return s.Time.Equal(r.Time) })
	}))
	return err
}
