package workerpool

import (
	"maps"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/controllers/internal/nodes"
)

// vacated maps the slots of pods that left a cordoned or ending node to those pods. No new pod gets such a slot until
// the node is usable: kubectl drain and kubectl wait go by name, and would take the new pod for the old one.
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
