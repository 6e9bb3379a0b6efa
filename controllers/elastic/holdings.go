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
	registered    time.Time // when the last of them registered
	idleSince     time.Time
	idle          bool // idleSince is known
	pauses        int  // of the pod, in a row
	paused        bool // now
	unready       bool // the producer chooses the pod last
}

// holdings returns what a producer says of each pod with registered workers. The answer came at a time
// by the operator's clock.
func holdings(s *control.Snapshot, heard time.Time) map[types.UID]*holding {
	pods := make(map[types.UID]*holding, len(s.Workers))
	for i := range s.Workers {
		w := &s.Workers[i]
		uid := types.UID(w.PodUID())
		h := pods[uid]
		if h == nil {
			h = &holding{certain: true, retired: true, idle: true}
			pods[uid] = h
		}
		h.workers++
		h.jobs, h.done, h.failed = h.jobs+w.InFlight, h.done+w.Done, h.failed+w.Failed
		h.pauses, h.paused, h.unready = w.Pauses, w.Paused, w.Unready
		h.certain, h.retired = h.certain && !w.Uncertain, h.retired && w.Retired
		if since := heard.Add(w.Since.Sub(s.At)); !w.Since.IsZero() && since.After(h.registered) {
			h.registered = since
		}
		h.idle = h.idle && !w.IdleSince.IsZero()
		if since := heard.Add(w.IdleSince.Sub(s.At)); h.idle && since.After(h.idleSince) {
			h.idleSince = since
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
