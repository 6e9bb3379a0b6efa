package core

import "maps"

// Retirement is what the controller knows of a worker that it was told to retire.
type Retirement struct {
	// Session is the session of the producer that answers. After a restart, the producer may know less about the
	// worker.
	Session uint64
	// Known reports whether the worker has a binding. A worker without one may still
	// run a job.
	Known bool
	// Held counts the jobs that the worker may hold: all that were dispatched to it, and
	// that it has neither confirmed nor returned.
	Held int
}

// PodRetirement is what the controller knows of the workers of a pod that it was told to
// retire.
type PodRetirement struct {
	Session uint64
	// Workers counts those that have a binding, and Held the jobs that these may hold. A worker without jobs counts
	// as holding one until the queue has stored its outcomes.
	Workers, Held int
}

// retirements names the workers that get no jobs, whether they have a binding or not.
type retirements struct {
	workers map[string]bool // by identity
	pods    map[string]bool
}

func (r *retirements) has(identity string) bool {
	return r.workers[identity] || r.pods[podOf(identity)]
}

func (r *retirements) retire(identity string)  { r.workers[identity] = true }
func (r *retirements) release(identity string) { delete(r.workers, identity) }
func (r *retirements) retirePod(pod string)    { r.pods[pod] = true }

// releasePods ends the retirement of some pods, and of each worker in them.
func (r *retirements) releasePods(named map[string]bool) {
	for pod := range named {
		delete(r.pods, pod)
	}
	maps.DeleteFunc(r.workers, func(identity string, _ bool) bool { return named[podOf(identity)] })
}

// followRetirement updates a binding after its worker or its pod was retired or released. It reports whether the binding has changed.
func (w *workers) followRetirement(b *binding) bool {
	retired := w.retired.has(b.reg.Identity)
	if retired == b.retired {
		return false
	}
	b.retired = retired
	w.index(b)
	return true
}
