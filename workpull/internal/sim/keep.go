package sim

import "github.com/workpull/operator/workpull/internal/core"

// The queue keeps a job's progress (B3). The books say what the next controller has to begin with.

// noteResumed notes what the queue kept of a job that was loaded.
func (w *World) noteResumed(n int32, k *core.Progress) {
	j := &w.jobs[n]
	if j.verdicts = w.verdicts[k]; k == nil {
		return
	}
	switch {
	case k.Dropped:
		w.Seen[ResumedDropped]++
		j.state, j.completing = jobDropped, true
		w.undone--
		w.completed = append(w.completed, j.id)
	case k.Done && w.opt.Results: // the queue has to know first that it is dropped
		j.state, j.completing = jobDropped, true
		w.undone--
	case k.Done:
		w.Seen[ResumedDone]++
		j.completing = true
		w.completed = append(w.completed, j.id)
	case k.Dead:
		w.Seen[ResumedDead]++
		j.state = jobDead
		w.lookSoon(n)
	case k.Snoozed && k.Due > w.now:
		w.Seen[ResumedSnoozed]++
		j.notBefore = k.Due
	case k.Delayed && k.Due > w.now:
		w.Seen[ResumedDelayed]++
		j.notBefore = k.Due
	}
}

// judgeResumed: what the queue kept of a job is what the controller begins with.
func (w *World) judgeResumed() {
	for i := range w.resuming {
		l := &w.resuming[i]
		k := l.Progress
		if k == nil {
			k = &core.Progress{}
		}
		j := &w.jobs[jobNumber(l.ID)]
		s, held := w.explain(l.ID)
		if n := len(s.Failures) - 1; (n == len(k.Failures) || w.opt.Tight && n == 0) && s.Attempt == max(1, k.Attempt)+1 && s.Failures[n].Reason == string(core.ReasonReplaced)+" while it ran" {
			continue // its worker and that worker's successor both registered during the load; judgeCharges checks the charge
		}
		if j.binding != nil && j.skipped { // adopted with later charges; noteAdopted checks them
			continue
		}
		removed := k.Paged && (k.Dropped || k.Done || s.Canceled) // the queue removes the failures with their job
		if !held || s.Attempt != max(1, k.Attempt) || s.Interruptions != k.Interruptions || len(s.Failures) != len(k.Failures) && !removed {
			w.fail("what was kept is not forgotten", "%s is loaded with %+v and is %+v", l.ID, *k, s)
		}
		if s.Canceled && j.pastDeadline(w.now) {
			continue
		}
		is := map[string]bool{core.StateConfirming: k.Dropped || k.Done, core.StateDead: k.Dead, core.StateDelayed: j.notBefore > w.now}
		for state, want := range is {
			if (s.State == state) != want {
				w.fail("what was kept is not forgotten", "%s is loaded with %+v and is %q", l.ID, *k, s.State)
			}
		}
		if j.notBefore > w.now && s.Due != j.notBefore {
			w.fail("a job waits for its backoff", "%s is due at %s, it is to be at %s", l.ID, s.Due, j.notBefore)
		}
	}
	w.resuming = nil
}

// judgeSave: what is kept is that of jobs which the queue has, and whose
// confirmation is not asked for.
func (w *World) judgeSave(e *core.Effect) {
	o := e.Operation
	w.judgeEpoch(o)
	if o.Starts != nil {
		w.judgeReservation(o.Starts)
		return
	}
	if len(o.Saves) == 0 || !w.opt.complete() {
		w.fail("the queue is asked what there is to ask", "operation %d saves %d", o.Number, len(o.Saves))
	}
	for i := range o.Saves {
		k := &o.Saves[i]
		w.Seen[Saves]++
		j := &w.jobs[jobNumber(k.ID)]
		w.verdicts[k.Progress] = j.verdicts
		c := j.cancellation
		dropped, done := j.state == jobDropped || c != nil && !c.ended, c != nil && c.ended && !c.dropped
		if c != nil {
			c.endAsked = c.ended
		}
		if k.Attempt == 0 || k.Dropped != dropped && !k.Dead || k.Canceled != (c != nil && dropped) || k.Done != done || int(k.Attempt)-1 > j.starts+j.announced {
			w.fail("the truth is kept", "%s is kept as %+v, it started %d times, in state %d", k.ID, *k.Progress, j.starts, j.state)
		}
	}
}

// noteSaved notes what the queue knows from here on: a job that was given up, or has ended
// after its cancellation, is to be confirmed.
func (w *World) noteSaved(o *operation) {
	for i := range o.Saves {
		k := &o.Saves[i]
		if j := &w.jobs[jobNumber(k.ID)]; j.cancellation != nil && j.cancellation.endAsked || j.cancellation == nil && k.Dropped && j.state == jobDropped {
			w.completed = append(w.completed, j.id)
		}
	}
}

// judgeKept: while nothing is under way, or full, the queue has what befell a job, but for
// interruptions since its last charge (rule 47).
func (w *World) judgeKept(j *job, s *core.Explanation) {
	q := w.queue.known[j.id]
	if !w.opt.complete() || w.foreign || w.full || w.under != none || q == nil || s.State == core.StateConfirming {
		return
	}
	k := q.progress
	if k == nil {
		k = &core.Progress{Attempt: 1}
	}
	if k.Attempt != s.Attempt || k.Interruptions > s.Interruptions || len(k.Failures) != len(s.Failures) || k.Dead != (s.State == core.StateDead) ||
		k.Dropped != s.Canceled || s.State != core.StateDelayed && k.Delayed && k.Due > w.now ||
		s.State == core.StateDelayed && (!k.Delayed || k.Due != s.Due && !s.Withheld) || s.Withheld && k.Due > w.now {
		w.fail("what was kept is not forgotten", "%s is %+v, the queue has %+v", j.id, *s, *k)
	}
}
