package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
)

// Every field of spec.autoscaling reaches the decisions.
func TestAutoscalingOf(t *testing.T) {
	tests := map[string]struct {
		spec v1alpha1.Autoscaling
		want scaling.Autoscaling
	}{
		"defaults": {
			spec: v1alpha1.Autoscaling{MaxReplicas: 9},
			want: scaling.Autoscaling{MaxReplicas: 9, TargetDrain: 30 * time.Second, IdleTimeout: time.Minute},
		},
		"numbers": {
			spec: v1alpha1.Autoscaling{MinReplicas: ptr.To[int32](2), MaxReplicas: 9, TargetDrainSeconds: ptr.To[int32](5), IdleTimeoutSeconds: ptr.To[int32](0)},
			want: scaling.Autoscaling{MinReplicas: 2, MaxReplicas: 9, TargetDrain: 5 * time.Second},
		},
		"jobs per slot": {
			spec: v1alpha1.Autoscaling{MaxReplicas: 9, TargetJobsPerSlot: ptr.To[int32](4)},
			want: scaling.Autoscaling{MaxReplicas: 9, TargetJobsPerSlot: 4, IdleTimeout: time.Minute},
		},
		"behavior": {
			spec: v1alpha1.Autoscaling{MaxReplicas: 9, Behavior: &v1alpha1.ScalingBehavior{
				ScaleUp: &v1alpha1.ScalingRules{SelectPolicy: ptr.To[v1alpha1.ScalingPolicySelect]("Min"), Policies: []v1alpha1.ScalingPolicy{
					{Type: "Pods", Value: 4, PeriodSeconds: 15}, {Type: "Percent", Value: 100, PeriodSeconds: 60}}},
				ScaleDown: &v1alpha1.ScalingRules{StabilizationWindowSeconds: ptr.To[int32](300)},
			}},
			want: scaling.Autoscaling{MaxReplicas: 9, TargetDrain: 30 * time.Second, IdleTimeout: time.Minute,
				ScaleUp: &autoscalingv2.HPAScalingRules{SelectPolicy: ptr.To(autoscalingv2.MinChangePolicySelect), Policies: []autoscalingv2.HPAScalingPolicy{
					{Type: autoscalingv2.PodsScalingPolicy, Value: 4, PeriodSeconds: 15},
					{Type: autoscalingv2.PercentScalingPolicy, Value: 100, PeriodSeconds: 60}}},
				ScaleDown: &autoscalingv2.HPAScalingRules{StabilizationWindowSeconds: ptr.To[int32](300)},
			},
		},
		"schedules": {
			spec: v1alpha1.Autoscaling{MaxReplicas: 9, Schedules: []v1alpha1.ScalingSchedule{
				{Name: "day", TimeZone: "Europe/Paris", Start: "0 8 * * 1-5", End: "0\t20 * * 1-5", MinReplicas: ptr.To[int32](3)},
				{Name: "night", Start: "0 20 * * *", End: "0 8 * * *", MaxReplicas: ptr.To[int32](2)}}},
			want: scaling.Autoscaling{MaxReplicas: 9, TargetDrain: 30 * time.Second, IdleTimeout: time.Minute, Schedules: []scaling.Schedule{
				parsed(t, "day", "Europe/Paris", "0 8 * * 1-5", "0 20 * * 1-5", ptr.To(3), nil),
				parsed(t, "night", "UTC", "0 20 * * *", "0 8 * * *", nil, ptr.To(2))}},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			pool := testPool(1)
			pool.Spec.Autoscaling = &tt.spec
			pool.SetDefaults()
			got, errs := AutoscalingOf(pool.Spec.Autoscaling)
			require.Empty(t, errs)
			require.Equal(t, &tt.want, got)
		})
	}
}

func parsed(t *testing.T, name, zone, start, end string, least, most *int) scaling.Schedule {
	t.Helper()
	s, err := scaling.ParseSchedule(name, zone, start, end)
	require.NoError(t, err)
	s.MinReplicas, s.MaxReplicas = least, most
	return s
}

// The pool says what is wrong with a schedule, and works without it.
func TestInvalidSchedules(t *testing.T) {
	pool := testPool(1)
	pool.Spec.Autoscaling = &v1alpha1.Autoscaling{MaxReplicas: 9, Schedules: []v1alpha1.ScalingSchedule{
		{Name: "day", Start: "0 8 * * *", End: "0 0 31 2 *", MinReplicas: ptr.To[int32](3)},
		{Name: "night", Start: "0 20 * * *", End: "0 8 * * *", MinReplicas: ptr.To[int32](1)},
	}}
	pool.SetDefaults()
	s := testState(pool, testPod(0, isReady))
	require.Len(t, s.autoscaling.Schedules, 1)
	ready := meta.FindStatusCondition(makeStatus(s, outcome{}).Conditions, v1alpha1.ConditionReady)
	require.Equal(t, v1alpha1.ReasonInvalidSchedule, ready.Reason)
	require.Equal(t, `spec.autoscaling.schedules[0]: Invalid value: "day": schedule day: end: "0 0 31 2 *" never occurs`, ready.Message)
}

// While the producer does not answer, no worker of a suspended pool is removed, and none is replaced.
func TestSuspendedPoolCreatesNoWorker(t *testing.T) {
	pool := testPool(2)
	pool.Spec.Suspend, pool.Spec.Autoscaling = true, &v1alpha1.Autoscaling{MaxReplicas: 9}
	pool.SetDefaults()
	s := testState(pool, testPod(0, isReady), testPod(1, isFailed))
	s.decided, s.order.Decision = true, v1alpha1.ScalingDecision{Desired: 2, LimitedBy: string(scaling.ProducerUnknown)}
	plan := makePlan(s)
	require.Equal(t, []string{"pool-1"}, namesOf(plan.delete))
	require.Empty(t, plan.create)
	ready := meta.FindStatusCondition(makeStatus(s, outcome{}).Conditions, v1alpha1.ConditionReady)
	require.Equal(t, "spec.suspend is true; workers will be removed when the producer responds", ready.Message)
}
