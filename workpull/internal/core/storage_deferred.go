package core

import "slices"

// Need says how much room a queue must have for a write. A queue that fills up refuses the greater needs first.
type Need uint8

// The needs, in ascending order. Package workpull describes each.
const (
	NeedsNoRoom Need = iota
	NeedsLastRoom
	NeedsResultRoom
	NeedsJobRoom
)

// need returns the room that the confirmation of a job needs. A join lets its set expire, and a result that is smaller than
// its payload makes room. While the queue has few results, waiting for them to expire would free nothing.
func (all *pendingResults) need(j *Job) Need {
	switch r := all.of[j]; {
	case r == nil:
		return NeedsNoRoom
	case all.few || j.after() != "" || r.Size() <= smallResult+1<<j.sizeBits/2:
		return NeedsLastRoom
	}
	return NeedsResultRoom
}

// noteFewResults says whether the queue has few results.
func (s *storage) noteFewResults(few bool) { s.results.few = few }

// deferrals has the confirmations that wait for the next tick, because the queue has refused their need since the last.
type deferrals struct {
	refused Need // the least such need, or NeedsNoRoom
	jobs    []*Job
	keys    map[string]bool
}

// deferRefused takes those confirmations out of the pending ones that the queue would refuse, and those that must not pass them.
func (s *storage) deferRefused() {
	d := &s.deferrals
	if d.refused == NeedsNoRoom {
		return
	}
	s.pending.confirms = slices.DeleteFunc(s.pending.confirms, func(j *Job) bool {
		if s.results.need(j) < d.refused && (!s.keepsPlace(j) || !d.keys[j.uniqueKey()]) {
			return false
		}
		if d.jobs, s.results.deferred = append(d.jobs, j), with(s.results.deferred, j, true); s.keepsPlace(j) {
			d.keys = with(d.keys, j.uniqueKey(), true)
		}
		return true
	})
}

// retryDeferred makes the deferred confirmations the first pending ones.
func (s *storage) retryDeferred() {
	if len(s.deferrals.jobs) > 0 {
		s.pending.confirms = append(s.deferrals.jobs, s.pending.confirms...)
	}
	s.deferrals = deferrals{}
}

// defers reports whether a confirmation has been deferred, and is not stored yet.
func (s *storage) defers() bool { return len(s.results.deferred) > 0 }
