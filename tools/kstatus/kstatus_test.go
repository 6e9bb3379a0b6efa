// Package kstatus_test checks the condition Stalled with the library by which Helm 4 and Flux judge objects.
package kstatus_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/stalled"
)

// object stands for all three kinds, because kstatus reads only the fields that they share.
type object struct {
	stalled.Object
	pool v1alpha1.WorkerPool
}

// at reports conditions, each written as "Type Status Reason", and returns the verdict of kstatus.
func (o *object) at(t *testing.T, age time.Duration, conditions, message string) status.Status {
	t.Helper()
	o.pool.Generation, o.pool.Status.ObservedGeneration = o.Generation, o.Generation
	for c := range strings.SplitSeq(conditions, ",") {
		f := strings.Fields(c)
		meta.SetStatusCondition(&o.pool.Status.Conditions,
			metav1.Condition{Type: f[0], Status: metav1.ConditionStatus(f[1]), Reason: f[2], Message: message, ObservedGeneration: o.Generation})
	}
	o.Set(&o.pool.Status.Conditions, time.Unix(0, 0).Add(age))
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&o.pool)
	require.NoError(t, err)
	result, err := status.Compute(&unstructured.Unstructured{Object: fields})
	require.NoError(t, err)
	return result.Status
}

func waiting(reason string) string  { return "Ready False " + reason + ", Degraded False AsExpected" }
func degraded(reason string) string { return "Ready False " + reason + ", Degraded True " + reason }
func failing(reason string) string  { return waiting(reason) + ", ReplicaFailure True " + reason }

func TestAFaultFailsOnlyAfterItCouldHavePassed(t *testing.T) {
	const never, soon, retried, deadline = 0, 10 * time.Second, 90 * time.Second, 10 * time.Minute
	for _, tt := range []struct {
		conditions, message string
		facts               stalled.Object
		after               time.Duration
	}{
		{conditions: degraded("InvalidSpec"), after: soon},
		{conditions: degraded("ProgressDeadlineExceeded"), after: soon},
		{conditions: failing("JobsFail"), facts: stalled.Object{Recovering: true}, after: soon},
		{conditions: waiting("ProducerNotReady"), facts: stalled.Object{ProducerStalled: true}, after: soon},
		{conditions: "Ready False PodExceedsBudget", after: retried},
		{conditions: degraded("ImagePullFailed"), message: "mailer:2: not found", after: retried},
		{conditions: degraded("PodForbidden"), message: "violates PodSecurity", after: retried},
		{conditions: failing("QuotaExceeded"), message: "failed quota: q: must specify cpu", after: retried},
		{conditions: degraded("ImagePullFailed"), message: "503 Service Unavailable", after: deadline},
		{conditions: degraded("PodForbidden"), message: "failed calling webhook", after: deadline},
		{conditions: degraded("ContainerConfigError"), message: `secret "db" not found`, after: deadline},
		{conditions: degraded("ProducerNotFound"), after: deadline},
		{conditions: degraded("SourceFailing"), after: deadline},
		{conditions: failing("CrashLoopBackOff"), facts: stalled.Object{Deadline: time.Hour}, after: time.Hour},
		{conditions: failing("ImagePullFailed"), facts: stalled.Object{Recovering: true}, after: never},
		{conditions: failing("Unschedulable"), after: never},
		{conditions: degraded("QuotaExceeded"), message: "exceeded quota", after: never},
		{conditions: degraded("ProgressDeadlineExceeded") + ", ReplicaFailure True Unschedulable", after: never},
		{conditions: degraded("ChildFailed") + ", Available False Unschedulable", after: never},
		{conditions: waiting("ProducerNotReady"), after: never},
		{conditions: waiting("Scaling"), after: never},
	} {
		t.Run(tt.conditions, func(t *testing.T) {
			o := object{Object: tt.facts}
			at := func(age time.Duration) status.Status { return o.at(t, age, tt.conditions, tt.message) }
			require.Equal(t, status.InProgressStatus, at(0))
			if tt.after == never {
				require.Equal(t, status.InProgressStatus, at(24*time.Hour))
				return
			}
			require.Equal(t, status.InProgressStatus, at(tt.after-time.Second))
			require.Equal(t, status.FailedStatus, at(tt.after))
			o.Generation++
			require.Equal(t, status.InProgressStatus, at(tt.after), "a new spec gets its own time")
			require.Equal(t, status.FailedStatus, at(2*tt.after))
			require.Equal(t, status.CurrentStatus, o.at(t, 2*tt.after, "Ready True Ready", ""))
		})
	}
}

func TestOneFailedPullAfterALongWaitIsNoFailure(t *testing.T) {
	var o object
	o.at(t, 0, degraded("ProducerNotFound"), "")
	require.Equal(t, status.InProgressStatus, o.at(t, 5*time.Minute, degraded("ImagePullFailed"), ""))
	require.Equal(t, status.FailedStatus, o.at(t, 7*time.Minute, degraded("ImagePullFailed"), ""))
	require.Equal(t, status.FailedStatus, o.at(t, 8*time.Minute, failing("StartupDeadlineExceeded"), ""), "the same pod, with another reason")
}
