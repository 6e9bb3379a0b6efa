package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// SetDefaults fills in what the API server would.
func (b *WorkerBudget) SetDefaults() { fill(&b.Spec.Resource, corev1.ResourcePods) }

// Validate returns what is wrong with a WorkerBudget that has its defaults.
func (b *WorkerBudget) Validate() field.ErrorList {
	var errs field.ErrorList
	spec := field.NewPath("spec")
	if limit := b.Spec.Limit; limit.Sign() < 0 || limit.Cmp(resource.MustParse("1Pi")) > 0 {
		errs = append(errs, field.Invalid(spec.Child("limit"), limit.String(), "must be between 0 and 1Pi, such as 8"))
	}
	if turn := b.Spec.MinTurnSeconds; turn != nil {
		errs = append(errs, between(spec.Child("minTurnSeconds"), *turn, 1, 86_400)...)
	}
	return errs
}

func validateBudget(spec *field.Path, pool *WorkerPoolSpec) field.ErrorList {
	if pool.Budget == nil {
		return nil
	}
	errs := between(spec.Child("budget", "share"), pool.Budget.Share, 1, 1000)
	if pool.Autoscaling == nil {
		errs = append(errs, field.Required(spec.Child("autoscaling"), "a pool with a budget needs autoscaling, such as {maxReplicas: 4}"))
	}
	return errs
}
