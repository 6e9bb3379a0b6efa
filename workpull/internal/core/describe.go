package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// Job returns the job that the controller holds under an id, or nil.
func (p *Producer) Job(id string) *Job { return p.jobs.Get(id) }

// Lookup describes a job that the controller holds or remembers.
func (p *Producer) Lookup(now time.Duration, id string) (job.Info, bool) {
	if j := p.jobs.Get(id); j != nil {
		return p.Describe(j), true
	}
	if p.history == nil {
		return job.Info{}, false
	}
	return p.history.Lookup(p.Origin.Add(now), id)
}

// Describe returns the description of a job.
func (p *Producer) Describe(j *Job) job.Info {
	info := j.describe(p.Origin)
	if j.state == jobWaiting {
		info.Detail = p.whyWaiting(j)
	}
	return info
}

// whyWaiting returns what keeps a waiting job from an idle worker, or lets younger jobs pass it.
func (p *Producer) whyWaiting(j *Job) job.Detail {
	switch now := p.lastTick; {
	case p.listOf(j).closed:
		return job.GroupFull
	case p.atRateLimit || p.rate.reservation.awaited():
		return job.RateLimited
	case p.holdsBack() && (j.loaded || j.isolated):
		return job.HeldBack
	case j.isolated:
		return job.RunsAlone
	case j.readRuns().setAside && len(p.avoided(now, j)) > 0:
		return job.OtherPod
	case p.overflow.children.open > 0 && !j.readRuns().overflow && p.isParent(j):
		return job.ChildrenFirst
	case p.shortOfTime(now, j):
		return job.ShortOfTime
	}
	return ""
}

// State returns the state that users see, and its detail.
func (j *Job) State() (job.State, job.Detail) {
	switch j.state {
	case jobScheduled:
		return job.Scheduled, ""
	case jobStored:
		return job.Waiting, job.Stored
	case jobWaiting:
		return job.Waiting, ""
	case jobDispatched:
		if j.sequence > j.binding.started {
			return job.Waiting, job.Buffered
		}
		return job.Running, ""
	case jobDelayed:
		if j.runs.snoozed {
			return job.Delayed, job.Snoozed
		}
		return job.Delayed, job.Backoff
	case jobDead:
		return job.Dead, ""
	case jobEnding, jobConfirming: // a restart can still undo the end
		if j.dropped {
			return job.Waiting, job.Confirming
		}
		return job.Running, job.Confirming
	}
	if j.dropped {
		return job.Dropped, ""
	}
	return job.Confirmed, ""
}

// Alone reports whether the job goes to a process that holds nothing else.
func (j *Job) Alone() bool { return j.isolated }

// Worker returns the identity of the worker that has the job, or "".
func (j *Job) Worker() string {
	if j.binding == nil {
		return ""
	}
	return j.binding.reg.Identity
}

// describe reads nothing of a finished job that can still change.
func (j *Job) describe(origin time.Time) job.Info {
	at := func(d time.Duration) time.Time { return origin.Add(d).UTC() }
	info := job.Info{ID: j.ID, Attempt: int(j.Attempt)}
	if stored := j.storedAt(); stored != 0 {
		info.Accepted = at(stored)
	}
	if r := j.receipt; r != nil && r.Received != 0 {
		info.Received, info.Digest = at(r.Received), r.Digest
	}
	if o := j.receipt.options(); o != nil {
		info.Options = *o
		info.RunAt = j.runAt().time()
	}
	if info.State, info.Detail = j.State(); info.State.Finished() {
		return info
	}
	info.Interruptions, info.Canceling = int(j.Interruptions()), j.canceled
	failures := j.Failures()
	info.Failures = DescribeFailures(origin, failures[max(0, len(failures)-job.MaxFailures):])
	switch j.state {
	case jobScheduled:
		info.Due = info.RunAt
	case jobDelayed:
		info.Due = at(j.runs.due)
	case jobDead:
		info.Attempt-- // there is no next one
	case jobDispatched:
		if info.State == job.Running {
			info.Worker, info.Started = j.Worker(), at(j.binding.startedAt)
		}
	}
	if len(failures) > 0 && (j.state == jobDelayed || j.state == jobDead) {
		info.Reason = failures[len(failures)-1].Reason
	}
	return info
}

// DescribeFailures returns failures in their public form.
func DescribeFailures(origin time.Time, failures []Failure) []job.Failure {
	list := make([]job.Failure, len(failures))
	for i, f := range failures {
		list[i] = job.Failure{Attempt: int(f.Attempt), Worker: f.Worker, Time: origin.Add(f.At).UTC(), Reason: f.Reason}
	}
	return list
}
