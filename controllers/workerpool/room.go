package workerpool

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/room"
)

// full reports whether new pods wait for something that an older worker may hold. It is false while a pod ends or a
// new worker starts, because room has been made already.
func (s *state) full(c *census) bool {
	if slices.ContainsFunc(s.workers, func(w worker) bool { return w.class == terminating && !podstate.NodeLost(w.pod) }) {
		return false
	}
	waits := s.waitsForQuota() || s.budget.Full
	for _, w := range c.coming {
		if s.available(w) {
			continue
		}
		if !s.reached(w.needsRoomAt()) {
			return false
		}
		waits = true
	}
	return waits
}

func (s *state) waitsForQuota() bool {
	return s.refusal.quotaUsedUp() && s.refusal.backoff.failures > 0
}

// makesRoom reports whether a new pod can use what a worker holds. It cannot use a cordoned node, or one that it does not fit.
// A pod that waits for a volume has a node already. A pod that a quota refuses may find none, and a cordon alone is not worth that risk.
// A full budget may stay full for ever, and would keep the node from being drained.
func (s *state) makesRoom(w worker) bool {
	usable := w.node != nodes.Cordoned && s.newClaim.GainsFrom(w.pod)
	return usable || s.budget.Full || s.awaitsVolume() || s.outdatedOrSpent(w) && s.waitsForQuota()
}

// mayGetRoom reports whether a failure is a lack of room that a rollout or the cluster may end. A cluster may add a larger
// node too, as when it has no GPU node yet. A pool that has a template to go back to does not wait for that.
func (s *state) mayGetRoom(failure metav1.Condition) bool {
	i := slices.IndexFunc(s.workers, func(w worker) bool { return w.class == unscheduled && podstate.Unschedulable(w.pod) })
	if failure.Reason == v1alpha1.ReasonUnschedulable && i >= 0 {
		return s.workers[i].lack != room.None || s.workers[i].tooLarge && s.lastGood == nil
	}
	lack := room.Of(failure.Message)
	return lack == room.InQuota || lack == room.OfVolume
}

// baseline returns status.rolloutBaseline. Room is made only down to one worker below it.
// Otherwise pods that fit nowhere would remove one older worker after the other.
func (s *state) baseline(desired int) int {
	// Without the producer's job counts, it is not known whether workers are to be recycled.
	replacing := s.pool.Spec.Recycle.MaxJobs != nil && !s.report.Complete && s.pool.Status.RolloutBaseline > 0
	serving := 0
	for _, w := range s.workers {
		if !w.present() || s.retired(w) {
			continue
		}
		replacing = replacing || s.replaces(w)
		if s.available(w) || w.class == unready && s.replaces(w) {
			serving++
		}
	}
	if !replacing && !s.pauseHoldsTemplate() {
		return 0
	}
	return min(max(serving, s.memory.baseline, int(s.pool.Status.RolloutBaseline)), desired)
}

// needsRoomAt returns when room is to be made for a worker, or zero if it does not wait for room.
func (w worker) needsRoomAt() time.Time {
	if w.lack == room.None || w.lack == room.Unclear {
		return time.Time{}
	}
	return w.pod.CreationTimestamp.Add(room.NodeAwaitedFor)
}

// lackOf returns what other pods keep from a pod.
func (s *state) lackOf(pod *corev1.Pod) room.Lack {
	if s.setup.Pod == pod && s.awaitsVolume() {
		return room.OfVolume
	}
	return room.OfPod(pod)
}

// awaitsVolume reports whether a pod cannot be set up because another one holds its volume.
func (s *state) awaitsVolume() bool { return room.Of(s.setup.Text) == room.OfVolume }

// quotaUsedUp reports whether a quota would take the pod if it had fewer others. The refusal may be nil.
func (r *refusal) quotaUsedUp() bool { return r != nil && room.Of(r.message) == room.InQuota }
