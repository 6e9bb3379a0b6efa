package sim

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/nodes"
)

// inCloud runs a test on a cluster that has room only for the producer, and adds nodes for four workers each.
func inCloud(t *testing.T, arrival time.Duration, test func(*world)) {
	t.Helper()
	play(t, 1, func(w *world) {
		w.setRoom(1, 0, 0)
		w.addCloud(arrival, nodeSize{room: 4})
		test(w)
	})
}

func (w *world) untilNoJobWaits(most time.Duration) {
	w.t.Helper()
	w.until(most, "the start of all jobs", func() bool { return len(w.waiting) == 0 })
}

func TestBurstBesideAPendingPodWaitsForOneNodeStart(t *testing.T) {
	for name, addOther := range map[string]func(*world){
		"one pool":                   func(*world) {},
		"the other pool is full":     func(w *world) { w.addPool("other", between(0, 1)) },
		"the other pool has no node": func(w *world) { w.addPool("other", between(0, 20)) },
	} {
		t.Run(name, func(t *testing.T) {
			inCloud(t, 5*time.Minute, func(w *world) {
				w.addPool(mail, between(0, 20), preferred)
				addOther(w)
				w.submit(1, time.Hour)
				w.run(150 * time.Second)
				w.submit(10, time.Hour)
				w.untilNoJobWaits(5*time.Minute + 45*time.Second)
				require.LessOrEqual(t, w.ordered, 6)
			})
		})
	}
}

func TestPendingPodsAskForNoNodeWhileAnotherPoolRunsTheirJobs(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, between(0, 20), preferred, on("none"))
		w.addPool("other", between(0, 20))
		w.submit(1, time.Hour)
		w.run(70 * time.Second)
		w.submit(10, time.Hour)
		w.untilNoJobWaits(45 * time.Second)
		require.Len(t, w.workers(mail, anyPod), 1)
	})
}

func TestJobsUseFreeRoomWhileTheProducersRolloutWaitsForALongJob(t *testing.T) {
	play(t, 4, func(w *world) {
		w.addPool(mail, between(0, 20))
		w.submit(5, 20*time.Minute)
		w.run(time.Minute)
		w.size = 3
		w.rollOutProducer()
		w.run(2 * time.Minute)
		w.submit(4, 10*time.Second)
		w.untilNoJobWaits(20 * time.Second)
		w.until(20*time.Minute, "the rollout", func() bool { return w.surges == 0 })
	})
}

func TestProducersRolloutLeavesPendingWorkersTheirNodes(t *testing.T) {
	inCloud(t, 3*time.Minute, func(w *world) {
		w.addPool(mail, between(0, 20))
		w.submit(4, time.Hour)
		w.untilNoJobWaits(4 * time.Minute)
		w.submit(4, time.Hour)
		w.until(time.Minute, "four pending pods", func() bool { return len(w.workers(mail, (*pod).pending)) == 4 })
		w.run(time.Minute)
		w.rollOutProducer()
		w.untilNoJobWaits(2*time.Minute + 20*time.Second)
		w.until(2*time.Minute, "the rollout", func() bool { return w.surges == 0 })
		require.Empty(t, w.departed())
		require.Empty(t, w.logged("needs its room"))
	})
}

// The room of each worker that has left would go to a new worker with another long job.
func TestLargePodGetsItsRoomAmongLongJobsThatEndAtDifferentTimes(t *testing.T) {
	for name, blind := range map[string]bool{"the nodes are known": false, "they are not": true} {
		t.Run(name, func(t *testing.T) {
			play(t, 4, func(w *world) {
				w.blind, w.backoff = blind, 5*time.Second
				w.addPool(mail, between(0, 14))
				for i := range 100 {
					w.submit(1, time.Duration(3+i%4)*time.Minute)
				}
				w.run(time.Minute)
				w.size = 3
				w.rollOutProducer()
				w.until(14*time.Minute, "the rollout", func() bool { return w.surges == 0 })
				require.LessOrEqual(t, len(w.departed()), 4)
			})
		})
	}
}

func TestWorkersWithShortJobsGoOnWhileTheirNodeAwaitsALongJob(t *testing.T) {
	play(t, 1, func(w *world) {
		w.setRoom(1, 3, 0)
		w.addPool(mail, nil, workers(3))
		w.submit(1, 6*time.Minute)
		w.setLoad(load{"short", 1, 2 * time.Second, 2 * time.Second})
		w.submit(1, 6*time.Minute)
		w.run(time.Minute)
		w.size = 3
		w.rollOutProducer()
		w.run(4 * time.Minute)
		require.LessOrEqual(t, len(w.waiting), 1)
		w.until(2*time.Minute, "the rollout", func() bool { return w.surges == 0 })
	})
}

func TestShrinkingPoolFreesWholeNodes(t *testing.T) {
	inCloud(t, time.Minute, func(w *world) {
		w.addPool(mail, between(12, 12))
		w.until(2*time.Minute, "twelve workers", func() bool { return len(w.readyWorkers()) == 12 })
		w.submit(1, time.Hour)
		for i := range 11 { // the workers become idle by turns, one on each node
			w.submit(1, time.Duration(5+i)*time.Second)
		}
		w.run(30 * time.Second)
		for _, size := range []int32{8, 4} {
			w.change(mail, func(spec *v1alpha1.WorkerPoolSpec) {
				spec.Autoscaling.MinReplicas, spec.Autoscaling.MaxReplicas = &size, size
			})
			w.run(90 * time.Second)
			require.Equal(t, int(size/4), w.addedNodes())
		}
	})
}

func TestIdleWorkersBesideOtherPodsOfTheOperatorStayLongest(t *testing.T) {
	play(t, 3, func(w *world) {
		w.addPool("other", nil, on("b"))
		w.addPool(mail, nil, workers(7))
		w.run(30 * time.Second)
		w.change(mail, workers(4))
		w.run(30 * time.Second)
		require.Zero(t, w.used(w.nodes[2]))
	})
}

func TestLongerJobsAreNoBottleneck(t *testing.T) {
	play(t, 20, func(w *world) {
		w.addPool(mail, between(0, 4))
		w.submit(130, 10*time.Second)
		w.submit(1500, 30*time.Second)
		w.run(5 * time.Minute)
		w.change(mail, atMost(8))
		w.run(3 * time.Minute)
		w.change(mail, atMost(30))
		w.hindered = time.Now().Add(5 * time.Minute) // only the next trial tells longer jobs from a bottleneck
		w.until(6*time.Minute, "30 workers", func() bool { return len(w.readyWorkers()) == 30 })
	})
}

// TestSeedsInACloud plays random loads and rollouts of the producer on nodes that come late and leave. It has the flags of TestSeeds.
func TestSeedsInACloud(t *testing.T) { eachSeed(t, 3, playCloudSeed) }

func playCloudSeed(t *testing.T, seed uint64) (log []string) {
	d := dice{rand.New(rand.NewPCG(seed, 8))}
	play(t, pick(d, 1, 2, 4), func(w *world) {
		w.startTime, w.backoff, w.blind = pick(d, 2*time.Second, 20*time.Second), pick(d, 0, 5*time.Second), d.IntN(4) == 0
		w.nodes[0].foreign = pick(d, 0, 0, 2)
		w.addCloud(pick(d, 45*time.Second, 3*time.Minute), pick(d, []nodeSize{{room: 4}}, []nodeSize{{room: 2}, {room: 6}})...)
		w.logf("start time %s, backoff %s, blind %t", w.startTime, w.backoff, w.blind)
		for _, name := range []string{mail, "spare"}[:pick(d, 1, 1, 2)] {
			w.addPool(name, between(0, 40), func(spec *v1alpha1.WorkerPoolSpec) { spec.Weight = pick[int32](d, 0, 1) })
		}
		for range 3 + d.IntN(4) {
			switch added := w.nodes[3:]; d.IntN(6) {
			case 0:
				if w.surges == 0 {
					w.size = pick(d, 1, 3)
					w.rollOutProducer()
				}
			case 1:
				if added = slices.DeleteFunc(slices.Clone(added), func(n *node) bool { return n.state != nodes.Usable }); len(added) > 0 {
					w.setNode(pick(d, added...), nodes.Cordoned)
				}
			default:
				w.submit(pick(d, 1, 3, 8), 8*time.Minute)
			}
			w.run(time.Duration(d.IntN(120)) * time.Second)
		}
		w.until(30*time.Minute, "the end of all jobs, of the rollout and of the added nodes", func() bool {
			w.run(5 * time.Second)
			return w.done == w.accepted && w.surges == 0 && w.addedNodes() == 0
		})
		log = w.log
	})
	return log
}
