package workerpool

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/grace"
	"github.com/workpull/operator/controllers/scaling"
)

const (
	// suspectFor is how long new pods avoid a node after a pod has failed there.
	suspectFor = time.Hour
	// maxSuspects bounds the nodes that a pod names.
	maxSuspects = 32
)

// suspects has the nodes on which pods of the pool have failed, and when that was seen last. A scheduler likes such a
// node, because it is empty.
type suspects map[suspect]time.Time

type suspect struct{ node, revision string }

// advance adds the nodes of failing pods. It drops a node when a pod has become ready there since.
func (last suspects) advance(s *state) suspects {
	next := suspects{}
	maps.Copy(next, last)
	readyAt := map[string]time.Time{}
	for _, w := range s.workers {
		switch node := w.pod.Spec.NodeName; {
		case node != "" && (w.phase() == scaling.Failing || s.overstays(w)):
			next[suspect{node, w.pod.Labels[v1alpha1.LabelRevision]}] = s.now
		case len(last) > 0 && w.class == ready && readySince(w.pod).After(readyAt[node]):
			readyAt[node] = readySince(w.pod)
		}
	}
	maps.DeleteFunc(next, func(key suspect, at time.Time) bool { return s.now.Sub(at) > suspectFor || readyAt[key.node].After(at) })
	return next
}

// nodes returns the nodes on which pods of these revisions have failed, the latest first.
func (all suspects) nodes(revisions ...string) (names []string) {
	keys := slices.SortedFunc(maps.Keys(all), func(a, b suspect) int { return cmp.Or(all[b].Compare(all[a]), cmp.Compare(a.node, b.node)) })
	for _, key := range keys {
		if slices.Contains(revisions, key.revision) && len(names) < maxSuspects && !slices.Contains(names, key.node) {
			names = append(names, key.node)
		}
	}
	return names
}

// avoid asks the scheduler to prefer other nodes. If it has to take one of these, it prefers the second half.
func avoid(pod *corev1.Pod, nodes []string) {
	if len(nodes) == 0 {
		return
	}
	affinity := cmp.Or(pod.Spec.Affinity, &corev1.Affinity{})
	affinity.NodeAffinity = cmp.Or(affinity.NodeAffinity, &corev1.NodeAffinity{})
	terms := &affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution
	for _, some := range [][]string{nodes, nodes[:(len(nodes)+1)/2]} {
		term := corev1.PreferredSchedulingTerm{Weight: 100}
		for _, node := range some { // a requirement on a field takes one value
			term.Preference.MatchFields = append(term.Preference.MatchFields,
				corev1.NodeSelectorRequirement{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpNotIn, Values: []string{node}})
		}
		*terms = append(*terms, term)
	}
	pod.Spec.Affinity = affinity
}

// hasAvoidedNode reports whether a pod is on a node that it asked to avoid. The scheduler had no better one then.
func hasAvoidedNode(pod *corev1.Pod) bool {
	if pod.Spec.Affinity == nil || pod.Spec.Affinity.NodeAffinity == nil {
		return false
	}
	excludes := func(r corev1.NodeSelectorRequirement) bool {
		return r.Operator == corev1.NodeSelectorOpNotIn && slices.Contains(r.Values, pod.Spec.NodeName)
	}
	return slices.ContainsFunc(pod.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution,
		func(term corev1.PreferredSchedulingTerm) bool {
			return slices.ContainsFunc(term.Preference.MatchFields, excludes)
		})
}

// movesAt returns when a pod that cannot start is replaced, because another node may do better. It returns the zero time
// for a pod that stays until its startup deadline.
func (s *state) movesAt(w worker) time.Time {
	if !w.blocked || s.failsOnEveryNode(w) || s.pool.Spec.Template.Spec.NodeName != "" || hasAvoidedNode(w.pod) {
		return time.Time{}
	}
	return s.phaseSince(w).Add(scaling.StuckAfter)
}

// failsOnEveryNode reports whether a blocked pod has a wrong setting, or waits for an object such as a Secret.
func (s *state) failsOnEveryNode(w worker) bool {
	if w.obstacle != nil {
		return w.obstacle.Reason == v1alpha1.ReasonContainerConfigError
	}
	return !grace.End(s.setup.Text, s.now).IsZero()
}
