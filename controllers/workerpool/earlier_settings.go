package workerpool

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/apply"
	"github.com/workpull/operator/runtime/podenv"
)

// earlierSettings says which settings have changed since workers were created, and how to apply them. Such a change
// replaces no pod. It returns "" if the workers that stay have the present settings.
func (s *state) earlierSettings() string {
	if len(s.invalid) > 0 {
		return ""
	}
	spec := &s.pool.Spec
	staying := podsThat(s.workers, func(w worker) bool { return w.present() && !s.retired(w) && (!w.outdated || spec.Paused) })
	var changes []string
	for _, setting := range []struct{ field, variable, value string }{
		{"worker.concurrency", podenv.Concurrency, strconv.Itoa(int(spec.Worker.Concurrency))},
		{"worker.flowControlWindow", podenv.FlowControlWindow, strconv.Itoa(int(spec.Worker.FlowControlWindow))},
		{"drain.timeout", podenv.DrainTimeout, spec.Drain.Timeout.Duration.String()},
		{"weight", podenv.Weight, strconv.Itoa(int(spec.Weight))},
	} {
		if others := otherValues(staying, setting.variable, setting.value); len(others) > 0 {
			changes = append(changes, fmt.Sprintf("spec.%s is %s, but running workers still have %s", setting.field, setting.value, strings.Join(others, " or ")))
		}
	}
	if len(changes) == 0 {
		return ""
	}
	return fmt.Sprintf("%s; to replace them after their jobs, run: kubectl workpull restart pool/%s -n %s",
		strings.Join(changes, "; "), s.pool.Name, s.pool.Namespace)
}

// otherValues returns the sorted values that the workers have in a variable, without the wanted value.
func otherValues(workers []worker, variable, wanted string) []string {
	others := map[string]bool{}
	for _, w := range workers {
		if value := cmp.Or(envOf(w.pod, podenv.AgentContainer, variable), envOf(w.pod, v1alpha1.WorkerContainer, variable), wanted); value != wanted {
			others[value] = true
		}
	}
	return slices.Sorted(maps.Keys(others))
}

// setRestartNeeded sets or removes the condition of that name.
func (s *state) setRestartNeeded(status *v1alpha1.WorkerPoolStatus) {
	message := s.earlierSettings()
	if message == "" {
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionRestartNeeded)
		return
	}
	apply.SetConditions(&status.Conditions, s.pool, s.now, metav1.Condition{
		Type: v1alpha1.ConditionRestartNeeded, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonEarlierSettings, Message: message,
	})
}

// warnOfEarlierSettings records an event for each change that running workers lack, also if they lack an earlier one.
func (r *Reconciler) warnOfEarlierSettings(pool *v1alpha1.WorkerPool, after v1alpha1.WorkerPoolStatus) {
	old := meta.FindStatusCondition(pool.Status.Conditions, v1alpha1.ConditionRestartNeeded)
	now := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionRestartNeeded)
	if now != nil && (old == nil || old.Message != now.Message && old.ObservedGeneration != now.ObservedGeneration) {
		apply.Record(r.Recorder, pool, corev1.EventTypeWarning, now.Reason, "Reconcile", "%s", now.Message)
	}
}
