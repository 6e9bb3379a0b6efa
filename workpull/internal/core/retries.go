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

// OtherPodWait is how long a retry waits for another pod, unless the longest backoff is shorter.
const OtherPodWait = 5 * time.Second

// failingMemory is how long a pod counts as failing after its last failure, unless the longest backoff is shorter.
// A pod that gets no job cannot show that it works again.
const failingMemory = time.Minute

// podFailure is a run that failed or got no answer, whether it was charged or not.
type podFailure struct {
	pod string
	at  time.Duration
}

// podsThatFailed returns the known pods at which a job has missed, the latest first.
func (p *Producer) podsThatFailed(j *Job) (pods []*pod) {
	if j.runs == nil {
		return nil
	}
	for _, m := range slices.Backward(j.runs.podFailures) {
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
	pods := p.podsThatFailed(j)
	if len(pods) == 0 || len(pods) == 1 && pods[0].trial && !p.lastAttempt(j) {
		return nil
	}
	rest := p.usable
	return slices.DeleteFunc(pods, func(o *pod) bool {
		if o.usable == rest || !p.keepsAway(now, j, o) {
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
	if b := p.idle.first(p.podsThatFailed(j)); b != nil {
		return b
	}
	return p.idle.first(p.avoided(now, j))
}

func (p *Producer) lastAttempt(j *Job) bool {
	return p.maxAttempts(j) > 0 && int(j.Attempt) >= p.maxAttempts(j)
}

// keepsAway reports whether a job still waits for another pod, after this pod has failed it. It leaves half of the time until
// its deadline for further attempts. A last attempt would only be lost at a broken pod, so it waits while it could still finish.
func (p *Producer) keepsAway(now time.Duration, j *Job, o *pod) bool {
	broken := p.looksBroken(now, o, j)
	switch waited := now - j.runs.waitsSince; {
	case j.runs.waitsSince == 0:
		return true
	case !broken && p.overdue(now, j):
		return false
	case j.deadline() == 0:
		return true
	case broken && p.lastAttempt(j):
		return p.timeLeft(now, j) > max(waited/9, p.overload.need(now, p.lifetime(j))+p.cfg.RetryInterval)
	default:
		return p.timeLeft(now, j) > waited
	}
}

// looksBroken reports whether a pod that has failed a job is likely to fail it again. The last attempt needs less evidence,
// because a mistake makes the job dead: no confirmation yet, two failures in a row, or a recent one that another pod has confirmed.
func (p *Producer) looksBroken(now time.Duration, o *pod, j *Job) bool {
	if p.lastAttempt(j) {
		return !o.worked || o.failures > 1 || o.probation > 0
	}
	return o.streak >= longStreak && now < o.failed+min(p.cfg.LastBackoff, failingMemory)
}

// overdue reports whether a job has waited long enough for another pod.
func (p *Producer) overdue(now time.Duration, j *Job) bool {
	return j.runs.waitsSince != 0 && now-j.runs.waitsSince >= min(OtherPodWait, p.cfg.LastBackoff)
}

// awaitOtherPod starts the wait of a job that avoids a pod, unless it has begun.
func (t *runHistory) awaitOtherPod(now time.Duration) {
	if t.waitsSince == 0 {
		t.waitsSince = max(1, now)
	}
}

// setAside moves a job from the backlog to the list of retries.
func (p *Producer) setAside(now time.Duration, j *Job) {
	p.listOf(j).remove(j)
	j.runs.awaitOtherPod(now)
	j.runs.setAside = true
	p.listOf(j).pushBack(j)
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

// avoidedSlots counts the idle workers from which an overdue last attempt keeps away.
func (p *Producer) avoidedSlots(now time.Duration) (slots int) {
	for i := range p.retries {
		j := p.retries[i].head()
		if j == nil || !p.lastAttempt(j) || !p.overdue(now, j) {
			continue
		}
		for _, o := range p.avoided(now, j) {
			for _, b := range o.bindings {
				if b.listedIdle {
					slots++
				}
			}
		}
		break
	}
	return slots
}
