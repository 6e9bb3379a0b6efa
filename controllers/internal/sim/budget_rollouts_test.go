package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/nodes"
)

func TestRolloutFinishesInAFullBudget(t *testing.T) {
	for name, strategy := range map[string]poolEdit{
		"default": func(*v1alpha1.WorkerPoolSpec) {},
		"maxUnavailable 0": func(spec *v1alpha1.WorkerPoolSpec) {
			spec.Strategy.RollingUpdate.MaxUnavailable = new(intstr.FromInt(0))
		},
		"maxSurge 0":     func(spec *v1alpha1.WorkerPoolSpec) { spec.Strategy.RollingUpdate.MaxSurge = new(intstr.FromInt(0)) },
		"at the minimum": atLeast(2),
	} {
		t.Run(name, func(t *testing.T) {
			contend(t, func(w *world) {
				start := time.Now()
				w.deploy(chat, healthy)
				w.until(40*time.Second, "two new pods", func() bool {
					require.NotEmpty(w.t, w.workers(chat, (*pod).ready))
					return len(since(w.created, start, chat)) == 2
				})
				w.rolledOut(5*time.Second, chat, 2)
				w.rest(10 * time.Second)
				require.Empty(w.t, since(w.deleted, start, image))
				require.Equal(w.t, metav1.ConditionTrue, readyCondition(w.pool(chat)).Status)
			}, strategy)
		})
	}
}

func TestRolloutFinishesInTheOnlyPlace(t *testing.T) {
	for name, edit := range map[string]poolEdit{"with jobs": atLeast(0), "idle": atLeast(1)} {
		t.Run(name, func(t *testing.T) {
			share(t, 1, func(w *world) {
				if a := w.addModel(chat, edit); name != "idle" {
					a.backlog(5 * time.Second)
				}
				w.run(10 * time.Second)
				w.deploy(chat, healthy)
				w.rolledOut(15*time.Second, chat, 1)
			})
		})
	}
}

func TestRolloutChangesTheSizeOfThePods(t *testing.T) {
	contend(t, func(w *world) {
		start := time.Now()
		w.change(chat, needs(2))
		w.deploy(chat, healthy)
		w.rolledOut(time.Minute, chat, 1)
		w.change(chat, needs(1))
		w.deploy(chat, healthy)
		w.rolledOut(time.Minute, chat, 2)
		require.Empty(w.t, since(w.deleted, start, image))
	})
}

func TestFailingTemplateInAFullBudgetCostsOneWorker(t *testing.T) {
	for _, f := range []fault{crashes, forbidden} {
		t.Run(string(f), func(t *testing.T) {
			contend(t, func(w *world) {
				start := time.Now()
				w.deploy(chat, f)
				for range 16 {
					w.run(5 * time.Second)
					require.NotEmpty(w.t, w.workers(chat, (*pod).ready))
				}
				require.Empty(w.t, since(w.deleted, start, image))
				w.deploy(chat, healthy)
				w.rolledOut(time.Minute, chat, 2)
			})
		})
	}
}

func TestFailingTemplateGivesUpTheOnlyPlaceOfABudget(t *testing.T) {
	share(t, 1, func(w *world) {
		w.busyModel(chat)
		w.run(10 * time.Second)
		w.deploy(chat, crashes)
		w.reach(10*time.Second, 0)
		w.reach(150*time.Second, 1)
		w.rest(time.Minute)
	})
}

func TestSurgeGivesWayToAnotherPool(t *testing.T) {
	for name, f := range map[string]fault{"it starts": hangs, "it fails": noImage} {
		t.Run(name, func(t *testing.T) {
			share(t, 3, func(w *world) {
				w.addModel(chat, atLeast(2))
				b := w.addModel(image)
				w.run(5 * time.Second)
				w.deploy(chat, f)
				w.run(10 * time.Second)
				require.Equal(w.t, 3, w.taken(gpus))
				b.submit(1, time.Hour)
				w.untilCreated(2*time.Second, image)
				w.run(10 * time.Second)
				require.NotEmpty(w.t, w.workers(chat, (*pod).ready))
			})
		})
	}
}

func TestPoolIsNotReadyUntilItHadAPlaceToTryItsTemplate(t *testing.T) {
	share(t, 1, func(w *world) {
		w.busyModel(chat)
		w.addModel(image, func(spec *v1alpha1.WorkerPoolSpec) { spec.Strategy.TryTemplate = true })
		w.run(5 * time.Second)
		w.until(time.Minute, "the condition Ready", func() bool { return readyCondition(w.pool(image)).Status == metav1.ConditionTrue })
		require.Equal(w.t, v1alpha1.TemplateProven, w.pool(image).Status.Template.State)
	})
}

func TestWorkersAreRecycledInAFullBudget(t *testing.T) {
	contend(t, func(w *world) {
		start := time.Now()
		w.run(100 * time.Second)
		require.GreaterOrEqual(w.t, len(since(w.created, start, chat)), 2)
		require.Empty(w.t, since(w.deleted, start, image))
	}, func(spec *v1alpha1.WorkerPoolSpec) { spec.Recycle.MaxJobs = new(int32(10)) })
}

func TestWorkersLeaveACordonedNodeInAFullBudget(t *testing.T) {
	contend(t, func(w *world) {
		n := w.workers(chat, anyPod)[0].node
		w.setNode(n, nodes.Cordoned)
		w.until(30*time.Second, "an empty node", func() bool { return len(w.workers("", func(p *pod) bool { return p.node == n })) == 0 })
		w.reach(10*time.Second, 2, 2)
	})
}
