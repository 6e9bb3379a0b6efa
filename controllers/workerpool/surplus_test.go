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

// A pool without autoscaling keeps its surplus for a minute if the producer does not answer or refuses orders.
// After that, workers that were idle at the last answer are deleted first.
func TestSurplusOfASilentProducer(t *testing.T) {
	since := func(ago time.Duration) time.Time { return t0.Add(ago - scaling.UnconfirmedAfter) }
	pods := map[types.UID]elastic.Activity{"uid-0": elastic.Idle, "uid-1": elastic.Busy, "uid-2": elastic.Busy}
	tests := map[string]struct {
		report elastic.Report
		order  elastic.Order
		want   []string
		wake   time.Duration
	}{
		"it answers":         {report: elastic.Report{Pods: pods}},
		"silent, too short":  {report: elastic.Report{Pods: pods, Silent: true, Heard: since(time.Second)}, wake: time.Second},
		"silent":             {report: elastic.Report{Pods: pods, Silent: true, Heard: since(0)}, want: []string{"pool-0"}},
		"refuses, too short": {report: elastic.Report{Pods: pods}, order: elastic.Order{Refused: since(time.Second)}, wake: time.Second},
		"refuses":            {report: elastic.Report{Pods: pods}, order: elastic.Order{Refused: since(0)}, want: []string{"pool-0"}},
		"one gets no jobs any more": {report: elastic.Report{Pods: pods, Silent: true, Heard: since(0)},
			order: elastic.Order{Surplus: map[types.UID]bool{"uid-1": true}}, want: []string{"pool-1"}},
		"one is empty": {report: elastic.Report{Pods: pods, Silent: true, Heard: since(0)},
			order: elastic.Order{Delete: map[types.UID]bool{"uid-2": true}}, want: []string{"pool-2"}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(2), testPod(0, isReady), testPod(1, isReady), testPod(2, isReady))
			s.asks, s.report, s.order = true, tt.report, tt.order
			p := makePlan(s)
			require.Equal(t, tt.want, namesOf(p.delete))
			require.Empty(t, p.create)
			if tt.wake > 0 {
				require.Equal(t, t0.Add(tt.wake), wakeOf(s))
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

func TestWorkerThatMayHaveAJobStaysLongerThanAnIdleOne(t *testing.T) {
	s := silent(1, map[types.UID]elastic.Activity{"uid-0": elastic.Idle, "uid-1": elastic.Busy})
	require.Equal(t, []string{"pool-0", "pool-2"}, namesOf(makePlan(s).delete))
}

// A retired pod that was replaced is no surplus, except in a pool of size 0.
func TestRetiredPodFinishesWhileTheProducerIsSilent(t *testing.T) {
	s := silent(2, nil)
	s.order.Leaving = map[types.UID]bool{"uid-2": true}
	require.Empty(t, makePlan(s).delete)
	s = silent(0, nil)
	s.order.Leaving = map[types.UID]bool{"uid-2": true}
	require.ElementsMatch(t, []string{"pool-0", "pool-1", "pool-2"}, namesOf(makePlan(s).delete))
}

// A silent producer cannot confirm that retired pods have finished. Surplus pods are deleted after a minute, and others
// after an hour.
func TestRetiredPodsOfASilentProducerAreDeleted(t *testing.T) {
	s := testState(testPool(1), testPod(0, isReady), testPod(1, isReady, isOutdated), testPod(2, isReady))
	s.asks, s.report = true, elastic.Report{Silent: true, Heard: t0.Add(-scaling.UnconfirmedAfter)}
	s.order.Leaving, s.order.Surplus = uids(2), uids(1)
	p := makePlan(s)
	require.Equal(t, []string{"pool-1"}, namesOf(p.delete))
	require.Equal(t, s.report.Heard.Add(scaling.KeptWhileSilent), wakeOf(s))
	s.report.Heard = t0.Add(-scaling.KeptWhileSilent)
	require.Equal(t, []string{"pool-1", "pool-2"}, namesOf(makePlan(s).delete))
}

// A Producer that is made again takes the result of a busy worker, whatever its template.
func TestBusyWorkerWaitsForTheNextProducer(t *testing.T) {
	s := testState(testPool(1), testPod(0, isReady, isOutdated))
	s.asks, s.producer, s.report = true, false, elastic.Report{Silent: true, Heard: t0.Add(time.Second - scaling.KeptWhileSilent)}
	s.order.Leaving = map[types.UID]bool{"uid-0": true}
	require.Empty(t, makePlan(s).delete)
	s.now = t0.Add(time.Second)
	require.Equal(t, []string{"pool-0"}, namesOf(makePlan(s).delete))
}

// A retired worker is replaced when the producer has been unable to release it for an hour.
func TestSurplusThatNobodyReleasesIsReplaced(t *testing.T) {
	s := silent(3, nil)
	s.order.Surplus = map[types.UID]bool{"uid-1": true}
	require.Empty(t, makePlan(s).delete)
	s.report.Heard = t0.Add(-scaling.KeptWhileSilent)
	p := makePlan(s)
	require.Equal(t, []string{"pool-1"}, namesOf(p.delete))
	require.Len(t, p.create, 1)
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
	s.forced = true
	require.Equal(t, "the producer has not responded for 60s; surplus workers will stop within spec.drain.timeout", message(s))
}
