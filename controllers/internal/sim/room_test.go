package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

// onFullCluster runs a scenario with room for the producer and eight workers: on the nodes, and then in a quota.
func onFullCluster(t *testing.T, test func(*world)) {
	t.Run("nodes", func(t *testing.T) { play(t, 3, test) })
	t.Run("quota", func(t *testing.T) {
		play(t, 10, func(w *world) {
			w.quota = 9
			test(w)
		})
	})
}

func workers(n int32) func(*v1alpha1.WorkerPoolSpec) {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Replicas = &n }
}

// departed returns the deleted pods that were ready.
func (w *world) departed() []podEvent {
	return slices.DeleteFunc(slices.Clone(w.deleted), func(e podEvent) bool { return !e.wasReady })
}

func TestOneWorkerOfAllPoolsLeavesForTheProducersRollout(t *testing.T) {
	onFullCluster(t, func(w *world) {
		w.addPool(mail, between(0, 9))
		w.addPool("fixed", nil, workers(4))
		w.setLoad(overload)
		w.run(2 * time.Minute)
		w.rollOutProducer()
		w.run(2 * time.Minute)
		require.Zero(w.t, w.surges)
		require.Len(w.t, w.departed(), 1)
		require.Zero(w.t, w.repeats)
		require.Len(w.t, w.logged("the producer needs its room"), len(w.logged("WorkersDeleted")))
		w.run(time.Minute)
		require.Len(w.t, w.readyWorkers(), 8)
	})
}

func TestIdleWorkerLeavesForAStandby(t *testing.T) {
	onFullCluster(t, func(w *world) {
		w.addPool(mail, nil, workers(8))
		w.submit(7, time.Hour)
		w.run(time.Minute)
		w.addStandby()
		w.run(70 * time.Second)
		require.True(w.t, w.hasStandby())
		w.run(time.Minute)
		require.Len(w.t, w.departed(), 1)
	})
}

// The ReplicaSet has a backoff of minutes by the time the first job ends.
func TestRolloutWaitsOnlyForTheFirstJobToEnd(t *testing.T) {
	onFullCluster(t, func(w *world) {
		w.addPool(mail, nil, workers(8))
		w.submit(1, 4*time.Minute)
		w.submit(7, 5*time.Hour)
		w.run(time.Minute)
		w.rollOutProducer()
		w.run(time.Minute)
		w.restartOperator()
		w.run(150 * time.Second)
		require.Zero(w.t, w.surges)
		require.Len(w.t, w.departed(), 1)
	})
}

func TestWorkerWithShortJobsLeavesInPlaceOfOneWithALongJob(t *testing.T) {
	onFullCluster(t, func(w *world) {
		w.addPool(mail, nil, workers(8))
		w.submit(1, time.Minute)
		w.submit(7, 5*time.Hour)
		w.submit(1000, 5*time.Second)
		w.run(2 * time.Minute)
		w.rollOutProducer()
		w.run(100 * time.Second)
		require.Zero(w.t, w.surges)
		require.Len(w.t, w.departed(), 1)
	})
}

func TestWorkersOfOneNodeLeaveForALargePod(t *testing.T) {
	play(t, 4, func(w *world) {
		w.addPool(mail, nil, workers(11))
		w.run(time.Minute)
		w.size = 3
		w.rollOutProducer()
		w.run(50 * time.Second)
		require.Empty(t, w.deleted, "the cluster may add a node")
		w.run(30 * time.Second)
		require.Zero(t, w.surges)
		require.Len(t, w.departed(), 3)
	})
}

func TestStandbyIsNotWorthTheLastWorker(t *testing.T) {
	play(t, 10, func(w *world) {
		w.quota = 2
		w.addPool(mail, nil)
		w.run(time.Minute)
		w.addStandby()
		w.run(2 * time.Minute)
		require.Empty(t, w.deleted)
	})
}

func TestPoolsGiveUpIfTheirRoomIsOfNoUse(t *testing.T) {
	play(t, 3, func(w *world) {
		w.addPool(mail, nil, workers(8))
		w.run(time.Minute)
		w.pinned = true
		w.addStandby()
		w.run(4 * time.Minute)
		require.Len(t, w.departed(), 3)
		require.Len(t, w.readyWorkers(), 8)
	})
}

func TestOneWorkerOfAllPoolsLeavesForAnUnavailableProducer(t *testing.T) {
	onFullCluster(t, func(w *world) {
		w.addPool(mail, nil, workers(4))
		w.addPool("other", nil, workers(4))
		w.submit(7, 3*time.Minute)
		w.run(time.Minute)
		w.quota--
		w.active.node.room--
		w.restartProducer()
		w.run(80 * time.Second)
		require.NotNil(w.t, w.active)
		require.Len(w.t, w.departed(), 1)
		require.Zero(w.t, w.repeats)
	})
}

func TestPoolThatWaitsForRoomSaysSo(t *testing.T) {
	for reason, limit := range map[string]func(*world){
		"Unschedulable": func(w *world) { w.nodes[0].room, w.nodes[1].room, w.nodes[2].room = 0, 0, 0 },
		"QuotaExceeded": func(w *world) { w.quota = 1 },
	} {
		play(t, 10, func(w *world) {
			w.addPool(mail, between(0, 4))
			w.useTemplate()
			limit(w)
			w.submit(1, time.Second)
			for range 3 {
				w.run(time.Minute)
				w.requireReady("True " + reason)
				require.Regexp(t, "Insufficient memory|exceeded quota", readyCondition(w.pool(mail)).Message)
			}
		})
	}
}

// The producer's workload keeps the numbers of its first refusal.
func TestWorkersThatHaveLeftSinceARefusalCount(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, workers(6))
		w.run(time.Minute)
		w.quota = 4
		w.restartProducer()
		w.run(10 * time.Second)
		w.change(mail, workers(5))
		w.until(2*time.Minute, "the producer", func() bool { return w.active != nil })
		require.Len(t, w.departed(), 3)
	})
}
