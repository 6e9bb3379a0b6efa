package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

// These tests use the default settings. The rules of every run hold in them too.

const mail = "mail"

func between(least, most int32) *v1alpha1.Autoscaling {
	return &v1alpha1.Autoscaling{MinReplicas: &least, MaxReplicas: most}
}

func (w *world) readyWorkers() []*pod { return w.workers("", (*pod).ready) }

func (w *world) requireReady(want string) {
	w.t.Helper()
	c := readyCondition(w.pool(mail))
	require.Equal(w.t, want, string(c.Status)+" "+c.Reason, c.Message)
}

// useTemplate has a pool do a job, and return to its minimum.
func (w *world) useTemplate() {
	w.submit(1, time.Second)
	w.run(2 * time.Minute)
	require.Equal(w.t, v1alpha1.TemplateProven, w.pool(mail).Status.Template.State)
}

// each runs a scenario for several faults.
func each(t *testing.T, room int, faults []fault, test func(*world, fault)) {
	for _, f := range faults {
		t.Run(string(f), func(t *testing.T) { play(t, room, func(w *world) { test(w, f) }) })
	}
}

func TestUnreadyWorkerGetsOnePodBesideIt(t *testing.T) {
	each(t, 10, []fault{pauses, failsProbe}, func(w *world, f fault) {
		w.addPool(mail, between(2, 6))
		w.run(time.Minute)
		sick := w.readyWorkers()[0]
		w.sicken(sick, f)
		w.run(9 * time.Minute)
		require.Len(w.t, w.created, 3)
		require.Empty(w.t, w.deleted)
		w.requireReady("True WorkersNotReady")

		w.run(5 * time.Minute)
		require.True(w.t, sick.gone, "it had spec.startupDeadlineSeconds to recover")
		require.Len(w.t, w.created, 3)
		require.Len(w.t, w.readyWorkers(), 2)
	})
}

func TestOnlyWorkerIsReplacedIfItStaysUnready(t *testing.T) {
	for name, autoscaling := range map[string]*v1alpha1.Autoscaling{"autoscaling": between(0, 1), "fixed": nil} {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.addPool(mail, autoscaling)
				w.setLoad(batches)
				w.run(time.Minute)
				w.sicken(w.readyWorkers()[0], pauses)
				w.settle(11*time.Minute, time.Minute)
				require.Len(w.t, w.created, 2)
			})
		})
	}
}

func TestProducerGetsItsRoomBack(t *testing.T) {
	for name, limit := range map[string]func(*world){"nodes": func(*world) {}, "quota": func(w *world) { w.quota = 5 }} {
		t.Run(name, func(t *testing.T) {
			play(t, 2, func(w *world) {
				limit(w)
				w.addPool(mail, between(0, 9))
				w.setLoad(overload)
				w.run(2 * time.Minute)
				registered := w.readyWorkers()
				w.restartProducer()
				w.run(time.Minute)
				require.NotNil(w.t, w.active)
				require.Equal(w.t, registered, w.readyWorkers())
			})
		})
	}
}

func TestWorkerGivesUpItsRoomWhenItsJobHasEnded(t *testing.T) {
	play(t, 1, func(w *world) {
		w.addPool(mail, between(0, 4))
		w.submit(1, 10*time.Minute)
		w.submit(1, time.Hour)
		w.run(2 * time.Minute)
		w.active.node.room = 0
		w.restartProducer()
		w.run(7 * time.Minute)
		require.Len(w.t, w.workers(mail, anyPod), 2)
		w.requireReady("False ProducerNotReady")

		w.run(2 * time.Minute)
		require.NotNil(w.t, w.active)
		require.Len(w.t, w.readyWorkers(), 1)
	})
}

func TestFailingPoolLeavesTheRoomToAnother(t *testing.T) {
	limits := map[string]func(*world){
		"quota for one": func(w *world) { w.quota = 2 }, "quota for two": func(w *world) { w.quota = 3 },
		"node for one": func(w *world) { w.nodes[0].room, w.nodes[1].room, w.nodes[2].room = 2, 0, 0 },
	}
	for name, limit := range limits {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				limit(w)
				w.addPool("preferred", between(0, 6), func(spec *v1alpha1.WorkerPoolSpec) {
					spec.Weight, spec.Template.Spec.Containers[0].Image = 1, string(noImage)
				})
				w.addPool(mail, between(0, 6))
				w.setLoad(batches)
				w.settle(3*time.Minute, 12*time.Minute)
				require.Empty(w.t, w.waiting)
			})
		})
	}
}

func TestSilentProducerKeepsNoPendingPodAboveTheMaximum(t *testing.T) {
	play(t, 1, func(w *world) {
		w.addPool(mail, between(0, 6))
		w.setLoad(overload)
		w.run(time.Minute)
		w.silent = true
		w.run(10 * time.Second)
		w.change(mail, func(spec *v1alpha1.WorkerPoolSpec) { spec.Suspend = true })
		w.run(10 * time.Second)
		require.Equal(w.t, w.readyWorkers(), w.workers(mail, anyPod))
		require.Len(w.t, w.readyWorkers(), 2)
	})
}

func TestBadNodeDoesNotStopGrowth(t *testing.T) {
	each(t, 10, []fault{noImage, noNetwork, crashes}, func(w *world, f fault) {
		w.nodes[1].fault, w.nodes[2].fault = f, f
		w.addPool(mail, between(0, 6))
		w.submit(1, time.Second)
		w.run(100 * time.Second)
		require.EqualValues(w.t, 1, w.done)

		w.run(5 * time.Minute)
		w.submit(200, time.Second)
		w.run(10 * time.Second)
		require.Len(w.t, w.readyWorkers(), 6, "the pool remembers the nodes")
	})
}

func TestOtherPoolWorksForOneThatNeverGetsReady(t *testing.T) {
	each(t, 10, []fault{noImage, hangs, crashes, forbidden}, func(w *world, f fault) {
		w.addPool("preferred", between(0, 6), func(spec *v1alpha1.WorkerPoolSpec) {
			spec.Weight, spec.Template.Spec.Containers[0].Image = 1, string(f)
		})
		w.addPool(mail, between(0, 6))
		w.setLoad(batches)
		w.settle(12*time.Minute, 11*time.Minute)
		require.Empty(w.t, w.waiting)
	})
}

func TestSmallBatchesDoNotKeepThePoolLarge(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, between(0, 8))
		w.submit(100, 3*time.Second)
		w.run(50 * time.Second)
		require.Len(w.t, w.readyWorkers(), 8)
		w.setLoad(batches)
		w.run(4 * time.Minute)
		require.Len(w.t, w.readyWorkers(), 1)
	})
}

func TestSpareWorkersTakeJobsAtOnceAndLeave(t *testing.T) {
	play(t, 10, func(w *world) {
		w.startTime = 30 * time.Second
		w.addPool(mail, &v1alpha1.Autoscaling{MaxReplicas: 8, SpareReplicas: 2})
		w.submit(1, 5*time.Minute)
		w.run(2 * time.Minute)
		w.submit(2, time.Minute)
		require.Empty(w.t, w.waiting)
		w.run(40 * time.Second)
		require.Len(w.t, w.readyWorkers(), 5)
		w.run(4 * time.Minute)
		require.Empty(w.t, w.workers(mail, anyPod))
	})
}

func TestPoolPlansForItsStartTime(t *testing.T) {
	play(t, 20, func(w *world) {
		w.startTime = 30 * time.Second
		w.addPool(mail, between(0, 50))
		w.setLoad(load{"flow", 1, 10 * time.Second, 500 * time.Millisecond})
		w.run(4 * time.Minute)
		order, _ := w.operator.pools.Producers.Order(request(mail).NamespacedName, w.pool(mail).UID)
		require.InDelta(w.t, 32, order.Numbers.StartTime.Seconds(), 1)
		require.Len(w.t, w.readyWorkers(), 22, "20 jobs run, and so regular a flow needs little margin")
	})
}

// The probes of all workers fail, as when they check a database that is down. New pods never get ready.
func TestSharedOutageCostsOneWorker(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, func(spec *v1alpha1.WorkerPoolSpec) { spec.Replicas = new(int32(5)) })
		w.run(time.Minute)
		for _, n := range w.nodes {
			n.fault = hangs
		}
		for _, p := range w.readyWorkers() {
			w.sicken(p, failsProbe)
		}
		w.run(time.Hour)
		require.Len(w.t, w.workers(mail, func(p *pod) bool { return p.wasReady }), 4)
	})
}

func TestPoolIsNotReadyWhileNoPodWorks(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, between(0, 4))
		w.useTemplate()
		w.nodes[0].fault, w.nodes[1].fault, w.nodes[2].fault = crashes, crashes, crashes
		w.submit(1, time.Second)
		w.run(10 * time.Second)
		for range 60 {
			w.run(5 * time.Second)
			w.requireReady("False CrashLoopBackOff")
		}
	})
}

func TestUnschedulablePodNamesNoNodes(t *testing.T) {
	play(t, 1, func(w *world) {
		w.addPool(mail, between(0, 6))
		w.submit(1, time.Hour)
		w.run(10 * time.Second)
		w.sicken(w.readyWorkers()[0], evicted)
		w.run(10 * time.Second)
		w.submit(5, time.Hour)
		w.run(time.Minute)
		pending := w.workers(mail, func(p *pod) bool { return p.node == nil })
		require.Len(w.t, pending, 4)
		for _, p := range pending {
			require.Nil(w.t, p.Spec.Affinity, "some node autoscalers ignore such a pod")
		}
	})
}

// Another controller deletes each new pod. The rule for every run bounds how many are created.
func TestPodsThatVanishAreReplacedAtABoundedRate(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, between(3, 3))
		end := time.Now().Add(3 * time.Minute)
		w.every(100*time.Millisecond, func() bool {
			for _, p := range slices.Clone(w.workers(mail, anyPod)) {
				w.deletePod(p)
			}
			return time.Now().Before(end)
		})
		w.run(4*time.Minute + 10*time.Second)
		require.Len(w.t, w.readyWorkers(), 3)
	})
}

func TestPolicyAgainstAffinityDoesNotStopReplacements(t *testing.T) {
	play(t, 10, func(w *world) {
		w.bansAffinity = true
		w.addPool(mail, nil)
		w.run(time.Minute)
		w.sicken(w.readyWorkers()[0], evicted)
		w.run(10 * time.Second)
		require.Len(w.t, w.readyWorkers(), 1)
	})
}

// The cache still shows a pod that cannot start, while it has started and taken a job.
func TestPodThatStartsAtTheLastMomentIsNotReplaced(t *testing.T) {
	play(t, 10, func(w *world) {
		w.startTime, w.nodes[0].fault = 0, noImage
		w.addPool(mail, nil)
		w.submit(1, time.Hour)
		w.run(20 * time.Second)
		w.lag, w.nodes[0].fault = time.Minute, healthy
		w.run(3 * time.Minute)
		require.Len(w.t, w.created, 1)
	})
}

// A pod has failed on every node, and only the latest failure is the node's.
func TestPodAvoidsTheLatestFailureMost(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		for range 2 {
			w.run(time.Minute)
			w.sicken(w.readyWorkers()[0], evicted)
		}
		w.nodes[0].fault = noImage
		w.run(3 * time.Minute)
		require.Len(w.t, w.readyWorkers(), 1)
	})
}

// Pods that were replaced only to drop their affinity have not failed.
func TestFullClusterAfterOneFailureLeavesThePoolReady(t *testing.T) {
	play(t, 1, func(w *world) {
		w.startTime = 30 * time.Second
		w.addPool(mail, between(0, 2))
		w.submit(1, time.Minute)
		w.run(50 * time.Second)
		w.sicken(w.readyWorkers()[0], evicted)
		w.run(5 * time.Minute)
		w.nodes[1].room, w.nodes[2].room = 0, 0
		w.submit(1, time.Minute)
		w.run(time.Minute)
		w.nodes[1].room = 1
		w.schedule()
		w.run(10 * time.Second)
		w.requireReady("True Scaling")
	})
}
