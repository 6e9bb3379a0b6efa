package core

import (
	"slices"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/ended"
)

// Ended is the record of a job, with what is stored beside it. The controller makes it for the commit that ends the job.
// The caller may complete it until it answers that commit. Afterwards nothing changes it, so any goroutine may read it.
type Ended struct {
	ended.Record
	Result *Result // nil if it has none
	Body   Payload // empty unless the history keeps bodies
	// These are set if only the queue has the body, or some of the failures.
	BodyPaged, FailuresPaged bool
	// Unpaged are the failures in memory, if the queue has the others.
	Unpaged []Failure
}

// shortRun is the longest run that is assumed for a job whose end a worker has reported together with that of an earlier one.
const shortRun = 10 * time.Millisecond

// lastRun is the run with which a job has ended. Its times are estimates if the worker has reported several jobs at
// once. The beginning is 0 if it is unknown.
type lastRun struct {
	worker       string
	began, ended time.Duration
}

// noteLastRun keeps the run of a job that is about to end, until its record is made.
func (p *Producer) noteLastRun(b *binding, j *Job, began, ended time.Duration) {
	if began != 0 {
		began = max(began, j.readyAt(ended))
	}
	if p.cfg.Complete || p.history != nil {
		p.storage.keepLastRun(j, lastRun{b.reg.Identity, began, max(began, ended)})
	}
}

// readyAt returns a time before which the job's present run cannot have begun. A redrive can end a backoff early.
func (j *Job) readyAt(now time.Duration) time.Duration {
	if j.runs != nil && j.runs.due <= now {
		return max(j.runs.due, j.storedAt())
	}
	return j.storedAt()
}

// beganAt returns about when the worker began a job that has ended, or 0 if that was under an earlier binding. A worker
// reports the start of a long job together with the ends before it, so only the oldest job of a message can be long.
func (b *binding) beganAt(now time.Duration, j *Job) time.Duration {
	switch {
	case b.runsAdopted():
		return 0
	case b.oldest != nil && b.oldest != j:
		return max(b.progressedAt, now-shortRun)
	}
	return b.progressedAt
}

// record fills in the record of a job that is ending.
func (p *Producer) record(now time.Duration, j *Job, e *Ended) {
	origin := p.Origin
	if present := time.Unix(0, int64(p.clock)); p.clock != 0 && present.Sub(origin).Abs() > time.Second { // someone has set the clock
		origin = present
	}
	j.describeSubmission(origin, &e.Info)
	e.Sequence, e.Confirmed = j.StoreSequence, origin.Add(now).UTC()
	if run, ok := p.storage.lastRuns[j]; ok {
		if e.Worker, e.Confirmed = run.worker, origin.Add(run.ended).UTC(); run.began != 0 {
			e.Started = origin.Add(run.began).UTC()
		}
	}
	if e.HasRuns = p.HasRuns(j); j.runs != nil && j.runs.due != 0 && j.runs.due <= now {
		e.Due = origin.Add(j.runs.due).UTC()
	}
	e.Ended = e.Confirmed
	e.State, e.Detail = p.endOf(now, j)
	if j.erased() {
		e.Detail = job.Erased
		return
	}
	e.Interruptions, e.FailuresPaged = int(j.Interruptions()), j.readRuns().pagedAtEnd
	if failures := j.Failures(); e.FailuresPaged {
		e.Unpaged = slices.Clone(failures)
	} else if len(failures) > 0 {
		e.SetFailures(DescribeFailures(origin, failures[max(0, len(failures)-job.MaxFailures):]))
	}
	e.Result = p.storage.results.of[j]
	if e.HasResult, e.ResultError = e.Result != nil, e.Result.Discarded(); p.held.payloads.keepsBodies {
		e.Body, e.BodyPaged = j.Body(), j.payload == nil && !j.large()
	}
}

// endOf returns the final state of a job that is ending, and its cause.
func (p *Producer) endOf(now time.Duration, j *Job) (job.State, job.Detail) {
	switch {
	case !j.dropped:
		return job.Confirmed, ""
	case j.runs != nil && j.runs.handled:
		return job.Dropped, job.Failed
	case j.replaced():
		return job.Dropped, job.Replaced
	case p.clock.hasExpired(now, j):
		return job.Dropped, job.Expired
	case j.canceled:
		return job.Dropped, job.Canceled
	}
	return job.Dropped, job.Discarded
}

// records returns the records of the jobs that a commit ends.
func (p *Producer) records(now time.Duration, jobs []*Job) []Ended {
	all := make([]Ended, len(jobs))
	for i, j := range jobs {
		p.record(now, j, &all[i])
	}
	return all
}

// finishedJob returns a job that stands for one which has finished, for the handshake of a submission with its id.
func (p *Producer) finishedJob(id string, sequence, digest uint64, options *job.Options, dropped, accepted bool) *Job {
	j := &Job{ID: id, StoreSequence: sequence, accepted: accepted, dropped: dropped, receipt: &Receipt{Digest: digest}}
	p.lanes.setOptions(j, options)
	p.held.setState(j, jobFinished)
	return j
}

// Tidy has a commit follow even if it has no job, so that the caller can remove old records with it.
func (p *Producer) Tidy(now time.Duration) {
	p.storage.tidy()
	p.writeNext(now)
}

// Records returns QueueState.Records, or nil while no queue is loaded.
func (p *Producer) Records() any { return p.storage.records }
