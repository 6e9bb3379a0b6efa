package core

import (
	"cmp"
	"slices"
	"time"
)

// A pod is paused for jobs that other pods confirm. If no pod confirms any, one is restarted instead
// (docs/decisions/021-broken-workers.md). Its new process then confirms these jobs, unless there is an outage.
//
// A job may have broken the process. So the jobs that have opened the pod's streak are treated as if it had crashed then.

const (
	// RestartAfter is how long no job must have succeeded until a pod is restarted. One that has never succeeded may be
	// warming up, and gets coldRestartAfter.
	RestartAfter, coldRestartAfter = 45 * time.Second, 3 * time.Minute
	// FirstRestartPause follows a restart that has not helped. It doubles with each further one, up to lastRestartPause.
	FirstRestartPause, lastRestartPause = 10 * time.Minute, 6 * time.Hour
	// mostKnownOpeners bounds the openers beyond one for each worker of the pod.
	mostKnownOpeners = 8
)

// restarts spaces the restarts of a crew's pods.
type restarts struct {
	count int // since one has helped
	next  time.Duration
	owed  int // successes of failed jobs until the latest counts as a help
	// The latest has ended a streak from began to ended. Once cured is set, one of the failed jobs has succeeded.
	began, ended time.Duration
	cured        bool
}

// countCured notes the success of a job that had failed.
func (r *restarts) countCured() {
	if r.owed, r.cured = max(0, r.owed-1), r.ended != 0; r.owed == 0 {
		r.count, r.next = 0, 0
	}
}

// takeCure returns the times of the streak that a restart has cured, once.
func (r *restarts) takeCure() (began, ended time.Duration, ok bool) {
	if began, ended, ok = r.began, r.ended, r.cured; ok {
		r.ended, r.cured = 0, false
	}
	return began, ended, ok
}

// begin notes the restart of a pod.
func (r *restarts) begin(now time.Duration, s *streak) {
	pause := min(lastRestartPause, FirstRestartPause<<min(r.count, 16))
	*r = restarts{count: r.count + 1, next: now + pause, owed: min(longStreak, s.jobs()/2), began: s.began, ended: now}
}

// opener is a job that may have begun a pod's streak.
type opener struct {
	id    string
	token uint64
	alone bool // it was the first to fail, and its process held no other job
}

// noteOpener records the first jobs of a streak. Jobs that have failed before count too, because the success of a
// neighbour may have ended the streak that they began.
func (o *pod) noteOpener(b *binding, j *Job, failedBefore bool) {
	if o.jobs() <= len(o.bindings) || failedBefore && len(o.openers) < len(o.bindings)+mostKnownOpeners {
		o.openers = append(o.openers, opener{j.ID, j.token, o.jobs() == 1 && !b.sharedProcess(j)})
		slices.SortFunc(o.openers, func(a, b opener) int { return cmp.Compare(a.token, b.token) })
		o.suspected = o.suspected || j.runs.crash.first != 0
	}
}

// needsRestart reports whether a pod fails every job, and has no run that a restart would have to wait for.
func (o *pod) needsRestart(now time.Duration) bool {
	wait := RestartAfter
	switch {
	case o.failures < longStreak || o.pauses > 0 || o.usable == 0 || o.canaryIn != nil && !o.canaryIn.Final:
		return false
	case o.suspected && o.jobs() >= 2:
		wait = trippedAfter
	case o.fresh < 2:
		return false
	case !o.worked:
		wait = coldRestartAfter
	}
	return now-max(o.began, o.bindings[0].crew().succeededAt) >= wait &&
		!slices.ContainsFunc(o.bindings, func(b *binding) bool { return b.holds() != 0 && now-b.progressedAt > o.promisingAge() })
}
