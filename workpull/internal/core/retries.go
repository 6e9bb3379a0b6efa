package core

import (
	"slices"
	"time"
)

// A retry goes to a pod that has not failed the job. If such pods are busy, the job leaves the
// backlog for the list of retries, and takes the next free place at one of them.
//
// The wait lasts a few seconds, so that a long job on one pod does not keep another pod idle. It
// is longer only if the job's own pod looks broken, and it always leaves time before the job's deadline.

// RetryPatience is how long a retry waits for another pod, unless the longest backoff is shorter.
const RetryPatience = 5 * time.Second

// failingMemory is how long a pod counts as failing after its last failure, unless the longest backoff is shorter.
// A pod that gets no job cannot show that it works again.
const failingMemory = time.Minute

// miss is a run that failed or got no answer, whether it was charged or not.
type miss struct {
	pod string
	at  time.Duration
}

// missedPods returns the known pods at which a job has missed, the latest first.
func (p *Producer) missedPods(j *Job) (pods []*pod) {
	if j.runs == nil {
		return nil
	}
	for _, m := range slices.Backward(j.runs.misses) {
		if o := p.pods[m.pod]; o != nil && !slices.Contains(pods, o) {
			pods = append(pods, o)
		}
	}
	return pods
}

// avoided returns the pods that a job must not go to now. It leaves at least one usable pod:
// if all have failed the job, the one that did so longest ago. A pod on trial gets one of its
// jobs back, because it may have failed all that there are.
func (p *Producer) avoided(now time.Duration, j *Job) []*pod {
	pods := p.missedPods(j)
	if len(pods) == 0 || len(pods) == 1 && pods[0].trial && !p.lastAttempt(j) {
		return nil
	}
	if p.pressed(now, j) {
		return nil
	}
	patient := !p.overdue(now, j)
	rest := p.usable
	return slices.DeleteFunc(pods, func(o *pod) bool {
		if o.usable == rest || !patient && !p.looksBroken(now, o, j) {
			return true
		}
		rest -= o.usable
		return false
	})
}

func (p *Producer) avoids(now time.Duration, j *Job, b *binding) bool {
	return slices.Contains(p.avoided(now, j), b.pod)
}

// idleFor returns an idle worker for a retry, or nil. A pod that has not failed the job comes
// first, even one for which the job would not wait.
func (p *Producer) idleFor(now time.Duration, j *Job) *binding {
	if b := p.unused.first(p.missedPods(j)); b != nil {
		return b
	}
	return p.unused.first(p.avoided(now, j))
}

func (p *Producer) lastAttempt(j *Job) bool {
	return p.maxAttempts(j) > 0 && int(j.Attempt) >= p.maxAttempts(j)
}

// looksBroken reports whether a job keeps away from a pod that has failed it. The last attempt needs less
// evidence, because a mistake makes the job dead: two failures in a row, or a recent one that another pod has confirmed.
// A restart loses the evidence, so the pod has to confirm a job then.
func (p *Producer) looksBroken(now time.Duration, o *pod, j *Job) bool {
	if p.lastAttempt(j) {
		return o.failures > 1 || o.probation > 0 || j.loaded && !o.worked
	}
	return o.streak >= longStreak && now < o.failed+min(p.cfg.LastBackoff, failingMemory)
}

// pressed reports whether a job has used half of the time that it had left when it began to wait for another pod.
func (p *Producer) pressed(now time.Duration, j *Job) bool {
	return j.deadline() != 0 && j.runs.waitsSince != 0 && now-j.runs.waitsSince >= p.timeLeft(now, j)
}

// overdue reports whether a job has waited long enough for another pod.
func (p *Producer) overdue(now time.Duration, j *Job) bool {
	return j.runs.waitsSince != 0 && now-j.runs.waitsSince >= min(RetryPatience, p.cfg.LastBackoff)
}

// awaitOtherPod starts the wait of a job that avoids a pod, unless it has begun.
func (t *runHistory) awaitOtherPod(now time.Duration) {
	if t.waitsSince == 0 {
		t.waitsSince = max(1, now)
	}
}

// setAside moves a job from the backlog to the list of retries.
func (p *Producer) setAside(now time.Duration, j *Job) {
	p.line(j).remove(j)
	j.runs.awaitOtherPod(now)
	j.runs.aside = true
	p.line(j).pushBack(j)
}

// rotate moves the head of a list to its end if it is overdue and still avoids a pod. It would
// keep the jobs behind it from that pod.
func (p *Producer) rotate(now time.Duration, l *line) {
	j := l.head()
	if j == nil || len(p.avoided(now, j)) == 0 {
		return
	}
	if j.runs.awaitOtherPod(now); p.overdue(now, j) && l.open > 1 {
		s := l.turns.head
		s.remove(j)
		s.pushBack(j)
		s.endTurn()
	}
}
