package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
)

// The producer alone decides which kinds are stuck. Conditions, alerts and the plug-in repeat its verdict.

// othersWaitFor is how long a job must have waited to count as held up. Shorter waits come and go with the load.
const othersWaitFor = 30 * time.Second

// runningJobs sums up the running jobs of one kind.
type runningJobs struct {
	overdue, unjudged lateJobs
	promising         time.Duration // as for kindFailures.onlyFails
}

type lateJobs struct {
	jobs    int
	longest time.Duration // without progress
}

func (l *lateJobs) add(silent time.Duration) { l.jobs, l.longest = l.jobs+1, max(l.longest, silent) }

// lateness returns for how long a worker's running job has shown no progress, and whether that is long. A late job is
// overdue if its usual time is known. An adopted job may be one of hours, of which this producer has seen none.
func (k *kind) lateness(now time.Duration, b *binding, j *Job) (silent time.Duration, late, overdue bool) {
	silent, longestGap := b.reported.silence(now, j, b.startedAt)
	late = silent >= max(k.times.limit(), farLonger*longestGap)
	return silent, late, late && k.times.known() && !b.runsAdopted()
}

// add judges the running job of a worker.
func (r *runningJobs) add(now time.Duration, k *kind, b *binding, j *Job) {
	silent, late, overdue := k.lateness(now, b, j)
	if overdue {
		r.overdue.add(silent)
		return
	}
	if late {
		r.unjudged.add(silent)
	}
	if age := now - b.startedAt; k.failures.outlastedBy(age) {
		r.promising = min(age, cmp.Or(r.promising, age))
	}
}

// findStuck fills in the stuck kinds of each lane. The other numbers of the lanes must be there.
func (ls *lanes) findStuck(now time.Duration, w *workers, of map[*lane]*report.Lane) {
	running := map[*kind]runningJobs{}
	for b := range w.all {
		if j := b.first(); j != nil && j.sequence <= b.started {
			k := ls.optionsOf(j).kind
			r := running[k]
			r.add(now, k, b, j)
			running[k] = r
		}
	}
	for _, k := range ls.kinds.all {
		r, s := running[k], of[k.lane]
		note := func(cause job.StuckCause, jobs int, age time.Duration) *job.Stuck {
			s.Stuck = append(s.Stuck, job.Stuck{Cause: cause, Lane: k.lane.name, Kind: k.name, Jobs: jobs, Seconds: age.Seconds()})
			return &s.Stuck[len(s.Stuck)-1]
		}
		if f := &k.failures; s.FailingJobs == 0 && f.onlyFails(now, r.promising) { // otherwise the whole lane is reported
			note(job.OnlyFailing, f.jobs, now-f.began).Reason = f.reason
		}
		if r.overdue.jobs+r.unjudged.jobs == 0 || !slices.ContainsFunc(k.lane.set.lanes, func(l *lane) bool { return heldUp(of[l], l == k.lane) }) {
			continue
		}
		if r.overdue.jobs > 0 {
			note(job.Overdue, r.overdue.jobs, r.overdue.longest).UsualSeconds = k.times.usual().Seconds()
		}
		if r.unjudged.jobs > 0 {
			note(job.Unjudged, r.unjudged.jobs, r.unjudged.longest)
		}
	}
}

// heldUp reports whether a lane has jobs that a late job may be keeping from their start. Only a late job of the same
// lane can fill the lane's limit, or that of a group.
func heldUp(l *report.Lane, same bool) bool {
	waiting := l.Waiting + l.Buffered
	if !same {
		waiting -= l.Blocked
	}
	return waiting > 0 && l.UnstartedAge >= othersWaitFor && !l.Paused && !l.NoPool && l.RateWait == 0
}

// countFailedRun tells a job's kind of a run that has failed.
func (ls *lanes) countFailedRun(now time.Duration, j *Job, took time.Duration, reason string) {
	ls.optionsOf(j).kind.failures.countFailure(now, failedRun{job: j, took: took, reason: reason})
}

// countConfirmedRun tells a job's kind of a run that has succeeded.
func (ls *lanes) countConfirmedRun(now time.Duration, j *Job, took time.Duration) {
	k := ls.optionsOf(j).kind
	k.times.add(now, took)
	k.failures.countSuccess()
}

// tickKinds ends the reports about failing kinds that have stopped coming.
func (ks *kinds) tickKinds(now time.Duration) {
	for _, k := range ks.all {
		k.failures.tick(now, k.inState[jobWaiting]+k.inState[jobDispatched]+k.inState[jobDelayed] == 0)
	}
}
