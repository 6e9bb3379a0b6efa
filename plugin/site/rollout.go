package site

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/display"
)

const (
	// faultLasts is how long a fault must last until a rollout counts as stuck. It may be that of a pod which is being replaced.
	faultLasts = 20 * time.Second
	// producerDeadline is the progress deadline of a producer's Deployment. A StatefulSet has none, and a quota hides it.
	producerDeadline = 10 * time.Minute
)

// Rollout is how far the pods of an object have its latest template.
type Rollout struct {
	Done    bool   `json:"done"`
	Reason  string `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
	// Faulty rollouts are stuck if they stay so for Patience.
	Faulty   bool          `json:"-"`
	Patience time.Duration `json:"-"`
}

// Rollout reads the object again.
func (o *Object) Rollout(ctx context.Context) (Rollout, error) {
	if err := o.read(ctx); err != nil {
		return Rollout{}, err
	}
	if o.Pool == nil {
		return producerRollout(o.Producer), nil
	}
	r := poolRollout(o.Pool)
	if !r.Done || o.Pool.Status.Template == nil {
		return r, nil
	}
	// A pool is Ready while its old workers finish their jobs.
	old, err := o.pods(ctx, fmt.Sprintf("%s,%s!=%s", o.selector(), v1alpha1.LabelRevision, o.Pool.Status.Template.Revision))
	if n := running(old); n > 0 {
		r = Rollout{Reason: v1alpha1.ReasonRollingOut, Message: "the jobs of " + display.Counted(n, "old worker") + " have not ended"}
	}
	return r, err
}

func running(pods []corev1.Pod) (n int) {
	for i := range pods {
		if pod := &pods[i]; pod.DeletionTimestamp == nil && !podstate.Ended(pod) && !podstate.NodeLost(pod) {
			n++
		}
	}
	return n
}

// rolloutOf goes by what both kinds have in common.
func rolloutOf(conditions []metav1.Condition, generation int64) Rollout {
	ready := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.ObservedGeneration < generation {
		return Rollout{Message: unseenSpec}
	}
	r := Rollout{Done: ready.Status == metav1.ConditionTrue, Reason: ready.Reason, Message: ready.Message}
	r.Faulty = !r.Done && (meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionDegraded) || meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionStalled))
	if r.Reason != v1alpha1.ReasonProgressDeadlineExceeded && r.Reason != v1alpha1.ReasonInvalidSpec {
		r.Patience = faultLasts
	}
	return r
}

func poolRollout(pool *v1alpha1.WorkerPool) Rollout {
	r := rolloutOf(pool.Status.Conditions, pool.Generation)
	progressing := meta.FindStatusCondition(pool.Status.Conditions, v1alpha1.ConditionProgressing)
	switch {
	case r.Reason == v1alpha1.ReasonPaused:
		r.Done, r.Faulty, r.Patience = false, true, 0
	case r.Done, r.Faulty, r.Reason == "", r.Reason == v1alpha1.ReasonSwitchingTransport:
	case progressing == nil || progressing.Reason != v1alpha1.ReasonRollingOut: // the operator keeps no deadline for a first template
		pool.SetDefaults()
		r.Faulty, r.Patience = true, time.Duration(*pool.Spec.ProgressDeadlineSeconds)*time.Second
	}
	return r
}

func producerRollout(p *v1alpha1.Producer) Rollout {
	r := rolloutOf(p.Status.Conditions, p.Generation)
	if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionProgressing); r.Done && c != nil && c.Status == metav1.ConditionTrue {
		r = Rollout{Reason: c.Reason, Message: c.Message}
	}
	ofSource := r.Reason == v1alpha1.ReasonSourceStarting || r.Reason == v1alpha1.ReasonSourceFailing
	if ofSource && meta.IsStatusConditionTrue(p.Status.Conditions, v1alpha1.ConditionAvailable) {
		r.Message += " (the producer itself is available)"
	}
	// Workers make room in a quota when their jobs end, and a switch of the transport waits for those too.
	if !r.Done && r.Reason != "" && r.Reason != v1alpha1.ReasonSwitchingTransport && (!r.Faulty || r.Reason == v1alpha1.ReasonQuotaExceeded) {
		r.Faulty, r.Patience = true, producerDeadline
	}
	return r
}
