// Package stalled derives the condition Stalled from the other conditions of an object.
//
// Helm and Flux give up on an object that is Stalled, and may roll its release back. So a fault must first outlast the
// time in which it could pass by itself. Meanwhile the condition is Unknown, and its lastTransitionTime is the start of
// that wait, which therefore survives a restart of the operator.
//
// This package is the operator's own, and is not meant for other programs.
package stalled

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

const (
	// certainAfter is the wait for a fault that is a verdict already. It lets a change of the spec take effect.
	certainAfter = 10 * time.Second
	// retriedAfter covers four pulls of an image by the kubelet, or three attempts of the operator.
	retriedAfter = 90 * time.Second
	// defaultDeadline is the progress deadline of a Deployment.
	defaultDeadline = 10 * time.Minute
)

var (
	// busyRegistry matches a pull that may succeed next time. The kubelet keeps reporting it during that pull.
	busyRegistry = regexp.MustCompile(`(?i)timeout|timed out|deadline exceeded|context canceled|\bEOF\b|connection reset` +
		`|too ?many ?requests|QPS exceeded|\b50[0-4] [A-Z]|no space left`)
	// awaitsOther matches a refusal that ends when another object or a webhook's server is there.
	awaitsOther = regexp.MustCompile(`not found|couldn't find key|no PriorityClass|failed to sync|failed calling webhook|exceeded quota`)
)

// Object has what the conditions of an object do not say.
type Object struct {
	// Generation is that of the last change of the spec that the operator has not made itself.
	Generation int64
	// Deadline is the wait for a fault that another part of a release may cure. The default is 10 minutes.
	Deadline time.Duration
	// ProducerStalled is true for a pool whose Producer is Stalled. Helm waits until each object is ready or has failed.
	ProducerStalled bool
	// Recovering is true for a pool that reports an earlier failure of a pod, while a pod now starts without one.
	Recovering bool
}

// Set adds, updates or removes Stalled. The other conditions must be up to date.
func (o Object) Set(conditions *[]metav1.Condition, now time.Time) {
	ready := meta.FindStatusCondition(*conditions, v1alpha1.ConditionReady)
	if ready == nil || !o.faulty(ready, *conditions) {
		meta.RemoveStatusCondition(conditions, v1alpha1.ConditionStalled)
		return
	}
	c := *ready
	c.Type, c.Status, c.LastTransitionTime = v1alpha1.ConditionStalled, metav1.ConditionUnknown, metav1.NewTime(now).Rfc3339Copy()
	switch last := meta.FindStatusCondition(*conditions, c.Type); {
	case last == nil:
	case last.ObservedGeneration < o.Generation, last.Status != metav1.ConditionTrue && o.patience(&c) < o.patience(last):
		*last = c // a new spec or a graver fault gets its whole wait
	case last.Status == metav1.ConditionTrue:
		c.Status = last.Status
	case o.Recovering && failsToStart(c.Reason): // the wait does not begin again, because pods that fail are replaced
	case now.Sub(last.LastTransitionTime.Time) >= o.patience(&c):
		c.Status = metav1.ConditionTrue
	}
	meta.SetStatusCondition(conditions, c)
}

// Due returns when Stalled becomes True if nothing changes, or the zero time.
func (o Object) Due(conditions []metav1.Condition) time.Time {
	c := meta.FindStatusCondition(conditions, v1alpha1.ConditionStalled)
	if c == nil || c.Status != metav1.ConditionUnknown {
		return time.Time{}
	}
	return c.LastTransitionTime.Add(o.patience(c))
}

// faulty reports whether Ready is False for a cause that may need a person.
func (o Object) faulty(ready *metav1.Condition, conditions []metav1.Condition) bool {
	degraded := meta.FindStatusCondition(conditions, v1alpha1.ConditionDegraded)
	failure := meta.FindStatusCondition(conditions, v1alpha1.ConditionReplicaFailure)
	ofPods := failure != nil && failure.Status == metav1.ConditionTrue && failure.Reason == ready.Reason
	switch {
	case ready.Status != metav1.ConditionFalse:
		return false
	case degraded == nil: // a WorkerBudget has no rollout, so each reason is a fault
		return true
	case ready.Reason == v1alpha1.ReasonProducerNotReady:
		return o.ProducerStalled
	case ready.Reason == v1alpha1.ReasonProgressDeadlineExceeded:
		return !lacksRoom(failure)
	case ready.Reason == v1alpha1.ReasonChildFailed: // also a Deployment that is past its deadline
		return !lacksRoom(meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable))
	case ofPods:
		return !lacksRoom(failure)
	}
	return degraded.Status == metav1.ConditionTrue && !quotaUsedUp(ready)
}

// lacksRoom reports whether pods wait for a node or for other pods to end. Either can take any time.
func lacksRoom(c *metav1.Condition) bool {
	return c != nil && (c.Reason == v1alpha1.ReasonUnschedulable || c.Reason == v1alpha1.ReasonNodeLost || quotaUsedUp(c))
}

func quotaUsedUp(c *metav1.Condition) bool {
	return c.Reason == v1alpha1.ReasonQuotaExceeded && !strings.Contains(c.Message, "must specify")
}

// failsToStart reports whether a ready pod would disprove a reason.
func failsToStart(reason string) bool {
	switch reason {
	case v1alpha1.ReasonImagePullFailed, v1alpha1.ReasonContainerConfigError, v1alpha1.ReasonContainerStartFailed, v1alpha1.ReasonPodStartFailed,
		v1alpha1.ReasonCrashLoopBackOff, v1alpha1.ReasonPodFailed, v1alpha1.ReasonStartupDeadlineExceeded,
		v1alpha1.ReasonPodForbidden, v1alpha1.ReasonQuotaExceeded, v1alpha1.ReasonInvalidTemplate:
		return true
	}
	return false
}

// patience returns how long a fault must last.
func (o Object) patience(fault *metav1.Condition) time.Duration {
	deadline := max(cmp.Or(o.Deadline, defaultDeadline), retriedAfter)
	switch fault.Reason {
	case v1alpha1.ReasonImagePullFailed:
		if busyRegistry.MatchString(fault.Message) {
			return deadline
		}
		return retriedAfter
	case v1alpha1.ReasonContainerConfigError, v1alpha1.ReasonPodForbidden, v1alpha1.ReasonChildFailed:
		if awaitsOther.MatchString(fault.Message) {
			return deadline
		}
		return retriedAfter
	case v1alpha1.ReasonNameConflict, v1alpha1.ReasonSecretFull, v1alpha1.ReasonQuotaExceeded, v1alpha1.ReasonMeshDemandsTLS,
		v1alpha1.ReasonResourceNotRequested, v1alpha1.ReasonPodExceedsBudget, v1alpha1.ReasonMinimumsExceedBudget:
		return retriedAfter
	case v1alpha1.ReasonProducerNotFound, v1alpha1.ReasonProducerUnreachable, v1alpha1.ReasonBudgetUnavailable,
		v1alpha1.ReasonQueueSecretNotFound, v1alpha1.ReasonSourceFailing, v1alpha1.ReasonStandbyNotReady, v1alpha1.ReasonPodsUnknown,
		v1alpha1.ReasonUnschedulable, v1alpha1.ReasonNodeLost, v1alpha1.ReasonPodStartFailed, v1alpha1.ReasonContainerStartFailed,
		v1alpha1.ReasonCrashLoopBackOff, v1alpha1.ReasonPodFailed, v1alpha1.ReasonStartupDeadlineExceeded:
		return deadline // a program often crashes until its database runs
	}
	return certainAfter
}
