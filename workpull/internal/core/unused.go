package core

import (
	"cmp"
	"slices"
)

// unused are the processes with a worker that could take a job and holds none, those of the greatest
// weight first. Packed dispatch fills one process after the other, so that the others can go.
type unused []*rank

// rank has the processes of one weight.
type rank struct {
	weight    int64
	processes int             // all of this weight
	busy      stack[*process] // some other worker of the process holds a job
	idle      stack[*process] // none does, or it is demoted
}

// join returns the rank for a new process.
func (u *unused) join(weight int64) *rank {
	i, known := slices.BinarySearchFunc(*u, weight, func(r *rank, weight int64) int { return cmp.Compare(weight, r.weight) })
	if !known {
		*u = slices.Insert(*u, i, &rank{weight: weight})
	}
	r := (*u)[i]
	r.processes++
	return r
}

// part removes a process that has no worker any more.
func (u *unused) part(r *rank) {
	if r.processes--; r.processes == 0 {
		*u = slices.DeleteFunc(*u, func(other *rank) bool { return other == r })
	}
}

// first is the worker outside of some pods that packed dispatch takes, nil if every such worker
// that could take a job holds one. It passes over no workers but those of these pods.
func (u unused) first(avoided []*pod) *binding {
	for _, r := range u {
		for _, h := range [...]*process{r.busy.head, r.idle.head} {
			for ; h != nil; h = h.beside.below {
				for b := h.unused.head; b != nil; b = b.beside.below {
					if !slices.Contains(avoided, b.pod) {
						return b
					}
				}
			}
		}
	}
	return nil
}

// restack brings the stacks up to date after the process or its workers changed.
func (h *process) restack() {
	var in *stack[*process]
	switch {
	case h.unused.empty():
	case h.preferred():
		in = &h.rank.busy
	default:
		in = &h.rank.idle
	}
	if in == h.stack {
		return
	}
	if h.stack != nil {
		h.stack.remove(h)
	}
	if in != nil {
		in.put(h, h.used && !h.demoted)
	}
	h.stack = in
}

func (h *process) preferred() bool { return h.held > 0 && !h.demoted }

// demote puts a process last among those of its weight, because it has snoozed a job or not started it. Such a
// process never fills up at a low load or under a limit, so it would get all jobs.
func (h *process) demote() {
	if h.demoted = true; h.stack != nil {
		h.stack.remove(h)
		h.stack = nil
	}
	h.restack()
}

// indexUnused adds a worker to those of its process that could take a job and hold none, or
// removes it.
func (h *process) indexUnused(b *binding, in bool) {
	if in == b.stacked {
		return
	}
	if b.stacked = in; in {
		h.unused.put(b, b.used)
	} else {
		h.unused.remove(b)
	}
}

func (b *binding) neighbours() *neighbours[*binding] { return &b.beside }

func (h *process) neighbours() *neighbours[*process] { return &h.beside }
