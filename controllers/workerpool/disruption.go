package workerpool

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/controllers/podstate"
)

// nodeOf returns the state of a pod's node, as far as the pool acts on it.
func (s *state) nodeOf(pod *corev1.Pod) nodes.State {
	node := nodes.Usable
	if s.nodes != nil && s.pool.Spec.Template.Spec.NodeName == "" { // else a replacement would get the same node
		node = s.nodes(pod)
	}
	// With Never, a drain cannot evict the pod. It would wait for ever if the replacement had to find room first.
	if node == nodes.Cordoned && s.pool.Spec.EvictionSafe() == v1alpha1.EvictionSafeNever || podstate.Disrupted(pod) {
		return max(node, nodes.Ending)
	}
	return node
}

// leavesCordonedNode reports whether a worker on a cordoned node is replaced as in a rollout. It takes jobs until
// its replacement is available.
func (s *state) leavesCordonedNode(w worker) bool {
	return w.node == nodes.Cordoned && (s.order.Leaving[w.pod.UID] || w.serving())
}

// leavesEndingNode reports whether a worker is retired at once, because its node is ending. The limits of spec.strategy do
// not apply, as for an evicted pod.
func (s *state) leavesEndingNode(w worker) bool {
	return w.node == nodes.Ending && s.producer && (s.order.Leaving[w.pod.UID] || w.neverStarted() || s.producerAnswers())
}

// onlyCordons reports whether workers are being replaced for no other reason than a cordon.
func (s *state) onlyCordons(workers []worker) bool {
	return slices.ContainsFunc(workers, s.leavesCordonedNode) &&
		!slices.ContainsFunc(workers, func(w worker) bool { return w.present() && s.outdatedOrSpent(w) })
}

// whyMoving names the workers that are to leave their nodes, or is "".
func (s *state) whyMoving() string {
	blocking := podsThat(s.workers, func(w worker) bool { return w.serving() && w.node == nodes.Ending && s.report.Silent })
	if len(blocking) > 0 {
		return naming(blocking, "cannot leave its node", "cannot leave their nodes") + " while the producer is not responding"
	}
	waiting := podsThat(s.workers, func(w worker) bool { return w.present() && s.leavesCordonedNode(w) && !s.retired(w) })
	if len(waiting) > 0 {
		return naming(waiting, "is on a cordoned node and keeps accepting jobs until it can be replaced",
			"are on cordoned nodes and keep accepting jobs until they can be replaced")
	}
	finishing := podsThat(s.workers, func(w worker) bool { return w.present() && (s.leavesCordonedNode(w) || s.leavesEndingNode(w)) })
	if len(finishing) > 0 {
		return naming(finishing, "will leave its node after finishing its jobs", "will leave their nodes after finishing their jobs")
	}
	return ""
}
