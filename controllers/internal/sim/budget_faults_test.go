package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/nodes"
)

// contend runs a test in which the pools chat and image have backlogs, and two of four places each.
func contend(t *testing.T, test func(*world), edits ...poolEdit) {
	t.Helper()
	share(t, 4, func(w *world) {
		a, b := w.addModel(chat, edits...), w.addModel(image)
		a.backlog(5 * time.Second)
		b.backlog(5 * time.Second)
		w.reach(time.Minute, 2, 2)
		w.run(6 * time.Second)
		test(w)
	})
}

func (w *world) requireReason(pool, want string) {
	w.t.Helper()
	c := readyCondition(w.pool(pool))
	require.Equal(w.t, want, c.Reason, c.Message)
}

func (w *world) requireBudgetReason(want string) {
	w.t.Helper()
	c := meta.FindStatusCondition(w.budget(gpus).Status.Conditions, v1alpha1.ConditionReady)
	require.Equal(w.t, want, c.Reason, c.Message)
}

func TestPoolWhosePodsCannotStartHoldsOnePlace(t *testing.T) {
	for _, f := range []fault{crashes, hangs, tooLarge, forbidden} {
		t.Run(string(f), func(t *testing.T) {
			share(t, 4, func(w *world) {
				w.busyModel(chat, has(f), func(spec *v1alpha1.WorkerPoolSpec) { spec.StartupDeadlineSeconds = new(int32(60)) })
				w.busyModel(image)
				w.run(80 * time.Second)
				for range 8 {
					require.GreaterOrEqual(w.t, len(w.workers(image, (*pod).ready)), 3)
					w.run(5 * time.Second)
				}
				w.deploy(chat, healthy)
				w.reach(time.Minute, 2, 2)
			})
		})
	}
}

func TestPoolWhosePodsCannotStartLeavesTheOnlyPlaceMostOfTheTime(t *testing.T) {
	for _, f := range []fault{noImage, forbidden} {
		t.Run(string(f), func(t *testing.T) {
			share(t, 1, func(w *world) {
				w.busyModel(chat, has(f))
				b := w.busyModel(image)
				w.run(9 * time.Minute)
				require.Greater(w.t, b.worked, 6*time.Minute)
			})
		})
	}
}

func TestDecisionSaysThatFailingPodsLowerTheShare(t *testing.T) {
	share(t, 4, func(w *world) {
		w.busyModel(chat, has(noImage))
		w.busyModel(image)
		w.run(20 * time.Second)
		require.Contains(w.t, w.pool(chat).Status.LastDecision.Message, "allows 1 worker, because pods of this pool have failed to start")
	})
}

func TestSilentProducerKeepsItsPods(t *testing.T) {
	share(t, 4, func(w *world) {
		a := w.busyModel(chat)
		w.reach(10*time.Second, 4)
		a.silent = true
		w.busyModel(image)
		w.rest(40 * time.Second)
		w.restartOperator()
		w.rest(40 * time.Second)
		a.silent = false
		w.reach(30*time.Second, 2, 2)
	})
}

func TestSilentProducerGetsNoTurn(t *testing.T) {
	share(t, 1, func(w *world) {
		w.busyModel(chat)
		b := w.busyModel(image)
		w.run(5 * time.Second)
		b.silent = true
		w.rest(time.Minute)
		b.silent = false
		w.untilCreated(10*time.Second, image)
	})
}

func TestLimitHoldsWithAStaleCacheAndRestarts(t *testing.T) {
	share(t, 4, func(w *world) {
		a, b := w.addModel(chat), w.addModel(image)
		w.run(10 * time.Second)
		w.lag, w.stopTime = 3*time.Second, 10*time.Second
		a.backlog(5 * time.Second)
		w.untilCreated(time.Second, chat)
		w.restartOperator() // its cache lacks the new pods
		b.backlog(5 * time.Second)
		w.until(time.Minute, "a deletion", func() bool { return len(w.deleted) > 0 })
		w.restartOperator()
		w.reach(time.Minute, 2, 2)
	})
}

func TestPodsOnALostNodeHoldTheirPlacesForAMinute(t *testing.T) {
	contend(t, func(w *world) {
		w.setNode(w.workers(chat, anyPod)[0].node, nodes.Unreachable)
		created := len(w.created)
		w.run(lostFor - 2*time.Second)
		require.Len(w.t, w.created, created)
		w.reach(10*time.Second, 2, 2)
	})
}

func TestPodsOfADeletedPoolCountUntilTheyEnd(t *testing.T) {
	for name, then := range map[string]func(*world){
		"alone":                     func(*world) {},
		"the operator restarts":     (*world).restartOperator,
		"the pool is created again": func(w *world) { w.producerNamed("chat-jobs").addPool(chat) },
	} {
		t.Run(name, func(t *testing.T) {
			contend(t, func(w *world) {
				w.stopTime = 30 * time.Second
				w.deletePool(chat)
				w.run(time.Second)
				then(w)
				w.rest(29 * time.Second)
				w.until(10*time.Second, "four workers", func() bool { return len(w.readyWorkers()) == 4 })
			})
		})
	}
}

func TestLowerLimitRetiresTheSurplus(t *testing.T) {
	contend(t, func(w *world) {
		w.setBudget(gpus, 2)
		w.reach(10*time.Second, 1, 1)
		w.setBudget(gpus, 0)
		w.reach(10*time.Second, 0, 0)
		w.setBudget(gpus, 6)
		w.reach(10*time.Second, 3, 3)
	})
}

func TestPoolsKeepTheirPodsWhileTheBudgetIsMissing(t *testing.T) {
	contend(t, func(w *world) {
		w.deleteBudget(gpus)
		w.run(time.Second)
		w.deploy(chat, healthy)
		w.rest(30 * time.Second)
		w.restartOperator()
		w.rest(30 * time.Second)
		w.requireReason(image, v1alpha1.ReasonBudgetUnavailable)
		w.setBudget(gpus, 6)
		w.rolledOut(time.Minute, chat, 3)
		w.reach(0, 3, 3)
	})
}

func TestMistakesAreNamedAndDeleteNoPod(t *testing.T) {
	for reason, mistake := range map[string]poolEdit{
		v1alpha1.ReasonPodExceedsBudget: needs(5), v1alpha1.ReasonResourceNotRequested: needs(0),
	} {
		t.Run(reason, func(t *testing.T) {
			contend(t, func(w *world) {
				w.change(chat, mistake)
				w.rest(40 * time.Second)
				w.requireReason(chat, reason)
				w.requireBudgetReason(reason)
				w.change(chat, needs(1))
				w.rest(10 * time.Second)
				w.requireBudgetReason(v1alpha1.ReasonReady)
			})
		})
	}
	t.Run(v1alpha1.ReasonMinimumsExceedBudget, func(t *testing.T) {
		contend(t, func(w *world) {
			w.change(chat, atLeast(5))
			w.rest(40 * time.Second)
			w.requireBudgetReason(v1alpha1.ReasonMinimumsExceedBudget)
		})
	})
}

func TestPoolJoinsChangesAndLeavesItsBudget(t *testing.T) {
	share(t, 4, func(w *world) {
		w.setBudget("older-gpus", 3)
		w.busyModel(chat, inNoBudget)
		w.busyModel(image)
		w.reach(10*time.Second, 8, 4)
		w.change(chat, in(gpus))
		w.reach(time.Minute, 2, 2)
		w.change(chat, in("older-gpus"))
		w.reach(10*time.Second, 3, 4)
		w.change(chat, inNoBudget)
		w.reach(10*time.Second, 8, 4)
	})
}
