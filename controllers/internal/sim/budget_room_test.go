package sim

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func (w *world) untilFinishes(most time.Duration, pr *producer) {
	w.t.Helper()
	before := pr.done
	w.until(most, "a finished job of "+pr.name, func() bool { return pr.done > before })
}

// usedGPUs is what the ready workers request.
func (w *world) usedGPUs() (sum int) {
	for _, p := range w.readyWorkers() {
		sum += gpusOf(&p.Spec)
	}
	return sum
}

func TestLargePodGetsTheGPUsOfOneNode(t *testing.T) {
	for name, c := range map[string]struct {
		least int32
		blind bool
	}{"no minimum": {0, false}, "a minimum starts again elsewhere": {4, false}, "the nodes are not known": {2, true}} {
		t.Run(name, func(t *testing.T) {
			share(t, 8, func(w *world) {
				w.blind, w.backoff = c.blind, 5*time.Second
				w.setGPUs(0, 4, 4)
				w.addModel(chat, atLeast(c.least)).backlog(20 * time.Second)
				w.reach(20*time.Second, 8)
				w.run(40 * time.Second)
				large := w.addModel(image, needs(4))
				large.backlog(20 * time.Second)
				w.untilFinishes(4*time.Minute, large)
				w.reach(time.Minute, 4, 1)
				w.rest(2 * time.Minute)
			})
		})
	}
}

func TestWorkerMovesSoThatScatteredGPUsAreUsed(t *testing.T) {
	share(t, 6, func(w *world) {
		w.setGPUs(2, 2, 2)
		w.addModel(chat, atLeast(2), atMost(2))
		w.reach(10*time.Second, 2)
		require.NotSame(t, w.readyWorkers()[0].node, w.readyWorkers()[1].node)
		w.addModel(image, needs(2)).backlog(20 * time.Second)
		w.reach(90*time.Second, 2, 2)
		w.rest(2 * time.Minute)
	})
}

// The replacement starts while the worker finishes its job, and the scheduler prefers the emptiest node.
func TestMovedWorkerIsNotReplacedOnTheNodeThatItLeaves(t *testing.T) {
	for emptiest := range 3 {
		share(t, 6, func(w *world) {
			w.setGPUs(1, 1, 1)
			small := w.addModel(chat, atLeast(3), atMost(3))
			w.reach(10*time.Second, 3)
			w.setGPUs(2, 2, 2)
			w.nodes[emptiest].room += 100
			small.submit(3, 90*time.Second)
			large := w.addModel(image, needs(2))
			large.submit(1, time.Second)
			w.until(90*time.Second, "a replacement", func() bool { return len(w.readyWorkers()) == 4 })
			replacement := w.readyWorkers()[3]
			w.untilFinishes(time.Minute, large)
			require.Equal(t, "[chat-0 chat-1 image-0 chat-3]", fmt.Sprint(w.readyWorkers()), "the replacement is on %s", replacement.node.name)
		})
	}
}

func TestWorkerMovesAlthoughForeignPodsHoldGPUs(t *testing.T) {
	for name, c := range map[string]struct{ before, after, foreign []int }{
		"they hold a whole node":         {[]int{2, 2, 0}, []int{2, 2, 0}, []int{0, 0, 2}},
		"they hold a part of the target": {[]int{0, 2, 0}, []int{2, 2, 0}, []int{1, 0, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			share(t, 4, func(w *world) {
				w.setGPUs(c.before...)
				w.addModel(chat, atLeast(2), atMost(2))
				w.reach(10*time.Second, 2)
				size := 2
				if c.before[0] == 0 { // both workers have to move, for a pod that seems to fit the other node
					w.setBudget(gpus, 5)
					w.nodes[1].gpus, size = 3, 3
				}
				for i, n := range w.nodes {
					n.gpus, n.foreignGPUs = max(n.gpus, c.after[i]), c.foreign[i]
				}
				large := w.addModel(image, needs(size), atMost(1))
				large.backlog(20 * time.Second)
				w.untilFinishes(2*time.Minute, large)
				w.reach(10*time.Second, 2, 1)
				w.rest(2 * time.Minute)
			})
		})
	}
}

func TestMinimumMovesOnlyOnceIntoRoomThatDoesNotExist(t *testing.T) {
	share(t, 3, func(w *world) {
		w.setGPUs(2, 0, 0)
		w.nodes[1].foreignGPUs = 1
		w.addModel(chat, atLeast(1), atMost(1)).backlog(5 * time.Second)
		w.addModel(image, needs(2), atMost(1)).backlog(40 * time.Second)
		w.run(12 * time.Minute)
		w.reach(0, 1, 0)
		require.Equal(t, 3, w.starts())
	})
}

func TestWorkersOfTwoSizesMoveForAThird(t *testing.T) {
	share(t, 8, func(w *world) {
		w.setGPUs(4, 0, 0)
		w.addModel(image, needs(2), atLeast(1), atMost(1))
		w.reach(10*time.Second, 1)
		w.setGPUs(2, 1, 1)
		w.addModel(chat, atMost(2)).backlog(5 * time.Second)
		w.reach(10*time.Second, 2, 1)
		w.setGPUs(4, 2, 2)
		w.addModel(speech, needs(4), atMost(1)).backlog(5 * time.Second)
		w.reach(4*time.Minute, 2, 1, 1)
		w.rest(2 * time.Minute)
	})
}

func TestRoomIsMadeAgainAfterAPause(t *testing.T) {
	share(t, 6, func(w *world) {
		w.setGPUs(4, 0, 0)
		w.addModel(chat, needs(2), atLeast(1), atMost(1))
		w.reach(10*time.Second, 1)
		large := w.addModel(image, needs(4), atMost(1))
		large.backlog(5 * time.Second)
		w.run(11 * time.Minute)
		w.setGPUs(4, 2, 0)
		w.untilFinishes(2*time.Minute, large)
	})
}

func TestShortJobsRunWhileALargePodWaitsForALongOne(t *testing.T) {
	for name, samePool := range map[string]bool{"of their pool": true, "of another pool": false} {
		t.Run(name, func(t *testing.T) {
			share(t, 4, func(w *world) {
				short := w.addModel(chat, atMost(3))
				long := short
				if !samePool {
					long = w.addModel(speech)
				}
				long.submit(1, 15*time.Minute)
				short.submit(600, 10*time.Second)
				w.run(time.Minute)
				large := w.addModel(image, needs(4))
				large.submit(5, time.Second)
				w.run(12 * time.Minute)
				require.Greater(t, short.worked, 2*10*time.Minute)
				w.requireReason(image, v1alpha1.ReasonStarved)
				require.Contains(t, w.pool(image).Status.LastDecision.Message, "waits for long jobs of pool")
				w.untilFinishes(2*time.Minute+30*time.Second, large)
			})
		})
	}
}

func TestEachTryOfAPoolThatCannotStartCostsOneStart(t *testing.T) {
	for _, f := range []fault{tooLarge, noImage} {
		t.Run(string(f), func(t *testing.T) {
			share(t, 2, func(w *world) {
				good := w.addModel(chat, needs(2))
				good.backlog(10 * time.Second)
				w.addModel(image, needs(2), has(f)).submit(5, time.Second)
				w.run(15 * time.Minute)
				require.LessOrEqual(t, w.starts(), 4)
				require.Greater(t, good.worked, 11*time.Minute)
				require.Equal(t, metav1.ConditionFalse, readyCondition(w.pool(image)).Status)
				w.requireBudgetReason(v1alpha1.ReasonStarved)
			})
		})
	}
}

func TestIdleWorkerOfADeletedProducerGivesWay(t *testing.T) {
	share(t, 1, func(w *world) {
		a := w.addModel(chat)
		a.submit(1, 20*time.Second)
		w.reach(10*time.Second, 1)
		a.remove()
		w.untilFinishes(90*time.Second, w.busyModel(image))
	})
}

func TestPoolsShareAQuotaBelowTheirBudget(t *testing.T) {
	share(t, 4, func(w *world) {
		a, b := w.addModel(chat), w.addModel(image)
		w.quota = len(w.pods) + 3
		a.backlog(20 * time.Second)
		w.reach(20*time.Second, 3, 0)
		b.backlog(20 * time.Second)
		w.untilFinishes(2*time.Minute, b)
		w.reach(10*time.Second, 2, 1)
		w.rest(2 * time.Minute)
	})
}

func TestIdleWorkersOfAProducerThatIsDownGiveWay(t *testing.T) {
	share(t, 3, func(w *world) {
		a := w.addModel(chat, atLeast(3))
		w.reach(10*time.Second, 3)
		a.submit(1, time.Hour)
		w.run(5 * time.Second)
		a.takeDown()
		w.rest(2 * time.Minute) // no pool needs their places
		b := w.busyModel(image)
		w.untilFinishes(30*time.Second, b)
		w.reach(30*time.Second, 0, 2)
		w.rest(time.Minute)
		require.Zero(t, a.repeats)
	})
}

func TestPodsThatCannotStartGiveTheirPlaceBackBetweenTries(t *testing.T) {
	for name, c := range map[string]struct {
		edits []poolEdit
		idle  time.Duration // at most, of 20 minutes
	}{
		"a bad image":         {[]poolEdit{needs(2), has(noImage)}, 6 * time.Minute},
		"another type of GPU": {[]poolEdit{on("a")}, 14 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			share(t, 4, func(w *world) {
				w.setGPUs(1, 4, 0)
				w.addModel(chat, c.edits...).backlog(time.Minute)
				w.addModel(image, on("b")).backlog(time.Minute)
				var idle time.Duration
				for range 120 {
					if w.run(10 * time.Second); w.usedGPUs() < 4 {
						idle += 10 * time.Second
					}
				}
				require.Less(t, idle, c.idle)
				require.Greater(t, len(since(w.created, w.began.Add(3*time.Minute), chat)), 0, "it tries again")
			})
		})
	}
}

func TestStarvedPoolSaysSo(t *testing.T) {
	for name, starve := range map[string]func(*world){
		"the nodes have no room": func(w *world) { w.setGPUs(2, 0, 0); w.setBudget(gpus, 4) },
		"a producer is silent":   func(w *world) { w.producerNamed("chat-jobs").silent = true },
	} {
		t.Run(name, func(t *testing.T) {
			share(t, 2, func(w *world) {
				w.setGPUs(2, 0, 0)
				w.addModel(chat, atLeast(2))
				w.reach(10*time.Second, 2)
				starve(w)
				w.addModel(image).submit(5, time.Second)
				w.run(9 * time.Minute)
				w.requireBudgetReason(map[bool]string{true: v1alpha1.ReasonReady, false: v1alpha1.ReasonMinimumsExceedBudget}[w.limit(gpus) == 4])
				w.run(3 * time.Minute)
				for range 2 {
					w.requireReason(image, v1alpha1.ReasonStarved)
					w.restartOperator()
					w.run(20 * time.Second)
				}
				w.producerNamed("chat-jobs").silent = false
				w.change(chat, atLeast(0))
				w.until(2*time.Minute, "a worker", func() bool { return len(w.workers(image, (*pod).ready)) > 0 })
				w.run(10 * time.Second)
				require.Equal(t, metav1.ConditionTrue, readyCondition(w.pool(image)).Status)
				w.requireBudgetReason(v1alpha1.ReasonReady)
			})
		})
	}
}

// TestSeedsWithPodsOfSeveralSizes plays pools with backlogs on several nodes, in a cloud or in a quota. It has the flags of TestSeeds.
func TestSeedsWithPodsOfSeveralSizes(t *testing.T) { eachSeed(t, 1, playSizes) }

func playSizes(t *testing.T, seed uint64) (log []string) {
	d := dice{rand.New(rand.NewPCG(seed, 9))}
	counts := pick(d, []int{4, 4, 4}, []int{0, 4, 4}, []int{2, 2, 4}, []int{1, 4, 8})
	share(t, counts[0]+counts[1]+counts[2]+pick(d, 0, 0, 4), func(w *world) {
		w.startTime, w.stopTime = pick(d, 2*time.Second, 10*time.Second), pick(d, 0, 10*time.Second)
		w.backoff, w.blind = pick(d, 0, 5*time.Second), d.IntN(4) == 0
		w.logf("start time %s, stop time %s, backoff %s, blind %t", w.startTime, w.stopTime, w.backoff, w.blind)
		w.setGPUs(counts...)
		if seed%5 == 0 {
			w.setGPUs(counts[0], 0, 0)
			w.addCloud(3*time.Minute, nodeSize{30, 2}, nodeSize{30, 4})
		}
		if seed%4 == 3 {
			w.nodes[seed/4%3].foreignGPUs = 1 << (seed / 12 % 3)
		}
		w.patience = 8 * time.Minute
		models := []*producer{w.addModel(chat), w.addModel(image, needs(2)), w.addModel(speech, needs(4))}
		if d.IntN(4) == 0 {
			w.quota = len(w.pods) + pick(d, 2, 4)
			w.logf("quota: %d pods", w.quota)
		}
		for _, i := range d.Perm(len(models)) {
			if seed%7 == 2 && i == 0 { // a large pod may have to wait for it
				models[i].submit(1, 4*time.Minute)
				w.patience += 4 * time.Minute
			}
			models[i].backlog(pick(d, 20*time.Second, time.Minute))
			w.run(time.Duration(d.IntN(60)) * time.Second)
		}
		switch d.IntN(6) {
		case 0:
			w.restartOperator()
		case 1:
			pick(d, models...).takeDown()
		case 2:
			w.deploy(pick(d, w.pools()...).Name, pick(d, healthy, noImage))
		}
		w.run(w.patience + time.Minute)
		w.logf("%d of %d GPUs are used, after %d starts", w.usedGPUs(), w.limit(gpus), w.starts())
		log = w.log
	})
	return log
}

func TestSeedsThatFoundStarvedPools(t *testing.T) {
	t.Run("a retired worker keeps the waiting pod out of the budget", func(t *testing.T) { playFewGPUs(t, 174) })
	t.Run("a pod that waits for its producer is always in its turn", func(t *testing.T) { playSizes(t, 186) })
	t.Run("an old refusal ends each try before it begins", func(t *testing.T) { playSizes(t, 100222) })
	t.Run("a free place is kept for a pool that is held", func(t *testing.T) { playSizes(t, 100223) })
}
