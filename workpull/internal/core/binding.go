package core

import "time"

// binding is the producer controller's side of one worker endpoint's sub-flow.
type binding struct {
	id    uint64
	peer  Peer
	link  Link
	reg   Registration
	since time.Duration // when it was bound

	pod           *pod
	countedUsable bool // usable, as it is in the sums of the pod and the producer

	process         *process
	countedHeld     int  // what it holds, as it is in the sum of the process
	countedIsolated bool // alone, as it is in the sum of the process

	position int           // place in registration order
	heard    time.Duration // on the lease clock

	// A send has failed at failedAt, on the lease clock, and the worker has not asked for jobs since.
	// It does so after each answer to a registration, so its other messages do not show that it can be reached.
	// After a lease of that, its signs of life are ignored, so the binding ends a lease later.
	// That does not happen if a later send has arrived: the request may wait behind a large result.
	unreached, reached, ignored bool
	failedAt                    time.Duration

	control       uint64 // highest control number seen
	confirmed     uint64 // every sequence up to here is done
	dispatched    uint64 // highest sequence given out
	requested     uint64 // granted demand: nothing beyond is sent (rule 41)
	jobs          ring   // confirmed+1 … dispatched; nil where an exception left nothing
	held          int    // jobs that are not nil
	bytes         int    // of their payloads, each rounded up to a power of two
	transit       transit
	countedDemand int // free demand as it is in the producer's sum

	progressedAt   time.Duration // when it last confirmed, or began to hold a job
	serviceTime    time.Duration // how long a job takes there; 0 is not known
	depth          int           // how many jobs it should hold
	stuck          bool          // no progress within its patience
	recalls        []recall      // asked for and not answered
	recallNext     uint64        // next sequence to ask for
	awaitsRecalled bool          // a recalled job is on its way to this one
	canceled       []uint64      // sequences of canceled jobs; each tick removes those that have ended

	idleSince time.Duration // when it last came to hold nothing
	done      uint64        // jobs that the worker has finished, including under earlier registrations
	failed    uint64        // attempts that were charged here

	used       bool // has ever been given a job
	listedIdle bool // is among the unused workers of its process
	node       listNode[*binding]

	started      uint64        // highest sequence known to have been given to the worker
	startedAt    time.Duration // when that became known
	starting     bool          // its job counts against the rate limit, and its start is not reported
	runsIsolated bool          // runs a suspect: its process takes nothing besides
	adopted      *HeldAttempt  // went on as the first sequence (B15)
	retired      bool          // is given nothing until it is released (B13)
	unready      bool          // its pod fails its readiness probe
	occupied     bool          // runs a job of another binding, or one that has ended
	suspended    bool          // a send failed and the worker has not answered since
	draining     bool
	podEnded     bool // its pod was reported to have ended
	doubted      bool // there was news of its end, and it has not spoken since
	probing      bool
	news         bool // came while it was being probed: the answer may be older
	ended        bool
}

// recall is a buffered job that was asked back for a worker that holds nothing.
type recall struct {
	sequence uint64
	target   uint64 // binding id
	at       time.Duration
}

// hear notes a sign of life.
func (b *binding) hear(at time.Duration) {
	if !b.ignored {
		b.heard, b.suspended, b.doubted, b.news = at, b.unreached, false, false
	}
}

// runsConfirmedJob reports whether the worker still runs a job that another worker has confirmed.
func (b *binding) runsConfirmedJob() bool {
	return b.started > b.confirmed && b.started <= b.dispatched && b.job(b.started) == nil
}

// takesJobs reports whether the worker may be given jobs, if it asks for any.
func (b *binding) takesJobs() bool {
	if b.suspended || b.draining || b.ended || b.retired || b.occupied || b.runsIsolated || b.pod.paused() {
		return false
	}
	return !b.process.closed()
}

// holds is how many jobs the worker may hold, those of earlier bindings among them.
func (b *binding) holds() int {
	if b.occupied {
		return b.held + 1
	}
	return b.held
}

// freeDemand is the demand that is not used up.
func (b *binding) freeDemand() int {
	if !b.takesJobs() || b.process.congested || b.requested <= b.dispatched {
		return 0
	}
	return int(b.requested - b.dispatched)
}

// bufferedWork is how much work lies at a worker beside what runs there, in time.
const bufferedWork = 10 * time.Millisecond

// minDepth is the running job and the next one. A new worker has this depth until it confirms a job.
const minDepth = 2

// measure notes how long a confirmed job took. One that takes far longer than others counts for
// no more than four of them.
//
// It sets the depth: enough jobs that the worker does not run dry while its confirmation and the
// next job are on their way, and no more, since what lies behind a slow job has to be recalled.
// Demand remains what the worker granted.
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

// first is the oldest job that the binding holds, or nil.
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

// hasRoom reports whether the worker should hold another job. Beyond the running job and the next one, the
// payloads must be below a limit in bytes.
func (b *binding) hasRoom(limit int) bool {
	return b.held < b.depth && (b.held < minDepth || b.bytes < limit)
}

// hasRecallable tells whether a buffered job might be recalled from here. The job
// right above the confirmed ones runs.
func (b *binding) hasRecallable() bool {
	return b.holds() > 1 && !b.ended && !b.suspended && !b.draining && max(b.recallNext, b.confirmed+2) <= b.dispatched
}

// ring is a queue of jobs in sequence order with constant-time access by
// position. It grows by doubling and keeps its room.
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
