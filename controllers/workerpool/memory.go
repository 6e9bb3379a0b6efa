package workerpool

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
)

// memory is what earlier reconciles saw and did in a rollout.
type memory struct {
	toldToLeave map[types.UID]bool   // pods that it retired. After a rollback or a pause they get jobs again
	extra       map[types.UID]bool   // pods that came on top of the desired number
	done        map[types.UID]uint64 // the most jobs that were reported for a pod. A new producer reports none at first
	vacancy     vacancy
}

// vacancy is the room of workers that were retired before their successors were available. No more room is made
// until a new worker uses it. Otherwise a template whose pods fit nowhere would remove one worker after the other.
type vacancy struct {
	revision  string
	retired   map[types.UID]bool // the pods that made the room
	available map[types.UID]bool // the pods that were available then
	// inherited: the rollout was past its deadline when the operator started, so room may have been made before.
	inherited bool
}

func newMemory() memory {
	return memory{toldToLeave: map[types.UID]bool{}, extra: map[types.UID]bool{}, done: map[types.UID]uint64{}}
}

// keep forgets all pods but these.
func (m *memory) keep(pods map[types.UID]*corev1.Pod) {
	gone := func(uid types.UID, _ bool) bool { return pods[uid] == nil }
	maps.DeleteFunc(m.toldToLeave, gone)
	maps.DeleteFunc(m.extra, gone)
	maps.DeleteFunc(m.done, func(uid types.UID, _ uint64) bool { return pods[uid] == nil })
}

// refresh records the job counts, and ends the vacancy when a new worker is available or the template has changed.
func (m *memory) refresh(s *state) {
	for _, w := range s.workers {
		m.done[w.pod.UID] = max(m.done[w.pod.UID], s.report.Done[w.pod.UID])
	}
	v, revision := &m.vacancy, s.current.Labels[v1alpha1.LabelRevision]
	successor := func(w worker) bool { return !w.outdated && s.available(w) && !v.available[w.pod.UID] }
	if v.revision == revision && !slices.ContainsFunc(s.workers, successor) {
		return
	}
	*v = vacancy{
		revision: revision, retired: map[types.UID]bool{}, available: map[types.UID]bool{},
		inherited: v.revision == "" && s.reportedStuck(),
	}
	for _, w := range s.workers {
		v.available[w.pod.UID] = s.available(w)
	}
}

// remember records which pods the rollout retires and which are extra. The view has an entry for each of s.workers.
func (m *memory) remember(s *state, view []scaling.Worker, desired int) {
	var retired []types.UID
	available := 0
	for i, w := range s.workers {
		uid := w.pod.UID
		switch {
		case s.order.Leaving[uid]:
		case view[i].Leaving:
			m.toldToLeave[uid] = true
			if !w.notServing() {
				retired = append(retired, uid)
			}
		default:
			delete(m.toldToLeave, uid)
			if s.available(w) && !s.order.Delete[uid] {
				available++
			}
		}
		if view[i].Extra {
			m.extra[uid] = true
		} else if !view[i].Outdated {
			delete(m.extra, uid)
		}
	}
	if available < desired {
		for _, uid := range retired {
			m.vacancy.retired[uid] = true
		}
	}
}

// open reports whether room has been made. Pods that are still among the older ones have made none: the producer has
// not retired them yet, or has released them.
func (v *vacancy) open(older []worker) bool {
	left := len(v.retired)
	for _, w := range older {
		if v.retired[w.pod.UID] {
			left--
		}
	}
	return left > 0 || v.inherited
}
