package workerpool

import (
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/workpull/operator/controllers/nodes"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/scaling"
)

// Kubernetes says only in its messages why a pod has no room. An unknown message retires no worker.
var (
	// heldByOtherPod matches the scheduler's reasons, other than resources, that the end of another pod can remove.
	heldByOtherPod = regexp.MustCompile(`anti-affinity rules|free ports|topology spread constraints([,.]|$)|Too many pods|` +
		`ReadWriteOncePod|no available disk|max volume count|enough free storage|cannot allocate all claims`)
	// fitsNoNode matches if no node would take the pod even without its other pods.
	fitsNoNode = regexp.MustCompile(`nodes are available: \d+ Preemption is not helpful for scheduling(\.|$)`)
	// exceededQuota captures what a pod requests, what is used and what the quota allows, each as in "cpu=1,pods=1".
	exceededQuota = regexp.MustCompile(`exceeded quota: \S+, requested: (\S+), used: (\S+), limited: (\S+)`)
)

// volumeInUse is in the event of a pod whose ReadWriteOnce volume is attached to another node.
const volumeInUse = "Volume is already used by pod(s)"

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
		if at := s.needsRoomAt(w.pod); at.IsZero() || s.now.Before(at) {
			return false
		}
		waits = true
	}
	return waits
}

func (s *state) waitsForQuota() bool {
	return s.refusal != nil && s.refusal.backoff.failures > 0 && quotaUsedUp(s.refusal.message)
}

// makesRoom reports whether a new pod can use what a worker holds. It cannot use a cordoned node. A pod that waits for a
// volume has a node already. A pod that a quota refuses may find none, and a cordon alone is not worth that risk.
// A full budget may stay full for ever, and would keep the node from being drained.
func (s *state) makesRoom(w worker) bool {
	return w.node != nodes.Cordoned || s.budget.Full || strings.Contains(s.setup.Text, volumeInUse) || s.outdatedOrSpent(w) && s.waitsForQuota()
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

// needsRoomAt returns when room is to be made for a pod, or zero if the pod does not wait for room. Until then the
// cluster may add a node.
func (s *state) needsRoomAt(pod *corev1.Pod) time.Time {
	c := podstate.Condition(pod, corev1.PodScheduled)
	noNode := c != nil && c.Status == corev1.ConditionFalse && nodesUsedUp(c.Message)
	noVolume := s.setup.Pod == pod && strings.Contains(s.setup.Text, volumeInUse)
	if !noNode && !noVolume {
		return time.Time{}
	}
	return pod.CreationTimestamp.Add(scaling.StuckAfter)
}

// nodesUsedUp reports whether the scheduler's message says that other pods hold what a pod needs.
func nodesUsedUp(message string) bool {
	return heldByOtherPod.MatchString(message) || strings.Contains(message, "Insufficient ") && !fitsNoNode.MatchString(message)
}

// quotaUsedUp reports whether the API server's message says that a quota would take a pod if it had fewer others.
func quotaUsedUp(message string) bool {
	match := exceededQuota.FindStringSubmatch(message)
	if match == nil {
		return false
	}
	allowed := amounts(match[3])
	for name, requested := range amounts(match[1]) {
		if requested.Cmp(allowed[name]) > 0 {
			return false
		}
	}
	return true
}

// amounts parses a list such as "cpu=1,pods=1".
func amounts(list string) map[string]resource.Quantity {
	out := map[string]resource.Quantity{}
	for item := range strings.SplitSeq(list, ",") {
		name, text, _ := strings.Cut(item, "=")
		if amount, err := resource.ParseQuantity(text); err == nil {
			out[name] = amount
		}
	}
	return out
}
