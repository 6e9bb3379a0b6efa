package workerpool

import (
	"cmp"
	"encoding/json"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// blueprint is what a revision stores: the part of the spec that replaces pods when it changes. What the operator adds
// to a pod is not part of it, so that an upgrade of the operator replaces no pod.
type blueprint struct {
	Membership v1alpha1.Membership    `json:"membership"`
	Template   corev1.PodTemplateSpec `json:"template"`
	Handler    *v1alpha1.Handler      `json:"handler,omitempty"`
	Settings   settings               `json:"settings"`
}

// settings are the fields of a pool that reach its workers as environment variables.
type settings struct {
	Concurrency       int32           `json:"concurrency"`
	FlowControlWindow int32           `json:"flowControlWindow"`
	Weight            int32           `json:"weight"`
	DrainTimeout      metav1.Duration `json:"drainTimeout"`
}

func blueprintOf(pool *v1alpha1.WorkerPool) blueprint {
	spec := &pool.Spec
	return blueprint{
		Membership: spec.Worker.Membership, Template: spec.Template, Handler: spec.Worker.Handler,
		Settings: settings{spec.Worker.Concurrency, spec.Worker.FlowControlWindow, spec.Weight, *spec.Drain.Timeout},
	}
}

// applyTo returns a copy of a pool whose pods follow the blueprint.
func (b *blueprint) applyTo(original *v1alpha1.WorkerPool) *v1alpha1.WorkerPool {
	pool := *original
	pool.Spec.Template, pool.Spec.Weight, pool.Spec.Drain.Timeout = b.Template, b.Settings.Weight, &b.Settings.DrainTimeout
	pool.Spec.Worker = v1alpha1.Worker{
		Membership: b.Membership, Handler: b.Handler, Concurrency: b.Settings.Concurrency, FlowControlWindow: b.Settings.FlowControlWindow,
	}
	return &pool
}

// blueprintsOf returns the content of the readable revisions, by their hashes.
//
// A stored revision may lack the settings, and cannot be changed. It then has those of the spec.
func blueprintsOf(pool *v1alpha1.WorkerPool, stored []*appsv1.ControllerRevision) map[string]blueprint {
	all := map[string]blueprint{}
	for _, revision := range stored {
		var b blueprint
		if json.Unmarshal(revision.Data.Raw, &b) != nil {
			continue
		}
		b.Settings = cmp.Or(b.Settings, blueprintOf(pool).Settings)
		all[revision.Labels[v1alpha1.LabelRevision]] = b
	}
	return all
}
