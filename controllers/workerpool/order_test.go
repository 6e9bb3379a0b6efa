package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/scaling"
)

// ordered is the state of a pool with autoscaling for which so many workers were decided.
func ordered(desired int32, pods ...*corev1.Pod) state {
	s := testState(testPool(1, func(w *v1alpha1.WorkerPool) {
		w.Spec.Autoscaling = &v1alpha1.Autoscaling{MaxReplicas: 9}
		w.SetDefaults()
	}), pods...)
	s.asks, s.decided = true, true
	s.order = elastic.Order{
		Decision: v1alpha1.ScalingDecision{Desired: desired},
		Delete:   map[types.UID]bool{}, Leaving: map[types.UID]bool{},
	}
	return s
}

func namesOf(departures []departure) (names []string) {
	for _, d := range departures {
		names = append(names, d.pod.Name)
	}
	return names
}

// Only pods that the producer has emptied are deleted, also when there are too many.
func TestPoolWithAutoscalingDeletesEmptyPodsOnly(t *testing.T) {
	s := ordered(1, testPod(0, isReady), testPod(1, isReady), testPod(2, isReady), testPod(3, isTerminating))
	require.Empty(t, makePlan(s).delete)
	s.order.Delete["uid-1"], s.order.Delete["uid-3"] = true, true
	p := makePlan(s)
	require.Equal(t, []string{"pool-1"}, namesOf(p.delete))
	require.Empty(t, p.create)
}

// A pod that gets no jobs is no worker of the desired number.
func TestRetiredPodsAreReplaced(t *testing.T) {
	s := ordered(2, testPod(0, isReady), testPod(1, isReady), testPod(2, isReady))
	s.order.Delete["uid-0"], s.order.Leaving["uid-1"] = true, true
	p := makePlan(s)
	require.Equal(t, []string{"pool-0"}, namesOf(p.delete))
	require.Equal(t, []int{3}, p.create)
}

// An order waits until the cache shows the last pod writes (S8).
func TestOrderWaitsForALaggingCache(t *testing.T) {
	s := ordered(2, testPod(0, isReady), testPod(1, isReady))
	s.order.Delete["uid-0"], s.settled = true, false
	p := makePlan(s)
	require.Empty(t, namesOf(p.delete))
	require.Empty(t, p.create)

	s.settled = true
	p = makePlan(s)
	require.Equal(t, []string{"pool-0"}, namesOf(p.delete))
	require.Equal(t, []int{2}, p.create)
}

func TestTimeOfADecisionIsThatOfItsLastChange(t *testing.T) {
	s := ordered(2)
	s.order.Decision.Waiting = ptr.To[int64](7)
	recorded := outcome{recorded: true}
	first := makeStatus(s, recorded).LastDecision
	require.Equal(t, t0, first.Time.Time)
	s.pool.Status.LastDecision = first
	s.now = t0.Add(time.Hour)
	require.Equal(t, first, makeStatus(s, recorded).LastDecision)

	s.order.Decision.Waiting = ptr.To[int64](8)
	after := makeStatus(s, recorded)
	require.Equal(t, s.now, after.LastDecision.Time.Time)
	before := after.DeepCopy()
	before.LastDecision = first
	require.True(t, mayWait(*before, after), "only numbers of jobs changed")
	require.Equal(t, first, makeStatus(s, outcome{}).LastDecision, "spec.replicas is still to be written")
}

func TestPoolAsDecisionsSeeIt(t *testing.T) {
	four := testPod(1, isReady, func(p *corev1.Pod) {
		p.Spec.Containers = []corev1.Container{{Name: "shipper"}, {Name: "worker", Env: []corev1.EnvVar{{Name: "WORKPULL_CONCURRENCY", Value: "4"}}}}
	})
	s := ordered(2, testPod(0, isUnscheduled), four, testPod(2, isUnready), testPod(3, isCrashing))
	view := viewFor(&s, 2)
	require.Equal(t, []scaling.Worker{
		{Name: "uid-0", Phase: scaling.Unscheduled, Since: t0.Add(-time.Minute), Slots: 1},
		{Name: "uid-1", Phase: scaling.Ready, Since: t0.Add(-40 * time.Second), Slots: 4, Node: "node"},
		{Name: "uid-2", Phase: scaling.NotReady, Since: t0.Add(-10 * time.Second), Slots: 1, Node: "node"},
		{Name: "uid-3", Phase: scaling.Failing, Since: t0.Add(-time.Minute), Slots: 1, Node: "node"},
	}, view.Workers)
	require.Equal(t, &scaling.Autoscaling{MaxReplicas: 9, TargetDrain: 30 * time.Second, IdleTimeout: time.Minute}, view.Autoscaling)
	require.Nil(t, view.Replicas, "nobody decided this number")
	s.pool.Status.LastDecision = &v1alpha1.ScalingDecision{Desired: 5}
	require.Equal(t, int32(5), *viewFor(&s, 2).Replicas)
}

// A readiness probe of the user may fail for ever while the worker has jobs.
func TestBusyPodIsNotReplacedAtItsDeadline(t *testing.T) {
	s := ordered(1, testPod(0, isStarting, isOld))
	require.Equal(t, []string{"pool-0"}, namesOf(makePlan(s).delete))
	s.report.Pods = map[types.UID]elastic.Activity{"uid-0": elastic.Busy}
	require.Empty(t, makePlan(s).delete)
}
