package workerpool

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
)

// announce records events. It is called only after the status was written.
func (r *Reconciler) announce(s state, after v1alpha1.WorkerPoolStatus, out outcome, book *ledger) {
	pool := s.pool
	if pool.Spec.Autoscaling == nil {
		book.announced = nil
	}
	if out.recorded {
		from, to := pool.Status.DesiredReplicas, after.LastDecision.Desired
		if pool.Status.ObservedGeneration < 1 { // a new pool has the workers that it adopts
			from = max(from, after.Replicas)
		}
		if book.announced != nil { // the cache may not show our last status yet
			from = *book.announced
		}
		if book.announced = &to; from != to {
			// The recorder takes events of the same action for one, and keeps the first note.
			r.Recorder.Eventf(pool, nil, corev1.EventTypeNormal, v1alpha1.EventScaled, fmt.Sprintf("ScaleFrom%dTo%d", from, to),
				"scaled from %d to %d: %s", from, to, after.LastDecision.Message)
		}
	}
	apply.Warn(r.Recorder, pool, pool.Status.Conditions, after.Conditions,
		v1alpha1.ConditionReplicaFailure, v1alpha1.ConditionDegraded, v1alpha1.ConditionJobsFailing, v1alpha1.ConditionJobsStuck)
	if after.ObservedGeneration != pool.Status.ObservedGeneration {
		apply.WarnOfValues(r.Recorder, pool, append(pool.Warnings(), children.ScheduleWarnings(pool)...))
		if s.replicasWarning != "" {
			apply.Record(r.Recorder, pool, corev1.EventTypeWarning, v1alpha1.EventReplicasIgnored, "Validate", "%s", s.replicasWarning)
		}
	}
	if names := book.paused.announce(s.workers); len(names) > 0 {
		apply.Record(r.Recorder, pool, corev1.EventTypeWarning, v1alpha1.EventWorkersPaused, "Pause",
			"the producer paused %s for failing jobs that other pods finish; a pod that keeps failing is replaced", listed(names))
	}
	r.announceWrites(pool, out)
}

// templateWarnings names what a Deployment's pods would get from the template, and a pool's pods do not.
func templateWarnings(pool *v1alpha1.WorkerPool) (warnings []string) {
	template := &pool.Spec.Template
	var replaced []string
	for name, value := range children.PoolLabels(pool.Name, pool.Spec.ProducerRef.Name) {
		if own, set := template.Labels[name]; set && own != value {
			replaced = append(replaced, name+"="+value)
		}
	}
	if slices.Sort(replaced); len(replaced) > 0 {
		warnings = append(warnings, fmt.Sprintf("the pods get %s in place of the values in spec.template.metadata.labels: select them by another label, such as %s=%s",
			strings.Join(replaced, ", "), v1alpha1.LabelPool, pool.Name))
	}
	account := cmp.Or(template.Spec.ServiceAccountName, template.Spec.DeprecatedServiceAccount)
	projectsToken := slices.ContainsFunc(template.Spec.Volumes, func(v corev1.Volume) bool {
		return v.Projected != nil && slices.ContainsFunc(v.Projected.Sources, func(s corev1.VolumeProjection) bool { return s.ServiceAccountToken != nil })
	})
	if account != "" && !projectsToken && template.Spec.AutomountServiceAccountToken == nil && pool.Spec.Worker.Membership != v1alpha1.MembershipMember {
		warnings = append(warnings, fmt.Sprintf("the pods get no token of the ServiceAccount %s: set automountServiceAccountToken: true in spec.template.spec if they need it, or false if not", account))
	}
	return warnings
}

// announceWrites records events about what was written. It is called also when the reconcile fails, because the next
// one does not repeat these writes.
func (r *Reconciler) announceWrites(pool *v1alpha1.WorkerPool, out outcome) {
	apply.WarnOfOverrides(r.Recorder, pool, out.overridden)
	if out.revised { // not for each generation, because scaling makes one
		apply.WarnOfValues(r.Recorder, pool, templateWarnings(pool))
	}
	if out.markErr != nil {
		apply.Record(r.Recorder, pool, corev1.EventTypeWarning, v1alpha1.EventAnnotationFailed, "Annotate",
			"failed to update the eviction annotations of a worker pod: %.200s", out.markErr.Error())
	}
	if len(out.created) > 0 {
		note := "created " + listed(out.created)
		if out.lastGood {
			note += " from the last good template, because spec.template fails or has failed jobs"
		}
		apply.Record(r.Recorder, pool, corev1.EventTypeNormal, v1alpha1.EventWorkerCreated, "Create", "%s", note)
	}
	byReason := map[string][]string{}
	for _, d := range out.deleted {
		byReason[d.why.text] = append(byReason[d.why.text], d.pod.Name)
	}
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		apply.Record(r.Recorder, pool, corev1.EventTypeNormal, v1alpha1.EventWorkerDeleted, "Delete", "deleted %s (%s)", listed(byReason[why]), why)
	}
}
