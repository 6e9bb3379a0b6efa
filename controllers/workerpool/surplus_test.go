package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/scaling"
)

// A worker that may have a job stays for as long as the producer does not say that it has none.
func TestFixedPoolWaitsForASilentProducer(t *testing.T) {
	pods := map[types.UID]elastic.Activity{"uid-0": elastic.Idle, "uid-1": elastic.Busy, "uid-2": elastic.Busy}
	long := t0.Add(-24 * time.Hour)
	silence := elastic.Report{Pods: pods, Silent: true, Heard: long}
	tests := map[string]struct {
		report elastic.Report
		order  elastic.Order
		want   []string
	}{
		"it is silent":             {report: silence},
		"it has never answered":    {report: elastic.Report{Silent: true, Heard: long}},
		"it refuses orders":        {report: elastic.Report{Pods: pods}, order: elastic.Order{Refused: long}},
		"two are retired":          {report: silence, order: elastic.Order{Surplus: uids(1), Leaving: uids(2)}},
		"one is known to be empty": {report: silence, order: elastic.Order{Delete: uids(2)}, want: []string{"pool-2"}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			for _, replicas := range []int32{0, 2} {
				s := testState(testPool(replicas), testPod(0, isReady, isOutdated), testPod(1, isReady), testPod(2, isReady))
				s.asks, s.report, s.order = true, tt.report, tt.order
				require.Equal(t, tt.want, namesOf(makePlan(s).delete))
			}
		})
	}
}

// silent is a pool whose producer has not answered for a minute.
func silent(replicas int32, pods map[types.UID]elastic.Activity) state {
	s := testState(testPool(replicas), testPod(0, isReady), testPod(1, isReady), testPod(2, isReady))
	s.asks, s.report = true, elastic.Report{Pods: pods, Silent: true, Heard: t0.Add(-scaling.UnconfirmedAfter)}
	return s
}

// Pods without a node cannot have a job. They are deleted at once if the producer does not answer. Otherwise the
// scaler chooses the surplus.
func TestSurplusWithoutANodeDoesNotWaitForASilentProducer(t *testing.T) {
	s := testState(testPool(1), testPod(0, isStarting), testPod(1, isUnscheduled), testPod(2, isUnscheduled))
	s.asks = true
	require.Empty(t, makePlan(s).delete)
	s.report = elastic.Report{Silent: true, Heard: t0}
	require.ElementsMatch(t, []string{"pool-1", "pool-2"}, namesOf(makePlan(s).delete))
}

// Only workers that get jobs count for the condition Available.
func TestRetiringWorkerIsNotAvailable(t *testing.T) {
	retiring := map[types.UID]bool{"uid-0": true}
	for _, order := range []elastic.Order{{Leaving: retiring}, {Surplus: retiring}, {Delete: retiring}} {
		s := testState(testPool(2), testPod(0, isReady), testPod(1, isReady), testPod(2, isUnscheduled))
		s.asks, s.order = true, order
		require.True(t, meta.IsStatusConditionFalse(makeStatus(s, outcome{}).Conditions, v1alpha1.ConditionAvailable), "%+v", order)
	}
}

// A surplus worker of an older template may take hours to finish. The pool is ready without it.
func TestPoolIsReadyWhileASurplusWorkerFinishes(t *testing.T) {
	s := testState(testPool(1), testPod(0, isReady), testPod(1, isReady, isOutdated))
	s.asks, s.order.Leaving = true, map[types.UID]bool{"uid-1": true}
	conditions := makeStatus(s, outcome{}).Conditions
	require.True(t, meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionReady), "%+v", conditions)
}

func TestProgressNamesTheSurplus(t *testing.T) {
	message := func(s state) string {
		return meta.FindStatusCondition(makeStatus(s, outcome{}).Conditions, v1alpha1.ConditionProgressing).Message
	}
	s := silent(2, nil)
	require.Equal(t, "workers are starting or stopping", message(s), "nothing is decided")
	s.order.Decision = v1alpha1.ScalingDecision{Desired: 2, Message: "The producer is not responding."}
	require.Equal(t, "The producer is not responding.", message(s))
}
