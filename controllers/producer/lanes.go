package producer

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/untyped"
	"github.com/workpull/operator/internal/lanes"
)

// lanesGrace is how long a fault of the lanes lasts until an Event says so. The objects of a manifest come one by one.
const lanesGrace = 10 * time.Second

// laneState is what a Producer and its pools say of lanes.
type laneState struct {
	pools  children.PoolLanes
	config lanes.Config
}

func (r *Reconciler) observeLanes(ctx context.Context, s *state) (err error) {
	s.lanes.pools, err = untyped.PoolLanes(ctx, cmp.Or[client.Reader](r.objects, r.Client), client.ObjectKeyFromObject(s.producer))
	s.lanes.config = children.Lanes(s.producer, s.lanes.pools)
	return err
}

// producerOfPool maps a WorkerPool to its Producer.
func producerOfPool(_ context.Context, pool client.Object) []ctrl.Request {
	return []ctrl.Request{{NamespacedName: client.ObjectKey{Namespace: pool.GetNamespace(), Name: untyped.ProducerOf(pool.(*unstructured.Unstructured))}}}
}

// lanesBehind reports whether the active pod answers with other lanes than it should have.
func (s *state) lanesBehind() bool {
	return s.answers() && s.jobs.LanesVersion != s.lanes.config.Version()
}

// lanesServed returns the condition LanesServed.
func lanesServed(s *state) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionLanesServed, Status: metav1.ConditionFalse}
	var names []string
	for _, l := range s.lanes.config.Lanes {
		names = append(names, l.Name)
	}
	for _, pool := range slices.Sorted(maps.Keys(s.lanes.pools)) {
		if c.Reason, c.Message = s.lanes.pools.Fault(pool, names); c.Reason != "" {
			return c
		}
	}
	switch unserved := children.Unserved(s.lanes.config, s.jobs.DefaultStranded); {
	case len(unserved) > 0:
		c.Reason, c.Message = v1alpha1.ReasonNoPool, "no pool serves the lane "+strings.Join(unserved, ", nor ")+
			", so its jobs wait; name it in spec.lanes of a WorkerPool, or add a WorkerPool without spec.lanes"
	case s.lanesBehind():
		c.Reason, c.Message = v1alpha1.ReasonLanesPending, lanesPending
	default:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "each lane has a pool"
	}
	return c
}

const lanesPending = "the producer has not loaded the present lanes yet; if this lasts, its image needs a release that has lanes"

// withLanes sets the condition LanesServed, or removes it if there are no lanes. It returns the condition Ready, which
// waits for the producer to load the lanes, and mentions their faults.
func withLanes(status *v1alpha1.ProducerStatus, s *state, ready metav1.Condition) metav1.Condition {
	if len(s.invalid) > 0 {
		return ready
	}
	served := lanesServed(s)
	if s.lanes.config.Version() == "" {
		meta.RemoveStatusCondition(&status.Conditions, served.Type)
	} else {
		apply.SetConditions(&status.Conditions, s.producer, s.now, served)
	}
	switch {
	case ready.Status != metav1.ConditionTrue:
	case s.lanesBehind():
		ready.Status, ready.Reason, ready.Message = metav1.ConditionFalse, v1alpha1.ReasonLanesPending, lanesPending
	case served.Status == metav1.ConditionFalse:
		ready.Message += "; " + served.Message
	}
	return ready
}

// warnOfLanes records an Event for a fault of the lanes, once for each message. It returns when to look again, or zero.
func (r *Reconciler) warnOfLanes(s *state, status v1alpha1.ProducerStatus) time.Time {
	key, c := client.ObjectKeyFromObject(s.producer), meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionLanesServed)
	if c == nil || c.Status != metav1.ConditionFalse {
		r.laneWarnings.Delete(key)
		return time.Time{}
	}
	if due := c.LastTransitionTime.Add(lanesGrace); s.now.Before(due) {
		return due
	}
	if last, _ := r.laneWarnings.Swap(key, c.Message); last != c.Message {
		apply.Record(r.Recorder, s.producer, corev1.EventTypeWarning, c.Reason, "Reconcile", "%s", c.Message)
	}
	return time.Time{}
}
