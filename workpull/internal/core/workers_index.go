package core

// positionSets index a crew's bindings by their state.
type positionSets struct {
	eligible      positionSet // bindings with free demand and room for another job
	recallTargets positionSet // bindings with free demand that hold no job and await no recalled job
	buffering     positionSet // bindings with a buffered job that could be recalled, and that are not stuck
	stuck         positionSet // bindings with such a job behind a slow one

	// These are sets of processes, each by the position of its first binding.
	emptyProcesses positionSet // processes that hold no job and have a worker with free demand
	emptying       positionSet // processes that get no jobs, so that they become empty
}

func (s *positionSets) all() [6]*positionSet {
	return [...]*positionSet{&s.eligible, &s.recallTargets, &s.buffering, &s.stuck, &s.emptyProcesses, &s.emptying}
}

// remove takes a position out of all sets.
func (s *positionSets) remove(position int) {
	for _, set := range s.all() {
		set.put(position, false)
	}
}

// indexed is what a binding contributes to the sums and lists, as of the last call of index.
type indexed struct {
	demand, held           int
	usable, isolated, idle bool
}

// index updates the sums and the sets after a binding has changed. If that opens or
// closes its process, the other workers there change too.
func (w *workers) index(b *binding) {
	if b.held == 0 || b.ended {
		b.runsIsolated = false
	}
	if b.starting != nil && (b.held == 0 || b.started >= b.dispatched) {
		w.endStartWait(b)
	}
	w.countUsable(b)
	if w.countInProcess(b) {
		for _, o := range b.process.bindings {
			w.indexBinding(o)
		}
	} else {
		w.indexBinding(b)
	}
	w.indexProcess(b.process)
}

// indexBinding updates the sets of bindings, and the sums of free demand.
func (w *workers) indexBinding(b *binding) {
	c, free := b.crew(), b.freeDemand()
	if free > 0 != (b.counted.demand > 0) {
		b.process.withDemand += sign(free > 0)
	}
	w.demand += free - b.counted.demand
	b.counted.demand = free
	c.eligible.put(b.position, free > 0 && b.hasRoom(w.limits.bufferBytes))
	if idle := free > 0 && b.held == 0; idle != b.counted.idle {
		w.idle += sign(idle)
		b.crew().free += sign(idle)
		b.process.indexIdle(b, idle)
	}
	c.recallTargets.put(b.position, free > 0 && b.held == 0 && !b.awaitsRecalled)
	recallable := b.hasRecallable()
	c.buffering.put(b.position, recallable && !b.stuck)
	c.stuck.put(b.position, recallable && b.stuck)
}

// countUsable updates the sums of usable workers.
func (w *workers) countUsable(b *binding) {
	if usable := b.usable(); usable != b.counted.usable {
		b.counted.usable = usable
		b.pod.usable += sign(usable)
		b.crew().usable += sign(usable)
	}
}

// countInProcess updates the sums of a binding's process, and reports whether that has opened or closed the process.
func (w *workers) countInProcess(b *binding) bool {
	h := b.process
	closed := h.closed()
	h.held += b.holds() - b.counted.held
	b.counted.held = b.holds()
	if b.runsIsolated != b.counted.isolated {
		b.counted.isolated = b.runsIsolated
		h.isolated += sign(b.runsIsolated)
	}
	if h.held == 0 {
		h.crew.markEmptying(h, false)
	}
	return h.closed() != closed
}

// indexProcess updates the sets of processes.
func (w *workers) indexProcess(h *process) {
	h.crew.emptyProcesses.put(h.position(), h.held == 0 && h.withDemand > 0)
	h.crew.emptying.put(h.position(), h.emptying)
	h.relist()
}

// indexAll updates the sets after a change that concerns all workers of a process.
func (w *workers) indexAll(h *process) {
	for _, b := range h.bindings {
		w.indexBinding(b)
	}
	w.indexProcess(h)
}

// indexPod updates the sets after a pod was paused or resumed.
func (w *workers) indexPod(o *pod) {
	for _, b := range o.bindings {
		w.index(b)
	}
}

// compact removes the gaps from the registration order once they are the majority, which is constant work on average.
func (w *workers) compact() {
	if len(w.ordered) < 64 || len(w.ordered) < 2*len(w.bindings) {
		return
	}
	for _, c := range w.crews {
		before := w.ordered[:min(c.nextPosition, len(w.ordered))]
		c.positionSets, c.nextPosition, c.nextStuck = positionSets{}, 0, 0
		for _, b := range before {
			if b != nil {
				c.nextPosition++
			}
		}
	}
	kept := w.ordered[:0]
	for _, b := range w.ordered {
		if b == nil {
			continue
		}
		b.position = len(kept)
		kept = append(kept, b)
		w.index(b)
	}
	clear(w.ordered[len(kept):])
	w.ordered = kept
}
