package workerpool

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/untyped"
)

// laneFault says what is wrong with a pool's spec.lanes. It is zero if nothing is.
type laneFault struct{ reason, message string }

// lanesOf returns a Producer's lanes with only their names and aliases, and the jobTimeout of each that has one.
func lanesOf(producer *unstructured.Unstructured) (all []v1alpha1.Lane, timeouts map[string]time.Duration) {
	field, _, _ := unstructured.NestedFieldNoCopy(producer.Object, "spec", "lanes")
	list, _ := field.([]any)
	timeouts = map[string]time.Duration{}
	for _, item := range list {
		lane, _ := item.(map[string]any)
		name, _ := lane["name"].(string)
		text, _ := lane["jobTimeout"].(string)
		aliases, _, _ := unstructured.NestedStringSlice(lane, "aliases")
		all = append(all, v1alpha1.Lane{Name: name, Aliases: aliases})
		timeouts[name], _ = time.ParseDuration(text)
	}
	return all, timeouts
}

// jobTimeoutOf returns the longest time-out that a Producer gives the jobs of a pool, or 0. A pool without lanes may
// get those of any lane.
func jobTimeoutOf(producer *unstructured.Unstructured, pool *v1alpha1.WorkerPool) time.Duration {
	text, _, _ := unstructured.NestedString(producer.Object, "spec", "delivery", "jobTimeout")
	longest, _ := time.ParseDuration(text)
	all, timeouts := lanesOf(producer)
	served := children.OwnNames(pool.Spec.Lanes, all)
	for name, timeout := range timeouts {
		if len(served) == 0 || slices.Contains(served, name) {
			longest = max(longest, timeout)
		}
	}
	return longest
}

// observeLanes compares the pool's lanes with those of its Producer and of the other pools. A change of another pool
// that matters here changes the Producer's status, which has this pool reconciled.
func (r *Reconciler) observeLanes(ctx context.Context, s *state, producer *unstructured.Unstructured) error {
	if len(s.pool.Spec.Lanes) == 0 || !s.producer {
		return nil
	}
	pools, err := untyped.PoolLanes(ctx, r.objects, client.ObjectKeyFromObject(producer))
	all, _ := lanesOf(producer)
	s.laneFault.reason, s.laneFault.message = children.PoolLanes(pools).Fault(s.pool.Name, all)
	return err
}
