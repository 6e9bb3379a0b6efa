package room

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Claim is a pod that waits for room which other pods hold.
type Claim struct {
	pod *corev1.Pod // nil if a quota has refused it
	// needs is all that the pod requests of the resources that are short.
	needs amounts
	// missing is what the quota lacked at the refusal. A Deployment keeps the numbers of its first one.
	missing amounts
	// hosts has the nodes of the pod's siblings. With apart, it may be unable to run on these.
	hosts []string
	apart bool
}

// ForPod returns the claim of an unschedulable pod, or nil if no other pod is in its way. The scheduler does not say whose
// host port or anti-affinity that is. If the pod has siblings on some hosts, it is usually theirs, so no worker leaves for it.
func ForPod(pod *corev1.Pod, hosts []string) *Claim {
	message := whyUnscheduled(pod)
	if Of(message) != OnNodes {
		return nil
	}
	c, requests := &Claim{pod: pod, needs: amounts{}, hosts: hosts, apart: keptApart.MatchString(message)}, requestsOf(pod)
	for _, match := range insufficient.FindAllStringSubmatch(message, -1) {
		c.needs[match[1]] = requests[match[1]]
	}
	if strings.Contains(message, "Too many pods") || len(hosts) == 0 && heldByOtherPod(message) {
		c.needs[string(corev1.ResourcePods)] = onePod
	}
	if len(c.needs) == 0 {
		return nil
	}
	return c
}

// ForRefusal returns the claim of a pod that the API server has refused, or nil unless other pods have used up a quota.
func ForRefusal(message string) *Claim {
	if Of(message) != InQuota {
		return nil
	}
	match := exceededQuota.FindStringSubmatch(message)
	needs := parseAmounts(match[1])
	return &Claim{needs: needs, missing: needs.plus(parseAmounts(match[2])).minus(parseAmounts(match[3]))}
}

func (c *Claim) inQuota() bool { return c.pod == nil }

// placeOf returns where a pod holds room that the claim could use: on its node, or in the quota, which is "".
func (c *Claim) placeOf(pod *corev1.Pod) string {
	if c.inQuota() {
		return ""
	}
	return pod.Spec.NodeName
}
