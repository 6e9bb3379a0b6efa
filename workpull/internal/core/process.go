package core

import (
	"slices"
	"time"
)

// process is one actor system with worker endpoints: the bindings whose registrations
// name the same Host. A job that ends the process ends the jobs in its other slots too,
// so for the question of guilt they count as one worker (B3). A binding without a Host
// is in the producer's own process, which outlives every worker that it sees end: it
// counts by itself.
type process struct {
	bindings     []*binding    // in registration order
	held         int           // jobs of all bindings, those of earlier bindings among them
	withDemand   int           // bindings with free demand
	isolated     int           // bindings that run a suspect: while there is one, no binding is given jobs
	emptying     bool          // is given no jobs until it holds none, to make room for a suspect
	emptyBy      time.Duration // when it is given jobs again, empty or not
	emptyTimeout time.Duration // of the producer, when it was closed
	// lastDeathToken is the highest token of all jobs at the time when a job last ended here without an
	// answer. Jobs up to that token may have run beside it.
	lastDeathToken uint64

	congested bool // is given no jobs; each start and end of its own sends decides that

	used    bool                  // has ever been given a job
	demoted bool                  // is chosen last, until it confirms a job
	rank    *rank                 // by the weight of its newest binding
	idle    linkedList[*binding]  // those that could take a job and hold none
	list    *linkedList[*process] // that the process is in, nil for none
	node    listNode[*process]
}

// closed reports whether the process takes no jobs for the sake of a suspect.
func (h *process) closed() bool { return h.emptying || h.isolated > 0 }

// position is the place of the process in the sets: that of its first binding.
func (h *process) position() int { return h.bindings[0].position }

// joinProcess adds a new binding to its process.
func (p *Producer) joinProcess(b *binding) {
	h := p.processes[b.reg.Host]
	if h == nil {
		h = &process{rank: p.idle.join(b.weight()), congested: p.sending.congested(b.reg.Host, p.Budget.Sending)}
		if b.reg.Host != "" {
			p.processes[b.reg.Host] = h
		}
	}
	p.setRank(h, b.weight()) // it may have started again at the same address
	h.bindings = append(h.bindings, b)
	b.process = h
}

// setRank moves a process to the rank of a weight.
func (p *Producer) setRank(h *process, weight int64) {
	if h.rank.weight != weight {
		p.idle.leave(h.rank)
		h.rank = p.idle.join(weight)
		h.relist()
	}
}

// leaveProcess removes a binding that has ended from its process.
func (p *Producer) leaveProcess(b *binding) {
	h := b.process
	p.emptyProcesses.put(h.position(), false)
	p.emptying.put(h.position(), false)
	h.bindings = slices.DeleteFunc(h.bindings, func(o *binding) bool { return o == b })
	if len(h.bindings) > 0 {
		p.indexProcess(h)
		return
	}
	p.idle.leave(h.rank)
	if b.reg.Host != "" {
		delete(p.processes, b.reg.Host)
	}
}

// countInProcess brings the sums of a process up to date after one of its bindings changed, and
// reports whether that opened or closed the process.
func (p *Producer) countInProcess(b *binding) (turned bool) {
	h := b.process
	closed := h.closed()
	h.held += b.holds() - b.countedHeld
	b.countedHeld = b.holds()
	if b.runsIsolated != b.countedIsolated {
		b.countedIsolated = b.runsIsolated
		h.isolated += sign(b.runsIsolated)
	}
	if h.held == 0 {
		p.markEmptying(h, false)
	}
	return h.closed() != closed
}

// sign is the change of a count: 1 for one more, -1 for one less.
func sign(more bool) int {
	if more {
		return 1
	}
	return -1
}

// indexProcess brings the sets of processes up to date.
func (p *Producer) indexProcess(h *process) {
	p.emptyProcesses.put(h.position(), h.held == 0 && h.withDemand > 0)
	p.emptying.put(h.position(), h.emptying)
	h.relist()
}

// markEmptying sets or clears the mark that a process runs empty for a suspect.
func (p *Producer) markEmptying(h *process, on bool) {
	if h.emptying != on {
		h.emptying = on
		p.emptyingCount += sign(on)
	}
}

// setEmptying lets a process run empty for a suspect, or take jobs again.
func (p *Producer) setEmptying(h *process, on bool) {
	p.markEmptying(h, on)
	p.indexAll(h)
}

// indexAll brings the sets up to date after a change that concerns all slots of a process.
func (p *Producer) indexAll(h *process) {
	for _, b := range h.bindings {
		p.indexBinding(b)
	}
	p.indexProcess(h)
}

// sharedProcess reports whether a job of this binding has run beside others in its process. When a
// process dies its jobs return one after the other, so those that returned meanwhile count too.
func (b *binding) sharedProcess(j *Job) bool {
	return b.othersHold() || j.token <= b.process.lastDeathToken
}

// othersHold reports whether other slots of the process hold jobs.
func (b *binding) othersHold() bool { return b.process.held > b.countedHeld }

// doubtProcess probes the other workers of a process of which one is gone. None of them is
// given jobs until it speaks: if the process is dead, those jobs would become suspects that
// never ran.
func (p *Producer) doubtProcess(h *process) {
	for _, b := range h.bindings {
		b.suspended = true
		p.index(b)
		p.doubt(b)
	}
}
