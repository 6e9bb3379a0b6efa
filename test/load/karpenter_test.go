//go:build e2e

package load

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/room"
	"github.com/workpull/operator/internal/testing/await"
)

const (
	// fixedNode is not Karpenter's, and has no workers.
	fixedNode = "fixed"
	// overdue is a time after which the operator has given up on a node for a pending pod.
	overdue = room.NodeAwaitedFor + 10*time.Second

	autoscaled = "autoscaling: {maxReplicas: 20, idleTimeoutSeconds: 60}"
	protected  = autoscaled + ", eviction: {safe: Never}"
)

// The assertions count nodes, pods and jobs, so they hold on a busy machine. Seconds are only printed.
func TestKarpenter(t *testing.T) {
	c, cached := startKarpenter(t)
	scenarios := []struct {
		name string
		play func(*scenario)
	}{
		{"burst", func(s *scenario) { s.burst(0) }},
		{"burst-behind-pending", func(s *scenario) { s.burst(1) }},
		{"falling-load", (*scenario).fallingLoad},
		{"consolidation-never", func(s *scenario) { s.consolidation(v1alpha1.EvictionSafeNever) }},
		{"consolidation-onupgrade", func(s *scenario) { s.consolidation(v1alpha1.EvictionSafeOnUpgrade) }},
		{"consolidation-always", func(s *scenario) { s.consolidation(v1alpha1.EvictionSafeAlways) }},
		{"deleted-node", (*scenario).deletedNode},
		{"rollout", (*scenario).rollout},
		{"rollout-at-limit", (*scenario).rolloutAtLimit},
	}
	rows := make([]string, len(scenarios))
	t.Cleanup(func() {
		table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
		fmt.Fprintf(table, "%s\n%s", figuresHeading, strings.Join(rows, ""))
		assert.NoError(t, table.Flush())
	})
	for i, each := range scenarios {
		t.Run(each.name, func(t *testing.T) {
			t.Parallel()
			s := newScenario(t, c, cached, each.name)
			defer func() { rows[i] = s.figures() + "\n" }()
			each.play(s)
		})
	}
}

// startKarpenter returns a cluster that adds nodes, and a cache of its objects.
func startKarpenter(t *testing.T) (*cluster, client.Reader) {
	t.Helper()
	sources := sourcesOf(t, "karpenter", "sigs.k8s.io/karpenter/kwok")
	c := startCluster(t, sources+"/pkg/apis/crds", sources+"/kwok/apis/crds")
	flags := []string{"--kubeconfig=" + c.kubeconfig, "--leader-elect=false", "--secure-port=0"}
	c.start("SCHEDULER", flags...)
	// The nodes send no heartbeats.
	c.start("CONTROLLER_MANAGER", append(flags, "--node-monitor-grace-period=1h", "--node-startup-grace-period=1h",
		"--controllers=deployment,replicaset,disruption,nodelifecycle,podgc,garbagecollector")...)
	c.start("KARPENTER", "--disable-leader-election", "--metrics-port=0", "--health-probe-port=0")
	labels := map[string]string{corev1.LabelHostname: fixedNode, corev1.LabelOSStable: "linux"}
	c.create(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fixedNode, Labels: labels}})
	cached, err := cache.New(c.config, cache.Options{Scheme: c.api.Scheme()})
	require.NoError(t, err)
	go func() { _ = cached.Start(t.Context()) }() // it fails only if it is started twice
	require.True(t, cached.WaitForCacheSync(t.Context()))
	return c, cached
}

// burst submits twelve jobs to a pool without nodes. Some come so much earlier that their workers are overdue.
func (s *scenario) burst(earlier int) {
	s.install(0, protected)
	if earlier > 0 {
		s.submit(earlier)
		s.until("a worker is pending", func() bool { return len(s.pods) > 0 })
		s.pass(overdue)
	}
	s.start(12 - earlier)
	assert.Zero(s, s.secondStarts(), "jobs that waited for two node starts")
	assert.Len(s, s.created, 12, "created workers")
	s.pass(time.Minute)
	s.end()
	assert.Zero(s, s.interrupted(), "interrupted jobs")
}

// fallingLoad ends eleven of twelve jobs, on each of three nodes in turn. The last job and three spare workers need one node.
func (s *scenario) fallingLoad() {
	s.install(0, "autoscaling: {maxReplicas: 12, spareReplicas: 3, idleTimeoutSeconds: 60}, eviction: {safe: Never}")
	s.start(12)
	ends := time.Now().Add(4 * time.Minute)
	s.pass(30 * time.Second)
	nodes := s.jobsByNode()
	require.Len(s, nodes, 3)
	for i := 1; i < 12; i++ {
		s.finish(nodes[i%3][i/3])
		s.pass(time.Second)
	}
	s.until("the pool shrinks", func() bool { return len(s.pods) <= 4 })
	used := map[string]bool{}
	for _, pod := range s.pods {
		used[pod.Spec.NodeName] = true
	}
	if assert.Len(s, used, 1, "nodes with workers") {
		s.until("Karpenter removes the other nodes", func() bool { return s.claims == 1 })
	}
	s.pass(time.Until(ends))
	s.end()
	assert.Zero(s, s.interrupted(), "interrupted jobs")
}

// consolidation leaves one long job on each of two nodes. With Always, it shows that Karpenter wants to merge such nodes.
func (s *scenario) consolidation(safe v1alpha1.EvictionSafe) {
	s.install(0, fmt.Sprintf("%s, eviction: {safe: %s}", autoscaled, safe))
	s.start(8)
	ends := time.Now().Add(4 * time.Minute)
	s.pass(30 * time.Second)
	for _, jobs := range s.jobsByNode() {
		s.finish(jobs[1:]...)
	}
	s.until("the idle workers leave", func() bool { return len(s.pods) <= 2 })
	if safe == v1alpha1.EvictionSafeAlways {
		s.until("Karpenter merges the nodes", func() bool { return s.claims == 1 && len(s.running()) == 2 })
		assert.Equal(s, 1, s.interrupted(), "interrupted jobs")
	} else {
		s.until("Karpenter reports that it may not disrupt the nodes", s.disruptionBlocked)
		defer func() { assert.Zero(s, s.interrupted(), "interrupted jobs") }()
	}
	s.pass(time.Until(ends))
	s.end()
}

// deletedNode deletes the NodeClaim under four long jobs, as Karpenter does when a node expires.
func (s *scenario) deletedNode() {
	s.install(0, protected)
	s.start(4)
	long, claim := s.running(), s.nodeClaims()[0]
	require.NoError(s, s.api.Delete(s.Context(), &claim))
	s.until("the workers are retired", func() bool { return len(s.Retired()) == 4 })
	s.start(4)
	require.Zero(s, s.interrupted(), "interrupted jobs")
	s.finish(long...)
	s.until("the deleted node goes", func() bool { return s.claims == 1 })
	s.end()
	assert.Zero(s, s.interrupted(), "interrupted jobs")
}

// rollout replaces the producer's pods while two nodes are full, six long jobs run, and four workers are overdue.
func (s *scenario) rollout() {
	s.fill(2, 1)
	s.patch("karpenter.sh/v1", "NodePool", s.name, `{"spec":{"limits":{"nodes":null}}}`)
	s.submit(4)
	s.until("the workers are pending", func() bool { return len(s.pods) == 10 })
	s.pass(overdue)
	require.Len(s, serving(s.pods), 6, "workers with a node before the rollout")
	before, ended := s.pods, s.roll()
	s.until("the rollout ends, and all jobs run", func() bool { return ended() && len(s.waiting()) == 0 })
	assert.Zero(s, s.secondStarts(), "jobs that waited for two node starts")
	for _, pod := range before {
		assert.True(s, slices.ContainsFunc(s.pods, func(p *corev1.Pod) bool { return p.UID == pod.UID }), "worker %s was deleted", pod.Name)
	}
	assert.Zero(s, s.interrupted(), "interrupted jobs")
}

// rolloutAtLimit replaces the producer's pods in a NodePool that may not grow. The new pod needs the room of three workers,
// and only two places are free. Jobs must get these places meanwhile, and the rollout must end although jobs keep waiting.
func (s *scenario) rolloutAtLimit() {
	s.fill(3, 3)
	s.pass(30 * time.Second)
	s.finish(slices.MaxFunc(s.jobsByNode(), func(a, b []*job) int { return len(a) - len(b) })[:2]...)
	s.until("the idle workers leave", func() bool { return len(s.pods) == 4 })
	ended := s.roll()
	s.until("the producer's new pod exists", func() bool { return len(s.producers) == 3 })
	s.pass(overdue)
	s.submit(4)
	assert.True(s, s.within(await.Patience, func() bool { return len(s.running()) == 6 }), "two jobs start beside the long ones")
	s.until("the rollout ends", func() bool {
		for _, j := range s.running() {
			if time.Since(j.began) > 30*time.Second {
				s.finish(j)
				s.submit(1)
			}
		}
		return ended()
	})
	s.until("the pool has its room again", func() bool { return len(s.running()) == 6 })
	assert.Zero(s, s.interrupted(), "interrupted jobs")
}

// start submits jobs, and waits until all run.
func (s *scenario) start(jobs int) {
	s.Helper()
	s.submit(jobs)
	s.until("all jobs run", func() bool { return len(s.waiting()) == 0 })
}

// end finishes all jobs, and waits until no node is left.
func (s *scenario) end() {
	s.Helper()
	s.finish(s.running()...)
	s.until("the nodes return to zero", func() bool { return s.claims == 0 })
}

// fill limits the NodePool to some nodes, and fills them with the producer's two pods and six long jobs. These nodes arrive
// at once, to save time. Consolidation is off, because it could take a node that is not full yet.
func (s *scenario) fill(nodes, producerSize int) {
	s.Helper()
	s.patch("karpenter.sh/v1", "NodePool", s.name, `{"spec":{"limits":{"nodes":%d},"disruption":{"consolidateAfter":"Never"}}}`, nodes)
	s.delayNodes(0)
	s.install(producerSize, protected)
	s.start(6)
	s.delayNodes(nodeStart)
}

// roll changes the Producer's template. The result reports whether both pods have been replaced.
func (s *scenario) roll() (ended func() bool) {
	s.patch("workpull.dev/v1alpha1", "Producer", "jobs", `{"spec":{"template":{"metadata":{"annotations":{"release":"2"}}}}}`)
	began, logged := time.Now(), false
	return func() bool {
		old := slices.ContainsFunc(s.producers, func(pod *corev1.Pod) bool { return pod.Annotations["release"] == "" })
		over := !old && len(serving(s.producers)) == 2
		if over && !logged {
			logged = true
			s.Logf("the rollout took %.0f s", time.Since(began).Seconds())
		}
		return over
	}
}

func (s *scenario) jobsByNode() [][]*job {
	nodes := map[string][]*job{}
	for _, j := range s.running() {
		nodes[j.worker.Spec.NodeName] = append(nodes[j.worker.Spec.NodeName], j)
	}
	return slices.Collect(maps.Values(nodes))
}

// disruptionBlocked reports whether Karpenter has recorded that a worker keeps it from removing a node.
func (s *scenario) disruptionBlocked() bool {
	var events corev1.EventList
	require.NoError(s, s.cached.List(s.Context(), &events))
	return slices.ContainsFunc(events.Items, func(e corev1.Event) bool {
		return e.Reason == "DisruptionBlocked" && strings.Contains(e.Message, s.name+"/jobs-")
	})
}
