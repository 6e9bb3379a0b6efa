package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
)

// The deadline of a rollout runs while a new worker is expected, and begins again with each that becomes available.
func TestProgressDeadlineRunsWhileANewWorkerIsExpected(t *testing.T) {
	before := progress{revision: "now", available: 1, at: t0.Add(-time.Hour)}
	tests := map[string]struct {
		pods   []*corev1.Pod
		change func(*state)
		runs   bool
	}{
		"one is starting":               {pods: pods(older(0, isReady), testPod(2, isStarting)), runs: true},
		"one crashes":                   {pods: pods(older(0, isReady), testPod(2, isCrashing)), runs: true},
		"one is refused":                {pods: pods(older(0, isReady)), runs: true},
		"one more is available":         {pods: pods(older(0, isReady), testPod(2, isReady), testPod(3, isReady))},
		"one was available before":      {pods: pods(older(0, isReady), testPod(2, isReady), testPod(3, isStarting)), runs: true},
		"it is another template":        {pods: pods(older(0, isReady), testPod(2, isStarting)), change: func(s *state) { s.current = testRevision("next", 3) }},
		"the producer is not available": {pods: pods(older(0, isReady), testPod(2, isStarting)), change: func(s *state) { s.producerWaits = "its pod is not ready" }},
		"older workers finish first": {pods: pods(older(0, isReady), older(1, isReady), older(4, isReady), older(5, isReady)), change: func(s *state) {
			s.order.Leaving = uids(0)
		}},
		"one makes room first": {pods: pods(older(0, isReady), older(1, isReady)), change: func(s *state) {
			s.order.Leaving = uids(0)
			quota(s)
		}},
		"the pool is paused": {pods: pods(older(0, isReady), testPod(2, isStarting)), change: func(s *state) { s.pool.Spec.Paused = true }},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(3), tt.pods...)
			if tt.change != nil {
				tt.change(&s)
			}
			s.progress = before.advance(&s)
			require.Equal(t, tt.runs, s.progress == before)
			require.Equal(t, tt.runs, s.stuck())
		})
	}
}

// A retired worker may finish its job for hours. A pool that grows meanwhile is not in a rollout again.
func TestFinishedRolloutDoesNotBeginAgain(t *testing.T) {
	s := testState(testPool(2), older(0, isReady), testPod(1, isReady), testPod(2, findsNoNode))
	s.order.Leaving = uids(0)
	require.True(t, s.rollingOut())
	s.pool.Status.CurrentRevision = "now"
	require.False(t, s.rollingOut())
}

// With no older worker left, a rollout ends when the template has worked once. The cluster may lack room for more.
func TestRolloutWithoutOlderWorkersEndsWithTheFirstNewOne(t *testing.T) {
	pool := testPool(2)
	pool.Status.CurrentRevision = "before"
	s := testState(pool, testPod(0, isCrashing), testPod(1, findsNoNode))
	s.progress = progress{revision: "now", at: t0.Add(-time.Hour)}.advance(&s)
	require.Equal(t, "ProgressDeadlineExceeded", progressing(s, pool.Status).Reason)
	require.Equal(t, "before", makeStatus(s, outcome{}).CurrentRevision)
	s = testState(pool, testPod(0, isReady), testPod(1, findsNoNode))
	require.Equal(t, "now", makeStatus(s, outcome{}).CurrentRevision)
}

// The extra pod of a paused rollout is no reason to report scaling. Suspension is reported before a pause.
func TestReasonsOfAPausedRollout(t *testing.T) {
	s := testState(testPool(1), testPod(0, isReady), older(1, isReady))
	s.pool.Spec.Paused, s.memory.extra = true, uids(1)
	reason := func(condition string) string {
		return meta.FindStatusCondition(makeStatus(s, outcome{}).Conditions, condition).Reason
	}
	require.Equal(t, "Paused", reason("Progressing"))
	s.pool.Spec.Suspend = true
	require.Equal(t, "Suspended", reason("Ready"))
}
