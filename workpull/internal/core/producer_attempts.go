package core

import (
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// A job is charged an attempt when its worker rejects it, or dies while it is the only job of that process.
// docs/decisions/003-attempts-and-suspects.md has the reasons.
//
// When a process dies with several jobs, no job is charged. Each job becomes a suspect, and a job that is a suspect
// twice is isolated. The producer learns of the end of each worker in the process separately. A job therefore counts as
// the only one on two conditions: no other worker of the process holds a job, and no worker that held one has ended
// since the job was dispatched.
//
// In two cases the producer ignores the other jobs of the process. If a worker reports its own end, its process is
// still alive, so the other jobs are not the cause. If a worker runs in the producer's own process, a death of that
// process ends the producer too, and no job is charged.
//
// A worker may also pass its jobs to another process, such as an HTTP server. If that process gives no answer, the
// worker sets Exception.Unanswered. The job becomes a suspect if other workers of the same process held jobs, and is
// charged otherwise.

// maxInterruptions is how often a job can be interrupted before each further time counts as a death.
const maxInterruptions = 20

// deathsBeforeIsolation is the number of worker deaths after which a suspect runs alone. One death says
// little, and running alone costs throughput.
const deathsBeforeIsolation = 2

// requeueLost handles a job whose binding has ended. If the worker died and was not draining, the job is charged or
// becomes a suspect. After any other end, the job is requeued, and a run that had started counts as an interruption.
//
// A job can cause its interruptions too: the kubelet kills a pod that fills its disk, and a job may
// be longer than any drain. So a job becomes a suspect if its pod was killed, or if it is
// interrupted very often. It is charged only once it runs alone.
func (p *Producer) requeueLost(now time.Duration, b *binding, j *Job, why Reason, alone bool) {
	vanished := why == ReasonGone || why == ReasonReplaced
	died := (vanished || why == ReasonStopped) && !b.draining
	killed := vanished && b.draining || why == ReasonPodEnded
	ran := j.sequence <= b.started
	if ran {
		defer p.keepRun(now, p.describeRun(now, b, j), j, "")
	}
	switch {
	case died && (!alone || !ran): // it may have run, for less time than the worker needs to report a start
		if ran {
			p.workers.failedAt(now, b, j, false)
			p.workers.crashes.note(now, b, j)
		}
		p.suspect(now, b, j)
	case died:
		p.chargeDeath(now, b, j, string(why), vanished)
	case !ran:
		p.requeue(now, j)
	case !killed && j.Interruptions() < maxInterruptions:
		j.editRuns().interruptions++
		p.requeue(now, j)
	case !alone || !j.isolated:
		j.editRuns().interruptions++
		p.suspect(now, b, j)
	case killed:
		p.chargeDeath(now, b, j, "pod evicted or killed", false)
	default:
		p.chargeDeath(now, b, j, "interrupted too often: "+string(why), false)
	}
}

// suspect requeues a job that may have ended its process, without a charge.
func (p *Producer) suspect(now time.Duration, b *binding, j *Job) {
	j.noteDeath(now, b)
	j.runs.crash.note(p.workers.lastToken)
	if j.sequence <= max(b.started, b.confirmed+1) {
		p.countSuspect(now, b, j)
		if l := p.lanes.of(j); l.harmful() { // a suspect of another lane is probably innocent
			p.lanes.countHarm(now, l, crashRest)
		}
	}
	j.isolated = j.isolated || j.runs.deaths >= deathsBeforeIsolation
	p.requeue(now, j)
}

// chargeDeath charges a job that ran alone when its worker ended. After the first death the job is
// requeued without a backoff, because most deaths have other causes.
func (p *Producer) chargeDeath(now time.Duration, b *binding, j *Job, what string, crashed bool) {
	j.noteDeath(now, b)
	p.workers.crashes.note(now, b, j)
	p.workers.failedAt(now, b, j, false)
	if !p.chargeRun(now, b, j, what+" while it ran", true, crashed) {
		return
	}
	if j.runs.deaths > 1 || p.cfgOf(j).exhausted(j) {
		p.retry(now, j)
		return
	}
	p.requeue(now, j)
}

// chargeRun charges a failed run, and reports false if it is spared instead. The run may have taken its worker away, and
// may have done so by crashing or breaking its process.
func (p *Producer) chargeRun(now time.Duration, b *binding, j *Job, reason string, away, crashed bool) bool {
	p.lanes.countFailedRun(now, j, b.ranFor(now, j), reason)
	spared := p.spare(now, now, b, j, reason)
	if crashed && !spared {
		p.countCrash(now, j)
	} else if away {
		p.lanes.countHarm(now, p.lanes.of(j), crashRest)
	}
	if spared {
		return false
	}
	p.workers.crashes.annotate(j)
	p.charge(now, b, j, j.runs.crash.reason(reason))
	return true
}

// reject charges a job that its worker has failed. If the job got no answer while other jobs ran
// in its process, it becomes a suspect instead.
func (p *Producer) reject(now time.Duration, b *binding, j *Job, x Exception) {
	p.workers.failedAt(now, b, j, !x.Unanswered)
	if (x.Unanswered || x.timedOut()) && b.othersHold() { // a time-out hides that the job got no answer
		p.workers.noteDeath(b.process)
	}
	if x.Unanswered && !x.Broken {
		p.workers.crashes.note(now, b, j)
	}
	if x.Unanswered && b.sharedProcess(j) {
		p.totalsOf(j).count(jobsRequeued)
		j.runs.interruptions++
		p.suspect(now, b, j)
		return
	}
	p.totalsOf(j).count(jobsRejected)
	if p.chargeRun(now, b, j, x.Reason, x.Unanswered, x.Broken || x.Unanswered && !b.mayBeEvicted(now)) {
		p.retry(now, j)
	}
}

// charge counts the job's current attempt as failed.
func (p *Producer) charge(now time.Duration, b *binding, j *Job, reason string) {
	p.recordFailure(now, b, j, reason)
	j.Attempt++
	p.storage.markUnsaved(j)
}

// recordFailure adds a failure to the job's history. It replaces an uncharged failure of the same attempt.
func (p *Producer) recordFailure(now time.Duration, b *binding, j *Job, reason string) {
	t := j.editRuns()
	if last := len(t.failures) - 1; last >= 0 && t.failures[last].Attempt == j.Attempt {
		t.failures = t.failures[:last]
	}
	f := Failure{Attempt: j.Attempt, Worker: b.reg.Identity, At: now, Reason: reason}
	if began := b.beganAt(now, j); began != 0 && j.state == jobDispatched {
		f.Ran = max(1, now-max(began, j.readyAt(now)))
	}
	p.addFailure(j, f)
	p.noteRun(now, j, job.RunFailed, reason)
	b.countFailure()
}

// retry delays a charged job for its backoff, or makes it a dead letter if it has no attempt left or is a culprit.
func (p *Producer) retry(now time.Duration, j *Job) {
	if p.cfgOf(j).exhausted(j) || j.editRuns().crash.guilty {
		p.markDead(now, j)
		return
	}
	t := j.editRuns()
	t.due, t.snoozed = max(now+p.jitter(j, p.cfgOf(j).backoff(j.charged())), p.cfgOf(j).restsUntil(j)), false
	p.delay(now, j)
	p.storage.markUnsaved(j)
}

// untimedSnooze bounds a snooze that names no time. The longest backoff can be far too long for a job that has not failed.
const untimedSnooze = time.Minute

// snooze delays a job for the time that its worker asked for, or else for the longest backoff up to untimedSnooze.
// It charges no attempt.
func (p *Producer) snooze(now time.Duration, j *Job, after time.Duration) {
	p.totalsOf(j).count(jobsSnoozed)
	p.lanes.optionsOf(j).kind.failures.countSnooze(now)
	if after == 0 {
		after = min(p.cfgOf(j).LastBackoff, untimedSnooze)
	}
	t := j.editRuns()
	t.spared = false
	t.due, t.snoozed = now+min(max(after, MinSnooze), MaxSnooze), true
	p.delay(now, j)
	p.storage.markUnsaved(j)
}

// delay lets a job wait until it is due.
func (p *Producer) delay(now time.Duration, j *Job) {
	j.runs.longDelay = j.runs.due-now > LongDelay
	p.setState(j, jobDelayed)
	p.revise(j, j.runs.due)
	p.backlogOf(j).addDelayed(j)
}

// revise sets the job's revision to the wall time at which the job is due.
func (p *Producer) revise(j *Job, due time.Duration) {
	j.editRuns().revision = Revision(p.clock.wall(due))
}

// jitter lengthens a backoff by up to a quarter, so that jobs which failed together are not retried together. A backoff
// near LastBackoff is shortened instead. The result stays between FirstBackoff and LastBackoff.
func (p *Producer) jitter(j *Job, backoff time.Duration) time.Duration {
	if !p.Jitter {
		return backoff
	}
	longest := backoff + min(backoff/4, p.cfgOf(j).LastBackoff-backoff)
	shortest := max(longest-backoff/4, p.cfgOf(j).FirstBackoff)
	return shortest + time.Duration(scramble(p.session+j.token)%uint64(max(0, longest-shortest)+1))
}

// markDead makes a job a dead letter.
func (p *Producer) markDead(now time.Duration, j *Job) {
	j.editRuns().podFailures = nil // a redrive forgets them
	p.setState(j, jobDead)
	p.lanes.dead.pushBack(j)
	p.storage.markUnsaved(j)
	p.tags.noteDeath(j, p.storage.savesMarked)
	p.noteRun(now, j, job.RunDead, "")
	p.out.add(Effect{Kind: DeadLettered, Session: p.session, Job: j})
}

// Drop forgets a dead letter. It reports whether there was one with that id.
func (p *Producer) Drop(now time.Duration, id string) bool {
	j := p.held.get(id)
	if p.stopped || j == nil || j.state != jobDead {
		return false
	}
	p.backlogOf(j).remove(j)
	p.drop(now, j)
	p.lanes.noteGivenUp(j)
	p.pump(now)
	return true
}

// ExplainCrash records the cause of a process's crash in a pod at the given time. It returns the ids of the jobs that
// the process was running. If such a job was charged for the crash, cause replaces the reason of that failure.
func (p *Producer) ExplainCrash(now time.Duration, pod string, at time.Duration, cause string) (ids []string) {
	for _, c := range p.workers.crashes.runs {
		if p.stopped || !c.during(pod, at) {
			continue
		}
		if !slices.Contains(ids, c.id) {
			ids = append(ids, c.id)
		}
		if j := p.held.get(c.id); j != nil && p.held.replaceReason(j, c.attempt, c.noticed, c.note+cause) {
			p.storage.markUnsaved(j)
		}
	}
	if len(ids) > 0 {
		p.writeNext(now)
	}
	return ids
}
