package core

import (
	"slices"
	"time"
)

// A worker repeats its latest outcomes to a new producer controller. The previous controller may have ended before it
// received them, or before the queue stored them. The worker repeats none that it knows to be stored. If such a job is
// unfinished again, the queue was restored from a backup, and the job has to run.
const (
	// minOutcomes is how many outcomes a worker remembers at least.
	minOutcomes = 256
	// CommitTime is how long a producer controller may take to store an outcome that it has received. Grant.Stalled
	// extends this time. A worker assumes that older outcomes are stored, and does not repeat them.
	CommitTime = 30 * time.Second
	// maxRepeatable is the size in bytes of a worker's unstored results above which it gets no job. So the arrival
	// of a job tells the worker that it can forget the results before those that the producer had at the dispatch.
	maxRepeatable = 1 << 20
	// maxReasons bounds the total bytes of the long failure reasons in a worker's remembered outcomes, not counting the
	// latest. Beyond it, the oldest reasons are shortened.
	maxReasons = 64 << 10
	// maxLogs bounds the exceptions with a log that a worker repeats until they are acknowledged.
	maxLogs = 64
)

// outcome is an Outcome that a worker remembers.
type outcome struct {
	Outcome
	at   time.Duration // when the attempt ended, or when the outcome was last repeated
	void bool          // the outcome counts only within its own binding, and is never sent late
	// sequence is the one in the present binding, or 0 if the outcome is of an earlier binding.
	sequence uint64
}

// outcome returns the outcome of the running job. A rejection is void if the job was canceled or got no answer. The
// producer needs the job's binding to decide whether such an attempt is charged.
func (r *running) outcome(now time.Duration, declined *Exception, result *Result) outcome {
	return outcome{
		Outcome: Outcome{HeldAttempt: r.delivery.Held(), Session: r.session, Declined: declined, Result: result, Ended: now},
		at:      now,
		void:    declined != nil && declined.Kind == Rejected && (declined.Unanswered || r.canceled),
	}
}

// longReason returns the bytes of a reason, a log and a checkpoint that can be shortened, or 0.
func (o *outcome) longReason() int {
	if o.Declined == nil || len(o.Declined.Reason) <= shortReason+len("…") && o.Declined.Log == "" && o.Declined.Checkpoint == "" {
		return 0
	}
	return len(o.Declined.Reason) + len(o.Declined.Log) + len(o.Declined.Checkpoint)
}

// Outcomes returns how many outcomes a worker with the given window remembers. That is two windows, and at least
// minOutcomes. A worker finishes at most one window of jobs after it has lost its producer. The outcomes of another
// window may have been on their way at that moment.
func Outcomes(window int) int { return max(minOutcomes, 2*window) }

// outcomes is a ring buffer of a worker's latest outcomes. Once it is full, each new outcome replaces the oldest.
type outcomes struct {
	most   int
	list   []outcome
	oldest int // its place in a full list

	results, reasons sizedPlaces
}

// sizedPlaces has the places of some outcomes in the list, the oldest first, and the sum of their sizes.
type sizedPlaces struct {
	places []int
	bytes  int
}

func (s *sizedPlaces) add(place, bytes int) {
	if bytes > 0 {
		s.places, s.bytes = append(s.places, place), s.bytes+bytes
	}
}

func (s *sizedPlaces) removeOldest(bytes int) { s.places, s.bytes = s.places[1:], s.bytes-bytes }

func (o *outcomes) note(x outcome) {
	place := len(o.list)
	if place < o.most {
		o.list = append(o.list, outcome{})
	} else {
		place, o.oldest = o.oldest, (o.oldest+1)%o.most
	}
	if o.list[place].Result != nil {
		o.forgetResult()
	}
	for o.list[place].longReason() > 0 || o.reasons.bytes > maxReasons {
		o.shortenReason()
	}
	o.list[place] = x
	o.results.add(place, x.Result.Size())
	o.reasons.add(place, x.longReason())
}

// forgetResult forgets the oldest outcome that has a result. If the producer has lost that confirmation, the
// job runs again.
func (o *outcomes) forgetResult() {
	x := &o.list[o.results.places[0]]
	o.results.removeOldest(x.Result.Size())
	*x = outcome{}
}

// shortenReason shortens the oldest long reason. It replaces the exception, which a message may share.
func (o *outcomes) shortenReason() {
	x := &o.list[o.reasons.places[0]]
	o.reasons.removeOldest(x.longReason())
	x.Declined = new(*x.Declined)
	x.Declined.Reason, x.Declined.Log, x.Declined.Checkpoint = ShortReason(x.Declined.Reason), "", ""
}

// keepResults forgets the oldest results for as long as the later ones exceed a size in bytes.
func (o *outcomes) keepResults(bytes int) {
	for len(o.results.places) > 0 && o.results.bytes-o.list[o.results.places[0]].Result.Size() > bytes {
		o.forgetResult()
	}
}

// resultsAfter returns the bytes of the results whose sequences are above the given one.
func (o *outcomes) resultsAfter(sequence uint64) (bytes int) {
	for _, place := range slices.Backward(o.results.places) {
		x := &o.list[place]
		if x.sequence <= sequence {
			break
		}
		bytes += x.Result.Size()
	}
	return bytes
}

// endBinding keeps the outcomes up to the stored sequence from being repeated.
func (o *outcomes) endBinding(stored uint64) {
	for i := range o.list {
		x := &o.list[i]
		x.void, x.sequence = x.void || x.sequence != 0 && x.sequence <= stored, 0
	}
}

// noteStored learns from a new job which outcomes the queue has, and frees results. Small messages overtake a large job.
// So the producer may have acknowledged further results since it sent the job, and these stay.
func (c *Consumer) noteStored(d *Delivery) {
	if d.Unstored > 0 {
		c.stored = max(c.stored, d.Sequence-d.Unstored)
	}
	if c.outcomes.results.bytes > maxRepeatable {
		c.outcomes.keepResults(maxRepeatable + max(c.results.bytes, c.outcomes.resultsAfter(d.Sequence-d.Unstored)))
	}
}

// trim frees the results that are too old to be repeated.
func (o *outcomes) trim(storedBefore time.Duration) {
	for len(o.results.places) > 0 && o.list[o.results.places[0]].at < storedBefore {
		o.forgetResult()
	}
}

// identifiable reports whether another session can tell the job from a later one with its MessageID.
func (o *outcome) identifiable() bool { return o.Epoch != 0 && o.StoreSequence != 0 }

// Unheard reports whether a job has ended since the worker last heard from the producer. The next producer controller
// dispatches that job again, unless it learns the outcome from this worker.
func (c *Consumer) Unheard() bool {
	return slices.ContainsFunc(c.outcomes.list, func(o outcome) bool {
		return !o.void && o.identifiable() && o.at > c.heardAt
	})
}

// storedBefore returns a time such that the worker assumes all earlier outcomes to be stored.
func (c *Consumer) storedBefore() time.Duration { return c.heardAt - c.stalled - CommitTime }

// repeatOutcomes tells the controller of a new binding the outcomes that may not be stored, the oldest first.
// The adopted attempt is left out, because the new binding has a sequence for it.
//
// A different session is told only of attempts that have an epoch and a store sequence. Without these, an outcome could
// be applied to a later job that was submitted under the same MessageID.
func (c *Consumer) repeatOutcomes(now time.Duration, adopted *HeldAttempt) {
	for i := range c.outcomes.list {
		o := &c.outcomes.list[(c.outcomes.oldest+i)%len(c.outcomes.list)]
		switch {
		case o.at < c.storedBefore(), o.Session != c.session && !o.identifiable():
			continue
		case adopted != nil && adopted.is(o.Epoch, o.Token):
			continue
		}
		o.at = now
		c.sendLate(o)
	}
}

// sendLate sends an outcome whose binding has ended.
func (c *Consumer) sendLate(o *outcome) {
	if !o.void {
		c.out.add(Effect{Kind: SendLate, Peer: c.producer, Outcome: new(o.Outcome)})
	}
}

// forgetReplacedQueue keeps the attempts from a replaced queue from being reported to the new queue's producer. The
// epochs of one queue only rise, so a different session with the same or a lower epoch must have a different queue.
// That queue may hold other jobs under the same MessageIDs and store sequences.
func (c *Consumer) forgetReplacedQueue(epoch uint64) {
	if epoch == 0 {
		return
	}
	if r := c.running; r != nil && r.session != c.session && r.delivery.Epoch >= epoch {
		r.queueReplaced = true
	}
	for i := range c.outcomes.list {
		if o := &c.outcomes.list[i]; o.Session != c.session && o.Epoch >= epoch {
			o.Epoch = 0
		}
	}
}
