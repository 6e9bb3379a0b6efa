package room

import (
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// NodeAwaitedFor is how long a pod waits before room is made for it, because the cluster may add a node.
const NodeAwaitedFor = time.Minute

// Lack is what other pods hold, and a pod needs.
type Lack int

const (
	// None also stands for each obstacle that the end of another pod would not remove, and for unknown messages.
	None Lack = iota
	// OnNodes is a resource, a port, or a node without a certain other pod.
	OnNodes
	// InQuota is a part of a ResourceQuota that would take the pod if it had fewer others.
	InQuota
	// OfVolume is a ReadWriteOnce volume that is attached to another node.
	OfVolume
)

var (
	insufficient = regexp.MustCompile(`Insufficient ([\w./-]*\w)`)
	// keptApart matches the scheduler's reasons that can rule out the nodes of a pod's siblings.
	keptApart = regexp.MustCompile(`anti-affinity rules|topology spread constraints`)
	// fitsNoNode matches if no node would take the pod even without its other pods.
	fitsNoNode = regexp.MustCompile(`nodes are available: \d+ Preemption is not helpful for scheduling(\.|$)`)
	// exceededQuota captures what a pod requests, what is used and what the quota allows, each as in "cpu=1,pods=1".
	exceededQuota = regexp.MustCompile(`exceeded quota: \S+, requested: (\S+), used: (\S+), limited: (\S+)`)
)

// Of reads a message of the scheduler, of the API server or of the kubelet.
func Of(message string) Lack {
	if match := exceededQuota.FindStringSubmatch(message); match != nil {
		if len(parseAmounts(match[1]).minus(parseAmounts(match[3]))) > 0 {
			return None // the pod is larger than the quota
		}
		return InQuota
	}
	switch {
	case strings.Contains(message, "Volume is already used by pod(s)"):
		return OfVolume
	case strings.Contains(message, "Insufficient ") && !fitsNoNode.MatchString(message), heldByOtherPod(message):
		return OnNodes
	}
	return None
}

// heldByOtherPod looks for the scheduler's reasons, other than resources, that the end of another pod can remove. A regular
// expression would take too long for each of a thousand pending pods.
func heldByOtherPod(message string) bool {
	const spread = "topology spread constraints"
	reasons := []string{"anti-affinity rules", "free ports", "Too many pods", "ReadWriteOncePod", "no available disk", "max volume count",
		"enough free storage", "cannot allocate all claims", spread + ",", spread + "."}
	return strings.HasSuffix(message, spread) || slices.ContainsFunc(reasons, func(reason string) bool { return strings.Contains(message, reason) })
}

// OfPod returns OnNodes if the scheduler says that other pods hold what a pod needs.
func OfPod(pod *corev1.Pod) Lack { return Of(whyUnscheduled(pod)) }

func whyUnscheduled(pod *corev1.Pod) string {
	for i := range pod.Status.Conditions {
		if c := &pod.Status.Conditions[i]; c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return c.Message
		}
	}
	return ""
}
