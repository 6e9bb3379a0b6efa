package workerpool

import (
	"cmp"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/scaling"
)

// memory is what earlier reconciles saw and did in a rollout.
type memory struct {
	toldToLeave map[types.UID]reason // pods that it retired. After a rollback or a pause they get jobs again
	extra       map[types.UID]bool   // pods that came on top of the desired number
	done        map[types.UID]uint64 // the most jobs that were reported for a pod. A new producer reports none at first
	baseline    int                  // as in status.rolloutBaseline, which the cache shows later and an older CRD lacks
}

func newMemory() memory {
	return memory{toldToLeave: map[types.UID]reason{}, extra: map[types.UID]bool{}, done: map[types.UID]uint64{}}
}

func (m *memory) told(w worker) bool { return m.toldToLeave[w.pod.UID] != stays }

// keep forgets all pods but these.
func (m *memory) keep(pods map[types.UID]*corev1.Pod) {
	maps.DeleteFunc(m.toldToLeave, func(uid types.UID, _ reason) bool { return pods[uid] == nil })
	maps.DeleteFunc(m.extra, func(uid types.UID, _ bool) bool { return pods[uid] == nil })
	maps.DeleteFunc(m.done, func(uid types.UID, _ uint64) bool { return pods[uid] == nil })
}

// remember records the baseline, the job counts, and which pods of a view are retired or extra.
func (m *memory) remember(s *state, view []scaling.Worker, leave map[types.UID]reason, desired int) {
	m.baseline = s.baseline(desired)
	for i := range view {
		w, uid := &view[i], types.UID(view[i].Name)
		if s.pool.Spec.Recycle.MaxJobs != nil {
			m.done[uid] = max(m.done[uid], s.report.Done[uid])
		}
		switch {
		case s.order.Leaving[uid]:
		case w.Leaving:
			m.toldToLeave[uid] = cmp.Or(leave[uid], s.yield.why(uid))
		case !s.order.Surplus[uid] && !s.order.Delete[uid]: // else the producer has yet to release it
			delete(m.toldToLeave, uid)
		}
		if w.Extra {
			m.extra[uid] = true
		} else if !w.Outdated {
			delete(m.extra, uid)
		}
	}
}
