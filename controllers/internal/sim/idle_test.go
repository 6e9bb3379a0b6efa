package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

// playWithAModel plays a test with workers that load for two minutes. The pool has run one job of 3 s, and has one worker.
func playWithAModel(t *testing.T, test func(w *world), edits ...poolEdit) {
	t.Helper()
	play(t, 20, func(w *world) {
		w.startTime = 2 * time.Minute
		w.addPool(mail, between(0, 50), edits...)
		w.submit(1, 3*time.Second)
		w.run(130 * time.Second)
		test(w)
	})
}

func idleFor(seconds int32) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Autoscaling.IdleTimeoutSeconds = &seconds }
}

func (w *world) chosenIdleTimeout() time.Duration {
	return time.Duration(w.pool(mail).Status.LastDecision.IdleTimeoutSeconds) * time.Second
}

func (w *world) untilNoWorker(most time.Duration) time.Duration {
	w.t.Helper()
	return w.until(most, "a pool at zero", func() bool { return len(w.workers(mail, anyPod)) == 0 })
}

func TestWorkerThatStartsSlowlyStaysForTheNextJob(t *testing.T) {
	playWithAModel(t, func(w *world) {
		require.Equal(w.t, 20*time.Minute, w.chosenIdleTimeout())
		w.run(5 * time.Minute)
		w.submit(1, 3*time.Second)
		require.InDelta(w.t, 20, w.untilNoWorker(21*time.Minute).Minutes(), 0.2)
		require.Len(w.t, w.created, 1)
	})
}

func TestIdleTimeoutOfTheManifestIsKept(t *testing.T) {
	playWithAModel(t, func(w *world) {
		require.Zero(w.t, w.chosenIdleTimeout())
		require.InDelta(w.t, 55, w.untilNoWorker(2*time.Minute).Seconds(), 5)
	}, idleFor(60))
}

func TestChosenIdleTimeoutSurvivesARestartOfTheOperator(t *testing.T) {
	playWithAModel(t, func(w *world) {
		w.restartOperator()
		w.run(5 * time.Minute)
		require.Equal(w.t, 20*time.Minute, w.chosenIdleTimeout())
		require.Len(w.t, w.readyWorkers(), 1)
		w.change(mail, idleFor(30))
		w.untilNoWorker(10 * time.Second)
		require.Zero(w.t, w.chosenIdleTimeout())
	})
}

func TestFewWorkersOfABatchStayForLong(t *testing.T) {
	for name, meanwhile := range map[string]func(*world){"one operator": func(*world) {}, "a restart": (*world).restartOperator} {
		t.Run(name, func(t *testing.T) {
			playWithAModel(t, func(w *world) {
				w.submit(400, 3*time.Second)
				w.untilNoJobWaits(155 * time.Second)
				require.Greater(w.t, len(w.readyWorkers()), 35)
				w.run(20 * time.Second)
				meanwhile(w)
				w.run(10 * time.Minute)
				require.InDelta(w.t, 14, len(w.readyWorkers()), 3)
				require.Len(w.t, w.readyWorkers(), int(w.pool(mail).Status.LastDecision.WarmReplicas))
				require.Contains(w.t, w.pool(mail).Status.LastDecision.Message, "will be removed if the need stays low for 20 minutes.")
			})
		})
	}
}

func TestRestartOfTheProducerDoesNotProlongTheIdleTimeout(t *testing.T) {
	playWithAModel(t, func(w *world) {
		w.run(15 * time.Minute)
		w.restartProducer()
		w.untilNoWorker(6 * time.Minute)
	})
}

func TestOnlyTheWantedRoomIsGivenUp(t *testing.T) {
	play(t, 20, func(w *world) {
		w.setRoom(14, 0, 0)
		w.startTime = time.Minute
		w.addPool(mail, between(0, 12))
		other := w.addModel("other", inNoBudget)
		w.submit(400, 3*time.Second)
		w.run(5 * time.Minute)
		require.Len(w.t, w.readyWorkers(), 12)

		other.submit(2, time.Second)
		w.until(75*time.Second, "the other pool's jobs", func() bool { return other.done == 2 })
		require.Len(w.t, w.workers(mail, anyPod), 10)
	})
}

func TestPodThatFitsNoNodeTakesNoIdleWorker(t *testing.T) {
	playWithAModel(t, func(w *world) {
		w.addModel("other", inNoBudget, needs(2000)).submit(1, time.Second)
		w.run(5 * time.Minute)
		require.Len(w.t, w.readyWorkers(), 1)
	}, needs(1))
}

func TestIdleWorkerLeavesWhenAnotherPoolWaitsForItsRoom(t *testing.T) {
	for name, fill := range map[string]func(*world){
		"nodes": func(w *world) { w.setRoom(3, 0, 0) },
		"quota": func(w *world) { w.quota = 3 },
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 20, func(w *world) {
				fill(w)
				w.startTime = 30 * time.Second
				w.addPool(mail, between(0, 5))
				other := w.addModel("other", inNoBudget)
				w.submit(1, time.Second)
				w.run(100 * time.Second)
				require.Len(w.t, w.readyWorkers(), 1)

				other.submit(1, time.Second)
				w.until(45*time.Second, "the other pool's job", func() bool { return other.done == 1 })
				require.Equal(w.t, 5*time.Minute, w.chosenIdleTimeout())
				require.Contains(w.t, strings.Join(w.log, "\n"), "Idle workers leave early, because a pod of pool other waits for room.")
			})
		})
	}
}
