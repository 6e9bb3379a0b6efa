package workerpool

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
)

// needs is a pod that the scheduler refuses for a reason.
func needs(reason string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		findsNoNode(p)
		p.Status.Conditions[0].Message = "0/3 nodes are available: 3 " + reason
	}
}

// quota is a namespace that has all the pods that it may have.
func quota(s *state) {
	s.refusal = &refusal{reason: v1alpha1.ReasonQuotaExceeded, backoff: backoff{failures: 1},
		message: "exceeded quota: few, requested: pods=1, used: pods=4, limited: pods=4"}
}

// retires returns the slots whose workers a reconcile of an idle pool retires.
func retires(m *memory, s state) (slots []int) {
	s.asks, s.report.Pods = true, map[types.UID]elastic.Activity{}
	for i, w := range remembering(&s, m, int(s.desired())).Workers {
		if w.Leaving {
			slots = append(slots, s.workers[i].slot)
		}
	}
	return slots
}

// Other pods may take the room, or the new pods may need other nodes. That costs one worker, not all of them.
func TestNoMoreRoomIsMadeUntilANewWorkerUsesIt(t *testing.T) {
	for name, unavailable := range map[string]*intstr.IntOrString{"default": nil, "maxUnavailable 1": ptr.To(intstr.FromInt(1))} {
		t.Run(name, func(t *testing.T) {
			pool, m, waits := testPool(3), newMemory(), needs("Insufficient cpu.")
			pool.Spec.Strategy.RollingUpdate.MaxUnavailable = unavailable
			with := func(others ...*corev1.Pod) state {
				return testState(pool, slices.Concat(pods(older(0, isReady), older(1, isReady)), others)...)
			}
			s := with(older(2, isReady), testPod(3, waits))
			require.Equal(t, []int{2}, retires(&m, s))
			require.Equal(t, []int{2}, retires(&m, s), "the producer has not retired it yet")
			s.order.Delete = uids(2)
			require.Empty(t, retires(&m, s), "it is about to be deleted")
			require.Empty(t, retires(&m, with(testPod(3, waits), testPod(4, waits))), "the room was not used")

			pool.Status = makeStatus(with(older(2, isReady)), outcome{})
			next := newMemory()
			require.Empty(t, retires(&next, with(testPod(3, waits), testPod(4, waits))), "the operator restarted")

			for _, m := range []*memory{&m, &next} {
				require.Equal(t, []int{1}, retires(m, with(testPod(3, isReady), testPod(4, waits))), "the room was used")
			}
		})
	}
}

func TestRoomIsMadeForAPodWhoseVolumeIsInUse(t *testing.T) {
	m, waiting := newMemory(), testPod(1, onNode)
	s := testState(testPool(1), older(0, isReady), waiting)
	s.setup.Pod, s.setup.Text = waiting, `secret "key" not found`
	require.Empty(t, retires(&m, s))
	s.setup.Text = `Waiting for detach for volume "models" Volume is already used by pod(s) pool-0`
	s.workers[1].lack = s.lackOf(waiting)
	require.Equal(t, []int{0}, retires(&m, s))
}

func TestFullQuotaHidesNoCrashOfANewWorker(t *testing.T) {
	s := testState(testPool(2), older(0, isReady), testPod(1, isCrashing))
	quota(&s)
	require.Equal(t, v1alpha1.ReasonCrashLoopBackOff, replicaFailure(s, s.pool.Status, outcome{refusal: s.refusal}).Reason)
}

// A baseline that outlived its rollout would stop the next rollout of a pool that has lost nodes since.
func TestBaselineEndsWithTheRollout(t *testing.T) {
	s := testState(testPool(3, afterTenJobs), testPod(0, isReady))
	s.pool.Status.RolloutBaseline = 3
	require.Equal(t, 3, s.baseline(3), "the worker may have reached recycle.maxJobs")
	require.Equal(t, 2, s.baseline(2), "the pool was scaled down")
	s.report.Complete = true
	require.Zero(t, s.baseline(3))
}
