package core

import (
	"slices"
	"time"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
)

// The producer alone decides which kinds are stuck. Conditions, alerts and the plug-in repeat its verdict.

const (
	// othersWaitFor is how long a job must have waited to count as held up. Shorter waits come and go with the load.
	othersWaitFor = 30 * time.Second
	// expiryCountsFor is how long a job that has expired unstarted counts as held up. It bridges the gaps between rare jobs.
	expiryCountsFor = 5 * time.Minute
)

// lastExpiry is when a job last expired unstarted, or 0.
type lastExpiry time.Duration

// during reports whether that was recently, and while a late job was silent.
func (e lastExpiry) during(now, silent time.Duration) bool {
	return e != 0 && now-time.Duration(e) < min(silent, expiryCountsFor)
}

// runningJobs sums up the running jobs of one kind.
type runningJobs struct {
	overdue, unjudged lateJobs
	promising         promisingRuns
}

type lateJobs struct {
	jobs    int
	longest time.Duration // without progress
	awaited bool          // a join or a job with the same unique key waits for one of them
}

func (l *lateJobs) add(silent time.Duration, awaited bool) {
	l.jobs, l.longest, l.awaited = l.jobs+1, max(l.longest, silent), l.awaited || awaited
}

// lateness returns for how long a worker's running job has shown no progress, and whether that is long. A late job is
// overdue if its usual time is known. An adopted job may be one of hours, of which this producer has seen none.
func (k *kind) lateness(now time.Duration, b *binding, j *Job) (silent time.Duration, late, overdue bool) {
	silent, longestGap := b.reported.silence(now, j, b.startedAt)
	late = silent >= max(k.times.limit(), farLonger*longestGap)
	return silent, late, late && k.times.known() && !b.runsAdopted()
}

// awaitedFunc reports whether other jobs depend on a late one.
type awaitedFunc func(now, silent time.Duration, j *Job) bool

// add judges the running job of a worker.
func (r *runningJobs) add(now time.Duration, k *kind, b *binding, j *Job, awaited awaitedFunc) {
	silent, late, overdue := k.lateness(now, b, j)
	if overdue {
		r.overdue.add(silent, awaited(now, silent, j))
		return
	}
	if late {
		r.unjudged.add(silent, awaited(now, silent, j))
	}
	k.failures.countRunning(now, b.startedAt, &r.promising)
}

// noteExpiry notes that a job of the lane has reached its deadline. A job that arrives expired has not waited.
func (l *lane) noteExpiry(now time.Duration, j *Job) {
	if j.cohort == 0 || l.backlog.ages.of(now, j) <= ageStep || l.paused || !l.served || l.rate.untilRoom(now) > 0 {
		return
	}
	if l.expired = lastExpiry(now); j.state == jobDispatched || l.blocked() < l.backlog.length() {
		l.expiredBelowLimits = l.expired
	}
}

// findStuck fills in the stuck kinds of each lane. The other numbers of the lanes must be there.
func (ls *lanes) findStuck(now time.Duration, w *workers, awaited awaitedFunc, of map[*lane]*report.Lane) {
	running := map[*kind]runningJobs{}
	for b := range w.all {
		if j := b.first(); j != nil && j.sequence <= b.started {
			k := ls.optionsOf(j).kind
			r := running[k]
			r.add(now, k, b, j, awaited)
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
			note(job.OnlyFailing, f.jobs(), now-f.began).Reason = f.reason
		} else if s.FailingJobs == 0 && f.onlySnoozes(now) && k.inState[jobDelayed] > 0 {
			note(job.OnlySnoozed, k.inState[jobDelayed], now-f.firstSnoozed)
		}
		holdUp := func(late lateJobs) bool {
			return late.awaited || late.jobs > 0 && slices.ContainsFunc(k.lane.set.lanes, func(l *lane) bool {
				return l.heldUp(now, late.longest, of[l], l == k.lane)
			})
		}
		if holdUp(r.overdue) {
			note(job.Overdue, r.overdue.jobs, r.overdue.longest).UsualSeconds = k.times.usual().Seconds()
		} else if r.overdue.jobs > 0 {
			note(job.Overlong, r.overdue.jobs, r.overdue.longest).UsualSeconds = k.times.usual().Seconds()
		}
		if holdUp(r.unjudged) {
			note(job.Unjudged, r.unjudged.jobs, r.unjudged.longest)
		}
	}
}

// heldUp reports whether a lane has jobs that a late job may be keeping from their start, or has had some until they
// expired. Only a late job of the same lane can fill the lane's limit, or that of a group.
func (l *lane) heldUp(now, silent time.Duration, s *report.Lane, same bool) bool {
	waiting, expired := s.Waiting+s.Buffered, l.expired
	if !same {
		waiting, expired = waiting-s.Blocked, l.expiredBelowLimits
	}
	return expired.during(now, silent) || waiting > 0 && s.UnstartedAge >= othersWaitFor && !s.Paused && !s.NoPool && s.RateWait == 0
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

// noteGivenUp ends the reports about failures once someone has dropped the last job that they could be about.
func (ls *lanes) noteGivenUp(j *Job) {
	k := ls.optionsOf(j).kind
	if k.holdsFailed() {
		return
	}
	k.failures.quiet = true
	if br := &k.lane.breaker; br.failures > 0 && !slices.ContainsFunc(ls.kinds.all, func(o *kind) bool { return o.lane == k.lane && o.holdsFailed() }) {
		br.endStreak()
	}
}

// holdsFailed reports whether the kind has a job that may have failed.
func (k *kind) holdsFailed() bool {
	return k.inState[jobWaiting]+k.inState[jobDispatched]+k.inState[jobDelayed]+k.inState[jobDead] > 0
}

// tickKinds ends the reports about failing kinds that have stopped coming.
func (ks *kinds) tickKinds(now time.Duration) {
	for _, k := range ks.all {
		k.failures.tick(now, k.inState[jobWaiting]+k.inState[jobDispatched]+k.inState[jobDelayed] == 0)
	}
}
