//go:build e2e

package e2e

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// Each node has two GPUs, and a worker of the first pool has one of them. So three are free, and a pod that needs two fits nowhere.
func TestWorkerMovesSoThatALargePodGetsOneNode(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "budget-sizes")
	w.advertiseGPUs(2)
	w.create(w.gpuBudget(6))
	chat := w.openInBudget("chat", 1, onNodes(safeNode, "node2", "node3"), func(p *v1alpha1.WorkerPool) {
		p.Spec.Autoscaling.MinReplicas, p.Spec.Autoscaling.MaxReplicas = new(int32(3)), 3
	})
	vision := w.openInBudget("vision", 1, func(p *v1alpha1.WorkerPool) {
		p.Spec.Template.Spec.Containers[0].Resources.Limits[gpu] = resource.MustParse("2")
	})
	before := w.awaitWorkerPods("chat", 3, "ready", isReady)
	held := chat.submitMany("chat", 3, work{Hold: "long"})
	w.awaitStarts("chat", 3)

	large := vision.submitMany("vision", 1, work{})
	w.awaitRetiring("chat", 1)
	w.release("long")
	vision.awaitDone(large...)
	chat.awaitDone(held...)
	w.awaitWorkerPods("chat", 3, "ready", isReady)
	kept := 0
	for _, pod := range before {
		if w.remains(pod) {
			kept++
		}
	}
	require.Equal(t, 2, kept)
	w.ranOnce(held...)
}

func TestPoolsShareAQuotaBelowTheirBudget(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "budget-quota")
	w.advertiseGPUs(2)
	w.create(w.gpuBudget(4))
	w.kubectl("create", "quota", "gpus", "--hard=requests."+string(gpu)+"=3")
	w.kubectl("wait", "quota/gpus", "--for=jsonpath={.status.used}", patience)
	chat, speech := w.openInBudget("chat", 1), w.openInBudget("speech", 1)
	first := chat.submitMany("chat-first", 3, work{Hold: "first"})
	w.awaitStarts("chat-first", 3)
	chat.submitMany("chat-backlog", 20, work{Hold: "never"})

	short := speech.submitMany("speech", 1, work{})
	w.awaitRetiring("chat", 1)
	w.release("first")
	speech.awaitDone(short...)
	chat.awaitDone(first...)
	w.ranOnce(first...)
	w.release("never")
}

func TestBrokenMembersGiveTheirPlacesBack(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "budget-broken")
	w.advertiseGPUs(2)
	w.create(w.gpuBudget(3))
	const missing = "example.invalid/missing:1"
	w.openInBudget("chat", 1, func(p *v1alpha1.WorkerPool) { p.Spec.Autoscaling.MinReplicas = new(int32(2)) })
	vision := w.openInBudget("vision", 1, func(p *v1alpha1.WorkerPool) {
		p.Spec.Template.Spec.Containers[0].Image, p.Spec.Template.Spec.Containers[0].ImagePullPolicy = missing, corev1.PullNever
	})
	speech := w.openInBudget("speech", 1)
	w.awaitWorkerPods("chat", 2, "ready", isReady)
	vision.submitMany("vision", 5, work{})
	w.awaitBudget("chat: share 2, used 2; speech: share 0, used 0; vision: share 1, used 1")

	t.Log("The producer of the idle workers gets an image that does not exist, as the third place has.")
	update(w, "chat", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) {
		p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			Containers: []corev1.Container{{Name: podenv.ProducerContainer, Image: missing, ImagePullPolicy: corev1.PullNever}},
		}}
	})
	w.kubectl("wait", "producer/chat", "--for=condition=Available=false", patience)
	ids := speech.submitMany("speech", 20, work{Hold: "all"})
	w.awaitWorkerPods("chat", 0, "present", exists)
	w.awaitStarts("speech", 3)
	w.release("all")
	speech.awaitDone(ids...)
	require.EqualValues(t, 3, w.mostGPUs(), "the most GPUs that pods requested at one time")
}
