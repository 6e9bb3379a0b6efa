package core

import "time"

// mostLag is the lag of the first opener, in seconds.
const mostLag = 8

// considerRestart restarts the pod of a worker if that is due.
func (p *Producer) considerRestart(now time.Duration, b *binding) {
	o, c := b.pod, b.crew()
	if !p.Restarts || b != o.bindings[0] || now < c.restarts.next || !o.needsRestart(now) {
		return
	}
	c.restarts.begin(now, &o.streak)
	p.out.add(Effect{Kind: RestartWorker, Session: p.session, Registration: new(b.reg), Sequence: uint64(o.promisingAge())})
	for i, each := range o.openers {
		if j := p.held.get(each.id); j != nil && (j.state == jobDelayed || j.state == jobWaiting) && j.runs != nil && !j.runs.snoozed {
			p.blame(now, j, each.alone, uint8(max(0, mostLag-i)))
		}
	}
	p.workers.endStreak(o)
}

// retryCured ends the backoffs of the jobs that a pod has failed before its restart, once that has helped.
func (p *Producer) retryCured(now time.Duration, s *laneSet) {
	if began, ended, ok := s.crew.restarts.takeCure(); ok {
		p.retryNow(now, p.enqueue, func(j *Job) bool {
			failed := j.runs.podFailures
			return p.lanes.of(j).set == s && j.runs.crash.restsSince == 0 && len(failed) > 0 &&
				began <= failed[len(failed)-1].at && failed[len(failed)-1].at <= ended
		})
	}
}

// blame treats a job that waits for its retry as one whose process has crashed. The earlier it was dispatched, the likelier
// it is the cause. So it lags some seconds behind the later ones.
func (p *Producer) blame(now time.Duration, j *Job, alone bool, lag uint8) {
	p.backlogOf(j).remove(j)
	t := j.runs
	t.deaths++
	t.crash.note(p.workers.lastToken)
	if j.isolated = j.isolated || t.deaths >= deathsBeforeIsolation; alone {
		p.countCrash(now, j)
	}
	if n := len(t.podFailures); t.crash.guilty && n > 0 {
		p.held.replaceReason(j, j.Attempt-1, t.podFailures[n-1].at, t.crash.reason("its worker failed every job after it, until a restart"))
		p.markDead(now, j)
		return
	}
	t.crash.restsSince, t.crash.lag = now, lag
	t.due = max(now, p.cfgOf(j).restsUntil(j))
	p.delay(now, j)
	p.storage.markUnsaved(j)
}
