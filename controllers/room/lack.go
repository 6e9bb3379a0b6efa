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
	// Unclear is for a pod that fits a node which may have room, and that a scheduler refuses in unknown words.
	Unclear
	// OfLargerNode is for a pod that is larger than each node that admits it. Only a new node can help.
	OfLargerNode
)

// These are words of Kubernetes' scheduler.
const (
	tooManyPods   = "Too many pods"
	noDevices     = "cannot allocate all claims"
	onePodsVolume = "ReadWriteOncePod"
	spread        = "topology spread constraints"
)

var (
	insufficient = regexp.MustCompile(`Insufficient ([\w./-]*\w)`)
	// otherObstacle matches a message that names no lack of room, if it is of Kubernetes' scheduler or about a claim.
	otherObstacle = regexp.MustCompile(`(?i)nodes are available|(persistentvolume|resource) ?claim`)
	// volumesUsedUp matches if the volumes of any other pod may be in the way.
	volumesUsedUp = regexp.MustCompile(`max volume count|enough free storage`)
	// fitsNoNode matches if no node would take the pod even without its other pods. Kubernetes says so from 1.34 on,
	// and only of a pod that may preempt. It is all that an operator knows that may not read nodes.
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
	reasons := []string{"anti-affinity rules", "free ports", tooManyPods, onePodsVolume, "no available disk", "max volume count",
		"enough free storage", noDevices, spread + ",", spread + "."}
	return strings.HasSuffix(message, spread) || slices.ContainsFunc(reasons, func(reason string) bool { return strings.Contains(message, reason) })
}

// OfPod returns OnNodes if the scheduler says that other pods hold what a pod needs. Makers.ForPod also looks at the nodes.
func OfPod(pod *corev1.Pod) Lack { return Of(WhyUnscheduled(pod)) }

// WhyUnscheduled returns the scheduler's message about a pod without a node.
func WhyUnscheduled(pod *corev1.Pod) string {
	for i := range pod.Status.Conditions {
		if c := &pod.Status.Conditions[i]; c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return c.Message
		}
	}
	return ""
}
