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
	pools     children.PoolLanes
	config    lanes.Config
	dedicated []v1alpha1.DedicatedLane
}

func (r *Reconciler) observeLanes(ctx context.Context, s *state) (err error) {
	s.lanes.pools, err = untyped.PoolLanes(ctx, cmp.Or[client.Reader](r.objects, r.Client), client.ObjectKeyFromObject(s.producer))
	s.lanes.config = children.Lanes(s.producer, s.lanes.pools)
	s.lanes.dedicated = children.Dedicate(&s.lanes.config, s.producer.Status.DedicatedLanes)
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

// lanesServed returns the condition LanesServed. Its message has each kind of fault, and its reason is that of the first.
func lanesServed(s *state) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionLanesServed, Status: metav1.ConditionFalse}
	var faults []string
	add := func(reason string, messages ...string) {
		if reason != "" {
			c.Reason, faults = cmp.Or(c.Reason, reason), append(faults, messages...)
		}
	}
	for _, pool := range slices.Sorted(maps.Keys(s.lanes.pools)) {
		if add(s.lanes.pools.Fault(pool, s.producer.Spec.LaneList())); c.Reason != "" {
			break
		}
	}
	var reported []string
	if s.jobs.LanesVersion == s.lanes.config.Version() {
		reported = strings.Fields(s.jobs.Unserved)
	}
	reason, holds := children.LaneHolds(s.lanes.config, reported, s.jobs.DefaultStranded)
	add(reason, holds...)
	if s.jobs.UnknownQueues != "" {
		add(v1alpha1.ReasonUnknownQueue, lanes.UnknownQueue(s.jobs.UnknownQueues), lanes.UnknownQueueRemedy)
	}
	switch {
	case c.Reason != "":
		c.Message = strings.Join(faults, "; ")
	case s.lanesBehind():
		c.Reason, c.Message = v1alpha1.ReasonLanesPending, lanesPending
	default:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "each lane has a pool"
	}
	return c
}

const lanesPending = "the producer has not loaded the present lanes yet; if this lasts, its pod needs a later release"

// withLanes sets the condition LanesServed, or removes it if there are no lanes. It returns the condition Ready, which
// waits for the producer to load the lanes, and mentions their faults.
func withLanes(status *v1alpha1.ProducerStatus, s *state, ready metav1.Condition) metav1.Condition {
	if len(s.invalid) > 0 {
		return ready
	}
	served := lanesServed(s)
	status.DedicatedLanes = s.lanes.dedicated
	if s.lanes.config.Version() == "" && served.Reason != v1alpha1.ReasonLaneRemoved {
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
