package core

import (
	"slices"
	"time"
)

// process is one actor system with workers: the bindings whose registrations name the same Host. A job that ends
// the process ends the jobs of its other workers too, so a death does not show which of them caused it.
//
// A binding without a Host is in the producer's own process. If the producer sees such a worker end, that process is
// evidently still alive. Each such binding therefore counts as a process of its own.
type process struct {
	bindings   []*binding // in registration order
	held       int        // jobs of all its workers, including those of earlier bindings
	pool       string
	crew       *crew
	withDemand int // bindings with free demand
	isolated   int // bindings whose job must run alone

	emptying     bool          // it gets no jobs until it holds none, to make room for a job that must run alone
	emptyBy      time.Duration // when emptying is given up, and the process gets jobs again
	emptyTimeout time.Duration // the value of isolation.timeout when emptying began
	congested    bool          // it gets no jobs, because too many bytes are on their way to it

	// lastDeathToken is the value of workers.lastToken when a job last ended in this process without an answer. Jobs
	// with tokens up to this one may have run beside that job.
	lastDeathToken uint64

	used    bool                  // it has ever been given a job
	demoted bool                  // it is chosen last, until it confirms a job
	rank    *rank                 // by the weight of its newest binding
	idle    linkedList[*binding]  // its workers that could take a job and hold none, the last used first
	list    *linkedList[*process] // the list of its rank that contains it, or nil
	node    listNode[*process]
}

func (h *process) listNode() *listNode[*process] { return &h.node }

// closed reports whether the process gets no jobs, because it is being emptied or runs an isolated job.
func (h *process) closed() bool { return h.emptying || h.isolated > 0 }

// position returns the place of the process in the sets, which is that of its first binding.
func (h *process) position() int { return h.bindings[0].position }

// joinProcess adds a new binding to its process.
func (w *workers) joinProcess(b *binding) {
	h := w.processes[b.reg.Host]
	if h == nil {
		c := w.crewFor(b.reg.Pool)
		h = &process{crew: c, rank: c.idle.join(b.weight()), congested: w.sending.congested(b.reg.Host, w.limits.sendingBytes)}
		if b.reg.Host != "" {
			w.processes[b.reg.Host] = h
		}
	}
	w.setPool(h, b.reg.Pool) // another pod may have the address by now
	w.setRank(h, b.weight())
	h.bindings = append(h.bindings, b)
	b.process = h
}

// setRank moves a process to the rank of a weight.
func (w *workers) setRank(h *process, weight int64) {
	if h.rank.weight != weight {
		h.crew.idle.leave(h.rank)
		h.rank = h.crew.idle.join(weight)
		h.relist()
	}
}

// leaveProcess removes a binding that has ended from its process.
func (w *workers) leaveProcess(b *binding) {
	h := b.process
	h.crew.emptyProcesses.put(h.position(), false)
	h.crew.emptying.put(h.position(), false)
	h.bindings = slices.DeleteFunc(h.bindings, func(o *binding) bool { return o == b })
	if len(h.bindings) > 0 {
		w.indexProcess(h)
		return
	}
	h.crew.idle.leave(h.rank)
	if b.reg.Host != "" {
		delete(w.processes, b.reg.Host)
	}
}

// noteDeath records that a job has ended in a process without an answer.
func (w *workers) noteDeath(h *process) { h.lastDeathToken = w.lastToken }

// sharedProcess reports whether a job of this binding may have run beside other jobs in its process. When a process
// dies, its bindings end one after the other. The jobs of the bindings that have already ended therefore count too.
func (b *binding) sharedProcess(j *Job) bool {
	return b.othersHold() || j.token <= b.process.lastDeathToken
}

// othersHold reports whether other workers of the process hold jobs.
func (b *binding) othersHold() bool { return b.process.held > b.counted.held }
