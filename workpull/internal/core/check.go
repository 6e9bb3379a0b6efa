package core

import (
	"fmt"
	"slices"
)

// Check recounts the controller's sums, sets and lists, and reports the first that is wrong. It takes
// time in proportion to jobs and workers, and is for tests.
func (p *Producer) Check() error {
	if p.illegal.last != nil {
		return p.illegal.last
	}
	if err := p.checkJobs(); err != nil {
		return err
	}
	if err := p.checkAges(); err != nil {
		return err
	}
	if err := p.checkCatalog(); err != nil {
		return err
	}
	if err := p.checkResults(); err != nil {
		return err
	}
	if err := p.checkOptions(); err != nil {
		return err
	}
	if err := p.checkGroups(); err != nil {
		return err
	}
	if err := p.checkMemory(); err != nil {
		return err
	}
	demand := 0
	for slot, b := range p.ordered {
		if b == nil {
			if p.eligible.has(slot) || p.emptyProcesses.has(slot) || p.recallTargets.has(slot) || p.buffering.has(slot) || p.stuck.has(slot) || p.emptying.has(slot) {
				return fmt.Errorf("slot %d is empty and in a set", slot)
			}
			continue
		}
		if err := p.checkBinding(slot, b); err != nil {
			return fmt.Errorf("binding %d of %s: %w", b.id, b.reg.Identity, err)
		}
		demand += b.freeDemand()
	}
	switch {
	case demand != p.demand:
		return fmt.Errorf("demand is %d, counted %d", p.demand, demand)
	case len(p.bindings) != len(p.byPeer) || len(p.bindings) != len(p.byIdentity):
		return fmt.Errorf("%d bindings, %d peers, %d identities", len(p.bindings), len(p.byPeer), len(p.byIdentity))
	case !p.stopped && !p.resultsFull() && !p.expiring && !p.atRateLimit && !p.rate.reservation.awaited() && p.waiting.open() > 0 && !p.awaitsMemory() && !p.eligible.empty() && (p.unbuffered == 0 || p.idle.first(nil) != nil): // rules 42, 51
		return fmt.Errorf("%d jobs wait and there is demand for %d", p.waiting.length(), demand)
	}
	if err := p.checkProcesses(); err != nil {
		return err
	}
	if err := p.checkPods(); err != nil {
		return err
	}
	if err := p.idle.check(p.ordered); err != nil {
		return err
	}
	return p.checkCredits()
}

// checkCatalog checks that the catalog has the held jobs in order, and at most as many finished ones.
func (p *Producer) checkCatalog() error {
	c, finished := &p.bySequence, 0
	for i, j := range c.jobs {
		if j.state == jobFinished {
			finished++
		}
		if i > 0 && j.StoreSequence <= c.jobs[i-1].StoreSequence || j.state == jobFinished && j.payload != nil {
			return fmt.Errorf("catalog: %s has sequence %d in place %d, in state %d", j.ID, j.StoreSequence, i, j.state)
		}
	}
	if finished != c.finished || len(c.jobs)-finished != p.jobs.Len() || finished > p.jobs.Len() {
		return fmt.Errorf("catalog: %d jobs, %d of them finished, counted %d; %d are held", len(c.jobs), c.finished, finished, p.jobs.Len())
	}
	return nil
}

// checkResults checks that only jobs which are confirmed and not finished have a result here.
func (p *Producer) checkResults() error {
	bytes := 0
	for j, r := range p.results.of {
		if bytes += r.size(); j.dropped || j.state != jobEnding && j.state != jobConfirming {
			return fmt.Errorf("job %s has an unstored result in state %d; dropped: %v", j.ID, j.state, j.dropped)
		}
	}
	if bytes != p.results.bytes {
		return fmt.Errorf("unstored results have %d bytes, counted %d", p.results.bytes, bytes)
	}
	return nil
}

// checkAges checks that the cohorts count the waiting and buffered jobs, and no others.
func (p *Producer) checkAges() error {
	counted := make([]int, len(p.ages.cohorts))
	for j := range p.jobs.All() {
		unstarted := j.state == jobWaiting || j.state == jobDispatched && j.sequence > j.binding.started
		if unstarted != (j.cohort != 0) {
			return fmt.Errorf("job %s is in state %d and in cohort %d", j.ID, j.state, j.cohort)
		}
		if unstarted {
			counted[p.ages.index(j)]++
		}
	}
	for i, c := range p.ages.cohorts {
		if c.jobs != counted[i] {
			return fmt.Errorf("the cohort of %v has %d jobs, counted %d", c.since, c.jobs, counted[i])
		}
	}
	return nil
}

// checkProcesses compares the sums of processes with their bindings, and the sets with the sums.
func (p *Producer) checkProcesses() error {
	reserved, bindings, remote := 0, 0, 0
	for slot, b := range p.ordered {
		if b == nil || b.process.bindings[0] != b {
			if p.emptyProcesses.has(slot) || p.emptying.has(slot) {
				return fmt.Errorf("slot %d is no process's first, and stands for one", slot)
			}
			continue
		}
		h := b.process
		held, able, suspects := 0, 0, 0
		for i, o := range h.bindings {
			if o.process != h || o.reg.Host != b.reg.Host || p.ordered[o.position] != o || i > 0 && o.position <= h.bindings[i-1].position {
				return fmt.Errorf("binding %d of %q is among those of %q, in place %d", o.id, o.reg.Host, b.reg.Host, i)
			}
			held += o.holds()
			if o.freeDemand() > 0 {
				able++
			}
			if o.runsIsolated {
				suspects++
			}
		}
		if h.emptying {
			reserved++
		}
		if b.reg.Host != "" {
			remote++
		}
		bindings += len(h.bindings)
		switch {
		case held != h.held || able != h.withDemand || suspects != h.isolated:
			return fmt.Errorf("process %q holds %d jobs, %d of them suspects, and %d workers ask for some; counted %d, %d, %d", b.reg.Host, h.held, h.isolated, h.withDemand, held, suspects, able)
		case p.emptyProcesses.has(slot) != (held == 0 && able > 0) || p.emptying.has(slot) != h.emptying || h.emptying && held == 0:
			return fmt.Errorf("process %q is in the wrong sets: it holds %d, is emptied: %v", b.reg.Host, held, h.emptying)
		case b.reg.Host != "" && p.processes[b.reg.Host] != h || b.reg.Host == "" && len(h.bindings) > 1:
			return fmt.Errorf("process %q of %d workers is another", b.reg.Host, len(h.bindings))
		}
	}
	if reserved != p.emptyingCount || bindings != len(p.bindings) || remote != len(p.processes) {
		return fmt.Errorf("%d processes are emptied, counted %d; %d of %d workers have one; %d are far away, counted %d", p.emptyingCount, reserved, bindings, len(p.bindings), len(p.processes), remote)
	}
	return nil
}

// checkPods compares the sums of pods with their bindings.
func (p *Producer) checkPods() error {
	all, bindings := 0, 0
	for name, o := range p.pods {
		usable := 0
		for _, b := range o.bindings {
			if b.pod != o || b.ended || b.unready != p.unready[name] {
				return fmt.Errorf("binding %d of %s is in pod %s, unready: %v", b.id, b.reg.Identity, name, b.unready)
			}
			if b.usable() {
				usable++
			}
		}
		if usable != o.usable {
			return fmt.Errorf("pod %s has %d usable workers, counted %d", name, o.usable, usable)
		}
		all, bindings = all+usable, bindings+len(o.bindings)
	}
	if all != p.usable || bindings != len(p.bindings) {
		return fmt.Errorf("%d workers are usable, counted %d; %d of %d have a pod", p.usable, all, bindings, len(p.bindings))
	}
	return nil
}

// check compares the stacks with the workers in them.
func (u idleRanking) check(slots []*binding) error {
	stacked, processes := 0, map[*process]bool{}
	for _, b := range slots {
		if b == nil {
			continue
		}
		processes[b.process] = true
		if b.listedIdle {
			stacked++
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
		stacked -= n
	}
	if stacked != 0 {
		return fmt.Errorf("%d unused workers are in no stack", stacked)
	}
	return nil
}

// check returns how many unused workers the rank has.
func (r *rank) check() (stacked int, err error) {
	for _, s := range []*linkedList[*process]{&r.busy, &r.idle} {
		for h := s.head; h != nil; h = h.node.next {
			if h.rank != r || h.list != s || h.idle.empty() || h.busy() != (s == &r.busy) {
				return 0, fmt.Errorf("process %q holds %d jobs and is in the wrong stack", h.idle.head.reg.Host, h.held)
			}
			for b := h.idle.head; b != nil; b = b.node.next {
				if stacked++; b.process != h || !b.listedIdle {
					return 0, fmt.Errorf("binding %d of %s is among the unused ones of another process", b.id, b.reg.Identity)
				}
			}
		}
	}
	return stacked, nil
}

// checkCredits checks the number of open credits and its bound (rule 4, B7, B8).
func (p *Producer) checkCredits() error {
	open := 0
	p.handshakes.each(func(*handshake) { open++ })
	if open != p.handshakes.open || open > p.cfg.Credits {
		return fmt.Errorf("%d credits are open, counted %d, at most %d may be", p.handshakes.open, open, p.cfg.Credits)
	}
	return nil
}

func (p *Producer) checkJobs() error {
	var count [jobFinished + 1]int
	for j := range p.jobs.All() {
		count[j.state]++
		if p.jobs.Get(j.ID) != j || (j.state == jobDispatched) != (j.binding != nil) {
			return fmt.Errorf("job %s is not found by its id, or is in state %d, at a binding: %v", j.ID, j.state, j.binding != nil)
		}
		if j.canceled && !j.dropped && (j.binding == nil || !slices.Contains(j.binding.canceled, j.sequence)) {
			return fmt.Errorf("job %s is canceled and in state %d, but is neither dropped nor being stopped", j.ID, j.state)
		}
	}
	type list struct {
		name  string
		list  *jobList
		state jobState
		all   int // jobs in the lists of that state
	}
	lists := []list{{"dead", &p.dead, jobDead, p.dead.length}}
	for g := p.groups.all.head; g != nil; g = g.node.next {
		for _, s := range g.lists {
			lists = append(lists, list{"backlog", &s.jobList, jobWaiting, p.length()})
		}
	}
	for _, l := range lists {
		n := 0
		for j := l.list.head; j != nil; j = j.next {
			if n++; j.state != l.state || p.jobs.Get(j.ID) != j || n > l.list.length {
				return fmt.Errorf("%s: %s is among the %d, in state %d", l.name, j.ID, l.list.length, j.state)
			}
		}
		if n != l.list.length || l.all != count[l.state] {
			return fmt.Errorf("%s: %d jobs, counted %d, %d are in that state", l.name, l.list.length, n, count[l.state])
		}
	}
	for i, j := range p.delayed {
		if j.state != jobDelayed || j.runs.heapIndex != i || p.jobs.Get(j.ID) != j {
			return fmt.Errorf("delayed: %s is at %d, in state %d", j.ID, i, j.state)
		}
	}
	held := 0
	for _, b := range p.bindings {
		held += b.held
	}
	if len(p.delayed) != count[jobDelayed] || held != count[jobDispatched] {
		return fmt.Errorf("%d delayed, %d in that state; %d at workers, %d in that state", len(p.delayed), count[jobDelayed], held, count[jobDispatched])
	}
	return nil
}

func (p *Producer) checkBinding(slot int, b *binding) error {
	if b.position != slot || b.ended || p.bindings[b.id] != b || p.byPeer[b.peer] != b || p.byIdentity[b.reg.Identity] != b {
		return fmt.Errorf("is in slot %d, ended: %v, or is not found by its names", slot, b.ended)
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
		if held++; j.binding != b || j.state != jobDispatched || j.sequence != b.confirmed+1+uint64(i) || p.jobs.Get(j.ID) != j {
			return fmt.Errorf("%s is in place %d with sequence %d, in state %d", j.ID, i, j.sequence, j.state)
		}
	}
	free := b.freeDemand() > 0
	switch {
	case held != b.held || bytes != b.bytes:
		return fmt.Errorf("holds %d jobs of %d bytes, counted %d of %d", b.held, b.bytes, held, bytes)
	case b.countedDemand != b.freeDemand():
		return fmt.Errorf("counts for a demand of %d, which is %d", b.countedDemand, b.freeDemand())
	case b.retired != p.retired.has(b.reg.Identity):
		return fmt.Errorf("is retired: %v", b.retired)
	case p.eligible.has(slot) != (free && b.hasRoom(p.Budget.Slot)) || b.listedIdle != (free && held == 0):
		return fmt.Errorf("is in the wrong sets: demand %d, held %d", b.freeDemand(), held)
	case p.recallTargets.has(slot) != (free && held == 0 && !b.awaitsRecalled) || p.buffering.has(slot) != (b.hasRecallable() && !b.stuck) || p.stuck.has(slot) != (b.hasRecallable() && b.stuck):
		return fmt.Errorf("is in the wrong sets of recall: demand %d, held %d", b.freeDemand(), held)
	}
	return nil
}

// Check recounts the controller's sums, and reports the first that is wrong. It takes time in
// proportion to the window, and is for tests.
func (c *Consumer) Check() error {
	buffered := 0
	for i := range c.buffer {
		if c.buffer[i] == nil {
			continue
		}
		s := c.buffer[i].Sequence
		buffered++
		if s < c.expected() || s > c.requested || s > c.highest || s%uint64(len(c.buffer)) != uint64(i) {
			return fmt.Errorf("sequence %d is kept in place %d, wanted %d to %d, highest %d", s, i, c.expected(), c.requested, c.highest)
		}
		if _, skipped := c.skips[s]; skipped {
			return fmt.Errorf("sequence %d is kept and skipped", s)
		}
	}
	if buffered != c.buffered {
		return fmt.Errorf("%d jobs are kept, counted %d", c.buffered, buffered)
	}
	for s := range c.skips {
		if s < c.expected() || s > c.highest {
			return fmt.Errorf("sequence %d is skipped, wanted %d to %d", s, c.expected(), c.highest)
		}
	}
	return nil
}
