package core

import (
	"slices"
	"time"
)

// A retry goes to a pod that has not failed the job. If such pods are busy, the job leaves the
// backlog for the list of retries, and takes the next free place at one of them.
//
// The wait has a limit, so that a long job on one pod does not keep another pod idle. It ends after
// the longest backoff, or when the list is long. A job's last attempt waits without a limit, and
// so does a job whose pod fails everything.

// manyRetries is the length of the list at which its jobs stop waiting for another pod.
const manyRetries = 1024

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
	patient := p.lastAttempt(j) || !j.runs.overdue(now) && p.retries.length() < manyRetries
	rest := p.usable
	return slices.DeleteFunc(pods, func(o *pod) bool {
		if o.usable == rest || !patient && !p.failing(now, o) {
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

// failing reports whether a pod fails everything. That is forgotten after the longest backoff,
// because a pod that gets no job cannot show that it works again.
func (p *Producer) failing(now time.Duration, o *pod) bool {
	return o.streak >= longStreak && now < o.failed+p.cfg.LastBackoff
}

// overdue reports whether the job has waited long enough for another pod.
func (t *runHistory) overdue(now time.Duration) bool { return t.waitsUntil != 0 && now >= t.waitsUntil }

// awaitOtherPod starts the wait of a job that avoids a pod, unless it has begun.
func (p *Producer) awaitOtherPod(now time.Duration, j *Job) {
	if j.runs.waitsUntil == 0 {
		j.runs.waitsUntil = now + p.cfg.LastBackoff
	}
}

// setAside moves a job from the backlog to the list of retries.
func (p *Producer) setAside(now time.Duration, j *Job) {
	p.line(j).remove(j)
	p.awaitOtherPod(now, j)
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
	if p.awaitOtherPod(now, j); j.runs.overdue(now) && l.open > 1 {
		s := l.turns.head
		s.remove(j)
		s.pushBack(j)
		s.endTurn()
	}
}
