package workerpool

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/grace"
	"github.com/workpull/operator/controllers/podstate"
)

// observeTemplate notes what is known of spec.template now. Pods come and go, so their evidence is kept in
// status.template. The ledger comes first: the cache shows the status later, and an older CRD lacks the field.
func (s *state) observeTemplate() {
	last := s.lastTemplate()
	s.proof = s.proof.advance(s, last)
	s.template = s.templateAfter(last)
	if at := s.proof.rolledOutAt; !at.IsZero() {
		s.template.RolledOutAt = &metav1.Time{Time: at}
	}
	if (s.templateFails() || s.proof.checks()) && !s.pool.Spec.Paused {
		s.proof.passUnstartable(s)
		s.chooseLastGood(s.proof.candidate())
	}
}

// lastTemplate returns the state of spec.template before this reconcile.
func (s *state) lastTemplate() v1alpha1.TemplateStatus {
	if stored := s.pool.Status.Template; s.template.Revision == "" && stored != nil {
		return *stored
	}
	return s.template
}

// templateAfter returns the state of spec.template that follows the last one.
func (s *state) templateAfter(last v1alpha1.TemplateStatus) v1alpha1.TemplateStatus {
	t := v1alpha1.TemplateStatus{Revision: s.specRevision, State: v1alpha1.TemplateTrying}
	switch {
	case s.exposure.failed:
		t.State, t.Reason, t.Message = v1alpha1.TemplateFailed, v1alpha1.ReasonHandlerExposed, exposedMessage
		return t
	case s.proof.failure != "":
		t.State, t.Reason, t.Message = v1alpha1.TemplateFailed, v1alpha1.ReasonJobsFail, s.proof.failure
		return t
	case s.proof.checks():
		return t
	case s.pool.Status.CurrentRevision == s.specRevision, !s.proof.holds && slices.ContainsFunc(s.withRevision(s.specRevision), s.available):
		t.State = v1alpha1.TemplateProven
	case last.Revision == t.Revision && last.Reason != v1alpha1.ReasonJobsFail:
		t = last
	}
	if t.State == v1alpha1.TemplateProven || s.pool.Spec.Paused {
		return t
	}
	if c, fails := s.templateFailure(t.State); fails {
		t.State, t.Reason, t.Message = v1alpha1.TemplateFailed, c.Reason, c.Message
	}
	return t
}

// templateFailure returns why pods of the current template fail, if the template may be the cause. A lack of room counts
// only after the progress deadline, because a rollout can make room.
func (s *state) templateFailure(before v1alpha1.TemplateState) (metav1.Condition, bool) {
	own := *s
	own.workers = podsThat(s.workers, func(w worker) bool { return !w.outdated && !podstate.Disrupted(w.pod) })
	if !slices.ContainsFunc(own.workers, func(w worker) bool { return w.pod == s.setup.Pod }) {
		own.setup.Text = ""
	}
	own, _, _ = withoutGraced(own, outcome{})
	causes := []metav1.Condition{podFailure(own, v1alpha1.WorkerPoolStatus{})}
	if r := s.refusal; r != nil && !r.lastGood && !r.at.Before(grace.End(r.message, r.since)) {
		causes = append(causes, metav1.Condition{Reason: r.reason, Message: r.message})
	}
	for _, c := range causes {
		switch {
		case c.Reason == v1alpha1.ReasonNoFailure, c.Reason == v1alpha1.ReasonSidecarFailed, c.Reason == v1alpha1.ReasonNodeLost:
		case own.mayGetRoom(c):
			if s.reportedStuck() && before != v1alpha1.TemplateFailed {
				return c, true
			}
		default:
			return c, true
		}
	}
	return metav1.Condition{}, false
}

// noteUntried returns the state of the template after the number of workers was decided.
func (s *state) noteUntried() v1alpha1.TemplateStatus {
	t := s.template
	if t.State == v1alpha1.TemplateTrying && s.desired() == 0 && !s.proof.needsWorker() && s.settled && s.producer {
		t.State = v1alpha1.TemplateUntried
	}
	if t.State == v1alpha1.TemplateUntried && s.triesTemplate() {
		t.State = v1alpha1.TemplateTrying
	}
	return t
}

// rolledOut returns status.currentRevision. The first is that of any available pod, also if the template has changed since.
func (s *state) rolledOut() string {
	if s.proof.failure != "" {
		return s.proof.lastGood
	}
	last := s.pool.Status.CurrentRevision
	if s.template.State == v1alpha1.TemplateProven && (last == "" || !s.rollingOut() && !s.pool.Spec.Paused) {
		return s.specRevision
	}
	// Only the handler of spec.template is tried, so that of an older one may be exposed.
	good := func(w worker) bool { return s.available(w) && w.pod.Labels[v1alpha1.LabelHandlerPort] == "" }
	if i := slices.IndexFunc(s.workers, good); last == "" && i >= 0 {
		return s.workers[i].pod.Labels[v1alpha1.LabelRevision]
	}
	return last
}

// triesTemplate reports whether the pool needs a worker for spec.strategy.tryTemplate.
func (s *state) triesTemplate() bool {
	spec := &s.pool.Spec
	return spec.Strategy.TryTemplate && !spec.Paused && !spec.Suspend && s.template.State != v1alpha1.TemplateProven && s.proof.failure == "" && !s.exposure.failed
}

// needsTrialWorker reports whether the worker that tries the template counts among the desired ones. While the pool falls
// back, it comes on top.
func (s *state) needsTrialWorker() bool {
	return s.triesTemplate() && !s.fallsBack() || s.proof.needsWorker() && s.autoscaling != nil
}

// templateFails reports whether the pool should have workers of spec.template, and none has worked.
func (s *state) templateFails() bool {
	return s.template.State == v1alpha1.TemplateFailed && !s.pool.Spec.Paused && !s.pool.Spec.Suspend
}

// withTemplateFailure returns ReplicaFailure for a template that fails. The stored failure is reported unless a pod has a
// more serious one.
func (s *state) withTemplateFailure(c metav1.Condition) metav1.Condition {
	milder := []string{v1alpha1.ReasonNoFailure, v1alpha1.ReasonQuotaExceeded, v1alpha1.ReasonUnschedulable,
		v1alpha1.ReasonSidecarFailed, v1alpha1.ReasonNodeLost}
	if s.templateFails() && (s.proof.failure != "" || s.exposure.failed) {
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, s.template.Reason, s.template.Message
	} else if s.templateFails() && slices.Contains(milder, c.Reason) {
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, s.template.Reason, "the template failed earlier: "+s.template.Message
		if s.desired() > 0 && !slices.ContainsFunc(s.workers, func(w worker) bool { return !w.outdated }) {
			c.Message += "; no pod is trying it: to try again now, change spec.template"
		}
	}
	return c
}
