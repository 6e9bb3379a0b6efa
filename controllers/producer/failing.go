package producer

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/internal/display"
)

// setJobsFailing sets the conditions JobsFailing and JobsStuck, or removes them if nothing is known. The Producer's pools copy them.
func setJobsFailing(status *v1alpha1.ProducerStatus, s *state) {
	switch {
	case status.Jobs != nil && s.jobs.Counts == nil: // a new operator keeps them for as long as the stored counts
	case status.Jobs == nil:
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionJobsFailing)
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionJobsStuck)
	default:
		apply.SetConditions(&status.Conditions, s.producer, s.now, jobsFailing(s), jobsStuck(s))
	}
}

func jobsFailing(s *state) metav1.Condition {
	f := s.jobs.Failures
	c := metav1.Condition{
		Type: v1alpha1.ConditionJobsFailing, Status: metav1.ConditionTrue,
		Reason: v1alpha1.ReasonNoJobSucceeds, Message: "jobs of Producer " + s.producer.Name + " fail, and none succeeds",
	}
	if f.Lanes != "" {
		c.Message = "jobs in the lane " + f.Lanes + " of Producer " + s.producer.Name + " fail, and none succeeds there"
	}
	switch {
	case !f.Failing && f.FailingKinds != "":
		c.Reason, c.Message = v1alpha1.ReasonKindOnlyFails, f.FailingKinds
	case !f.Failing:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "the producer reports no series of failed jobs"
	case f.Tripped:
		c.Reason = v1alpha1.ReasonCircuitBreakerTripped
		c.Message += "; the circuit breaker has tripped, so it slows retries and the growth of pools"
	}
	if f.Failing && f.FailingKinds != "" {
		c.Message += "; " + f.FailingKinds
	}
	if f.Overdrawn {
		c.Message += "; failed jobs have used up the producer's memory, so few new jobs start"
	}
	if c.Status == metav1.ConditionTrue { // the reason may hold a secret, and more people can read this object than its jobs
		c.Message += "; to see why, run: " + display.TopCommand(s.producer.Namespace, s.producer.Name)
	}
	return c
}

func jobsStuck(s *state) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionJobsStuck, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonAsExpected, Message: "the producer reports no stuck jobs"}
	advice := "; to see the jobs, run: " + display.TopCommand(s.producer.Namespace, s.producer.Name)
	roomAdvice := "; to see what takes the room, run: " + display.TopCommand(s.producer.Namespace, s.producer.Name)
	switch f := s.jobs.Failures; {
	case f.ResultsDeferred:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonNoRoomForResults, "the queue has no room for results, so only joins start"+roomAdvice
	case f.TagHeld:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonNoRoomForResults, "the results of a tag have no more room, so its jobs wait"+roomAdvice
	case f.Overdue != "":
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonJobsOverdue, f.Overdue+advice
	case f.Unjudged != "":
		c.Status, c.Reason, c.Message = metav1.ConditionUnknown, v1alpha1.ReasonUsualTimeUnknown, f.Unjudged+advice
	}
	return c
}
