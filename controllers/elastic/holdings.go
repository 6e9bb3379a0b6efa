package elastic

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/runtime/control"
)

// holding is what the registered workers in a pod have.
type holding struct {
	workers, jobs int
	done          uint64    // jobs that the processes in it have finished
	failed        uint64    // those that failed, since the workers registered
	certain       bool      // they have no more than that
	retired       bool      // all of them
	registered    time.Time // when the last of them registered, zero if that is not known
	idleSince     time.Time
	idle          bool                // idleSince is known
	pauses        int                 // of the pod, in a row
	paused        bool                // now
	unready       control.Known[bool] // the producer chooses the pod last
}

// holdings returns what a producer says of each pod with registered workers. The answer came at a time
// by the operator's clock.
func holdings(s *control.Snapshot, heard time.Time) map[types.UID]*holding {
	at, timed := s.At.Get()
	pods := make(map[types.UID]*holding, len(s.Workers))
	for i := range s.Workers {
		w := &s.Workers[i]
		uid := types.UID(w.PodUID())
		h := pods[uid]
		if h == nil {
			h = &holding{certain: true, retired: true, idle: true}
			pods[uid] = h
		}
		jobs, known := w.Held.Get()
		h.workers++
		h.jobs += jobs
		done, _ := w.Done.Get()
		failed, _ := w.Failed.Get()
		h.done, h.failed = h.done+done, h.failed+failed
		h.pauses, _ = w.Pauses.Get()
		h.paused, h.unready = w.Paused.Is(true), w.Unready
		h.certain = h.certain && known && w.Uncertain.Is(false)
		h.retired = h.retired && w.Retired.Is(true)
		if bound, known := w.BoundSince.Get(); known && timed {
			if bound = heard.Add(bound.Sub(at)); bound.After(h.registered) {
				h.registered = bound
			}
		}
		since, idle := w.IdleSince.Get()
		if h.idle = h.idle && idle && timed; h.idle {
			if since = heard.Add(since.Sub(at)); since.After(h.idleSince) {
				h.idleSince = since
			}
		}
	}
	return pods
}

// keepPauses copies the pauses that a producer has forgotten from its answer before. It forgets them
// after ten minutes without a failure, also of a pod that got no job. A pool may wait longer for
// the pod to finish one.
func keepPauses(before, pods map[types.UID]*holding) {
	for uid, h := range pods {
		if old := before[uid]; old != nil && h.pauses == 0 && h.done-h.failed == old.done-old.failed {
			h.pauses = old.pauses
		}
	}
}
