package sim

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/nodes"
)

// TestSeedsWithBudgets plays random pools, loads and faults in a budget. It has the flags of TestSeeds.
func TestSeedsWithBudgets(t *testing.T) { eachSeed(t, 1, playBudgetSeed) }

// TestSeedsOfRandomArrivals gives two pools a light, random load. A third would use each place that they leave for a moment.
func TestSeedsOfRandomArrivals(t *testing.T) { eachSeed(t, 1, playArrivals) }

func playArrivals(t *testing.T, seed uint64) (log []string) {
	d := dice{rand.New(rand.NewPCG(seed, 2))}
	share(t, 4, func(w *world) {
		w.startTime = []time.Duration{2 * time.Second, 30 * time.Second, 2 * time.Minute}[seed%3]
		length := []time.Duration{10 * time.Second, time.Second, time.Minute}[seed/3%3]
		patient := func(spec *v1alpha1.WorkerPoolSpec) { spec.Autoscaling.IdleTimeoutSeconds = new(int32(600)) }
		w.addModel(chat, patient).arrive(d, 0.5, length)
		w.addModel(image, patient).arrive(d, 0.3, length)
		w.addModel(speech).backlog(time.Minute)
		w.run(time.Minute + 5*w.startTime)
		before, watch := len(w.created), 3*time.Minute+15*w.startTime
		w.run(watch)
		starts := len(w.created) - before
		loading := float64(starts) * w.startTime.Seconds() / (4 * watch.Seconds())
		t.Logf("jobs of %s: %d starts of %s took %.0f%% of the places' time", length, starts, w.startTime, 100*loading)
		require.Less(w.t, loading, 0.2)
		log = w.log
	})
	return log
}

func playBudgetSeed(t *testing.T, seed uint64) (log []string) {
	d := dice{rand.New(rand.NewPCG(seed, 1))}
	limit := pick(d, 1, 2, 4, 4, 8)
	share(t, limit, func(w *world) {
		w.startTime, w.stopTime = pick(d, 2*time.Second, 2*time.Second, 10*time.Second), pick(d, 0, 0, 10*time.Second)
		w.lag = pick(d, w.lag, w.lag, w.lag, 2*time.Second)
		w.logf("start time %s, stop time %s, lag %s", w.startTime, w.stopTime, w.lag)
		for _, name := range []string{chat, image, speech, video}[:pick(d, 2, 3, 3, 4)] {
			d.setLoad(w.addModel(name, d.member(limit)))
		}
		for range 1 + d.IntN(4) {
			w.run(time.Duration(d.IntN(pick(d, 2000, 20_000, 60_000))) * time.Millisecond)
			pick(d, budgetDisturbances...)(w, d, pick(d, w.pools()...))
		}
		w.run(time.Minute)

		// Each other pool may have a turn of twice the length, with a start, a last job and a stop.
		w.patience = time.Duration(len(w.pools())) * (8*(w.startTime+3*time.Second) + 90*time.Second)
		w.run(w.patience - time.Minute)
		start := time.Now()
		w.run(70 * time.Second)
		w.checkRest(start)
		w.checkRollouts()
		log = w.log
	})
	return log
}

func (d dice) member(limit int) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) {
		needs(min(pick(d, 1, 1, 1, 2, 4), limit))(spec)
		spec.Budget.Share, spec.Worker.Concurrency = pick[int32](d, 1, 1, 2), pick[int32](d, 1, 1, 3)
		spec.Autoscaling.MinReplicas, spec.Autoscaling.SpareReplicas = new(pick[int32](d, 0, 0, 0, 0, 1)), pick[int32](d, 0, 0, 0, 2)
		spec.StartupDeadlineSeconds, spec.Strategy.TryTemplate = new(int32(60)), d.IntN(4) == 0
		spec.Autoscaling.IdleTimeoutSeconds = new(pick[int32](d, 60, 600))
		switch d.IntN(4) {
		case 0:
			spec.Strategy.RollingUpdate.MaxSurge = new(intstr.FromInt(0))
		case 1:
			spec.Strategy.RollingUpdate.MaxUnavailable = new(intstr.FromInt(0))
		}
	}
}

func (d dice) setLoad(pr *producer) {
	pr.setLoad(pick(d, nothing, nothing, nothing, bursts))
	switch length := pick(d, 5*time.Second, 30*time.Second); d.IntN(4) {
	case 0, 1:
		pr.w.logf("backlog of %s: jobs of %s", pr.name, length)
		pr.backlog(length)
	case 2:
		pr.arrive(d, pick(d, 0.3, 2), length)
	}
}

// checkRest requires that no pod was created since a time, if all pools have backlogs or no jobs, and a place for each.
func (w *world) checkRest(start time.Time) {
	room := w.limit(gpus)
	for _, pool := range w.pools() {
		pr := w.producerOf(pool)
		if room -= gpusOf(&pool.Spec.Template.Spec); room < 0 || w.disturbed(gpus) || pr.load.name != nothing.name ||
			len(pr.waiting) <= 200 && time.Since(pr.busyAt) < 3*time.Minute {
			return
		}
	}
	if n := len(w.created); n > 0 && w.created[n-1].at.After(start) {
		w.violated("the shares come to rest", "pod %s was created", w.created[n-1].Name)
	}
}

// checkRollouts requires that no worker has an older template than one that works, long after the last change.
func (w *world) checkRollouts() {
	for _, pool := range w.pools() {
		old := w.workers(pool.Name, func(p *pod) bool { return p.Spec.Containers[0].Image != imageOf(pool) && !p.lost() })
		if len(old) > 0 && faultOf(&pool.Spec.Template.Spec) == healthy && !w.faultyBudget(pool) {
			w.violated("a rollout finishes in a full budget", "pod %s has an older template", old[0].Name)
		}
	}
}

var budgetDisturbances = []func(*world, dice, *v1alpha1.WorkerPool){
	func(w *world, d dice, pool *v1alpha1.WorkerPool) { d.setLoad(w.producerOf(pool)) },
	func(w *world, _ dice, _ *v1alpha1.WorkerPool) { w.restartOperator() },
	func(w *world, _ dice, pool *v1alpha1.WorkerPool) { w.producerOf(pool).restartProducer() },
	func(w *world, _ dice, pool *v1alpha1.WorkerPool) { w.deploy(pool.Name, healthy) },
	func(w *world, d dice, pool *v1alpha1.WorkerPool) {
		w.change(pool.Name, needs(pick(d, 1, 2, 4)))
		w.deploy(pool.Name, healthy)
	},
	func(w *world, d dice, pool *v1alpha1.WorkerPool) {
		w.deploy(pool.Name, pick(d, noImage, crashes, hangs, evicted, tooLarge, forbidden))
	},
	func(w *world, d dice, _ *v1alpha1.WorkerPool) {
		if ready := w.readyWorkers(); len(ready) > 0 {
			w.sicken(pick(d, ready...), pick(d, crashes, evicted))
		}
	},
	func(w *world, d dice, _ *v1alpha1.WorkerPool) {
		if n := w.nodes[0]; n.state == nodes.Usable {
			w.setNode(n, pick(d, nodes.Cordoned, nodes.Unreachable))
		}
	},
	func(w *world, _ dice, pool *v1alpha1.WorkerPool) {
		pr := w.producerOf(pool)
		w.logf("producer %s is silent", pr.name)
		pr.silent = true
		w.after(40*time.Second, func() { pr.silent = false })
	},
	func(w *world, d dice, _ *v1alpha1.WorkerPool) { w.setBudget(gpus, pick(d, 2, 4, 6)) },
	func(w *world, d dice, _ *v1alpha1.WorkerPool) {
		limit := int(w.budget(gpus).Spec.Limit.Value())
		w.deleteBudget(gpus)
		w.run(pick(d, 0, 20*time.Second))
		w.setBudget(gpus, limit)
	},
	func(w *world, d dice, pool *v1alpha1.WorkerPool) {
		w.deletePool(pool.Name)
		if w.run(pick(d, 0, 5*time.Second)); len(w.pools()) == 0 || d.IntN(2) == 0 {
			w.producerOf(pool).addPool(pool.Name)
		}
	},
	func(w *world, _ dice, pool *v1alpha1.WorkerPool) {
		w.logf("pool %s leaves the budget for a while", pool.Name)
		w.change(pool.Name, inNoBudget)
		w.run(20 * time.Second)
		w.change(pool.Name, in(gpus))
	},
}

func TestBudgetSeedsThatFoundFaults(t *testing.T) {
	for name, seed := range map[string]uint64{
		"a node is lost while a pod starts on it":               100091,
		"the share falls while a new worker gets its first job": 100007,
	} {
		t.Run(name, func(t *testing.T) { playBudgetSeed(t, seed) })
	}
}
