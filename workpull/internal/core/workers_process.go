package core

import (
	"slices"
	"time"
)

// process is one actor system with workers: the bindings whose registrations name the same Host. A job that ends
// the process ends the jobs of its other workers too, so a death does not show which of them caused it.
//
// A binding without a Host is in the producer's own process. That outlives every worker that it
// sees end, so each such binding counts as a process of its own.
type process struct {
	bindings   []*binding // in registration order
	held       int        // jobs of all its workers, including those of earlier bindings
	withDemand int        // bindings with free demand
	isolated   int        // bindings whose job must run alone

	emptying     bool          // it gets no jobs until it holds none, to make room for a job that must run alone
	emptyBy      time.Duration // when it gets jobs again, empty or not
	emptyTimeout time.Duration // that was in force when it began to be emptied
	congested    bool          // it gets no jobs, because too many bytes are on their way to it

	// lastDeathToken is the token of the latest dispatch at the time when a job last ended here without an
	// answer. Jobs up to that token may have run beside that job.
	lastDeathToken uint64

	used    bool                  // it has ever been given a job
	demoted bool                  // it is chosen last, until it confirms a job
	rank    *rank                 // by the weight of its newest binding
	idle    linkedList[*binding]  // its workers that could take a job and hold none, the last used first
	list    *linkedList[*process] // of its rank that it is in, or nil
	node    listNode[*process]
}

func (h *process) listNode() *listNode[*process] { return &h.node }

// closed reports whether the process takes no jobs for the sake of one that must run alone.
func (h *process) closed() bool { return h.emptying || h.isolated > 0 }

// position returns the place of the process in the sets, which is that of its first binding.
func (h *process) position() int { return h.bindings[0].position }

// joinProcess adds a new binding to its process.
func (w *workers) joinProcess(b *binding) {
	h := w.processes[b.reg.Host]
	if h == nil {
		h = &process{rank: w.idle.join(b.weight()), congested: w.sending.congested(b.reg.Host, w.limits.sendingBytes)}
		if b.reg.Host != "" {
			w.processes[b.reg.Host] = h
		}
	}
	w.setRank(h, b.weight()) // it may have started again at the same address
	h.bindings = append(h.bindings, b)
	b.process = h
}

// setRank moves a process to the rank of a weight.
func (w *workers) setRank(h *process, weight int64) {
	if h.rank.weight != weight {
		w.idle.leave(h.rank)
		h.rank = w.idle.join(weight)
		h.relist()
	}
}

// leaveProcess removes a binding that has ended from its process.
func (w *workers) leaveProcess(b *binding) {
	h := b.process
	w.emptyProcesses.put(h.position(), false)
	w.emptying.put(h.position(), false)
	h.bindings = slices.DeleteFunc(h.bindings, func(o *binding) bool { return o == b })
	if len(h.bindings) > 0 {
		w.indexProcess(h)
		return
	}
	w.idle.leave(h.rank)
	if b.reg.Host != "" {
		delete(w.processes, b.reg.Host)
	}
}

// noteDeath records that a job has ended in a process without an answer.
func (w *workers) noteDeath(h *process) { h.lastDeathToken = w.lastToken }

// sharedProcess reports whether a job of this binding has run beside others in its process. When a
// process dies, its jobs return one after the other, so those that have returned already count too.
func (b *binding) sharedProcess(j *Job) bool {
	return b.othersHold() || j.token <= b.process.lastDeathToken
}

// othersHold reports whether other workers of the process hold jobs.
func (b *binding) othersHold() bool { return b.process.held > b.counted.held }
