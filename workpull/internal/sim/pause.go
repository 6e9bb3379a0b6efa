package sim

import "time"

// What the shell does when a worker is paused, resumed or told to leave.

const (
	// resumeMark is appended to a worker's incarnation each time that it resumes.
	resumeMark    = "+"
	getsJobsAgain = "a resumed worker gets jobs again"
)

// leave drains a worker for good. One that a pause has drained ends at once.
func (w *World) leave(v *process) {
	v.leaving = true
	v.consumer.Drain(w.now)
	if v.drained {
		w.kill(v)
	}
}

// pause drains a worker, which resumes after a while.
func (w *World) pause(v *process, length time.Duration) {
	v.paused = true
	v.consumer.Drain(w.now)
	w.settleWorker(v)
	w.at(length, unpause, v.index, 0, nil)
}

// resume lets a worker register again, unless it is paused or leaving. Unlike
// the shell, it also asks a controller whose drain is not complete, which has to refuse.
func (w *World) resume(v *process) {
	if v.paused || v.leaving {
		return
	}
	name, incarnation := w.identities[v.identity].name, v.reg.Incarnation+resumeMark
	v.consumer.Resume(w.now, incarnation)
	switch draining := v.consumer.Status().Draining; {
	case v.drained && draining:
		w.fail(getsJobsAgain, "%s resumes and is still draining", name)
	case v.drained:
		if w.tracing {
			w.say("%s resumes as %s", name, incarnation)
		}
		v.drained, v.resumed, v.reg.Incarnation = false, true, incarnation
	case draining:
		w.Seen[EarlyResumes]++
	default:
		w.fail("only a drained worker resumes", "%s resumes before its drain is complete", name)
	}
}
