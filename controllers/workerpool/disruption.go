package workerpool

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/nodes"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/scaling"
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

// leavesCordonedNode reports whether a worker on a cordoned node is replaced as in a rollout. It takes jobs until its replacement is
// available, so a cordon takes no capacity from the pool. Workers of a mute producer stay: they could have jobs.
func (s *state) leavesCordonedNode(w worker) bool {
	return w.node == nodes.Cordoned && (s.order.Leaving[w.pod.UID] || w.serving() && !s.mute())
}

// leavesEndingNode reports whether a worker is retired at once, because its node is ending. The limits of spec.strategy do
// not apply, as for an evicted pod.
func (s *state) leavesEndingNode(w worker) bool {
	return w.node == nodes.Ending && s.producer && (s.order.Leaving[w.pod.UID] || w.neverStarted() || s.producerAnswers() && !s.mute())
}

// onlyCordons reports whether workers are being replaced for no other reason than a cordon.
func (s *state) onlyCordons(workers []worker) bool {
	return slices.ContainsFunc(workers, s.leavesCordonedNode) &&
		!slices.ContainsFunc(workers, func(w worker) bool { return w.present() && s.outdatedOrSpent(w) })
}

// mayHaveReplacement reports whether a pod may have been created in place of this worker before the producer fell
// silent. The two are no surplus then. A producer that has never answered had no worker replaced, unless the operator
// has restarted. Only Never is strict enough to delay a scale-down for that case.
func (s *state) mayHaveReplacement(w worker) bool {
	return (w.node != nodes.Usable || s.memory.toldToLeave[w.pod.UID]) && w.serving() && s.asks && s.silence() < scaling.KeptWhileSilent &&
		(s.report.Pods != nil || s.pool.Spec.EvictionSafe() == v1alpha1.EvictionSafeNever)
}

// vacated maps the slots of pods that left a cordoned or ending node to those pods. No new pod gets such a slot while
// the node stays so: kubectl drain and kubectl wait go by name, and would take the new pod for the old one.
type vacated map[int]*corev1.Pod

// advance returns the vacated slots for a state.
func (v vacated) advance(s *state) vacated {
	next := vacated{}
	maps.Copy(next, v)
	for _, w := range s.workers {
		if w.node == nodes.Cordoned || w.node == nodes.Ending {
			next[w.slot] = &corev1.Pod{Spec: corev1.PodSpec{NodeName: w.pod.Spec.NodeName, Tolerations: w.pod.Spec.Tolerations}}
		}
	}
	maps.DeleteFunc(next, func(_ int, pod *corev1.Pod) bool { return s.nodeOf(pod) == nodes.Usable })
	return next
}

// whyMoving names the workers that are to leave their nodes, or is "".
func (s *state) whyMoving() string {
	blocking := podsThat(s.workers, func(w worker) bool { return w.serving() && w.node == nodes.Ending && s.report.Silent })
	if len(blocking) > 0 {
		return naming(blocking, "stays on its node", "stay on their nodes") + " while the producer does not answer"
	}
	waiting := podsThat(s.workers, func(w worker) bool { return w.present() && s.leavesCordonedNode(w) && !s.retired(w) })
	if len(waiting) > 0 {
		return naming(waiting, "is on a cordoned node and takes jobs until it can be replaced",
			"are on cordoned nodes and take jobs until they can be replaced")
	}
	finishing := podsThat(s.workers, func(w worker) bool { return w.present() && (s.leavesCordonedNode(w) || s.leavesEndingNode(w)) })
	if len(finishing) > 0 {
		return naming(finishing, "leaves its node when it has finished its jobs", "leave their nodes when they have finished their jobs")
	}
	return ""
}
