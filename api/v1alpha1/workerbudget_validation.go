package v1alpha1

import (
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

var (
	budgetName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$`)

	sizeResource     = regexp.MustCompile(`^(memory|ephemeral-storage|hugepages-[0-9]+[KMG]i)$`)
	extendedResource = regexp.MustCompile(`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?/[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$`)
	// quotaPrefix matches the names that only a ResourceQuota has.
	quotaPrefix = regexp.MustCompile(`^(requests|limits)\.`)
)

// SetDefaults sets absent fields to their defaults, in memory only.
func (b *WorkerBudget) SetDefaults() { fill(&b.Spec.Resource, corev1.ResourcePods) }

// Validate repeats the rules of the CRD. It expects defaults to be set. Each error names the field and its allowed values.
func (b *WorkerBudget) Validate() field.ErrorList {
	var errs field.ErrorList
	spec := field.NewPath("spec")
	if !budgetName.MatchString(b.Name) {
		errs = append(errs, field.Invalid(field.NewPath("metadata", "name"), b.Name, "must be at most 50 lower-case letters, digits or dashes, such as gpus"))
	}
	name := string(b.Spec.Resource)
	if name != "pods" && name != "cpu" && !sizeResource.MatchString(name) && !extendedResource.MatchString(name) || quotaPrefix.MatchString(name) {
		errs = append(errs, field.Invalid(spec.Child("resource"), name,
			"must be pods, or a name in the resources of a container, such as nvidia.com/gpu, cpu or memory, without the prefix requests. or limits."))
	}
	if wanted := wantedLimit(name, b.Spec.Limit); wanted != "" {
		errs = append(errs, field.Invalid(spec.Child("limit"), plainAmount(b.Spec.Limit), wanted))
	}
	if turn := b.Spec.MinTurnSeconds; turn != nil {
		errs = append(errs, between(spec.Child("minTurnSeconds"), *turn, 1, 86_400)...)
	}
	return errs
}

// wantedLimit says what the limit of a resource has to be, or "" if it is valid.
func wantedLimit(name string, limit resource.Quantity) string {
	switch {
	case limit.Sign() < 0 || limit.CmpInt64(1<<50) > 0:
		return "must be between 0 and 1Pi, such as 8 or 64Gi"
	case (name == "pods" || strings.Contains(name, "/")) && limit.CmpInt64(limit.Value()) != 0:
		return "must be a whole number for pods and for devices, such as 8; for a fraction of a core, set resource: cpu"
	case (name == "pods" || name == "cpu") && limit.CmpInt64(1_000_000) > 0:
		return "must be at most 1000000 for pods and cpu, such as 8; for a size, set resource: memory"
	case sizeResource.MatchString(name) && !limit.IsZero() && limit.CmpInt64(1<<20) < 0:
		return "counts bytes for this resource, and must be 0 or at least 1Mi: write the unit Mi or Gi, such as 64Gi"
	}
	return ""
}

func validateBudget(spec *field.Path, pool *WorkerPoolSpec) field.ErrorList {
	if pool.Budget == nil {
		return nil
	}
	errs := between(spec.Child("budget", "share"), pool.Budget.Share, 1, 1000)
	if name := pool.Budget.Name; !budgetName.MatchString(name) {
		errs = append(errs, field.Invalid(spec.Child("budget", "name"), name,
			"must be the lower-case name of a WorkerBudget in the same namespace, such as gpus, without a namespace or a kind"))
	}
	if pool.Autoscaling == nil {
		errs = append(errs, field.Required(spec.Child("autoscaling"), "a pool with a budget needs autoscaling, such as {maxReplicas: 4}"))
	}
	return errs
}
