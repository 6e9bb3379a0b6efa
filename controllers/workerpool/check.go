package workerpool

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/room"
)

const (
	// givesUpAfter is how long the pod of a check may be unable to start.
	givesUpAfter = 30 * time.Second
	// The waits between two checks double between these.
	firstWait, lastWait = time.Minute, 10 * time.Minute
	// fewJobs is a number of failed jobs for which the other jobs must not wait long.
	fewJobs = 3
)

// check keeps a pod of an earlier template, which tries the jobs that canaries fail.
type check struct {
	began time.Time // zero between two checks
	wait  backoff
	// returned is set once a check has had to start such a pod.
	returned bool
	// servedAt is when the pod could last take jobs, and blockedAt when it first seemed unable to start.
	servedAt, blockedAt time.Time
	madeRoom            bool
	gaveUp              bool // the pod of the latest check could not start
}

// begin starts a check against a revision, unless one is under way or has ended recently.
func (c *check) begin(s *state, revision string) {
	if c.began.IsZero() && !s.before(c.wait.until) {
		*c = check{began: s.now, wait: c.wait, returned: c.returned || !slices.ContainsFunc(s.takingJobs(revision), worker.serving)}
	}
}

func (c *check) end(s *state) {
	c.began, c.wait = time.Time{}, c.wait.fail(s.now, firstWait, lastWait)
}

// givesUp reports whether the check's pod has been unable to start for too long. One that runs and is not ready may be
// loading a model. It gets less than its startup deadline only if it has taken a worker's place for a few jobs, and others arrive.
func (c *check) givesUp(s *state, p *proof) bool {
	pods, limit := s.takingJobs(p.candidate()), givesUpAfter
	runs := func(w worker) bool { return w.pod.Status.Phase == corev1.PodRunning }
	switch {
	case slices.ContainsFunc(pods, worker.serving):
		c.servedAt, c.blockedAt = s.now, time.Time{}
		return false
	case s.lastGoodForbidden(), slices.ContainsFunc(pods, cannotStart):
	case c.madeRoom && p.tally.Jobs < fewJobs && s.report.JobsArrive && s.starts.mean > 0 && slices.ContainsFunc(pods, runs):
		limit += 2 * s.starts.mean
	case c.began.IsZero(), s.within(cmp.Or(c.servedAt, c.began), seconds(*s.pool.Spec.StartupDeadlineSeconds)), s.finishing() > 0, c.awaitsRoom(s, p):
		return false
	}
	c.blockedAt = cmp.Or(c.blockedAt, s.now)
	return !s.within(c.blockedAt, limit)
}

// awaitsRoom reports whether a job has to end before the check's pod gets a place.
func (c *check) awaitsRoom(s *state, p *proof) bool {
	if !c.madeRoom {
		return p.tally.Hangs && !slices.ContainsFunc(s.takingJobs(p.candidate()), func(w worker) bool { return w.class != unscheduled })
	}
	return slices.ContainsFunc(s.workers, func(w worker) bool { return w.present() && s.replacedForJobs(w) && s.busy(w) })
}

// cannotStart reports whether a pod has a fault that no other pod's end would cure.
func cannotStart(w worker) bool {
	return w.blocked || w.broken() ||
		w.class == unscheduled && podstate.Unschedulable(w.pod) && w.lack == room.None
}
