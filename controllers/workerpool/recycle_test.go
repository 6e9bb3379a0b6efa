package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
)

func afterTenJobs(w *v1alpha1.WorkerPool) { w.Spec.Recycle.MaxJobs = ptr.To[int32](10) }

// A new worker may do recycle.maxJobs within minReadySeconds. It still replaces the older one, and no sooner.
func TestNewWorkerIsRecycledAfterItHasReplacedAnOlderOne(t *testing.T) {
	m, s := newMemory(), testState(testPool(1, afterTenJobs), older(0, isReady), testPod(1, isReady))
	s.pool.Spec.MinReadySeconds = 60
	s.report.Done = map[types.UID]uint64{"uid-1": 500}
	require.Empty(t, retires(&m, s))
	require.Equal(t, uids(1), m.extra)
	s.now = t0.Add(time.Minute)
	require.Equal(t, []int{0}, retires(&m, s))
	s.memory = m
	require.True(t, s.spent(s.workers[1]))
}

// A producer that has just started reports no jobs of workers that have not registered again.
func TestRecyclingGoesOnWhenTheProducerRestarts(t *testing.T) {
	m, s := newMemory(), testState(testPool(1, afterTenJobs), testPod(0, isReady), testPod(1, isStarting))
	for _, s.report.Done = range []map[types.UID]uint64{{"uid-0": 10}, {}} {
		require.Empty(t, retires(&m, s))
		require.Equal(t, uids(1), m.extra)
	}
}

func TestOldestWorkerIsRecycledFirst(t *testing.T) {
	m, s := newMemory(), testState(testPool(2, afterTenJobs), testPod(0, isReady, isOld), testPod(1, isReady), testPod(2, isReady))
	s.report.Done = map[types.UID]uint64{"uid-0": 10, "uid-1": 10}
	require.Equal(t, []int{0}, retires(&m, s))
}

func TestPoolWakesWhenAWorkerReachesMaxAge(t *testing.T) {
	s := testState(testPool(1), testPod(0, isReady)) // a minute old
	s.pool.Spec.Recycle.MaxAge = &metav1.Duration{Duration: time.Hour}
	due := t0.Add(59 * time.Minute)
	require.Equal(t, due, wakeOf(s))
	s.now = due.Add(-time.Nanosecond)
	require.Empty(t, makePlan(s).create)
	s.now = due
	require.Equal(t, []int{1}, makePlan(s).create)
}
