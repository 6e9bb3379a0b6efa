package producer

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

// slowHandler confirms its job when finish is closed.
type slowHandler struct {
	handler
	finish chan struct{}
}

func (h *slowHandler) Receive(ctx *actor.ReceiveContext) {
	if _, ok := ctx.Message().(*workpull.Delivery); ok {
		<-h.finish
	}
	h.handler.Receive(ctx)
}

// wakeful is a clock that reports the first sleep.
type wakeful struct {
	noFarewell
	slept chan struct{}
}

func (c wakeful) Sleep(time.Duration) {
	select {
	case c.slept <- struct{}{}:
	default:
	}
}

func TestTheLastPodStoresTheOutcomesOfDrainingWorkers(t *testing.T) {
	t.Parallel()
	config := *sharedAPIServer(t)
	config.QPS = -1
	client, err := kubernetes.NewForConfig(&config)
	require.NoError(t, err)
	set := map[string]string{podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: pgtest.Shared(t).Database(t)}
	p, r := inProcess(t, settings(t, set))
	clock := wakeful{slept: make(chan struct{}, 1)}
	p.pods, p.clock, p.searchTime = node.NewPods(client.CoreV1(), "default", p.logger), clock, 0
	pods := client.CoreV1().Pods("default")
	own, err := labels.ConvertSelectorToLabelsMap(podenv.ProducerSelector(p.settings.Producer))
	require.NoError(t, err)
	standby, err := pods.Create(t.Context(), &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "standby-", Labels: own},
		Spec:       corev1.PodSpec{NodeName: "node1", Containers: []corev1.Container{{Name: "main", Image: "none"}}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	r.runs(t, p)
	r.becomesReady(t, "the producer is ready")
	h := &slowHandler{finish: make(chan struct{})}
	worker, err := workpull.Spawn(t.Context(), p.node.System, "handler", h, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "x")
	r.until(t, "the job runs", func(s Status) bool { return s.Running == 1 })

	require.False(t, p.hasLastJobs(true), "another pod can take over")
	require.NoError(t, pods.Delete(t.Context(), standby.Name, metav1.DeleteOptions{}))
	require.False(t, p.hasLastJobs(false), "the worker stays, and reports to the next producer")
	go func() { _ = workpull.Drain(t.Context(), worker) }()
	await.True(t, "the worker drains", func() bool { return p.hasLastJobs(false) })

	go func() { _ = r.stop() }()
	await.Value(t, "the producer waits", clock.slept)
	close(h.finish)
	require.NoError(t, r.stop())
	require.Equal(t, Done, start(t, set).job(t, "a").State)
}
