package core

import (
	"slices"
	"time"
)

// A retry goes to a pod that has not failed the job. If such pods are busy, the job leaves the
// backlog for the list of retries, and takes the next free place at one of them.
//
// The wait has a limit, so that a long job on one pod does not keep another pod idle. The job may
// return to a pod after the longest backoff, or when the list is full. It never returns for its
// last attempt, nor to a pod that fails everything.

// avoided returns the pods that a job must not go to now. If all usable pods have failed it,
// the one that failed it longest ago is left out.
func (p *Producer) avoided(now time.Duration, j *Job) (pods []*pod) {
	if j.trouble == nil {
		return nil
	}
	patient := p.lastAttempt(j) || !j.trouble.overdue(now) && !p.retriesFull()
	rest := p.usable
	for _, f := range slices.Backward(j.trouble.failures) {
		o := p.pods[podName(f.Worker)]
		if o == nil || slices.Contains(pods, o) || !patient && !p.failing(now, o) {
			continue
		}
		if rest -= o.usable; rest == 0 {
			break
		}
		pods = append(pods, o)
	}
	return pods
}

func (p *Producer) avoids(now time.Duration, j *Job, b *binding) bool {
	return slices.Contains(p.avoided(now, j), b.pod)
}

func (p *Producer) lastAttempt(j *Job) bool { return int(j.Attempt) == p.cfg.MaxAttempts }

// failing reports whether a pod fails everything. That is forgotten after the longest backoff,
// because a pod that gets no job cannot show that it works again.
func (p *Producer) failing(now time.Duration, o *pod) bool {
	return o.streak >= longStreak && now < o.failed+p.cfg.LastBackoff
}

// overdue reports whether the job has waited long enough for another pod.
func (t *trouble) overdue(now time.Duration) bool { return t.waitsUntil != 0 && now >= t.waitsUntil }

// retriesFull bounds the list. Its jobs keep their payloads, so it holds a page at most.
func (p *Producer) retriesFull() bool {
	return p.retries.length >= maxPage || p.cfg.Pages && p.retries.length >= p.pageSize()
}

// awaitOtherPod starts the wait of a job that avoids a free worker, unless it has begun.
func (p *Producer) awaitOtherPod(now time.Duration, j *Job) {
	if j.trouble.waitsUntil == 0 {
		j.trouble.waitsUntil = now + p.cfg.LastBackoff
	}
}

// setAside moves a job from the backlog to the list of retries.
func (p *Producer) setAside(now time.Duration, j *Job) {
	p.waiting.remove(j)
	p.awaitOtherPod(now, j)
	j.trouble.aside = true
	p.retries.pushBack(j)
}

// rotateRetries moves an overdue job from the head of the list to its end. It still avoids the
// idle pods, and would keep the others from them.
func (p *Producer) rotateRetries(now time.Duration) {
	if j := p.retries.head; j != nil && j.trouble.overdue(now) && p.unused.first(p.avoided(now, j)) == nil {
		p.retries.pushBack(p.retries.popFront())
	}
}
