package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
)

func TestOnUpgradeFollowsTheJobs(t *testing.T) {
	says := func(a elastic.Activity) elastic.Report {
		return elastic.Report{Pods: map[types.UID]elastic.Activity{"uid-0": a}}
	}
	idle, busy, silent := says(elastic.Idle), says(elastic.Busy), says(elastic.Idle)
	silent.Silent = true
	pod := testPod(0, isReady)
	s := testState(testPool(1, func(w *v1alpha1.WorkerPool) { w.Spec.Eviction.Safe = v1alpha1.EvictionSafeOnUpgrade }), pod)
	s.asks = true
	for _, step := range []struct {
		name      string
		after     time.Duration
		report    elastic.Report
		evictable bool
		wake      time.Duration
	}{
		{name: "busy", report: busy},
		{name: "idle", report: idle, wake: time.Minute},
		{name: "busy within the minute", after: 59 * time.Second, report: busy},
		{name: "idle again", after: time.Second, report: idle, wake: time.Minute},
		{name: "idle for a minute", after: time.Minute, report: idle, evictable: true},
		{name: "a new operator has no answer yet", evictable: true},
		{name: "unknown is not idle", report: silent},
		{name: "not registered", report: elastic.Report{Complete: true}, wake: time.Minute},
	} {
		s.now, s.report = s.now.Add(step.after), step.report
		s.marking = s.marking.advance(&s)
		p := makePlan(s)
		for _, m := range p.mark {
			pod.Annotations = children.EvictionAnnotations(s.pool, pod.Annotations, m.evictable)
		}
		require.True(t, children.MarkedEvictable(pod, step.evictable), step.name)
		require.Equal(t, step.wake, max(wakeOf(s).Sub(s.now), 0), step.name)
	}
}

func TestFailedAnnotationIsTriedAgainWithoutAnEvent(t *testing.T) {
	book := &ledger{verified: true}
	book.marking.retryAt = t0.Add(markAgainAfter)
	require.Equal(t, markAgainAfter, next(testState(testPool(0)), plan{}, outcome{}, book, 0))
}

func TestOneVersionOfAPodIsPatchedOnce(t *testing.T) {
	pod := testPod(0, isReady)
	pod.Annotations, pod.ResourceVersion = nil, "1"
	s := testState(testPool(1), pod)
	s.marking = marking{patched: map[types.UID]string{pod.UID: "1"}}.advance(&s)
	require.Empty(t, makePlan(s).mark, "the cache lags, or a policy has undone the patch")
	pod.ResourceVersion = "2"
	s.marking = s.marking.advance(&s)
	require.Len(t, makePlan(s).mark, 1)
}
