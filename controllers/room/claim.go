package room

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/controllers/podstate"
)

// Claim is a pod that waits for room which other pods hold.
type Claim struct {
	fit // its pod is nil if a quota has refused it
	// needs is all that the pod requests of the resources that are short.
	needs amounts
	// missing is what the quota lacked at the refusal. A Deployment keeps the numbers of its first one.
	missing amounts
	// excluded is true if it lacks no amount, and only pods that it cannot run beside are in its way.
	excluded bool
	// hosts has the nodes of the pod's siblings.
	hosts map[string]bool
	// barred has the places that its siblings keep it out of.
	barred domains
}

// ForPod returns what other pods keep from a pod without a node. It also returns the pod's claim, or nil if no worker of
// another pool could help. The siblings are the pods of the same pool or producer that have a node.
//
// The nodes decide whether the pod could run at all. The scheduler sees all pods, so its message says best what is short.
// If that has unknown words, a resource is short if the operator's own pods leave too little of it on every suitable node.
func (m *Makers) ForPod(pod *corev1.Pod, siblings []*corev1.Pod) (Lack, *Claim) {
	message, sizes := WhyUnscheduled(pod), m.nodes.Allocatable()
	c := &Claim{fit: newFit(pod, message, m.nodes, sizes)}
	switch {
	case !podstate.Unschedulable(pod), len(sizes) > 0 && !anyNode(sizes, c.admittedBy):
		return None, nil
	case len(sizes) > 0 && !anyNode(sizes, c.couldRunOn):
		return OfLargerNode, nil
	case Of(message) == OnNodes:
		c.readNeeds(message, len(siblings) > 0)
	case len(sizes) == 0, otherObstacle.MatchString(message):
		return None, nil
	default:
		m.mu.Lock()
		free := m.free()
		m.mu.Unlock()
		if c.needs = c.shortOf(free); len(c.needs) == 0 {
			return Unclear, nil
		}
	}
	if len(c.needs) == 0 {
		return OnNodes, nil
	}
	c.avoid(siblings, strings.Contains(message, spread))
	return OnNodes, c
}

// readNeeds takes from the scheduler's message what is short. That does not say whose host port or anti-affinity is in
// the way. If the pod has siblings, it is usually theirs.
func (c *Claim) readNeeds(message string, hasSiblings bool) {
	c.needs = amounts{}
	if strings.Contains(message, noDevices) { // only a node with such devices can help, whatever the others lack
		maps.Copy(c.needs, c.unlisted)
		c.needs[deviceClaims] = onePod
		return
	}
	for _, match := range insufficient.FindAllStringSubmatch(message, -1) {
		c.needs[match[1]] = c.requests[match[1]]
	}
	full := strings.Contains(message, tooManyPods)
	c.excluded = len(c.needs) == 0 && !full && !hasSiblings
	if full || c.excluded {
		c.needs[string(corev1.ResourcePods)] = onePod
	}
}

// avoid notes where the siblings are. The scheduler names only the first obstacle of a node, so a full node hides them.
func (c *Claim) avoid(siblings []*corev1.Pod, spreads bool) {
	c.hosts, c.barred = map[string]bool{}, domains{}
	for _, sibling := range siblings {
		node := sibling.Spec.NodeName
		c.hosts[node] = true
		for _, key := range keptApartBy(c.pod, sibling) {
			c.barred.add(c.nodes, node, key)
		}
		if spreads {
			c.barred.add(c.nodes, node, corev1.LabelHostname)
		}
	}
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

// canUse reports whether the pod could go to a place if the workers of other pools left.
func (c *Claim) canUse(place string) bool {
	return c.inQuota() || !c.barred.has(c.nodes, place) && c.couldRunOn(place)
}

// waitsFor reports whether a worker holds something that the pod lacks.
func (c *Claim) waitsFor(w *Worker) bool {
	return w.holds().overlaps(c.needs) && (!c.excluded || mayExclude(w.Pod, c.pod))
}

// GainsFrom reports whether the end of a sibling could help the pod. The claim may be nil.
func (c *Claim) GainsFrom(sibling *corev1.Pod) bool {
	switch {
	case c == nil, c.inQuota():
		return true
	case slices.ContainsFunc(keptApartBy(c.pod, sibling), spansNodes), spreadsOver(c.pod, sibling), strings.Contains(WhyUnscheduled(c.pod), onePodsVolume):
		return true // it can be in the way from any node
	}
	return c.couldRunOn(sibling.Spec.NodeName) && (sizeOf(sibling).overlaps(c.needs) || mayExclude(sibling, c.pod))
}
