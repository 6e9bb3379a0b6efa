package core

import (
	"slices"
	"time"
)

// A worker repeats its last confirmations to a new controller. When the one before ended
// they may have been on their way, or not yet in the queue.
const (
	// minOutcomes is how many outcomes a worker remembers at least.
	minOutcomes = 256
	// CommitTime is how long a controller may take to store a confirmation that it has
	// received. Older ones are not repeated.
	CommitTime = 30 * time.Second
	// maxRepeatable bounds the results of a worker's outcomes beside the latest, in bytes. It is above
	// maxUnacknowledged, so that only acknowledged results are forgotten.
	maxRepeatable = 1 << 20
)

// outcome is what became of an attempt.
type outcome struct {
	HeldAttempt
	session  uint64
	at       time.Duration // when it ended, or was told to a new controller
	declined *Exception    // nil for a confirmation
	result   *Result
}

// Outcomes is how many outcomes a worker with that window remembers. While there is no
// producer it finishes what it has, a window at most, and the confirmations of as many
// may have been on their way.
func Outcomes(window int) int { return max(minOutcomes, 2*window) }

// outcomes are the last ones of a worker. Once there are as many as it remembers, each new
// one takes the place of the oldest.
type outcomes struct {
	most   int
	list   []outcome
	oldest int // its place in a full list

	withResults []int // places in the list, the oldest first
	bytes       int   // of these results
}

func (o *outcomes) note(now time.Duration, r *running, declined *Exception, result *Result) {
	place := len(o.list)
	if place < o.most {
		o.list = append(o.list, outcome{})
	} else {
		place, o.oldest = o.oldest, (o.oldest+1)%o.most
	}
	for len(o.withResults) > 0 && (o.list[place].result != nil || result != nil && o.bytes > maxRepeatable) {
		o.forgetResult()
	}
	o.list[place] = outcome{HeldAttempt: r.delivery.Held(), session: r.session, at: now, declined: declined, result: result}
	if result != nil {
		o.withResults, o.bytes = append(o.withResults, place), o.bytes+result.size()
	}
}

// forgetResult forgets the oldest outcome that has a result. If the producer has lost that confirmation, the
// job runs again.
func (o *outcomes) forgetResult() {
	x := &o.list[o.withResults[0]]
	o.withResults, o.bytes = o.withResults[1:], o.bytes-x.result.size()
	*x = outcome{}
}

// trim frees the results that are too old to be repeated.
func (o *outcomes) trim(heardAt time.Duration) {
	for len(o.withResults) > 0 && o.list[o.withResults[0]].at+CommitTime < heardAt {
		o.forgetResult()
	}
}

// lasting reports whether the job is known beyond doubt to another session.
func (o *outcome) lasting() bool { return o.Epoch != 0 && o.StoreSequence != 0 }

// Unheard reports whether a job was done since the producer was heard last. The next
// controller gives it out again unless it learns of that from this worker.
func (c *Consumer) Unheard() bool {
	return slices.ContainsFunc(c.outcomes.list, func(o outcome) bool {
		return o.declined == nil && o.lasting() && o.at > c.heardAt
	})
}

// tellDone repeats to the controller of a new binding which jobs are done: those that ended
// up to CommitTime before the last controller was heard for the last time, or since. The
// adopted attempt is left out, because the new binding has a sequence that confirms it.
//
// Another session is told only of attempts that carry epoch and store sequence. Without
// them a job that was submitted again under the same MessageID could be taken for done.
func (c *Consumer) tellDone(now time.Duration, adopted *HeldAttempt) {
	for i := range c.outcomes.list {
		o := &c.outcomes.list[i]
		switch {
		case o.declined != nil, o.at+CommitTime < c.heardAt, o.session != c.session && !o.lasting():
			continue
		case adopted != nil && adopted.is(o.Epoch, o.Token):
			continue
		}
		o.at = now
		c.emit(Effect{Kind: SendLate, Peer: c.producer, Session: o.session, Result: o.result, Delivery: &Delivery{
			ID: o.ID, Epoch: o.Epoch, Token: o.Token, StoreSequence: o.StoreSequence,
		}})
	}
}

// disown forgets what a queue gave out that was replaced by a new one. Epochs of a queue
// only rise, so another session of the same epoch or a lower one has another queue. That
// may hold other jobs under the same MessageIDs and store sequences.
func (c *Consumer) disown(epoch uint64) {
	if epoch == 0 {
		return
	}
	if r := c.running; r != nil && r.session != c.session && r.delivery.Epoch >= epoch {
		r.disowned = true
	}
	for i := range c.outcomes.list {
		if o := &c.outcomes.list[i]; o.session != c.session && o.Epoch >= epoch {
			o.Epoch = 0
		}
	}
}
