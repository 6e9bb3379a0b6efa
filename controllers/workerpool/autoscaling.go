package workerpool

import (
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
)

// AutoscalingOf returns spec.autoscaling as decisions are made from it, or nil. Invalid schedules
// are left out, and the errors name them. All fields but IdleTimeoutSeconds must have their defaults.
func AutoscalingOf(a *v1alpha1.Autoscaling) (*scaling.Autoscaling, field.ErrorList) {
	if a == nil {
		return nil, nil
	}
	out := &scaling.Autoscaling{MinReplicas: int(*a.MinReplicas), MaxReplicas: int(a.MaxReplicas),
		SpareReplicas: int(a.SpareReplicas),
		IdleTimeout:   seconds(ptr.Deref(a.IdleTimeoutSeconds, v1alpha1.DefaultIdleTimeoutSeconds)), ChoosesIdleTimeout: a.IdleTimeoutSeconds == nil}
	if a.TargetJobsPerSlot != nil {
		out.TargetJobsPerSlot = float64(*a.TargetJobsPerSlot)
	} else {
		out.TargetDrain = seconds(*a.TargetDrainSeconds)
	}
	if a.Behavior != nil {
		out.ScaleUp, out.ScaleDown = rulesOf(a.Behavior.ScaleUp), rulesOf(a.Behavior.ScaleDown)
	}
	var errs field.ErrorList
	path := field.NewPath("spec", "autoscaling", "schedules")
	for i, s := range a.Schedules {
		schedule, err := scaling.ParseSchedule(s.Name, s.TimeZone, s.Start, s.End)
		if err != nil {
			errs = append(errs, field.Invalid(path.Index(i), s.Name, err.Error()))
			continue
		}
		schedule.MinReplicas, schedule.MaxReplicas = number(s.MinReplicas), number(s.MaxReplicas)
		out.Schedules = append(out.Schedules, schedule)
	}
	return out, errs
}

func rulesOf(r *v1alpha1.ScalingRules) *autoscalingv2.HPAScalingRules {
	if r == nil {
		return nil
	}
	out := &autoscalingv2.HPAScalingRules{
		StabilizationWindowSeconds: r.StabilizationWindowSeconds, SelectPolicy: (*autoscalingv2.ScalingPolicySelect)(r.SelectPolicy),
	}
	for _, p := range r.Policies {
		out.Policies = append(out.Policies, autoscalingv2.HPAScalingPolicy{
			Type: autoscalingv2.HPAScalingPolicyType(p.Type), Value: p.Value, PeriodSeconds: p.PeriodSeconds,
		})
	}
	return out
}

func number(n *int32) *int {
	if n == nil {
		return nil
	}
	out := int(*n)
	return &out
}

// setDefaults is like the pool's SetDefaults, but it leaves an absent idle timeout for the operator to choose.
func setDefaults(pool *v1alpha1.WorkerPool) {
	if a := pool.Spec.Autoscaling; a != nil && a.IdleTimeoutSeconds == nil {
		defer func() { a.IdleTimeoutSeconds = nil }()
	}
	pool.SetDefaults()
}
