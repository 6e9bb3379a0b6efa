package v1alpha1

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

func (a *Autoscaling) validate(path *field.Path) field.ErrorList {
	errs := between(path.Child("minReplicas"), *a.MinReplicas, 0, 1000)
	errs = append(errs, between(path.Child("maxReplicas"), a.MaxReplicas, 0, 1000)...)
	errs = append(errs, between(path.Child("spareReplicas"), a.SpareReplicas, 0, 1000)...)
	if a.TargetDrainSeconds != nil {
		errs = append(errs, between(path.Child("targetDrainSeconds"), *a.TargetDrainSeconds, 1, 86_400)...)
	}
	if a.TargetJobsPerSlot != nil {
		errs = append(errs, between(path.Child("targetJobsPerSlot"), *a.TargetJobsPerSlot, 1, 100_000)...)
	}
	if a.IdleTimeoutSeconds != nil {
		errs = append(errs, between(path.Child("idleTimeoutSeconds"), *a.IdleTimeoutSeconds, 0, 86_400)...)
	}
	if *a.MinReplicas > a.MaxReplicas {
		errs = append(errs, field.Invalid(path.Child("minReplicas"), *a.MinReplicas, "must not be greater than maxReplicas"))
	}
	if a.TargetDrainSeconds != nil && a.TargetJobsPerSlot != nil {
		errs = append(errs, field.Forbidden(path.Child("targetJobsPerSlot"), "set either targetDrainSeconds or targetJobsPerSlot"))
	}
	if a.Behavior != nil {
		errs = append(errs, a.Behavior.ScaleUp.validate(path.Child("behavior", "scaleUp"))...)
		errs = append(errs, a.Behavior.ScaleDown.validate(path.Child("behavior", "scaleDown"))...)
	}
	for i := range a.Schedules {
		at, name := path.Child("schedules").Index(i), a.Schedules[i].Name
		errs = append(errs, a.Schedules[i].validate(at)...)
		if slices.ContainsFunc(a.Schedules[:i], func(s ScalingSchedule) bool { return s.Name == name }) {
			errs = append(errs, field.Duplicate(at.Child("name"), name))
		}
	}
	return errs
}

func (r *ScalingRules) validate(path *field.Path) field.ErrorList {
	if r == nil {
		return nil
	}
	var errs field.ErrorList
	if r.StabilizationWindowSeconds != nil {
		errs = between(path.Child("stabilizationWindowSeconds"), *r.StabilizationWindowSeconds, 0, 3600)
	}
	if r.SelectPolicy != nil {
		errs = append(errs, oneOf(path.Child("selectPolicy"), *r.SelectPolicy, MaxChangePolicySelect, MinChangePolicySelect, DisabledPolicySelect)...)
	}
	for i, policy := range r.Policies {
		at := path.Child("policies").Index(i)
		errs = append(errs, oneOf(at.Child("type"), policy.Type, PodsScalingPolicy, PercentScalingPolicy)...)
		errs = append(errs, between(at.Child("periodSeconds"), policy.PeriodSeconds, 1, 1800)...)
		if policy.Value < 1 {
			errs = append(errs, field.Invalid(at.Child("value"), policy.Value, "must be at least 1"))
		}
	}
	return errs
}

// validate checks the name and the bounds. The cron expressions and the time zone are checked when they are parsed.
func (s *ScalingSchedule) validate(path *field.Path) field.ErrorList {
	if s.MinReplicas == nil && s.MaxReplicas == nil {
		return field.ErrorList{field.Required(path, "set minReplicas, maxReplicas or both")}
	}
	var errs field.ErrorList
	if len(s.Name) > 63 || !poolName.MatchString(s.Name) {
		errs = append(errs, field.Invalid(path.Child("name"), s.Name, "must be at most 63 lower-case letters, digits or dashes, such as office-hours"))
	}
	if s.MinReplicas != nil {
		errs = append(errs, between(path.Child("minReplicas"), *s.MinReplicas, 0, 1000)...)
	}
	if s.MaxReplicas != nil {
		errs = append(errs, between(path.Child("maxReplicas"), *s.MaxReplicas, 0, 1000)...)
	}
	if s.MinReplicas != nil && s.MaxReplicas != nil && *s.MinReplicas > *s.MaxReplicas {
		errs = append(errs, field.Invalid(path.Child("minReplicas"), *s.MinReplicas, "must not be greater than maxReplicas"))
	}
	return errs
}

func oneOf[T ~string](path *field.Path, value T, all ...T) field.ErrorList {
	if slices.Contains(all, value) {
		return nil
	}
	return field.ErrorList{field.NotSupported(path, value, all)}
}
