package sim

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/workpull/operator/api/v1alpha1"
)

var (
	first    = flag.Uint64("first", 1, "the first seed")
	seeds    = flag.Uint64("seeds", 0, "the number of seeds, in place of the usual one")
	duration = flag.Duration("duration", 0, "play seeds for this long, in place of -seeds")
	verbose  = flag.Bool("log", false, "print the log of a run that passes too")
)

// TestSeeds plays random pools, loads and faults. To see one run: go test -run TestSeeds -v -args -first 7 -seeds 1 -log
func TestSeeds(t *testing.T) { eachSeed(t, 16, playSeed) }

// eachSeed plays the seeds that the flags ask for, or else the usual number. Its callers share -duration.
func eachSeed(t *testing.T, usual uint64, play func(*testing.T, uint64) []string) {
	end := time.Now().Add(*duration / 9)
	for seed := *first; time.Now().Before(end) || *duration == 0 && seed < *first+cmp.Or(*seeds, usual); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { play(t, seed) })
	}
}

func TestSeedsThatFoundFaults(t *testing.T) {
	for name, seed := range map[string]uint64{
		"the only place is free, and the last good template is forbidden":    202438,
		"pods have failed on all three nodes, and one is sound":              200252,
		"an unschedulable trial holds the only place in the quota":           201540,
		"workers leave by themselves after the quota has refused a producer": 100071,
	} {
		t.Run(name, func(t *testing.T) { playSeed(t, seed) })
	}
}

func TestSeedRepeatsItsRun(t *testing.T) {
	require.Equal(t, playSeed(t, 3), playSeed(t, 3))
}

type dice struct{ *rand.Rand }

func pick[T any](d dice, among ...T) T { return among[d.IntN(len(among))] }

// playSeed returns the log of the run.
func playSeed(t *testing.T, seed uint64) (log []string) {
	d := dice{rand.New(rand.NewPCG(seed, 0))}
	play(t, pick(d, 1, 2, 4, 10, 10), func(w *world) {
		w.startTime = pick(d, 2*time.Second, 2*time.Second, 30*time.Second)
		w.logf("start time %s; room for %d pods on each node", w.startTime, w.nodes[0].room)
		if d.IntN(4) == 0 {
			badNode(w, d)
		}
		for _, name := range []string{"mail", "spare"}[:pick(d, 1, 1, 1, 2)] {
			d.addPool(w, name)
		}
		w.setLoad(pick(d, nothing, steady, overload, bursts))
		w.run(time.Minute)
		if ready := w.readyWorkers(); seed%4 == 3 && len(ready) > 0 {
			w.sicken(pick(d, ready...), failsJobs)
		}
		for range 1 + d.IntN(5) {
			pick(d, disturbances...)(w, d)
			if d.IntN(2) == 0 {
				w.setLoad(pick(d, nothing, steady, overload, bursts, batches))
			}
			w.run(time.Duration(d.IntN(pick(d, 2000, 20_000, 100_000))) * time.Millisecond)
		}
		if seed%7 == 2 {
			w.logf("the pool gets another concurrency")
			w.reconfigure(mail, func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = 4 - spec.Worker.Concurrency })
		}
		if seed%5 == 1 {
			w.rollOutProducer()
		}
		w.settle(12*time.Minute, 4*time.Minute)
		log = w.log
	})
	return log
}

// addPool adds a pool whose deadlines are shorter than the defaults, so that a run is short.
func (d dice) addPool(w *world, name string) {
	size := pick[int32](d, 1, 2, 6, 6, 10)
	autoscaling := &v1alpha1.Autoscaling{MaxReplicas: size, MinReplicas: new(min(pick[int32](d, 0, 0, 1, 2), size)),
		SpareReplicas: pick[int32](d, 0, 0, 0, 2), IdleTimeoutSeconds: pick(d, new(int32(30)), nil)}
	if d.IntN(6) == 0 {
		autoscaling = nil
	}
	w.addPool(name, autoscaling, func(spec *v1alpha1.WorkerPoolSpec) {
		spec.Replicas, spec.Weight, spec.Worker.Concurrency = &size, pick[int32](d, 0, 1), pick[int32](d, 1, 1, 3)
		spec.StartupDeadlineSeconds, spec.ProgressDeadlineSeconds = new(int32(120)), new(int32(180))
		spec.Strategy.TryTemplate = d.IntN(4) == 0
		if d.IntN(4) == 0 {
			spec.Strategy.RollingUpdate.MaxSurge = new(intstr.FromInt(0))
		}
	})
}

func sickPod(w *world, d dice) {
	if ready := w.readyWorkers(); len(ready) > 0 {
		w.sicken(pick(d, ready...), pick(d, pauses, failsProbe, crashes, evicted))
	}
}

// badNode breaks a node, or repairs it.
func badNode(w *world, d dice) {
	n := pick(d, w.nodes...)
	n.fault = pick(d, noImage, noNetwork, crashes, hangs, evicted, healthy)
	w.logf("node %s: %s", n.name, n.fault)
}

// disturbances stay until the end of the run, unless another undoes them.
var disturbances = []func(*world, dice){
	sickPod, sickPod, badNode,
	func(w *world, d dice) { // other pods take the free room, or the cluster grows
		free := pick(d, 0, 0, 5)
		for _, n := range w.nodes {
			n.room = w.used(n) + free
		}
		w.logf("each node has room for %d more pods", free)
		w.schedule()
	},
	func(w *world, d dice) {
		w.quota = pick(d, 2, 3, 5, noQuota)
		w.logf("quota: %d pods", w.quota)
	},
	func(w *world, d dice) {
		w.deploy(pick(d, w.pools()...).Name, pick(d, noImage, noNetwork, crashes, hangs, evicted, tooLarge, forbidden))
	},
	func(w *world, d dice) { w.deploy(pick(d, w.pools()...).Name, healthy) },
	func(w *world, d dice) { // a new template, and no way back
		pool := pick(d, w.pools()...)
		if faultOf(&pool.Spec.Template.Spec) == healthy && len(w.pools()) == 1 {
			w.banned[imageOf(pool)] = true
			w.deploy(pool.Name, healthy)
		}
	},
	func(w *world, _ dice) { w.restartProducer() },
	func(w *world, d dice) {
		w.logf("the producer is silent")
		w.silent = true
		w.after(pick(d, 10*time.Second, 2*time.Minute, time.Hour), func() {
			w.logf("the producer answers")
			w.silent = false
		})
	},
	func(w *world, d dice) {
		w.lag = pick(d, 500*time.Millisecond, 3*time.Second, 8*time.Second)
		w.logf("the cache lags by %s", w.lag)
	},
	func(w *world, _ dice) { w.restartOperator() },
}
