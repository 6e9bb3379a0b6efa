package core

import (
	"cmp"
	"slices"
)

// idleRanking has the processes with an idle worker, in the order in which packed dispatch uses them. An idle worker
// could take a job and holds none. Packed dispatch fills one process after the other, so that the others can be removed.
//
// Processes with the greatest weight come first. Among those of one weight, busy processes come first, and then the
// process that was used last. A process that was never used comes last.
type idleRanking []*rank

// rank has the processes of one weight.
type rank struct {
	weight    int64
	processes int                  // the number of processes with this weight, in a list or not
	busy      linkedList[*process] // processes with an idle worker, in which another worker holds a job
	idle      linkedList[*process] // processes with an idle worker that hold no job, or are demoted
}

// join returns the rank for a new process.
func (u *idleRanking) join(weight int64) *rank {
	i, known := slices.BinarySearchFunc(*u, weight, func(r *rank, weight int64) int { return cmp.Compare(weight, r.weight) })
	if !known {
		*u = slices.Insert(*u, i, &rank{weight: weight})
	}
	r := (*u)[i]
	r.processes++
	return r
}

// leave removes a process that has no worker any more.
func (u *idleRanking) leave(r *rank) {
	if r.processes--; r.processes == 0 {
		*u = slices.DeleteFunc(*u, func(other *rank) bool { return other == r })
	}
}

// first returns the best idle worker that is not in an avoided pod, or nil. The search visits only that worker and the
// workers of avoided pods before it.
func (u idleRanking) first(avoided []*pod) *binding {
	for _, r := range u {
		for _, h := range [...]*process{r.busy.head, r.idle.head} {
			for ; h != nil; h = h.node.next {
				for b := h.idle.head; b != nil; b = b.node.next {
					if !slices.Contains(avoided, b.pod) {
						return b
					}
				}
			}
		}
	}
	return nil
}

// relist moves a process to the right list of its rank, after it or its workers have changed.
func (h *process) relist() {
	var in *linkedList[*process]
	switch {
	case h.idle.empty():
	case h.busy():
		in = &h.rank.busy
	default:
		in = &h.rank.idle
	}
	if in == h.list {
		return
	}
	if h.list != nil {
		h.list.remove(h)
	}
	if in != nil {
		in.put(h, h.used && !h.demoted)
	}
	h.list = in
}

func (h *process) busy() bool { return h.held > 0 && !h.demoted }

// demote moves a process behind the others of its weight, because it has snoozed a job or has not started one. Such a
// process never fills up at a low load or under a limit, so packed dispatch would otherwise send it every job.
func (h *process) demote() {
	if h.demoted = true; h.list != nil {
		h.list.remove(h)
		h.list = nil
	}
	h.relist()
}

// indexIdle adds a worker to the idle ones of its process, or removes it.
func (h *process) indexIdle(b *binding, in bool) {
	if b.counted.idle = in; in {
		h.idle.put(b, b.used)
	} else {
		h.idle.remove(b)
	}
}
