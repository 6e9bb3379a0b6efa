package producer

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/meshpolicy"
	"github.com/workpull/operator/controllers/podstate"
)

// mesh is what follows from an intake that bypasses the sidecar of its pod. A pod cannot return to the mesh, so until it is
// replaced, the callers that would evade the mesh's rules are left out of its list.
type mesh struct {
	// bypassed is set if there is such a pod.
	bypassed bool
	// demand names the policy that demands the mesh's TLS of the default callers, or is "".
	demand string
}

// observeMesh looks at the pods of a Producer. The policies of a mesh are not watched.
func (r *Reconciler) observeMesh(ctx context.Context, p *v1alpha1.Producer, pods []corev1.Pod) (m mesh, err error) {
	for i := range pods {
		if pod := &pods[i]; children.BypassesMesh(pod) && !podstate.Ended(pod) && !podstate.NodeLost(pod) {
			if m.bypassed = true; p.Spec.Intake.Auth != nil {
				break
			}
			if m.demand, err = meshpolicy.DemandsTLS(ctx, r.Live, pod); err != nil || m.demand != "" {
				break
			}
		}
	}
	return m, err
}

// outdated reports whether pods bypass the mesh, although the Producer now lists its callers.
func (m mesh) outdated(p *v1alpha1.Producer) bool { return m.bypassed && p.Spec.Intake.Auth != nil }

// withCallers returns the Producer with the callers that its pods may admit. The caller anyone relies on the mesh's policy.
func (m mesh) withCallers(p *v1alpha1.Producer) *v1alpha1.Producer {
	if m.demand == "" && !m.outdated(p) {
		return p
	}
	p = p.DeepCopy()
	if auth := p.Spec.Intake.Auth; auth != nil {
		auth.Callers = slices.DeleteFunc(auth.Callers, func(c v1alpha1.Caller) bool { return c.Anyone })
	} else {
		p.Spec.Intake.Auth = &v1alpha1.IntakeAuth{}
	}
	return p
}
