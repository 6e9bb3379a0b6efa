package core

import "time"

// binding is what the producer controller knows of one registered worker. The worker's jobs have sequences, which
// count from 1 in each binding.
type binding struct {
	id       uint64
	peer     Peer
	link     Link
	reg      Registration
	since    time.Duration // when it was bound
	position int           // in registration order
	pod      *pod
	process  *process
	reach    reachability

	successorExpired lastExpiry // of the jobs that waited for the unique key of its job

	control    uint64        // the highest number of a control message received
	confirmed  uint64        // every sequence up to here is done
	started    uint64        // highest sequence that is known to have started
	startedAt  time.Duration // when that became known
	dispatched uint64        // highest sequence that has a job
	requested  uint64        // highest sequence that the worker has asked for; no later one is sent
	jobs       ring          // the jobs of confirmed+1 … dispatched; nil where a job has left
	held       int           // the entries of jobs that are not nil
	bytes      int           // the size of their payloads, each rounded up to a power of two
	canceled   []uint64      // sequences of canceled jobs; each tick removes those that have ended
	adopted    *HeldAttempt  // began under an earlier producer, and continues as the first sequence
	window     int           // the most jobs that it has asked for at once
	unstored   unstoredShare
	stored     uint64 // the queue has the outcomes up to this sequence; see storedUpTo
	transit    transit
	reported   reportedProgress

	oldest       *Job          // of its jobs, while the ends in a message are handled
	progressedAt time.Duration // when it last confirmed, or began to hold a job
	serviceTime  time.Duration // the moving mean of a job's run time at this worker; 0 is unknown
	depth        int           // how many jobs it should hold
	drainedAt    time.Duration // when its first Drain came, or 0
	idleSince    time.Duration // when it last came to hold no job
	done         uint64        // jobs that the worker has finished, including under earlier registrations
	failed       uint64        // attempts that were charged here

	recalls        []recall // recalls that the worker has not answered yet
	recallNext     uint64   // next sequence to recall
	stuck          bool     // its running job is slow, so the jobs behind it may be recalled
	awaitsRecalled bool     // another worker was asked to return a job for this one

	used         bool     // it has ever been given a job
	starting     *limiter // at which its job counts, while the start is not reported
	unbuffered   bool     // it holds a job of a lane that is not buffered
	runsIsolated bool     // its job must run alone, so its process takes no other
	occupied     bool     // it still runs a job that this binding does not hold
	retired      bool     // it gets no jobs until it is released
	unready      bool     // its pod fails its readiness probe
	draining     bool
	ended        bool

	counted indexed
	node    listNode[*binding] // among the idle workers of its process
}

func (b *binding) listNode() *listNode[*binding] { return &b.node }

// accepts reports whether a control message comes from this worker and is newer than the last one. The message may
// carry a higher nonce than the binding has, because that registration may be on its way or lost.
func (b *binding) accepts(from Peer, m *Control) bool {
	return b.peer == from && m.Nonce >= b.reg.Nonce && m.Number > b.control
}

// legal reports whether a control message confirms only dispatched jobs, and asks for at most MaxWindow more.
func (b *binding) legal(m *Control) bool {
	if m.Confirmed > b.dispatched {
		return false
	}
	if m.Kind != Request {
		return true
	}
	return m.RequestedUpTo >= m.Confirmed && m.RequestedUpTo-m.Confirmed <= MaxWindow
}

// grantDemand replaces the highest sequence that the worker has asked for.
func (b *binding) grantDemand(m *Control) {
	b.requested, b.window = m.RequestedUpTo, max(b.window, int(m.RequestedUpTo-m.Confirmed))
}

// drain stops dispatch to the worker for good.
func (b *binding) drain(now time.Duration) {
	if !b.draining {
		b.draining, b.drainedAt = true, now
	}
}

// mayBeEvicted reports whether the worker was told to leave well before now. A crash of its handler can also make it
// drain or pause, a moment before it reports that.
func (b *binding) mayBeEvicted(now time.Duration) bool {
	return b.draining && !b.reg.Unavailable && now-b.drainedAt >= crashSlack
}

// notePause takes the drain for a pause until the next registration says what it is. A short pause ends before that.
func (b *binding) notePause() { b.reg.Unavailable = true }

func (b *binding) noteOldest(j *Job) { b.oldest = j }

// start notes that the worker has started the jobs up to a sequence.
func (b *binding) start(now time.Duration, upTo uint64) {
	if upTo > b.started {
		b.started, b.startedAt = upTo, now
	}
}

// confirmNext removes the first sequence, which the worker has confirmed. It returns its job, or nil if that was returned.
func (b *binding) confirmNext(now time.Duration) *Job {
	b.progressedAt, b.stuck = now, false
	b.confirmed++
	j := b.jobs.popFront()
	if j != nil {
		b.release(j)
		b.done++
		b.process.demoted = false
	}
	return j
}

// takeReturned removes the job that an exception names. It returns nil if the job has left already, because the
// worker repeats an exception until it is acknowledged.
func (b *binding) takeReturned(x Exception) *Job {
	j := b.take(x.Sequence)
	if j != nil && x.Kind != Recalled {
		b.done++
	}
	return j
}

// takeLast removes the last sequence. It returns its job, or nil if it has none.
func (b *binding) takeLast() *Job {
	j := b.jobs.popBack()
	b.dispatched--
	if j != nil {
		b.release(j)
	}
	return j
}

// countFailure counts an attempt that was charged at this worker.
func (b *binding) countFailure() { b.failed++ }

// runsConfirmedJob reports whether the worker still runs a job that another worker has confirmed.
func (b *binding) runsConfirmedJob() bool {
	return b.started > b.confirmed && b.started <= b.dispatched && b.job(b.started) == nil
}

// runsAdopted reports whether the first job began before this controller did.
func (b *binding) runsAdopted() bool { return b.adopted != nil && b.confirmed == 0 }

// takesJobs reports whether the worker may be given jobs, if it asks for any.
func (b *binding) takesJobs() bool {
	if b.reach.suspended || b.draining || b.ended || b.retired || b.occupied || b.runsIsolated || b.pod.paused() {
		return false
	}
	return !b.process.closed()
}

// holds returns how many jobs may be at the worker now: those of this binding, plus one if the worker is occupied.
func (b *binding) holds() int {
	if b.occupied {
		return b.held + 1
	}
	return b.held
}

func (b *binding) noteSuccessorExpiry(now time.Duration) { b.successorExpired = lastExpiry(now) }

// unstoredShare counts a worker's outcomes that the queue may not have yet, and the bytes of their results.
type unstoredShare struct{ outcomes, bytes int }

func (b *binding) countUnstored(outcomes, bytes int) {
	b.unstored.outcomes += outcomes
	b.unstored.bytes += bytes
}

func (b *binding) noteStored(sequence uint64) { b.stored = sequence }

// storedUpTo returns the sequence up to which the queue has all of the worker's outcomes.
func (b *binding) storedUpTo() uint64 {
	if b.unstored.outcomes == 0 {
		return b.confirmed
	}
	return b.stored
}

// memoryFull reports whether the worker could forget an unstored outcome if it got another job.
func (b *binding) memoryFull() bool {
	return b.holds()+b.unstored.outcomes >= Outcomes(b.window) || b.unstored.bytes > maxRepeatable
}

func (b *binding) memoryHalfFull() bool {
	return b.unstored.outcomes > Outcomes(b.window)/2 || b.unstored.bytes > maxRepeatable/2
}

// takesJoin reports whether the worker is idle, and may get a join beside its deferred results. The join tells it to keep those.
func (b *binding) takesJoin(maxResult int) bool {
	return b.held == 0 && b.takesJobs() && !b.process.congested && b.requested > b.dispatched &&
		b.unstored.outcomes < Outcomes(b.window) && b.unstored.bytes <= maxRepeatable+2*maxResult
}

// freeDemand returns how many more jobs the worker may be sent.
func (b *binding) freeDemand() int {
	if !b.takesJobs() || b.process.congested || b.requested <= b.dispatched || b.memoryFull() {
		return 0
	}
	return int(b.requested - b.dispatched)
}

// bufferedWork is how long the jobs in a worker's buffer should last.
const bufferedWork = 10 * time.Millisecond

// minDepth is the least number of jobs that a worker should hold: the running job and the next one. A new worker has
// this depth until it confirms a job.
const minDepth = 2

// measure adds the run time of a confirmed job to the worker's serviceTime. An outlier counts as at most about four
// times the usual run time.
//
// It also sets the depth, which is how many jobs the worker should hold. The worker needs enough jobs to stay busy
// while a confirmation and the next job cross the network. It should hold no more, because the jobs behind a slow job
// have to be recalled.
func (b *binding) measure(took time.Duration) {
	if b.serviceTime != 0 {
		took = b.serviceTime + (min(took, 4*b.serviceTime+time.Millisecond)-b.serviceTime)/8
	}
	b.serviceTime = max(1, took)
	b.depth = int(min(MaxWindow, max(minDepth, 1+bufferedWork/b.serviceTime)))
}

// job returns the job under a sequence, or nil.
func (b *binding) job(sequence uint64) *Job {
	if sequence <= b.confirmed || sequence > b.dispatched {
		return nil
	}
	return *b.jobs.at(int(sequence - b.confirmed - 1))
}

// heldUpTo counts the jobs that the binding holds up to a sequence.
func (b *binding) heldUpTo(sequence uint64) (n int) {
	for s := b.confirmed + 1; s <= sequence; s++ {
		if b.job(s) != nil {
			n++
		}
	}
	return n
}

// first returns the oldest job that the binding holds, or nil.
func (b *binding) first() *Job {
	for i := range b.jobs.length {
		if j := *b.jobs.at(i); j != nil {
			return j
		}
	}
	return nil
}

// take empties the place of a sequence and returns the job that was there.
func (b *binding) take(sequence uint64) *Job {
	j := b.job(sequence)
	if j != nil {
		*b.jobs.at(int(sequence - b.confirmed - 1)) = nil
		b.release(j)
	}
	return j
}

// release stops counting a job that has left its place.
func (b *binding) release(j *Job) {
	b.held--
	b.bytes -= 1 << j.sizeBits
	j.binding = nil
}

// hasRoom reports whether the worker should get another job. The worker must hold fewer jobs than its depth. If it
// already holds minDepth jobs, their payloads must also be below limit bytes. No job is buffered behind one that may
// be long if other lanes could be delayed by that.
func (b *binding) hasRoom(limit int) bool {
	if b.held > 0 && (b.unbuffered || b.stuck) && b.crew().shared {
		return false
	}
	return b.held < b.depth && (b.held < minDepth || b.bytes < limit)
}

// describe gives times as they are on a clock that was at origin when the controller's time was 0.
func (b *binding) describe(origin time.Time) WorkerSnapshot {
	s := WorkerSnapshot{
		Identity: b.reg.Identity, Endpoint: b.reg.Endpoint, Host: b.reg.Host, Pool: b.process.pool,
		Demand: b.freeDemand(), InFlight: b.holds(), Since: origin.Add(b.since), Done: b.done,
		Suspended: b.reach.suspended, Draining: b.draining, Unavailable: b.reg.Unavailable, Retired: b.retired, Uncertain: b.reach.suspended || b.reach.doubted,
		Failed: b.failed, Pauses: b.pod.pauses, Paused: b.pod.until != 0, Unready: b.unready,
	}
	if s.Paused {
		s.PausedUntil = origin.Add(b.pod.until)
	}
	if j := b.first(); j != nil {
		s.RunningID, s.RunningAttempt, s.RunningKind = j.ID, int(j.Attempt), j.kindName()
		if s.Running = j.sequence <= b.started; s.Running {
			s.RunningSince, s.Progress = origin.Add(b.startedAt), b.reported.of(j)
		}
	} else if !b.occupied {
		s.IdleSince = origin.Add(b.idleSince)
	}
	return s
}

// ring is a queue of jobs in sequence order, with constant-time access by position. It grows by doubling and never
// shrinks.
type ring struct {
	buf          []*Job
	head, length int
}

func (r *ring) at(i int) **Job { return &r.buf[(r.head+i)&(len(r.buf)-1)] }

func (r *ring) push(j *Job) {
	if r.length == len(r.buf) {
		grown := make([]*Job, max(4, 2*len(r.buf)))
		for i := range r.length {
			grown[i] = *r.at(i)
		}
		r.buf, r.head = grown, 0
	}
	r.length++
	*r.at(r.length - 1) = j
}

func (r *ring) popFront() *Job {
	p := r.at(0)
	j := *p
	*p = nil
	r.head = (r.head + 1) & (len(r.buf) - 1)
	r.length--
	return j
}

func (r *ring) popBack() *Job {
	p := r.at(r.length - 1)
	j := *p
	*p = nil
	r.length--
	return j
}
