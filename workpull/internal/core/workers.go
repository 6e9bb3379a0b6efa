package core

import (
	"slices"
	"time"
)

// workers has the registered workers, and the jobs that each of them holds.
//
// A worker has at most one binding, which can be found by its id, its address or its identity. Each binding belongs to
// one process, one pod and one crew. A dispatched job belongs to exactly one binding. Sets and sums let dispatch find a worker in
// constant time. Code that changes a binding must call index to update them.
type workers struct {
	out     *effects
	session uint64
	limits  workerLimits

	registrations
	ordered   []*binding          // in registration order, nil where one has ended
	processes map[string]*process // by Host
	pods      map[string]*pod     // by name
	unready   map[string]bool     // names of pods
	retired   retirements
	canaries  canaries

	crews      []*crew
	unassigned *crew                   // of the workers that serve no lane; it is among the crews
	crewOf     func(pool string) *crew // nil for such workers
	demand     int                     // free demand of all bindings
	idle       int                     // bindings that could take a job and hold none
	lastToken  uint64                  // the token of the latest dispatch
	leasePause time.Duration           // the total time by which ticks have come late

	recallTimerSet bool // SetRecall was emitted, and RecallDue has not been called yet
	sending        sending
	resends        []*Job // jobs that wait to be sent again; an entry counts only while awaitsResend is set
	crashes        crashes
}

// workerLimits are the settings that concern workers. They do not change in a session.
type workerLimits struct {
	lease        time.Duration
	packed       bool
	bufferBytes  int // of the payloads at one worker
	sendingBytes int // of the payloads that are on their way to all workers
}

// restart begins a session without workers. It keeps only the count of the payloads that are still on their way.
func (w *workers) restart(out *effects, session uint64, limits workerLimits) {
	*w = workers{
		out: out, session: session, limits: limits, sending: w.sending,
		registrations: newRegistrations(),
		processes:     map[string]*process{},
		pods:          map[string]*pod{},
		retired:       retirements{workers: map[string]bool{}, pods: map[string]bool{}},
		unassigned:    newCrew(false),
	}
}

// all yields the bindings in registration order. The caller may end bindings during the iteration.
func (w *workers) all(yield func(*binding) bool) {
	for _, b := range w.ordered {
		if b != nil && !yield(b) {
			return
		}
	}
}

// send adds an effect that sends a message to a worker. The caller may set further fields of the effect until the next
// effect is added.
func (w *workers) send(kind Kind, b *binding) *Effect {
	w.out.add(Effect{Kind: kind, Peer: b.peer, Link: &b.link, Session: w.session, Binding: b.id})
	return &w.out.pending[len(w.out.pending)-1]
}

// nextWorker returns a crew's next worker with free demand in registration order, or nil. With packed dispatch, idle
// workers come first, in the order of the idleRanking. For a job that may not be buffered, it returns only idle ones.
func (w *workers) nextWorker(c *crew, buffers bool) *binding {
	if !buffers {
		return c.idle.first(nil)
	}
	if w.limits.packed {
		if b := c.idle.first(nil); b != nil {
			return b
		}
	}
	if position, ok := c.eligible.next(c.nextPosition); ok {
		return w.ordered[position]
	}
	return nil
}

// endTurn makes round-robin dispatch continue with the worker after b.
func (w *workers) endTurn(b *binding) { b.crew().nextPosition = b.position + 1 }

// place gives a dispatched job the next sequence of a binding, and the next token. The argument buffers is that of its lane.
func (w *workers) place(now time.Duration, b *binding, j *Job, buffers bool) {
	b.unbuffered = !buffers || b.unbuffered && b.held > 0
	b.dispatched++
	w.lastToken++
	b.used, b.process.used, b.pod.trial = true, true, false
	j.binding, j.sequence, j.token = b, b.dispatched, w.lastToken
	b.jobs.push(j)
	b.held++
	b.bytes += 1 << j.sizeBits
	if b.held == 1 {
		b.progressedAt = now
	}
}

// adopt lets an attempt that the worker began under an earlier producer continue as its first sequence.
func (w *workers) adopt(now time.Duration, b *binding, j *Job) {
	w.place(now, b, j, false)
	b.runsIsolated, b.adopted, b.occupied = j.isolated, b.reg.Held, false
}

// expectStart counts the job of an idle worker as starting, until the worker reports its start.
func (w *workers) expectStart(b *binding, r *limiter) {
	b.starting = r
	r.expectStart()
}

// endStartWait stops waiting for the worker to report a start. The rate limit then treats the job as started.
func (w *workers) endStartWait(b *binding) {
	b.starting.endStartWait()
	b.starting = nil
}

// beginControl records the number of a valid control message and its Occupied flag, and notes that the worker is alive.
// The caller handles the rest of the message.
func (w *workers) beginControl(now time.Duration, b *binding, m *Control) {
	b.control, b.occupied = m.Number, m.Occupied
	if m.Kind != Ack {
		b.reach.answered()
	}
	w.hear(now, b)
}

// afterJobsLeft updates a binding after jobs have left it. The argument held is the earlier value of b.holds().
func (w *workers) afterJobsLeft(now time.Duration, b *binding, held int) {
	b.occupied = b.occupied || b.runsConfirmedJob()
	if held > 0 && b.holds() == 0 {
		b.idleSince = now
	}
	w.index(b)
}

// withdraw removes a job from its binding and recalls it, because a late confirmation of another attempt has arrived.
// If the worker has started the job, that run continues.
func (w *workers) withdraw(now time.Duration, j *Job) {
	b := j.binding
	held := b.holds()
	b.take(j.sequence)
	w.afterJobsLeft(now, b, held)
	w.sendRecall(b, j.sequence)
}

// staleRun is the sequence in a Cancel that stands for the job of an earlier binding.
const staleRun = 0

// cancel asks a worker to return or stop a job that it holds. Each tick repeats that until the job has left the binding.
func (w *workers) cancel(j *Job) {
	j.binding.canceled = append(j.binding.canceled, j.sequence)
	w.sendCancel(j.binding, j.sequence)
}

// repeatCancels asks a worker again to stop the canceled jobs that it still holds. The argument stale is true if the
// worker also runs a canceled job of an earlier binding.
func (w *workers) repeatCancels(b *binding, stale bool) {
	b.canceled = slices.DeleteFunc(b.canceled, func(sequence uint64) bool { return b.job(sequence) == nil })
	for _, sequence := range b.canceled {
		w.sendCancel(b, sequence)
	}
	if stale {
		w.sendCancel(b, staleRun)
	}
}

func (w *workers) sendCancel(b *binding, sequence uint64) {
	if !b.reach.suspended {
		w.send(Cancel, b).Sequence = sequence
	}
}

// tick does the periodic work for a worker whose lease is valid. It repeats unanswered probes, recalls and
// cancellations. It also ends a pause, an isolation or the wait for a start report when its time is over. The argument
// stale is passed to repeatCancels. With misplaced, the worker must return its buffered jobs.
func (w *workers) tick(now time.Duration, b *binding, stale, misplaced bool) {
	b.reach.tick(w.leaseClock(now), w.limits.lease)
	if b.reach.doubted {
		w.probe(b)
	}
	w.expireRecalls(now, b)
	w.repeatCancels(b, stale)
	w.expirePause(now, b.pod)
	if b.retired || b.pod.paused() || misplaced {
		w.recallBuffered(now, b)
	}
	w.endIsolation(now, b)
	if b.starting != nil && now-b.progressedAt >= StartReportTimeout {
		w.endStartWait(b)
		b.process.demote()
	}
}

// describe fills in what a snapshot says of the workers.
func (w *workers) describe(now time.Duration, origin time.Time, s *Snapshot) {
	s.Workers = make([]WorkerSnapshot, 0, len(w.bindings))
	for b := range w.all {
		worker := b.describe(origin)
		if b.occupied {
			s.RunningAge = max(s.RunningAge, now-b.since)
		}
		s.Workers = append(s.Workers, worker)
	}
}

// nextJob returns the first job in the worker's buffer, or nil. A worker buffers more only if its jobs take milliseconds.
func (b *binding) nextJob() *Job { return b.job(max(b.started, b.confirmed+1) + 1) }

// countIn returns the number of a crew's workers.
func (w *workers) countIn(c *crew) (n int) {
	for b := range w.all {
		if b.crew() == c {
			n++
		}
	}
	return n
}

// unavailableCrews says for each crew with workers whether all of them have paused themselves.
func (w *workers) unavailableCrews() map[*crew]bool {
	crews := map[*crew]bool{}
	for b := range w.all {
		all, seen := crews[b.crew()]
		crews[b.crew()] = b.reg.Unavailable && (all || !seen)
	}
	return crews
}
