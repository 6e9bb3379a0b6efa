package producer

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/internal/podenv"
)

// plan is what to write.
type plan struct {
	apply     []apply.Observed
	relays    []apply.Observed // to apply after the others
	conflicts []string         // objects of somebody else that have our names
	roles     []roleOf         // in the order in which they are written
	recreate  *recreation      // in place of applying the StatefulSet
	tune      []tuning
	claim     *corev1.PersistentVolumeClaim // to protect; may be nil
	unwanted  []client.Object               // to delete
	forbidden error                         // to report as a refusal; may be nil
	keysErr   error                         // to report or to retry; may be nil
}

// roleOf is the role that a pod should be labelled with.
type roleOf struct {
	pod  *corev1.Pod
	role string
}

// makePlan is pure: state → plan. Each child is applied when it differs. One
// whose name somebody else has is left alone, and the others are still made.
func makePlan(s state) plan {
	var p plan
	if len(s.invalid) > 0 {
		return p
	}
	for _, child := range s.children {
		switch again := outgrown(s, child); {
		case child.Foreign:
			p.conflicts = append(p.conflicts, child.Kind+" "+child.Name)
		case s.rival != "" && isWorkload(child):
			p.conflicts = append(p.conflicts, s.rival)
		case isWorkload(child) && s.transport.holds(child):
		case again != nil:
			p.recreate = again
		case !child.Wanted():
		default:
			p.apply = append(p.apply, child)
		}
	}
	for _, relay := range s.relays.Children {
		if relay.Wanted() { // a child that the Producer does not own is reported in its source's status
			p.relays = append(p.relays, relay)
		}
	}
	if children.Standbys(s.producer) {
		p.roles = planRoles(s.holder, s.pods)
	}
	p.tune, p.claim = s.untuned, s.claim
	p.unwanted, p.forbidden, p.keysErr = slices.Concat(s.relays.Unwanted, s.unwanted), s.forbidden, s.transport.keysErr
	return p
}

// outgrown returns the live StatefulSet when the spec wants a larger claim.
func outgrown(s state, child apply.Observed) *recreation {
	live, ok := child.Live.(*appsv1.StatefulSet)
	if !ok || live.DeletionTimestamp != nil || !children.Outgrown(live, s.producer) {
		return nil
	}
	return &recreation{
		name: live.Name, uid: live.UID, rendered: s.rendered, pods: s.pods,
		claim: children.ClaimName(s.producer.Name), size: children.Claim(s.producer).Spec.Resources.Requests.Storage,
	}
}

// planRoles labels the pod that holds the Lease as the active one, and then
// every other as a standby: for a moment there may be two, of which one answers
// that it is a standby, and never none. Where no pod holds the Lease the last
// that did keeps its label (docs/decisions/006).
func planRoles(holder string, pods []corev1.Pod) []roleOf {
	var active, others []roleOf
	found := false
	for i := range pods {
		pod := &pods[i]
		role := v1alpha1.RoleStandby
		if podenv.Identity(pod.Name, string(pod.UID)) == holder {
			role, found = v1alpha1.RoleActive, true
		}
		if pod.Labels[v1alpha1.LabelRole] == role || pod.DeletionTimestamp != nil {
			continue
		}
		if role == v1alpha1.RoleActive {
			active = append(active, roleOf{pod, role})
		} else {
			others = append(others, roleOf{pod, role})
		}
	}
	if !found {
		return nil
	}
	return append(active, others...)
}
