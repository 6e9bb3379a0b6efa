package core

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
)

// check compares the sums and the sets with the bindings, and the bindings with the states of all held jobs. It reports
// the first that is wrong.
func (w *workers) check(held *heldJobs) error {
	demand, idle := 0, 0
	for position, b := range w.ordered {
		if b == nil {
			continue
		}
		if err := w.checkBinding(position, b, held); err != nil {
			return fmt.Errorf("binding %d of %s: %w", b.id, b.reg.Identity, err)
		}
		if demand += b.freeDemand(); b.counted.idle {
			idle++
		}
	}
	switch {
	case demand != w.demand:
		return fmt.Errorf("demand is %d, counted %d", w.demand, demand)
	case idle != w.idle:
		return fmt.Errorf("%d workers are idle, counted %d", w.idle, idle)
	case len(w.bindings) != len(w.byPeer) || len(w.bindings) != len(w.byIdentity):
		return fmt.Errorf("%d bindings, %d peers, %d identities", len(w.bindings), len(w.byPeer), len(w.byIdentity))
	}
	for host, h := range w.processes {
		if own := w.sending.byHost[host]; h.congested && own == 0 || !h.congested && own >= w.limits.sendingBytes/hostShares {
			return fmt.Errorf("%d bytes are on their way to %s; congested: %v", own, host, h.congested)
		}
	}
	for _, c := range w.crews {
		if err := w.checkCrew(c); err != nil {
			return err
		}
	}
	return cmp.Or(w.checkJobs(held.jobs.All()), w.checkProcesses(), w.checkPods())
}

// checkCrew verifies that a crew's sets and sums have only its own workers.
func (w *workers) checkCrew(c *crew) error {
	var members []*binding
	usable, free, emptying := 0, 0, 0
	for position, b := range w.ordered {
		if sets := c.all(); b == nil || b.crew() != c {
			if slices.ContainsFunc(sets[:], func(s *positionSet) bool { return s.has(position) }) {
				return fmt.Errorf("position %d is in a set of a crew that has no worker there", position)
			}
			continue
		}
		if b.counted.idle {
			free++
		}
		if members = append(members, b); b.usable() {
			usable++
		}
		if c.emptying.has(position) {
			emptying++
		}
	}
	if usable != c.usable || emptying != c.isolation.emptying {
		return fmt.Errorf("a crew has %d usable workers and empties %d processes, counted %d and %d", c.usable, c.isolation.emptying, usable, emptying)
	}
	if free != c.free {
		return fmt.Errorf("a crew has %d idle workers, counted %d", c.free, free)
	}
	return c.idle.check(members)
}

// checkJobs verifies that the workers hold exactly the dispatched jobs, and are told to stop the canceled ones.
func (w *workers) checkJobs(jobs iter.Seq[*Job]) error {
	dispatched, held := 0, 0
	for j := range jobs {
		switch {
		case (j.state == jobDispatched) != (j.binding != nil):
			return fmt.Errorf("job %s is in the state %s; at a binding: %v", j.ID, j.state, j.binding != nil)
		case j.canceled && !j.dropped && (j.binding == nil || !slices.Contains(j.binding.canceled, j.sequence)):
			return fmt.Errorf("job %s is canceled and in the state %s, but is neither dropped nor being stopped", j.ID, j.state)
		case j.readRuns().awaitsResend && (j.binding == nil || !slices.Contains(w.resends, j)):
			return fmt.Errorf("job %s is in the state %s, and awaits a resend", j.ID, j.state)
		case j.binding != nil:
			dispatched++
		}
	}
	for _, b := range w.bindings {
		held += b.held
	}
	if held != dispatched {
		return fmt.Errorf("%d jobs are at workers, %d are in that state", held, dispatched)
	}
	return nil
}

func (w *workers) checkBinding(position int, b *binding, all *heldJobs) error {
	if b.position != position || b.ended || w.bindings[b.id] != b || w.byPeer[b.peer] != b || w.byIdentity[b.reg.Identity] != b {
		return fmt.Errorf("is in position %d, ended: %v, or is not found by its names", position, b.ended)
	}
	if uint64(b.jobs.length) != b.dispatched-b.confirmed {
		return fmt.Errorf("%d places for sequences %d to %d", b.jobs.length, b.confirmed+1, b.dispatched)
	}
	held, bytes := 0, 0
	for i := range b.jobs.length {
		j := *b.jobs.at(i)
		if j == nil {
			continue
		}
		bytes += 1 << j.sizeBits
		if held++; j.binding != b || j.state != jobDispatched || j.sequence != b.confirmed+1+uint64(i) || !all.has(j) {
			return fmt.Errorf("%s is in place %d with sequence %d, in state %d", j.ID, i, j.sequence, j.state)
		}
	}
	c, free := b.crew(), b.freeDemand() > 0
	switch {
	case c != w.crewFor(b.process.pool):
		return fmt.Errorf("is not in the crew of its pool %q", b.process.pool)
	case held != b.held || bytes != b.bytes:
		return fmt.Errorf("holds %d jobs of %d bytes, counted %d of %d", b.held, b.bytes, held, bytes)
	case b.counted.demand != b.freeDemand():
		return fmt.Errorf("counts for a demand of %d, which is %d", b.counted.demand, b.freeDemand())
	case b.retired != w.retired.has(b.reg.Identity):
		return fmt.Errorf("is retired: %v", b.retired)
	case c.eligible.has(position) != (free && b.hasRoom(w.limits.bufferBytes)) || b.counted.idle != (free && held == 0):
		return fmt.Errorf("is in the wrong sets: demand %d, held %d", b.freeDemand(), held)
	case c.recallTargets.has(position) != (free && held == 0 && !b.awaitsRecalled) || c.buffering.has(position) != (b.hasRecallable() && !b.stuck) || c.stuck.has(position) != (b.hasRecallable() && b.stuck):
		return fmt.Errorf("is in the wrong sets of recall: demand %d, held %d", b.freeDemand(), held)
	}
	return nil
}

// checkProcesses compares the sums of processes with their bindings, and the sets with the sums.
func (w *workers) checkProcesses() error {
	bindings, remote := 0, 0
	for position, b := range w.ordered {
		if b == nil || b.process.bindings[0] != b {
			if b != nil && (b.crew().emptyProcesses.has(position) || b.crew().emptying.has(position)) {
				return fmt.Errorf("position %d is no process's first, and stands for one", position)
			}
			continue
		}
		h := b.process
		held, withDemand, isolated := 0, 0, 0
		for i, o := range h.bindings {
			if o.process != h || o.reg.Host != b.reg.Host || w.ordered[o.position] != o || i > 0 && o.position <= h.bindings[i-1].position {
				return fmt.Errorf("binding %d of %q is among those of %q, in place %d", o.id, o.reg.Host, b.reg.Host, i)
			}
			held += o.holds()
			if o.freeDemand() > 0 {
				withDemand++
			}
			if o.runsIsolated {
				isolated++
			}
		}
		if b.reg.Host != "" {
			remote++
		}
		bindings += len(h.bindings)
		switch {
		case held != h.held || withDemand != h.withDemand || isolated != h.isolated:
			return fmt.Errorf("process %q holds %d jobs, %d of them isolated, and %d workers ask for some; counted %d, %d, %d", b.reg.Host, h.held, h.isolated, h.withDemand, held, isolated, withDemand)
		case h.crew.emptyProcesses.has(position) != (held == 0 && withDemand > 0) || h.crew.emptying.has(position) != h.emptying || h.emptying && held == 0:
			return fmt.Errorf("process %q is in the wrong sets: it holds %d, is emptied: %v", b.reg.Host, held, h.emptying)
		case b.reg.Host != "" && w.processes[b.reg.Host] != h || b.reg.Host == "" && len(h.bindings) > 1:
			return fmt.Errorf("process %q of %d workers is another", b.reg.Host, len(h.bindings))
		}
	}
	if bindings != len(w.bindings) || remote != len(w.processes) {
		return fmt.Errorf("%d of %d workers have a process; %d are remote, counted %d", bindings, len(w.bindings), len(w.processes), remote)
	}
	return nil
}

// checkPods compares the sums of pods with their bindings.
func (w *workers) checkPods() error {
	bindings := 0
	for name, o := range w.pods {
		usable := 0
		for _, b := range o.bindings {
			if b.pod != o || b.ended || b.unready != w.unready[name] {
				return fmt.Errorf("binding %d of %s is in pod %s, unready: %v", b.id, b.reg.Identity, name, b.unready)
			}
			if b.usable() {
				usable++
			}
		}
		if usable != o.usable {
			return fmt.Errorf("pod %s has %d usable workers, counted %d", name, o.usable, usable)
		}
		bindings += len(o.bindings)
	}
	if bindings != len(w.bindings) {
		return fmt.Errorf("%d of %d workers have a pod", bindings, len(w.bindings))
	}
	return nil
}

// check compares the ranking with the workers in it.
func (u idleRanking) check(ordered []*binding) error {
	listed, processes := 0, map[*process]bool{}
	for _, b := range ordered {
		if b == nil {
			continue
		}
		processes[b.process] = true
		if b.counted.idle {
			listed++
		}
	}
	for i, r := range u {
		if i > 0 && u[i-1].weight <= r.weight {
			return fmt.Errorf("weight %d is before %d", u[i-1].weight, r.weight)
		}
		there := 0
		for h := range processes {
			if h.rank == r {
				there++
			}
		}
		if there != r.processes || there == 0 {
			return fmt.Errorf("%d processes have weight %d, counted %d", there, r.weight, r.processes)
		}
		n, err := r.check()
		if err != nil {
			return err
		}
		listed -= n
	}
	if listed != 0 {
		return fmt.Errorf("%d idle workers are in no list", listed)
	}
	return nil
}

// check returns how many idle workers the rank has.
func (r *rank) check() (listed int, err error) {
	for _, s := range []*linkedList[*process]{&r.busy, &r.idle} {
		for h := s.head; h != nil; h = h.node.next {
			if h.rank != r || h.list != s || h.idle.empty() || h.busy() != (s == &r.busy) {
				return 0, fmt.Errorf("process %q holds %d jobs and is in the wrong list", h.idle.head.reg.Host, h.held)
			}
			for b := h.idle.head; b != nil; b = b.node.next {
				if listed++; b.process != h || !b.counted.idle {
					return 0, fmt.Errorf("binding %d of %s is among the idle ones of another process", b.id, b.reg.Identity)
				}
			}
		}
	}
	return listed, nil
}
