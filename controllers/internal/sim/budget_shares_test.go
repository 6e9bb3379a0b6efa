package sim

import (
	"fmt"
	"math/rand/v2"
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

func TestMinimumsComeFirstAndTheRestGoesByShare(t *testing.T) {
	share(t, 9, func(w *world) {
		a := w.busyModel(chat, weighs(2))
		w.busyModel(image)
		w.addModel(speech, atLeast(3))
		w.reach(time.Minute, 4, 2, 3)
		w.rest(time.Minute)
		var status []string
		for _, p := range w.budget(gpus).Status.Pools {
			status = append(status, fmt.Sprint(p.Name, " ", &p.Need, " ", &p.Share, " ", &p.Used))
		}
		require.Equal(t, []string{"chat 8 4 4", "image 8 2 2", "speech 3 3 3"}, status)
		require.Contains(t, w.pool(image).Status.LastDecision.Message, "WorkerBudget gpus allows 2 workers, and gives the rest to pools chat and speech")

		a.setLoad(nothing)
		a.submit(1, time.Hour)
		w.reach(20*time.Second, 1, 5, 3)
	})
}

func TestWorkerKeepsItsPlaceForMinTurnSeconds(t *testing.T) {
	share(t, 2, func(w *world) {
		w.setBudget(gpus, 2, minTurn(2*time.Minute))
		b := w.addModel(image)
		w.busyModel(chat)
		w.reach(10*time.Second, 2, 0)
		b.submit(1, time.Second)
		w.run(10 * time.Second)
		require.Contains(t, w.pool(image).Status.LastDecision.Message, "waits for its turn in WorkerBudget gpus, after pool chat")
		require.Greater(t, w.untilCreated(2*time.Minute, image), 109*time.Second)
	})
}

func TestPoolsTakeTurns(t *testing.T) {
	for name, c := range map[string]struct {
		limit int
		sizes []int
	}{"one place": {1, []int{1, 1, 1}}, "two places": {2, []int{1, 1, 1}}, "a large pod among small ones": {4, []int{1, 4, 1}}} {
		t.Run(name, func(t *testing.T) {
			share(t, c.limit, func(w *world) {
				w.patience = 90 * time.Second // two turns of 30 s, each with a start and a last job
				var models []*producer
				for i, size := range c.sizes {
					models = append(models, w.busyModel([]string{chat, image, speech}[i], needs(size)))
				}
				w.run(5 * time.Minute)
				for _, m := range models {
					require.Greater(t, m.worked, time.Minute, m.name)
				}
				require.LessOrEqual(t, len(w.created), 9*c.limit, "a place has one pod in each turn")
			})
		})
	}
}

func TestTurnsAreAsLongAsTheShares(t *testing.T) {
	share(t, 1, func(w *world) {
		a, b := w.busyModel(chat, weighs(3)), w.busyModel(image)
		w.until(5*time.Minute, "two rounds", func() bool { return len(w.created) == 5 })
		require.InDelta(t, 3, a.worked.Seconds()/b.worked.Seconds(), 0.5)
	})
}

// A retired worker may have a long job. The waiting pool then gets the place of a worker with short ones.
func TestLongJobDoesNotHoldUpAWaitingPool(t *testing.T) {
	for _, slots := range []int32{1, 4} {
		t.Run(fmt.Sprint("among the workers of one pool, with ", slots, " slots"), func(t *testing.T) {
			share(t, 3, func(w *world) {
				a, b := w.addModel(chat, runsAtOnce(slots)), w.addModel(image)
				a.backlog(5 * time.Second)
				w.run(time.Minute)
				b.submit(1, time.Hour)
				w.until(time.Second, "a retirement", func() bool { return len(w.workers(chat, func(p *pod) bool { return p.retired })) > 0 })
				slow := w.workers(chat, func(p *pod) bool { return p.retired })[0]
				slow.jobs[0] = &job{length: time.Hour, began: time.Now()}
				w.untilCreated(45*time.Second, image)
				w.run(10 * time.Second)
				require.Empty(t, w.workers(chat, func(p *pod) bool { return p.retired }))
				require.Len(t, w.deleted, 1)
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
			require.LessOrEqual(t, len(w.workers(chat, func(p *pod) bool { return p.retired })), 1)
			return len(w.workers(image, anyPod)) > 0
		})
	})
}

func TestSharesRestUnderBacklogs(t *testing.T) {
	share(t, 7, func(w *world) {
		w.busyModel(chat)
		w.busyModel(image, needs(2))
		w.addModel(speech).backlog(time.Minute)
		w.run(2 * time.Minute)
		w.rest(2 * time.Minute)
		w.restartOperator()
		w.rest(time.Minute)
		require.Equal(t, 7, w.taken(gpus))
	})
}

// Two pools have light, random loads. The third would use each place that they leave for a moment.
func TestSharesRestUnderRandomArrivals(t *testing.T) {
	for _, c := range []struct{ start, job time.Duration }{{2 * time.Second, 10 * time.Second}, {30 * time.Second, 10 * time.Second}, {2 * time.Minute, time.Minute}} {
		t.Run(fmt.Sprint("starts of ", c.start, " and jobs of ", c.job), func(t *testing.T) {
			share(t, 4, func(w *world) {
				w.startTime = c.start
				d := dice{rand.New(rand.NewPCG(*first, 0))}
				patient := func(spec *v1alpha1.WorkerPoolSpec) { spec.Autoscaling.IdleTimeoutSeconds = new(int32(600)) }
				w.addModel(chat, patient).arrive(d, 0.5, c.job)
				w.addModel(image, patient).arrive(d, 0.3, c.job)
				w.addModel(speech).backlog(time.Minute)
				w.run(5 * time.Minute)
				before, watch := len(w.created), 15*time.Minute
				w.run(watch)
				starts := len(w.created) - before
				loading := float64(starts) * c.start.Seconds() / (4 * watch.Seconds())
				t.Logf("%d starts took %.0f%% of the places' time", starts, 100*loading)
				require.Less(t, loading, 0.15)
			})
		})
	}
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
				if w.run(time.Minute); c.want != nil {
					w.reach(0, c.want...)
				}
				w.rest(time.Minute)
				require.Equal(t, 4, w.taken(gpus))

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
