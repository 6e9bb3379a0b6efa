package core

import (
	"container/heap"
	"slices"
	"time"
)

// Attempts (B3): a job is charged when it was rejected, or when its worker died
// while it ran, and no other job is. Which one ran is known where the worker's
// process held but one, in all of its slots. Where it held several, none is
// charged: they are suspects. One that is a suspect twice goes to a process that
// holds nothing else, so that the next death is no riddle.

// deathsBeforeSolo is after how many deaths of its workers a suspect goes
// alone. One death alone says little, and going alone costs throughput.
const deathsBeforeSolo = 2

// maxInterruptions is how often a job can be interrupted before each further time counts as a death.
const maxInterruptions = 20

// Acquittal is the shortest time for which a suspect runs alone.
const Acquittal = time.Second

// maxHistory is how many failures, and how many attempts without an outcome, a
// job remembers.
const maxHistory = 32

// line is where a job waits.
func (p *Producer) line(j *Job) *pool {
	switch {
	case j.solo:
		return &p.solos
	case j.trouble != nil && j.trouble.aside:
		return &p.retries
	case j.loaded && p.settles():
		return &p.loaded
	}
	return &p.waiting
}

// backlog counts the jobs in all lines.
func (p *Producer) backlog() int {
	return p.waiting.length + p.retries.length + p.loaded.length + p.solos.length
}

// wait marks a job as waiting.
func (p *Producer) wait(now time.Duration, j *Job) {
	j.state = jobWaiting
	p.ages.add(now, j)
	if j.trouble != nil {
		j.trouble.aside = false
	}
}

// enqueue puts a job behind all others, putBack before them (rule 47).
func (p *Producer) enqueue(now time.Duration, j *Job) {
	p.wait(now, j)
	l := p.line(j)
	p.leave(l, j)
	l.pushBack(j)
}

func (p *Producer) putBack(now time.Duration, j *Job) {
	p.wait(now, j)
	if p.paged(j) { // it was adopted or delayed
		p.want(j)
	}
	p.line(j).pushFront(j)
}

// judge takes back what a binding held that has ended, and finds out what its
// end says of the jobs.
func (p *Producer) judge(now time.Duration, b *binding, why Reason) {
	// A worker that says its end, or is watched, ends alone: its process lives on.
	alone := b.held == 1 && (why == ReasonStopped || !b.company(b.first()))
	if b.holds() > 0 {
		b.process.ended = p.tokens
	}
	e := &endedBinding{peer: b.peer, at: now, dispatched: b.dispatched}
	for b.jobs.length > 0 {
		j := b.jobs.popBack()
		sequence := b.dispatched
		b.dispatched--
		if j == nil {
			continue
		}
		b.held--
		j.binding = nil
		if j.canceled {
			p.drop(now, j)
			continue
		}
		p.requeued++
		if why != ReasonIllegal { // it may run on there, and then its confirmation counts (B6)
			t := j.befallen()
			t.past = keepLast(append(t.past, attempt{token: j.token, peer: b.peer}))
			e.held = append(e.held, heldJob{sequence: sequence, id: j.ID, token: j.token})
		}
		p.requeueLost(now, b, j, why, alone)
	}
	if len(e.held) > 0 {
		p.ended[b.id] = e
	}
}

// requeueLost requeues a job whose binding has ended. After the death of a worker that was not
// leaving, the job is charged or becomes a suspect. Every other end is an interruption.
//
// A job can cause its interruptions too: the kubelet kills a pod that fills its disk, and a job may
// be longer than any drain. So a job whose pod was killed becomes a suspect, and so does one that
// is interrupted very often. It is charged only once it runs alone.
func (p *Producer) requeueLost(now time.Duration, b *binding, j *Job, why Reason, alone bool) {
	vanished := why == ReasonGone || why == ReasonReplaced
	died := (vanished || why == ReasonStopped) && !b.draining
	killed := vanished && b.draining || why == ReasonPodEnded
	ran := j.sequence <= b.started
	switch {
	case died && (!alone || !ran): // it may have run, for less than the worker takes to say so
		if ran {
			p.failedAt(now, b.pod, j)
		}
		p.suspect(now, b, j)
	case died:
		p.chargeDeath(now, b, j, string(why))
	case !ran:
		p.putBack(now, j)
	case !killed && j.Interruptions() < maxInterruptions:
		j.befallen().interruptions++
		p.putBack(now, j)
	case !alone || !j.solo:
		j.befallen().interruptions++
		p.suspect(now, b, j)
	case killed:
		p.chargeDeath(now, b, j, "pod evicted or killed")
	default:
		p.chargeDeath(now, b, j, "interrupted too often: "+string(why))
	}
}

// noteDeath counts the death of a process that held the job.
func (j *Job) noteDeath(now time.Duration, b *binding) {
	t := j.befallen()
	t.deaths++
	if j.sequence <= b.started {
		t.lived = max(t.lived, now-b.startedAt)
	}
}

// suspect requeues a job that may have ended its process, without a charge.
func (p *Producer) suspect(now time.Duration, b *binding, j *Job) {
	j.noteDeath(now, b)
	j.solo = j.solo || j.trouble.deaths >= deathsBeforeSolo
	p.putBack(now, j)
}

// chargeDeath charges a job that ran alone when its worker ended. The first time it goes on at
// once, because most deaths have other causes.
func (p *Producer) chargeDeath(now time.Duration, b *binding, j *Job, what string) {
	j.noteDeath(now, b)
	p.charge(now, b, j, what+" while it ran")
	p.failedAt(now, b.pod, j)
	if j.trouble.deaths > 1 || p.exhausted(j) {
		p.retry(now, j)
		return
	}
	p.putBack(now, j)
}

// reject charges a job that its worker has failed. One that got no answer beside other jobs
// becomes a suspect instead.
func (p *Producer) reject(now time.Duration, b *binding, j *Job, x Exception) {
	p.failedAt(now, b.pod, j)
	if x.Unanswered && b.company(j) {
		if b.othersHold() {
			b.process.ended = p.tokens
		}
		p.requeued++
		j.trouble.interruptions++
		p.suspect(now, b, j)
		return
	}
	p.rejected++
	p.charge(now, b, j, x.Reason)
	p.retry(now, j)
}

// handBack takes back what a leaving worker has not started.
func (p *Producer) handBack(now time.Duration, b *binding, keep uint64) {
	for b.dispatched > keep && b.jobs.length > 0 {
		j := b.jobs.popBack()
		b.dispatched--
		if j == nil {
			continue
		}
		b.held--
		j.binding = nil
		if j.canceled {
			p.drop(now, j)
			continue
		}
		p.requeued++
		p.putBack(now, j)
	}
}

func (p *Producer) charge(now time.Duration, b *binding, j *Job, reason string) {
	t := j.befallen()
	t.failures = keepLast(append(t.failures, Failure{Attempt: j.Attempt, Worker: b.reg.Identity, At: now, Reason: reason}))
	b.failed++
	j.Attempt++
	p.unsaved(j)
}

// charged is how many attempts were charged.
func (j *Job) charged() int { return int(j.Attempt - 1) }

// keepLast bounds what a job that is tried without end takes of memory.
func keepLast[T any](list []T) []T {
	if len(list) > maxHistory {
		return append(list[:0], list[len(list)-maxHistory:]...)
	}
	return list
}

func (p *Producer) exhausted(j *Job) bool {
	return p.cfg.MaxAttempts > 0 && j.charged() >= p.cfg.MaxAttempts
}

// retry lets a charged job wait for its backoff. Then it joins the pool at its
// end, never at its head. One out of attempts becomes a dead letter.
func (p *Producer) retry(now time.Duration, j *Job) {
	if p.exhausted(j) {
		p.bury(j)
		return
	}
	t := j.befallen()
	t.due, t.snoozed = now+p.backoff(j.charged()), false
	p.delay(j)
	p.unsaved(j)
}

// snooze delays a job for the time that its worker asked for, or else for the longest backoff.
// It charges no attempt.
func (p *Producer) snooze(now time.Duration, j *Job, after time.Duration) {
	if after == 0 {
		after = p.cfg.LastBackoff
	}
	t := j.befallen()
	t.due, t.snoozed = now+min(max(after, MinSnooze), MaxSnooze), true
	p.delay(j)
	p.unsaved(j)
}

// delay lets a job wait until it is due.
func (p *Producer) delay(j *Job) {
	j.state = jobDelayed
	p.ages.remove(j)
	if p.cfg.Pages && len(p.delayed) >= 2*p.pageSize() { // B11
		j.Payload = nil
	}
	heap.Push(&p.delayed, j)
}

func (p *Producer) backoff(failures int) time.Duration {
	return min(p.cfg.LastBackoff, p.cfg.FirstBackoff<<min(failures-1, 16))
}

func (p *Producer) bury(j *Job) {
	j.state = jobDead
	p.ages.remove(j)
	p.dead.pushBack(j)
	p.unsaved(j)
	if p.cfg.Pages {
		p.buried = append(p.buried, j)
	}
	p.emit(Effect{Kind: DeadLettered, Session: p.session, Job: j})
}

// Redrive gives a dead letter all its attempts again and puts it at the pool's
// end. It tells whether there is such a dead letter.
func (p *Producer) Redrive(now time.Duration, id string) bool {
	j := p.jobs[id]
	if p.stopped || j == nil || j.state != jobDead {
		return false
	}
	p.dead.remove(j)
	p.unsaved(j)
	j.Attempt, j.solo = 1, false
	t := j.befallen()
	t.failures, t.misses, t.deaths = nil, nil, 0
	p.enqueue(now, j)
	p.pump(now)
	return true
}

// Drop forgets a dead letter. It reports whether there was one with that id.
func (p *Producer) Drop(now time.Duration, id string) bool {
	j := p.jobs[id]
	if p.stopped || j == nil || j.state != jobDead {
		return false
	}
	p.dead.remove(j)
	p.drop(now, j)
	p.pumpLane()
	return true
}

// DeadLetters lists up to limit dead letters, the oldest first.
func (p *Producer) DeadLetters(limit int) []*Job {
	var out []*Job
	for j := p.dead.head; j != nil && len(out) < limit; j = j.next {
		out = append(out, j)
	}
	return out
}

// acquit opens the process of a suspect that has run alone for far longer than in any
// process that died: it was another job that ended those. Without this a few long jobs,
// one after the other, would keep a pool of one process from everything else.
func (p *Producer) acquit(now time.Duration, b *binding) {
	if !b.alone || b.held == 0 {
		return
	}
	// The suspect may not have started yet: its worker can still run a job that another
	// worker has confirmed.
	if j := b.first(); j.sequence <= b.started && now-b.startedAt > Acquittal+2*j.record().lived {
		b.alone = false
		p.index(b)
	}
}

// roomFor returns a worker for a suspect in a process that holds nothing, or nil. One in an
// unready pod comes last.
func (p *Producer) roomFor(now time.Duration, j *Job) (found *binding) {
	first, ok := p.quiet.next(p.turn)
	if !ok {
		return nil
	}
	avoided := p.avoided(now, j)
	for slot := first; ; {
		slots := p.slots[slot].process.bindings
		if i := slices.IndexFunc(slots, func(b *binding) bool { return b.free() > 0 && !slices.Contains(avoided, b.pod) }); i >= 0 {
			if found = slots[i]; !found.unready {
				return found
			}
		}
		if slot, _ = p.quiet.next(slot + 1); slot == first {
			return found
		}
	}
}

// dispatchSolos gives each suspect to a process that holds nothing. The other slots of
// the process get no jobs until the suspect is done or acquitted.
func (p *Producer) dispatchSolos(now time.Duration) {
	if p.settles() {
		return
	}
	for p.solos.length > 0 && !p.paged(p.solos.head) {
		b := p.roomFor(now, p.solos.head)
		if b == nil {
			break
		}
		p.turn, p.solosSince, p.patience = b.slot+1, now, firstPatience
		b.alone = true
		p.assign(now, b, p.solos.popFront())
	}
	for p.reserved > p.solos.length { // another process was empty before
		slot, ok := p.emptying.seek(0)
		if !ok {
			return
		}
		p.empty(p.slots[slot].process, false)
	}
}
