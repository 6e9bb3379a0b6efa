package workerpool

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
)

func available(s state, status v1alpha1.WorkerPoolStatus) metav1.Condition {
	working, _ := s.working()
	c := metav1.Condition{Type: v1alpha1.ConditionAvailable}
	switch {
	case s.transport.switching:
		c.Status, c.Reason = metav1.ConditionFalse, v1alpha1.ReasonSwitchingTransport
		c.Message = "the pool is suspended while Producer " + s.pool.Spec.ProducerRef.Name + " switches its transport"
	case s.pool.Spec.Suspend && len(s.invalid) == 0:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonSuspended, "spec.suspend is true"
		if status.DesiredReplicas > 0 {
			c.Message += "; workers will be removed when the producer responds"
		}
	case status.DesiredReplicas == 0:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonScaledToZero, "the pool is scaled to zero"
		if s.budgeted && s.order.Decision.LimitedBy == string(scaling.Budget) {
			c.Message += " until WorkerBudget " + s.pool.Spec.Budget.Name + " has a place for it"
		}
		if s.template.State == v1alpha1.TemplateUntried {
			c.Message += "; no pod has tried the template yet"
		}
	case working >= int(status.DesiredReplicas):
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonReady, "all workers are ready"
	default:
		c.Status, c.Reason = metav1.ConditionFalse, v1alpha1.ReasonWorkersNotReady
		c.Message = "fewer workers are ready than desired"
	}
	return c
}

func progressing(s state, status v1alpha1.WorkerPoolStatus) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue}
	replacing := slices.ContainsFunc(s.workers, worker.broken) || s.whyMoving() != ""
	switch {
	case s.rollingOut() && s.stuck():
		c.Status, c.Reason = metav1.ConditionFalse, v1alpha1.ReasonProgressDeadlineExceeded
		c.Message = fmt.Sprintf("no updated worker became available within spec.progressDeadlineSeconds (%ds)", *s.pool.Spec.ProgressDeadlineSeconds)
	case s.rollingOut():
		c.Reason, c.Message = v1alpha1.ReasonRollingOut, s.whyRollingOut()+s.awaitedJob()
	case status.Replicas != status.DesiredReplicas || status.StartingReplicas > 0 || status.RetiringReplicas > 0 ||
		status.TerminatingReplicas > 0 || replacing || s.surplus() > 0:
		c.Reason, c.Message = v1alpha1.ReasonScaling, s.whyProgressing()
		if job := s.awaitedJob(); job != "" {
			c.Message = strings.TrimSuffix(c.Message, ".") + job
		}
	case s.pauseHoldsTemplate():
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonPaused, whyPaused
	default:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonStable, "no workers are starting or stopping"
	}
	return c
}

// surplus is how many pods there are too many. Without its Producer a pool needs none. Those that are being
// replaced and the extra ones of a paused rollout count only then, and in a pool of size 0.
func (s *state) surplus() int {
	n, desired := 0, int(s.desired())
	if !s.producer {
		desired = 0
	}
	for _, w := range s.workers {
		kept := s.pool.Spec.Paused && s.memory.extra[w.pod.UID]
		if w.present() && (desired == 0 || !s.order.Leaving[w.pod.UID] && !kept) {
			n++
		}
	}
	return max(n-desired, 0)
}

// working is how many ready pods get jobs, and how many of these are of the current template and available.
func (s *state) working() (all, updated int) {
	for _, w := range s.workers {
		if w.class != ready || s.retired(w) {
			continue
		}
		all++
		if !w.outdated && s.available(w) {
			updated++
		}
	}
	return all, updated
}

// retired reports whether a worker gets no more jobs.
func (s *state) retired(w worker) bool {
	uid := w.pod.UID
	return s.order.Leaving[uid] || s.order.Surplus[uid] || s.order.Delete[uid]
}

// whyProgressing says why workers start or leave.
func (s *state) whyProgressing() string {
	switch moving, barred := s.whyMoving(), s.barToPods(s.rollOut(s.workers, int(s.desired()))); {
	case barred != nil && barred.message != "":
		return barred.message
	case moving != "":
		return moving
	case s.surplus() > 0 && s.order.Decision.Message != "" && (!s.producer || s.pool.Spec.Suspend || s.pool.Spec.Autoscaling == nil && s.order.Decision.Desired == s.desired()):
		return s.order.Decision.Message
	default:
		return "workers are starting or stopping"
	}
}

// pauseHoldsTemplate reports whether a pause keeps a change of the template from workers.
func (s *state) pauseHoldsTemplate() bool {
	return s.pool.Spec.Paused && (s.current.Labels[v1alpha1.LabelRevision] != s.specRevision ||
		slices.ContainsFunc(s.workers, func(w worker) bool { return w.outdated && w.present() }))
}

func (s *state) whyYielding() string {
	return "no worker is created until " + s.yield.HeldFor + " has room"
}

const whyChecking = "checking whether the last good template does better than the updated workers"

const whyDoubted = "waiting to see whether the updated workers recover"

const whyPaused = "spec.paused is true; not all workers have the latest template"

// rollingOut reports whether a pool waits for workers of a new template: older ones are still there, or no new one
// has become available.
func (s *state) rollingOut() bool {
	if len(s.invalid) == 0 && (s.fallsBack() || s.proof.pending) {
		return true
	}
	_, updated := s.working()
	if len(s.invalid) > 0 || s.pool.Spec.Paused || updated >= int(s.desired()) {
		return false
	}
	last := s.pool.Status.CurrentRevision
	ended := last == s.current.Labels[v1alpha1.LabelRevision]
	return last != "" && !ended && updated == 0 ||
		slices.ContainsFunc(s.workers, func(w worker) bool { return w.outdated && w.present() && (!ended || !s.retired(w)) })
}

func (s *state) whyRollingOut() string {
	switch {
	case s.proof.checks():
		return whyChecking + s.aboutFinding()
	case s.fallsBack():
		return "the template fails, so new workers get " + s.describeRevision(s.lastGoodRevision)
	case s.proof.pending && (s.proof.tally.Failed > 0 || !s.proof.doubtAt.IsZero()):
		return whyDoubted + s.aboutFinding()
	case s.proof.pending:
		return "waiting for the updated workers to confirm jobs"
	}
	_, updated := s.working()
	message := fmt.Sprintf("updated workers available: %d of %d", updated, s.desired())
	finishing := 0
	for _, w := range s.workers {
		if w.outdated && w.class != terminating && s.order.Leaving[w.pod.UID] {
			finishing++
		}
	}
	if finishing > 0 {
		message += fmt.Sprintf("; old workers finishing their jobs: %d", finishing)
	}
	return message
}

// progress is how far a rollout has come.
type progress struct {
	revision  string
	available int       // the most workers of the revision that were available at once
	at        time.Time // when the deadline last began
}

// advance returns how far the rollout is now. The time in which older workers finish their jobs does not count.
func (p progress) advance(s *state) progress {
	now := progress{revision: s.current.Labels[v1alpha1.LabelRevision], at: s.now}
	rollout := s.rollOut(s.workers, int(s.desired()))
	expected := rollout.missing > 0 || s.fallsBack() || s.proof.holds
	for _, w := range s.workers {
		switch {
		case !w.present() || w.outdated:
		case s.available(w):
			now.available++
		default:
			expected = true
		}
	}
	if rollout.waitsForJobs || s.yield.holds() || rollout.missing > 0 && s.awaitsPlace() || s.producerWaits != "" { // no worker is ready without its producer
		expected = false
	}
	switch {
	case p.at.IsZero() && s.reportedStuck():
		now.at = s.now.Add(-s.progressDeadline()) // the operator restarted
	case s.rollingOut() && expected && p.revision == now.revision && now.available <= p.available:
		return p
	}
	return now
}

// stuck reports whether no new worker has become available for progressDeadlineSeconds.
func (s *state) stuck() bool {
	return !s.progress.at.IsZero() && !s.within(s.progress.at, s.progressDeadline())
}

// reportedStuck reports whether the stored status says that the rollout of this spec is past its deadline.
func (s *state) reportedStuck() bool {
	last := meta.FindStatusCondition(s.pool.Status.Conditions, v1alpha1.ConditionProgressing)
	return last != nil && last.Reason == v1alpha1.ReasonProgressDeadlineExceeded && last.ObservedGeneration == s.pool.Generation
}

func (s *state) progressDeadline() time.Duration {
	return seconds(*s.pool.Spec.ProgressDeadlineSeconds)
}
