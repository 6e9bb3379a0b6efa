package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

// The names are in alphabetical order, as the arguments of reach are.
const chat, image, speech, video = "chat", "image", "speech", "video"

func TestIdleAndSpareWorkersGiveWayAtOnce(t *testing.T) {
	for name, running := range map[string]int{"idle": 0, "spare": 1} {
		t.Run(name, func(t *testing.T) {
			share(t, 4, func(w *world) {
				a := w.addModel(chat, func(spec *v1alpha1.WorkerPoolSpec) { spec.Autoscaling.SpareReplicas = int32(3 * running) })
				b := w.addModel(image)
				a.submit(running, time.Hour)
				a.submit(4*(1-running), 5*time.Second)
				w.run(15 * time.Second)
				w.reach(0, 4, 0)
				b.backlog(5 * time.Second)
				w.until(1500*time.Millisecond, "the places", func() bool { return len(w.workers(image, anyPod)) == 4-running })
			})
		})
	}
}

func TestIdleWorkersGiveWayWhileAReplacedWorkerFinishesItsJob(t *testing.T) {
	share(t, 3, func(w *world) {
		a, b, c := w.addModel(chat), w.addModel(image), w.addModel(speech)
		a.submit(1, time.Hour)
		b.submit(1, time.Second)
		w.run(10 * time.Second)
		w.deploy(chat, healthy)
		w.run(10 * time.Second)
		require.Equal(w.t, 3, w.taken(gpus))
		c.submit(2, time.Hour)
		w.until(1500*time.Millisecond, "the places", func() bool { return len(w.workers(speech, anyPod)) == 2 })
	})
}

func TestMinimumsComeFirstAndTheRestGoesByShare(t *testing.T) {
	share(t, 9, func(w *world) {
		a := w.busyModel(chat, weighs(2))
		w.busyModel(image)
		w.addModel(speech, atLeast(3))
		w.reach(time.Minute, 4, 2, 3)
		w.rest(35 * time.Second)
		var status []string
		for _, p := range w.budget(gpus).Status.Pools {
			status = append(status, fmt.Sprint(p.Name, " ", &p.Need, " ", &p.Share, " ", &p.Used))
		}
		require.Equal(w.t, []string{"chat 8 4 4", "image 8 2 2", "speech 3 3 3"}, status)
		require.Contains(w.t, w.pool(image).Status.LastDecision.Message, "WorkerBudget gpus allows 2 workers, and gives the rest to pools chat and speech")

		a.setLoad(nothing)
		a.submit(1, time.Hour)
		w.reach(20*time.Second, 1, 5, 3)
	})
}

func TestWorkerKeepsItsPlaceForMinTurnSeconds(t *testing.T) {
	share(t, 2, func(w *world) {
		w.setBudget(gpus, 2, minTurn(time.Minute))
		b := w.addModel(image)
		w.busyModel(chat)
		w.reach(10*time.Second, 2, 0)
		b.submit(1, time.Second)
		w.run(10 * time.Second)
		require.Contains(w.t, w.pool(image).Status.LastDecision.Message, "waits for its turn in WorkerBudget gpus, after pool chat")
		require.Greater(w.t, w.untilCreated(time.Minute, image), 49*time.Second)
	})
}

func TestPoolsTakeTurns(t *testing.T) {
	for name, c := range map[string]struct {
		limit int
		sizes []int
	}{"two places": {2, []int{1, 1, 1}}, "a large pod among small ones": {4, []int{1, 4, 1}}} {
		t.Run(name, func(t *testing.T) {
			share(t, c.limit, func(w *world) {
				w.patience = 90 * time.Second // two turns of 30 s, each with a start and a last job
				var models []*producer
				for i, size := range c.sizes {
					models = append(models, w.busyModel([]string{chat, image, speech}[i], needs(size)))
				}
				w.run(4 * time.Minute)
				for _, m := range models {
					require.Greater(w.t, m.worked, time.Minute, m.name)
				}
				require.LessOrEqual(w.t, len(w.created), 8*c.limit, "a place has one pod in each turn")
			})
		})
	}
}

func TestTurnsAreAsLongAsTheShares(t *testing.T) {
	share(t, 1, func(w *world) {
		a, b := w.busyModel(chat, weighs(3)), w.busyModel(image)
		w.until(5*time.Minute, "two rounds", func() bool { return len(w.created) == 5 })
		require.InDelta(w.t, 3, a.worked.Seconds()/b.worked.Seconds(), 0.5)
	})
}

// A retired worker may have a long job. The waiting pool then gets the place of a worker with short ones.
func TestLongJobDoesNotHoldUpAWaitingPool(t *testing.T) {
	for _, slots := range []int32{1, 4} {
		t.Run(fmt.Sprint("among the workers of one pool, with ", slots, " slots"), func(t *testing.T) {
			share(t, 3, func(w *world) {
				a, b := w.addModel(chat, runsAtOnce(slots)), w.addModel(image)
				a.backlog(5 * time.Second)
				w.run(35 * time.Second)
				b.submit(1, time.Hour)
				w.until(time.Second, "a retirement", func() bool { return len(w.workers(chat, func(p *pod) bool { return p.retired })) > 0 })
				slow := w.workers(chat, func(p *pod) bool { return p.retired })[0]
				slow.jobs[0] = &job{length: time.Hour, began: time.Now()}
				w.untilCreated(45*time.Second, image)
				w.run(10 * time.Second)
				require.Empty(w.t, w.workers(chat, func(p *pod) bool { return p.retired }))
				require.Len(w.t, w.deleted, 1)
			})
		})
	}
	t.Run("in another pool", func(t *testing.T) {
		share(t, 2, func(w *world) {
			w.addModel(chat).submit(1, time.Hour)
			w.busyModel(image)
			c := w.addModel(speech)
			w.run(time.Minute)
			c.submit(1, time.Second)
			w.untilCreated(45*time.Second, speech)
			w.reach(time.Minute, 1, 1, 0)
		})
	})
}

// More retired workers would only leave their other slots unused.
func TestOneWorkerIsRetiredIfAllJobsAreLong(t *testing.T) {
	share(t, 3, func(w *world) {
		a, b := w.addModel(chat, runsAtOnce(4)), w.addModel(image)
		a.submit(100, 3*time.Minute)
		w.run(190 * time.Second)
		b.submit(1, time.Hour)
		w.until(3*time.Minute, "a place", func() bool {
			require.LessOrEqual(w.t, len(w.workers(chat, func(p *pod) bool { return p.retired })), 1)
			return len(w.workers(image, anyPod)) > 0
		})
	})
}

func TestSharesRestUnderBacklogs(t *testing.T) {
	share(t, 7, func(w *world) {
		w.busyModel(chat)
		w.busyModel(image, needs(2))
		w.addModel(speech).backlog(time.Minute)
		w.run(time.Minute)
		w.rest(90 * time.Second)
		w.restartOperator()
		w.rest(30 * time.Second)
		require.Equal(w.t, 7, w.taken(gpus))
	})
}

func TestPoolsOfOneProducer(t *testing.T) {
	for name, c := range map[string]struct {
		second poolEdit
		want   []int
	}{
		"in one budget":       {in(gpus), nil},
		"in two budgets":      {in("older-gpus"), []int{2, 3, 2}},
		"one outside of both": {inNoBudget, []int{2, 8, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			share(t, 4, func(w *world) {
				w.setBudget("older-gpus", 3)
				a := w.addModel(chat, preferred)
				a.addPool("fallback", c.second)
				w.busyModel(image)
				a.backlog(5 * time.Second)
				if w.run(15 * time.Second); c.want != nil {
					w.reach(0, c.want...)
				}
				w.rest(35 * time.Second)
				require.Equal(w.t, 4, w.taken(gpus))

				a.setLoad(nothing)
				a.submit(1, time.Hour)
				w.until(time.Minute, "the places", func() bool { return len(w.workers(image, anyPod)) >= 3 })
			})
		})
	}
}

func TestFallbackPoolWorksWhileThePreferredOneWaitsForAPlace(t *testing.T) {
	share(t, 1, func(w *world) {
		w.addModel(image).submit(1, time.Hour)
		a := w.addModel(chat, preferred)
		a.addPool("fallback", inNoBudget)
		w.run(time.Minute)
		a.submit(1, time.Second)
		w.until(90*time.Second, "the job", func() bool { return a.done == 1 })
	})
}
