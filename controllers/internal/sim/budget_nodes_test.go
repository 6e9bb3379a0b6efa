package sim

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// setGPUs gives the nodes a, b and c so many GPUs.
func (w *world) setGPUs(counts ...int) {
	w.logf("the nodes have %v GPUs", counts)
	for i, n := range w.nodes {
		n.gpus = counts[i]
	}
	w.schedule()
}

func on(node string) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) {
		spec.Template.Spec.NodeSelector = map[string]string{corev1.LabelHostname: node}
	}
}

func atMost(n int32) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Autoscaling.MaxReplicas = n }
}

func (p *pod) selects(n *node) bool {
	name, selects := p.Spec.NodeSelector[corev1.LabelHostname]
	return !selects || name == n.name
}

func (p *pod) pending() bool { return p.node == nil }

// hasGPUs reports whether a pod selects a node, and that node has free GPUs for it.
func (w *world) hasGPUs(n *node, p *pod) bool {
	free := n.gpus
	for _, other := range w.pods {
		if other.node == n && other.Status.Phase != corev1.PodFailed {
			free -= gpusOf(&other.Spec)
		}
	}
	return p.selects(n) && gpusOf(&p.Spec) <= free
}

// whyNoGPU returns the scheduler's message for a pod that no node has GPUs for, or "".
func (w *world) whyNoGPU(p *pod) string {
	const none, preemption = "0/3 nodes are available: ", ". preemption: 0/3 nodes are available: "
	switch {
	case slices.ContainsFunc(w.nodes, func(n *node) bool { return w.hasGPUs(n, p) }):
		return ""
	case !slices.ContainsFunc(w.nodes, p.selects):
		return none + "3 node(s) didn't match Pod's node affinity/selector" + preemption + "3 Preemption is not helpful for scheduling."
	case p.Spec.NodeSelector != nil:
		return none + "1 Insufficient " + string(gpu) + ", 2 node(s) didn't match Pod's node affinity/selector" + preemption +
			"1 No preemption victims found for incoming pod, 2 Preemption is not helpful for scheduling."
	default:
		return none + "3 Insufficient " + string(gpu) + preemption + "3 No preemption victims found for incoming pod."
	}
}

// awaitsGPUs reports whether a pool in a budget has only pods that the nodes have no GPUs for. A place may be kept free for it.
func (w *world) awaitsGPUs(budget string) bool {
	return slices.ContainsFunc(w.poolsIn(budget), func(pool *v1alpha1.WorkerPool) bool {
		pods := w.workers(pool.Name, anyPod)
		waited := func(p *pod) bool { return p.pending() && w.whyNoGPU(p) != "" }
		return len(pods) > 0 && len(w.workers(pool.Name, waited)) == len(pods)
	})
}

// crowd runs a test in which the limit is 4, and the pool chat has a backlog and all GPUs of node a.
func crowd(t *testing.T, onNode int, test func(*world), edits ...poolEdit) {
	t.Helper()
	share(t, 4, func(w *world) {
		w.setGPUs(onNode, 0, 0)
		w.addModel(chat, edits...).backlog(20 * time.Second)
		w.reach(10*time.Second, onNode)
		test(w)
	})
}

// starts is the number of pods that have become ready.
func (w *world) starts() (starts int) {
	for _, e := range w.created {
		if e.wasReady {
			starts++
		}
	}
	return starts
}

func TestPoolGetsAWorkerWhenTheNodesHaveLessThanTheLimit(t *testing.T) {
	crowd(t, 2, func(w *world) {
		w.addModel(image).backlog(20 * time.Second)
		w.run(55 * time.Second)
		w.reach(0, 2, 0) // the cluster may still add a node
		w.reach(45*time.Second, 1, 1)
		w.run(80 * time.Second)
		w.rest(90 * time.Second)
		require.Equal(w.t, 3, w.starts())
		require.Len(w.t, w.workers("", (*pod).pending), 2, "pods that make a cluster add nodes")
		w.setGPUs(2, 2, 0)
		w.reach(10*time.Second, 2, 2)
	})
}

func TestPoolThatLosesItsNodeGetsRoomForALargePod(t *testing.T) {
	share(t, 5, func(w *world) {
		w.setGPUs(0, 0, 2)
		w.addModel(image, needs(2), atMost(1)).backlog(20 * time.Second)
		w.reach(10*time.Second, 1)
		w.setGPUs(3, 0, 2)
		w.addModel(chat).backlog(20 * time.Second)
		w.reach(10*time.Second, 3, 1)
		w.setGPUs(3, 0, 0)
		w.sicken(w.workers(image, anyPod)[0], evicted)
		w.run(40 * time.Second)
		w.restartOperator()
		w.reach(2*time.Minute, 1, 1)
		require.Contains(w.t, strings.Join(w.log, "\n"), "(pool image needs its room)")
	})
}

func TestPoolsTakeTurnsOnFewerGPUsThanPools(t *testing.T) {
	for name, c := range map[string]struct{ onNode, limit int }{"one GPU": {1, 4}, "two GPUs": {2, 4}, "a low limit too": {1, 2}} {
		t.Run(name, func(t *testing.T) {
			onNode := c.onNode
			crowd(t, onNode, func(w *world) {
				w.startTime = 15 * time.Second
				w.setBudget(gpus, c.limit)
				w.addModel(image).backlog(20 * time.Second)
				w.addModel(speech).backlog(20 * time.Second)
				w.run(10 * time.Minute)
				for _, pool := range w.pools() {
					require.Greater(w.t, w.producerOf(pool).worked, time.Duration(onNode)*2*time.Minute, pool.Name)
				}
				require.LessOrEqual(w.t, w.starts(), 10*onNode)
				for _, e := range w.deleted {
					require.True(w.t, e.pending() || e.hadJob, "pod %s lost its node before it worked", e.Name)
				}
			})
		})
	}
}

func TestRoomThatIsOfNoUseCostsOneWorkerNowAndThen(t *testing.T) {
	crowd(t, 3, func(w *world) {
		w.blind = true
		w.change(chat, atMost(3))
		w.setGPUs(3, 1, 0)
		w.addModel(video, inNoBudget, on("b"), atLeast(1))
		w.addModel(image, on("b"), atMost(1)).backlog(20 * time.Second)
		w.run(30 * time.Second)
		short := 0
		for range 9 * 60 {
			w.run(time.Second)
			ready := len(w.workers(chat, (*pod).ready))
			require.GreaterOrEqual(w.t, ready, 2)
			require.NotEmpty(w.t, w.workers(image, (*pod).pending))
			short += 3 - ready
		}
		require.InDelta(w.t, 2*22, short, 10, "seconds without the third worker, in two attempts")
	})
}

func TestNoRoomIsMadeInVain(t *testing.T) {
	for name, c := range map[string]struct{ chat, image poolEdit }{
		"the selector matches no node": {atLeast(0), on("none")},
		"the pod needs another node":   {on("a"), on("b")},
		"the workers are a minimum":    {atLeast(2), atLeast(0)},
	} {
		t.Run(name, func(t *testing.T) {
			crowd(t, 2, func(w *world) {
				w.addModel(image, c.image).backlog(20 * time.Second)
				w.run(3 * time.Minute)
				w.reach(0, 2, 0)
				require.Equal(w.t, 2, w.starts())
				require.NotEmpty(w.t, w.workers(image, (*pod).pending))
			}, c.chat)
		})
	}
}

// TestSeedsWithFewGPUs plays random pools with backlogs on a node with few GPUs. It has the flags of TestSeeds.
func TestSeedsWithFewGPUs(t *testing.T) { eachSeed(t, 1, playFewGPUs) }

func playFewGPUs(t *testing.T, seed uint64) (log []string) {
	d := dice{rand.New(rand.NewPCG(seed, 7))}
	share(t, pick(d, 2, 4, 4, 8), func(w *world) {
		w.startTime, w.stopTime = pick(d, 2*time.Second, 10*time.Second), pick(d, 0, 0, 10*time.Second)
		w.lag = pick(d, w.lag, w.lag, w.lag, 2*time.Second)
		onNode := pick(d, 1, 2, 2, 3)
		w.setGPUs(onNode, 0, 0)
		for _, name := range []string{chat, image, speech, video}[:pick(d, 2, 3, 3, 4)] {
			w.addModel(name, d.member(min(onNode, 2)), atLeast(0)).backlog(30 * time.Second)
		}
		w.run(time.Duration(d.IntN(120)) * time.Second)
		if d.IntN(2) == 0 {
			w.deploy(pick(d, w.pools()...).Name, healthy)
		} else if d.IntN(2) == 0 {
			w.restartOperator()
		}
		hadWorker := map[string]time.Time{}
		for i := range 130 {
			w.run(5 * time.Second)
			for _, pool := range w.pools() {
				if i == 0 || len(w.workers(pool.Name, (*pod).ready)) > 0 {
					hadWorker[pool.Name] = time.Now()
				}
				if time.Since(hadWorker[pool.Name]) > 8*time.Minute {
					w.violated("each pool gets its turn on the nodes", "pool %s has had no worker for eight minutes", pool.Name)
				}
			}
		}
		log = w.log
	})
	return log
}
