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

// avoided returns the pods to which a job must not be dispatched now. The list never covers all usable pods. If all of
// them have failed the job, the pod that failed it longest ago is left out.
//
// A pod on trial (see failureStreak.trial) may get a job that only it has failed, unless that is the job's last
// attempt. The pod may have failed every job there is, and would otherwise get none.
func (p *Producer) avoided(now time.Duration, j *Job) []*pod {
	pods := p.workers.podsThatFailed(j)
	if len(pods) == 0 || len(pods) == 1 && pods[0].trial && !p.cfgOf(j).lastAttempt(j) {
		return nil
	}
	c := p.lanes.of(j).set.crew
	rest := c.usable
	return slices.DeleteFunc(pods, func(o *pod) bool {
		if len(o.bindings) > 0 && o.bindings[0].crew() != c || o.usable == rest || !p.stillAvoids(now, j, o) {
			return true
		}
		rest -= o.usable
		return false
	})
}

func (p *Producer) avoids(now time.Duration, j *Job, b *binding) bool {
	if wanted, pods := awaitedRole(now, j); pods != nil {
		return b.pod.role != wanted
	}
	return slices.Contains(p.avoided(now, j), b.pod)
}

// idleFor returns an idle worker for a retry, or nil. It prefers a pod that has not failed the job, even if the job no
// longer avoids the pods that have.
func (p *Producer) idleFor(now time.Duration, j *Job) *binding {
	if _, pods := awaitedRole(now, j); pods != nil {
		return p.workers.idleAmong(pods, j, p.lanes.of(j).set.crew)
	}
	idle := p.lanes.of(j).set.crew.idle
	if b := idle.first(p.workers.podsThatFailed(j)); b != nil {
		return b
	}
	return idle.first(p.avoided(now, j))
}

// stillAvoids reports whether a job still avoids the pod o, which has failed it. A job with a deadline waits for at most
// half of its remaining time, and keeps the rest for further attempts. A last attempt would be wasted on a broken pod,
// so it waits for as long as it could still finish in time.
func (p *Producer) stillAvoids(now time.Duration, j *Job, o *pod) bool {
	broken := p.cfgOf(j).looksBroken(now, o, j)
	switch waited := now - j.runs.waitsSince; {
	case j.runs.waitsSince == 0:
		return true
	case !broken && p.cfgOf(j).overdue(now, j):
		return false
	case !j.expires():
		return true
	case broken && p.cfgOf(j).lastAttempt(j):
		return p.clock.timeLeft(now, j) > max(waited/9, p.backlogOf(j).overload.timeNeeded(now, p.clock.lifetime(j))+p.cfg.RetryInterval)
	default:
		return p.clock.timeLeft(now, j) > waited
	}
}

// looksBroken reports whether a pod that has failed a job is likely to fail it again. Normally that takes a long and
// recent streak of failures. A last attempt needs less evidence, because a mistake makes the job dead. It is then
// enough that the pod has never confirmed a job, has failed twice in a row, or recently failed a job that another pod
// confirmed.
func (c *ProducerConfig) looksBroken(now time.Duration, o *pod, j *Job) bool {
	if c.lastAttempt(j) {
		return !o.worked || o.sinceSuccess > 1 || o.probation > 0
	}
	return o.failures >= longStreak && now < o.failed+min(c.LastBackoff, failingMemory)
}

// overdue reports whether a job has waited long enough for another pod.
func (c *ProducerConfig) overdue(now time.Duration, j *Job) bool {
	return j.runs.waitsSince != 0 && now-j.runs.waitsSince >= min(OtherPodWait, c.LastBackoff)
}

// rotate moves the first job of a line to the back if the job is overdue and still avoids a pod. Otherwise it would
// keep the jobs behind it from reaching that pod.
func (p *Producer) rotate(now time.Duration, l *line) {
	j := l.head()
	if j == nil || len(p.avoided(now, j)) == 0 && !awaitsRole(now, j) {
		return
	}
	if j.runs.awaitOtherPod(now); p.cfgOf(j).overdue(now, j) && l.open > 1 {
		l.moveBack()
	}
}

// avoidedSlots counts the idle workers that a retry avoids, if that retry is overdue and is the job's last attempt. It
// counts for only one such retry, at the head of a line.
func (p *Producer) avoidedSlots(now time.Duration, bl *backlog) (slots int) {
	for i := range bl.retries {
		j := bl.retries[i].head()
		if j == nil || !p.cfgOf(j).lastAttempt(j) || !p.cfgOf(j).overdue(now, j) {
			continue
		}
		for _, o := range p.avoided(now, j) {
			for _, b := range o.bindings {
				if b.counted.idle {
					slots++
				}
			}
		}
		break
	}
	return slots
}
