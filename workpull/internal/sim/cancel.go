package sim

import (
	"slices"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// A client cancels jobs. This file has the producer's side, and interrupt.go the worker's.

const (
	neverAgain   = "a canceled job never starts again"
	toldCanceled = "a dropped canceled job is told once"
)

// cancellation is what the books say of a canceled job, while its session holds it.
type cancellation struct {
	job           int32
	storeSequence uint64
	held          *core.Job // nil if it was loaded as canceled
	attempt       uint32
	// binding had the job under seq when it was canceled; nil is none.
	binding *binding
	seq     uint64
	sentAt  time.Duration // when its worker was last asked to stop it

	ended    bool // dropped or confirmed
	dropped  bool
	judged   bool // its end was compared with what its worker did
	endAsked bool // the queue was asked to keep that end
	told     bool // DeliveryCanceled
}

// mayCancel lets a client cancel a job.
func (w *World) mayCancel() {
	if !w.faults || w.rate[Cancellation] == 0 || w.gone || w.submitted == 0 {
		return
	}
	if d, k := w.roll(placeCancel); w.strikes(&d, k, Cancellation) {
		w.cancel(w.victim(&d))
	}
}

// victim chooses a state, and then a job in it, so that states which last a moment are
// hit too. If there is none, it chooses any job, which may have ended.
func (w *World) victim(d *dice) int32 {
	states := [...]string{core.StateWaiting, core.StateBuffered, core.StateBuffered, core.StateRunning, core.StateRunning, core.StateDelayed, core.StateDead, core.StateConfirming}
	want, from := states[d.below(uint64(len(states)))], int(d.below(uint64(w.submitted)))
	for i := range w.submitted {
		n := (from + i) % w.submitted
		if j := &w.jobs[n]; j.state == jobHeld || j.state == jobDead {
			if s, _ := w.core.Explain(j.id); s.State == want {
				return int32(n)
			}
		}
	}
	return int32(from)
}

func (w *World) cancel(n int32) {
	j := &w.jobs[n]
	s, held := w.core.Explain(j.id)
	if w.tracing {
		w.say("%s is canceled, and is %q", j.id, s.State)
	}
	got := w.core.Cancel(w.now, j.id)
	switch {
	case (got != nil) != (held && !w.away() && s.State != core.StateStored):
		w.fail("only an accepted job is canceled", "%s is %q, and is canceled: %v", j.id, s.State, got != nil)
	case got == nil, j.cancellation != nil:
	case j.completing:
		w.Seen[CanceledEnding]++
	default:
		w.noteCanceled(n, got, &s)
		w.Seen[w.sightOfCancel(j, s.State)]++
		if after, _ := w.core.Explain(j.id); after.Binding != s.Binding {
			w.fail("a worker is busy until it answers", "%s was at binding %d, is canceled and is %+v", j.id, s.Binding, after)
		}
	}
	w.settleProducer()
}

func (w *World) noteCanceled(n int32, held *core.Job, s *core.Explanation) {
	j := &w.jobs[n]
	c := &cancellation{job: n, storeSequence: held.StoreSequence, held: held, attempt: held.Attempt, binding: w.bindingOf(s.Binding), seq: s.Sequence}
	j.cancellation, j.everCanceled, w.canceled = c, true, append(w.canceled, c)
}

func (w *World) sightOfCancel(j *job, state string) int {
	switch state {
	case core.StateScheduled:
		return CanceledScheduled
	case core.StateRunning:
		return CanceledRunning
	case core.StateBuffered:
		return CanceledBuffered
	case core.StateDelayed:
		return CanceledDelayed
	case core.StateDead:
		return CanceledDead
	}
	if j.loaded && w.now < w.loadedAt+w.opt.Settle {
		return CanceledHeldBack
	}
	return CanceledWaiting
}

// forgetCancellations begins a session. Only the queue remembers any.
func (w *World) forgetCancellations() {
	for _, c := range w.canceled {
		w.jobs[c.job].cancellation = nil
	}
	w.canceled = w.canceled[:0]
}

// noteCanceledEnds notes the canceled jobs that no worker has any more, before the effects of
// the event are judged.
func (w *World) noteCanceledEnds() {
	w.noteExpired()
	for _, c := range w.canceled {
		if c.ended {
			continue
		}
		j := &w.jobs[c.job]
		s, held := w.core.Explain(j.id)
		if c.binding != nil && s.Binding == c.binding.id && s.Sequence == c.seq && s.Canceled {
			continue
		}
		c.ended = true
		if held && s.State != core.StateConfirming || c.binding == nil && !c.held.Dropped() {
			w.fail(neverAgain, "%s was canceled and is %+v", j.id, s)
		}
		if c.held.Attempt != c.attempt {
			w.fail("a canceled job is not charged", "%s was canceled in attempt %d and ends in %d", j.id, c.attempt, c.held.Attempt)
		}
		switch c.dropped = c.held.Dropped(); {
		case c.dropped:
			w.noteDropped(c.job)
		case w.opt.complete(): // the queue has to know first that it was not dropped
			j.completing = true
		}
	}
}

// judgeCancellations follows canceled jobs after each event, until the controller has
// forgotten them.
func (w *World) judgeCancellations() {
	if w.failed {
		return
	}
	w.canceled = slices.DeleteFunc(w.canceled, func(c *cancellation) bool {
		j := &w.jobs[c.job]
		if c.ended && !c.judged && c.binding != nil {
			c.judged = true
			w.judgeCanceledEnd(j, c)
		}
		if w.opt.complete() && w.core.Kept(j.id) {
			j.barred = c.storeSequence
			if q := w.queue.known[j.id]; q != nil && !q.confirmed && !q.dropped() {
				w.fail("what was kept is not forgotten", "%s is canceled and counts as kept, but the queue has %+v", j.id, q.progress)
			}
		}
		if _, held := w.core.Explain(j.id); held {
			return false
		}
		if c.told != c.dropped {
			w.fail(toldCanceled, "%s is dropped: %v, and was told to be canceled: %v", j.id, c.dropped, c.told)
		}
		j.cancellation = nil
		return true
	})
}

// judgeCanceledEnd checks that a job is dropped only if its binding has ended, or its
// worker neither runs it nor has finished it. judgeConfirmed checks the other end.
func (w *World) judgeCanceledEnd(j *job, c *cancellation) {
	b := c.binding
	switch outcome := b.entry(c.seq).outcome; {
	case !c.dropped:
		w.Seen[CanceledConfirmed]++
	case b.ended:
		w.Seen[CanceledUnbound]++
	case b.left, b.adopted != nil && c.seq == 1 && b.process.misledAt > 0: // a replaced controller made the worker forget the job
	case b.runs(c.seq):
		w.fail("a worker is busy until it answers", "%s is dropped while it runs at binding %d", j.id, b.id)
	case outcome == finished:
		w.fail("a canceled job that completes is confirmed", "%s is dropped, and binding %d finished it", j.id, b.id)
	case outcome.declined():
		w.Seen[CanceledDeclined]++
	default:
		w.Seen[CanceledGivenBack]++
	}
}

// sendCancel carries out the effect Cancel.
func (w *World) sendCancel(e *core.Effect) {
	w.noteExpired()
	b := w.bindingOf(e.Binding)
	if b == nil || b.suspended {
		w.fail("a suspended worker gets nothing", "sequence %d of binding %d is canceled, which is suspended or has ended", e.Sequence, e.Binding)
		return
	}
	if e.Sequence == 0 { // the job of an earlier binding, which interrupt judges
		w.mailCancel(e)
		return
	}
	j := &w.jobs[b.entry(e.Sequence).job]
	if b.stopped && j.pastDeadline(w.now) { // in this turn it was adopted, expired, and was dropped with its stopped worker
		return
	}
	c := j.cancellation
	if c == nil || c.ended || c.binding != b || c.seq != e.Sequence {
		w.fail("only a canceled job is stopped", "binding %d is asked to stop %s", b.id, j.id)
		return
	}
	if m := w.handling.message; c.sentAt != 0 && m != nil && m.control != nil && m.control.ViaTimeout {
		w.Seen[CanceledUnreceived]++
	}
	c.sentAt = w.now
	w.mailCancel(e)
}

func (w *World) mailCancel(e *core.Effect) {
	m := w.mail(e.Kind)
	m.session, m.binding, m.number = e.Session, e.Binding, e.Sequence
	w.sendToWorker(m)
}

// judgeRepeated checks that a tick repeats each cancellation that a worker has not answered.
func (w *World) judgeRepeated() {
	for _, c := range w.canceled {
		if !w.failed && !c.ended && c.sentAt != w.now && !w.suspended(c.binding) {
			w.fail("a cancellation is repeated", "%s is at binding %d, which was last asked to stop it at %s", w.jobs[c.job].id, c.binding.id, c.sentAt)
		}
	}
}

// suspended asks the controller, which also suspends a worker when another one of its
// process is gone.
func (w *World) suspended(b *binding) bool {
	return b.suspended || w.core.Worker(b.id).Suspended
}

// judgeToldCanceled checks that DeliveryCanceled is told once, and after the queue has the end.
func (w *World) judgeToldCanceled(held *core.Job) {
	j := &w.jobs[jobNumber(held.ID)]
	c := j.cancellation
	if c == nil || c.told || !c.dropped || w.queue != nil && (!j.confirmed || j.completing) {
		w.fail(toldCanceled, "%s is told to be canceled in state %d: %+v", j.id, j.state, c)
		return
	}
	c.told = true
}

// judgeNotCanceled checks a job that is dispatched or adopted.
func (w *World) judgeNotCanceled(id string, storeSequence uint64) {
	if j := &w.jobs[jobNumber(id)]; j.cancellation != nil || j.barred == storeSequence {
		w.fail(neverAgain, "%s was canceled and goes to a worker", id)
	}
}

// noteLoadedCanceled checks that a load brings back no job whose cancellation was kept. The
// new session has to report the canceled jobs that it drops.
func (w *World) noteLoadedCanceled(n int32, s *core.StoredJob) {
	j, k := &w.jobs[n], s.Progress
	switch {
	case k != nil && (k.Dropped && k.Canceled || k.Done && w.opt.Results):
		w.Seen[ResumedCanceled]++
		j.cancellation = &cancellation{job: n, storeSequence: s.Sequence, ended: true, dropped: true}
		w.canceled = append(w.canceled, j.cancellation)
	case j.barred == s.Sequence && (k == nil || !k.Done):
		w.fail(neverAgain, "%s was canceled and is loaded with %+v", j.id, k)
	}
}
