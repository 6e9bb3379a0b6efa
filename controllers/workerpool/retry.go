package workerpool

import (
	"cmp"
	"context"
	"slices"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/workpull/operator/api/v1alpha1"
)

// A retry may wait for an hour, and another template may be the fix for it. So the failed jobs run at once when a pool has
// changed over to another template.

// retryPause is the time until a producer that has not answered is told again.
const retryPause = 5 * time.Second

// soleRevision returns the revision of the template that would run any job of the pool now, or "" while that is open. An
// untried template counts, because only a job would start its first pod.
func (s *state) soleRevision() string {
	revision := s.specRevision
	switch state := s.template.State; {
	case s.pool.Spec.Paused || s.pool.Spec.Suspend:
		return ""
	case s.proof.failure != "":
		revision = s.proof.lastGood
	case state != v1alpha1.TemplateProven && state != v1alpha1.TemplateUntried:
		return ""
	}
	other := func(w worker) bool {
		return w.present() && !s.report.Retired[w.pod.UID] && w.pod.Labels[v1alpha1.LabelRevision] != revision &&
			(w.outdated || !s.proof.retries(s)) // the failures at a trial are not charged
	}
	if slices.ContainsFunc(s.workers, other) {
		return ""
	}
	return revision
}

// retryFailed ends the backoffs at the pool's producer, once for each change of the sole revision.
func (r *Reconciler) retryFailed(ctx context.Context, s *state) {
	revision, failed := s.soleRevision(), ""
	if s.proof.failure != "" { // its jobs have failed, also if it never was the sole revision
		failed = " after " + s.specRevision
	}
	s.retriedFor = cmp.Or(s.retriedFor, cmp.Or(s.pool.Status.CurrentRevision, s.specRevision)+failed)
	if r.Producers == nil || revision == "" || revision+failed == s.retriedFor {
		return
	}
	if err := r.Producers.RetryFailed(ctx, s.producerKey()); err != nil {
		ctrl.LoggerFrom(ctx).V(1).Info("Failed to have the producer retry its failed jobs", "reason", err)
		s.lookAgain(retryPause)
		return
	}
	s.retriedFor = revision + failed
}
