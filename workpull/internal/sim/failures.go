package sim

import (
	"slices"

	"github.com/workpull/operator/workpull/internal/core"
)

// The rules on failures hold for the paged ones and those in memory together.

// withPaged returns the stored failures of a job, followed by those that only the controller has.
func (s *stored) withPaged(held []core.Failure) (all []core.Failure) {
	if s != nil && s.progress != nil {
		all = slices.Clone(s.progress.Failures)
	}
	for _, f := range held {
		all = append(slices.DeleteFunc(all, func(o core.Failure) bool { return o.Attempt == f.Attempt }), f)
	}
	return all[max(0, len(all)-maxFailures):]
}

func (w *World) failuresOf(j *core.Job) []core.Failure {
	if !j.FailuresPaged() {
		return j.Failures()
	}
	return w.queue.known[j.ID].withPaged(j.Failures())
}

// explain is the controller's Explain with the paged failures.
func (w *World) explain(id string) (core.Explanation, bool) {
	s, held := w.core.Explain(id)
	if held && w.opt.PagesFailures {
		s.Failures = w.failuresOf(w.core.Job(id))
	}
	return s, held
}
