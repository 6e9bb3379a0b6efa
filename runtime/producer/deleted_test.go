package producer

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/node"
)

// A pod that is deleted while it starts gets its SIGTERM before its process has a
// handler. The producer tells its workers that their pods are being deleted, and
// finds out the same of its own.
func TestPodsThatWereDeletedWhileTheyStarted(t *testing.T) {
	client, err := kubernetes.NewForConfig(sharedAPIServer(t))
	require.NoError(t, err)
	pods := client.CoreV1().Pods("default")
	create := func(name string) (uid string) {
		t.Helper()
		pod, err := pods.Create(t.Context(), &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name},
			// A pod that has a node stays until its kubelet has stopped it.
			Spec: corev1.PodSpec{NodeName: "node1", Containers: []corev1.Container{{Name: "main", Image: "none"}}},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
		return string(pod.UID)
	}
	p, r := inProcess(t, settings(t, map[string]string{podenv.PodName: "stays", podenv.PodUID: create("stays")}))
	p.pods = node.NewPods(client.CoreV1(), "default", p.logger)
	r.runs(t, p)
	r.becomesReady(t, "the producer is ready")
	worker := create("worker")
	require.NoError(t, pods.Delete(t.Context(), "worker", metav1.DeleteOptions{}))
	told := make(chan struct{}, 1)
	link := &node.Link{
		Hello: node.Hello{System: p.settings.System, Process: worker + "/nonce", Pod: "worker"},
		Find:  func(context.Context) (string, error) { return p.settings.PodIP, nil }, Port: p.settings.LinkPort,
		Logger: p.logger, Deleted: func() { told <- struct{}{} },
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go link.Run(ctx)
	await.Value(t, "the worker is told", told)

	uid := create("goes")
	require.NoError(t, pods.Delete(t.Context(), "goes", metav1.DeleteOptions{}))
	deleted, _ := inProcess(t, settings(t, map[string]string{podenv.PodName: "goes", podenv.PodUID: uid}))
	deleted.pods = p.pods
	ended := make(chan error, 1)
	go func() {
		err := deleted.run(context.Background())
		deleted.shutdown()
		ended <- err
	}()
	require.NoError(t, await.Value(t, "the producer whose pod is being deleted ends", ended))
}
