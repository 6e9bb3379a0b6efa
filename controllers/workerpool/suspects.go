package workerpool

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/grace"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/scaling"
)

const (
	// suspectFor is how long new pods avoid a node after a pod has failed there.
	suspectFor = time.Hour
	// maxSuspects bounds the nodes that a pod names.
	maxSuspects = 32
	// avoidsUnplacedFor is how long a pod that avoids nodes may be unschedulable. It covers the end of the pod that it replaces.
	avoidsUnplacedFor = 15 * time.Second
	// avoidedNodes is an annotation of such a pod, with the names of the nodes.
	avoidedNodes = "workpull.dev/avoided-nodes"
)

// suspects has the nodes on which pods of the pool have failed, and when that was seen last. The scheduler prefers such a
// node, because it is empty.
type suspects map[suspect]time.Time

type suspect struct{ node, revision string }

// advance adds the nodes of failing pods. It drops a node when a pod has become ready there since.
func (m suspects) advance(s *state) suspects {
	next := suspects{}
	maps.Copy(next, m)
	readyAt := map[string]time.Time{}
	for _, w := range s.workers {
		switch node := w.pod.Spec.NodeName; {
		case node != "" && (w.phase() == scaling.Failing || s.failsJobs(w) || s.overstays(w) && s.retired(w)):
			next[suspect{node, w.pod.Labels[v1alpha1.LabelRevision]}] = s.now
		case len(m) > 0 && w.class == ready && readySince(w.pod).After(readyAt[node]):
			readyAt[node] = readySince(w.pod)
		}
	}
	maps.DeleteFunc(next, func(key suspect, at time.Time) bool { return s.now.Sub(at) > suspectFor || readyAt[key.node].After(at) })
	return next
}

// nodes returns the nodes on which pods of these revisions have failed, the latest first.
func (m suspects) nodes(revisions ...string) (names []string) {
	keys := slices.SortedFunc(maps.Keys(m), func(a, b suspect) int { return cmp.Or(m[b].Compare(m[a]), cmp.Compare(a.node, b.node)) })
	for _, key := range keys {
		if slices.Contains(revisions, key.revision) && len(names) < maxSuspects && !slices.Contains(names, key.node) {
			names = append(names, key.node)
		}
	}
	return names
}

// nodesToAvoid returns the nodes that new pods of a revision avoid. There are none while such a pod finds no node at all.
func (s *state) nodesToAvoid(revision string) []string {
	if s.unplaced[revision] {
		return nil
	}
	// The replacement of a worker that leaves a node would otherwise take the room there.
	return slices.Concat(s.yield.Clears, s.suspects.nodes(revision, s.pool.Status.CurrentRevision))
}

// unplacedRevisions returns the revisions of which a pod is unschedulable.
func unplacedRevisions(workers []worker) map[string]bool {
	out := map[string]bool{}
	for _, w := range workers {
		if w.class == unscheduled && podstate.Unschedulable(w.pod) {
			out[w.pod.Labels[v1alpha1.LabelRevision]] = true
		}
	}
	return out
}

// avoiding returns a copy of a pod that asks the scheduler to prefer other nodes. Each term names half as many as the one
// before, so that the first nodes are avoided most.
func avoiding(pod *corev1.Pod, nodes []string) *corev1.Pod {
	pod = pod.DeepCopy()
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, avoidedNodes, strings.Join(nodes, ","))
	affinity := cmp.Or(pod.Spec.Affinity, &corev1.Affinity{})
	affinity.NodeAffinity = cmp.Or(affinity.NodeAffinity, &corev1.NodeAffinity{})
	terms := &affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution
	for some := nodes; len(some) > 0; some = some[:min((len(some)+1)/2, len(some)-1)] {
		term := corev1.PreferredSchedulingTerm{Weight: 100}
		for _, node := range some { // a requirement on a field takes one value
			term.Preference.MatchFields = append(term.Preference.MatchFields,
				corev1.NodeSelectorRequirement{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpNotIn, Values: []string{node}})
		}
		*terms = append(*terms, term)
	}
	pod.Spec.Affinity = affinity
	return pod
}

// movesAt returns when a pod that does not start is replaced, because another pod may get a better node. It returns the
// zero time for a pod that stays.
func (s *state) movesAt(w worker) time.Time {
	avoided, avoids := w.pod.Annotations[avoidedNodes]
	switch {
	case avoids && w.class == unscheduled && podstate.Unschedulable(w.pod):
		// Older versions of Karpenter add no node for a pod that names nodes. Its replacement names none.
		return w.pod.CreationTimestamp.Add(avoidsUnplacedFor)
	case !w.blocked, s.failsOnEveryNode(w), s.pool.Spec.Template.Spec.NodeName != "":
		return time.Time{}
	case s.unplaced[w.pod.Labels[v1alpha1.LabelRevision]], slices.Contains(strings.Split(avoided, ","), w.pod.Spec.NodeName):
		return time.Time{} // the scheduler has no better node
	default:
		return s.phaseSince(w).Add(scaling.StuckAfter)
	}
}

// failsOnEveryNode reports whether a blocked pod has a wrong setting, or waits for an object such as a Secret.
func (s *state) failsOnEveryNode(w worker) bool {
	if w.obstacle != nil {
		return w.obstacle.Reason == v1alpha1.ReasonContainerConfigError
	}
	return !grace.End(s.setup.Text, s.now).IsZero()
}
