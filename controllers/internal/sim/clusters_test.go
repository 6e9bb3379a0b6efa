package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

const (
	noMemory     = "0/3 nodes are available: 3 Insufficient memory. preemption: "
	noDevices    = "0/3 nodes are available: 3 cannot allocate all claims. still not schedulable, preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling."
	otherWording = "No nodes with enough resources were found: 3 node(s) didn't have enough resources: GPUs."
)

// volumeOn gives the workers a volume that only one node can use. Its claim has the node's name.
func volumeOn(node string) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) {
		spec.Template.Spec.Volumes = []corev1.Volume{{Name: "local", VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: node}}}}
	}
}

func volumeOf(o *corev1.Pod) string {
	for i := range o.Spec.Volumes {
		if v := &o.Spec.Volumes[i]; v.Name == "local" {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

func reaches(o *corev1.Pod, n *node) bool { return volumeOf(o) == "" || volumeOf(o) == n.name }

func sized(workers int) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Template.Spec.Containers[0].Resources = requests(workers) }
}

// useDRA makes the nodes offer their GPUs through dynamic resource allocation.
func (w *world) useDRA() {
	w.wording = noDevices
	for _, n := range w.nodes {
		n.dra = true
	}
}

func TestTemplateThatFitsNoNodeTakesNoWorker(t *testing.T) {
	for name, wording := range map[string]string{
		"Kubernetes 1.31":   noMemory + "0/3 nodes are available: 3 No preemption victims found for incoming pod.",
		"Kubernetes 1.34":   noMemory + "0/3 nodes are available: 3 Preemption is not helpful for scheduling.",
		"no preemption":     noMemory + "not eligible due to preemptionPolicy=Never.",
		"Volcano":           "0/3 nodes are unavailable: 3 Insufficient memory.",
		"another scheduler": otherWording,
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 3, func(w *world) {
				w.addPool(mail, nil, workers(1))
				w.run(20 * time.Second)
				w.wording = wording
				w.change(mail, sized(4))
				w.run(50 * time.Millisecond)
				w.excusePending()
				w.run(3 * time.Minute)
				require.Empty(t, w.departed())
				require.Equal(t, v1alpha1.TemplateFailed, w.pool(mail).Status.Template.State)
			})
		})
	}
}

func TestFirstTemplateWaitsForTheClustersFirstGPUNode(t *testing.T) {
	play(t, 3, func(w *world) {
		w.setGPUs(0, 0, 0)
		w.wording = "0/3 nodes are available: 3 Insufficient example.com/gpu. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling."
		w.addCloud(2*time.Minute, nodeSize{30, 2})
		w.addPool(mail, between(0, 2), needs(1))
		w.run(5 * time.Second)
		w.submit(1, time.Second)
		w.run(100 * time.Second)
		w.requireReady("True Unschedulable")
		w.untilFinishes(time.Minute, w.producer)
	})
}

// excusePending tells the rules that the pods without a node have a fault.
func (w *world) excusePending() {
	for _, p := range w.workers("", (*pod).pending) {
		p.failed = true
	}
}

func TestRolloutKeepsAWorkerWhoseNodeTheNewPodCannotUse(t *testing.T) {
	play(t, 3, func(w *world) {
		w.setGPUs(1, 1, 0)
		w.addPool("other", nil, workers(1), needs(1), on("b"))
		w.addPool(mail, nil, workers(1), needs(1), on("a"))
		w.run(20 * time.Second)
		w.change(mail, on("b"))
		w.run(3 * time.Minute)
		require.Empty(t, w.departed())
	})
}

func TestRolloutUnderAnotherSchedulerMakesRoomOnlyOnFullNodes(t *testing.T) {
	for name, foreign := range map[string]int{"its own worker has the GPU": 0, "a GPU seems to be free": 1} {
		t.Run(name, func(t *testing.T) {
			play(t, 3, func(w *world) {
				w.setGPUs(1, 0, 0)
				w.wording, w.nodes[1].foreignGPUs = otherWording, foreign
				w.addPool(mail, nil, workers(1), needs(1))
				w.run(20 * time.Second)
				w.deploy(mail, healthy)
				w.run(2 * time.Minute)
				require.Len(t, w.departed(), 1-foreign)
				require.Len(t, w.readyWorkers(), 1)
				require.NotEqual(t, v1alpha1.TemplateFailed, w.pool(mail).Status.Template.State)
			})
		})
	}
}

func TestWorkerMovesForALargePodOnAnyCluster(t *testing.T) {
	for name, setUp := range map[string]func(*world){"DRA": (*world).useDRA, "another scheduler": func(w *world) { w.wording = otherWording }} {
		t.Run(name, func(t *testing.T) {
			share(t, 6, func(w *world) {
				w.setGPUs(1, 1, 1)
				setUp(w)
				w.addModel(chat, atLeast(3), atMost(3))
				w.reach(10*time.Second, 3)
				w.setGPUs(2, 2, 2)
				w.addModel(image, needs(2), atMost(1)).backlog(20 * time.Second)
				w.reach(100*time.Second, 3, 1)
				require.Len(t, w.departed(), 1)
			})
		})
	}
}

func TestWarmWorkerGivesUpAGPUFromDRA(t *testing.T) {
	play(t, 20, func(w *world) {
		w.setGPUs(1, 0, 0)
		w.useDRA()
		w.startTime = 30 * time.Second
		w.addPool(mail, between(0, 5), needs(1))
		other := w.addModel("other", inNoBudget)
		w.submit(1, time.Second)
		w.run(100 * time.Second)
		require.Len(t, w.readyWorkers(), 1)
		other.submit(1, time.Second)
		w.until(45*time.Second, "the other pool's job", func() bool { return other.done == 1 })
	})
}

func TestRoomIsMadeWhereTheVolumeIs(t *testing.T) {
	for _, node := range []string{"a", "b", "c"} {
		share(t, 4, func(w *world) {
			w.setGPUs(1, 1, 1)
			w.addModel(chat, atMost(3)).backlog(20 * time.Second)
			w.reach(20*time.Second, 3)
			pinned := w.addModel(image, volumeOn(node), atMost(1))
			pinned.backlog(20 * time.Second)
			w.untilFinishes(2*time.Minute, pinned)
			require.Len(t, w.departed(), 1, "the volume is on %s", node)
		})
	}
}
