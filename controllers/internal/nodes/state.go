// Package nodes watches for nodes that are cordoned, about to be removed, or unreachable. It also knows which nodes
// a pod and its volumes can use.
//
// This package is the operator's own, and is not meant for other programs.
package nodes

import (
	"slices"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
)

// State is what a node means for a pod on it. A greater state is more urgent.
type State int

const (
	// Usable nodes announce nothing that concerns the pod.
	Usable State = iota
	// Cordoned nodes take no new pods. They may be drained soon, in some days, or never.
	Cordoned
	// Ending nodes are about to be removed or shut down.
	Ending
	// Unreachable nodes do not report to the API server.
	Unreachable
)

// states maps a taint's key to a State. docs/operate/scaling.md has the same list.
var states = map[string]State{
	corev1.TaintNodeUnschedulable:                           Cordoned,
	"karpenter.sh/disrupted":                                Cordoned, // Karpenter starts another node first, and may give up
	"karpenter.sh/disruption":                               Cordoned, // before Karpenter 1.0
	"aws-node-termination-handler/rebalance-recommendation": Cordoned,
	"aws-node-termination-handler/scheduled-maintenance":    Cordoned,

	corev1.TaintNodeOutOfService:                             Ending,
	"node.cloudprovider.kubernetes.io/shutdown":              Ending,
	"ToBeDeletedByClusterAutoscaler":                         Ending,
	"cloud.google.com/impending-node-termination":            Ending,
	"aws-node-termination-handler/spot-itn":                  Ending,
	"aws-node-termination-handler/asg-lifecycle-termination": Ending,

	corev1.TaintNodeUnreachable: Unreachable,
}

// signal is a taint that keeps new pods off a node, and its meaning.
type signal struct {
	taint corev1.Taint
	state State
}

// signalsOf returns what a node announces. For most nodes that is nothing.
func signalsOf(node *corev1.Node) []signal {
	taints := node.Spec.Taints
	if node.Spec.Unschedulable { // a controller adds the taint later
		taints = append(slices.Clone(taints), corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule})
	}
	var signals []signal
	for _, taint := range taints {
		state := states[taint.Key]
		if state == Usable || taint.Effect == corev1.TaintEffectPreferNoSchedule {
			continue
		}
		if node.DeletionTimestamp != nil {
			state = max(state, Ending)
		}
		taint.TimeAdded = nil // so that signals can be compared
		signals = append(signals, signal{taint, state})
	}
	return signals
}

// stateOf returns the most urgent state that a pod does not tolerate. A tolerated taint does not count, because a
// replacement could be scheduled to the same node, again and again.
func stateOf(signals []signal, pod *corev1.Pod) State {
	state := Usable
	for _, s := range signals {
		tolerates := func(t corev1.Toleration) bool { return t.ToleratesTaint(logr.Discard(), &s.taint, true) }
		if !slices.ContainsFunc(pod.Spec.Tolerations, tolerates) {
			state = max(state, s.state)
		}
	}
	return state
}
