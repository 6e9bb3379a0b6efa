package controllers_test

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/control/controltest"
)

// activeProducer makes the active pod of Producer jobs, which serves the control service at a port
// of 127.0.0.1.
func activeProducer(t *testing.T, ns, name string, port int) *corev1.Pod {
	t.Helper()
	return activePodOf(t, ns, "jobs", name, port)
}

func activePodOf(t *testing.T, ns, producer, name string, port int) *corev1.Pod {
	t.Helper()
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name, Labels: children.ProducerLabels(producer)}}
	pod.Labels[v1alpha1.LabelRole] = v1alpha1.RoleActive
	pod.Spec.Containers = []corev1.Container{{Name: podenv.ProducerContainer, Image: "x",
		Env: []corev1.EnvVar{{Name: podenv.ControlPort, Value: strconv.Itoa(port)}}}}
	create(t, pod)
	schedule(t, pod)
	report(t, pod, func(s *corev1.PodStatus) {
		runs(true)(s)
		s.PodIP, s.PodIPs = "127.0.0.1", []corev1.PodIP{{IP: "127.0.0.1"}}
	})
	return pod
}

// waitForActivity waits until the status of a pool counts so many busy and idle pods, both
// "unknown" when they are absent.
func waitForActivity(t *testing.T, o *running, pool *v1alpha1.WorkerPool, want string) {
	t.Helper()
	number := func(n *int32) string {
		if n == nil {
			return "unknown"
		}
		return strconv.Itoa(int(*n))
	}
	eventually(t, want, func(c *complaints) {
		o.pass(countInterval)
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
		assert.Equal(c, want, fmt.Sprintf("%s busy, %s idle", number(pool.Status.BusyReplicas), number(pool.Status.IdleReplicas)))
	})
}

// A pool's status counts the pods that have a job and those that have none. What the producer
// does not say is absent, and not 0.
func TestStatusCountsBusyAndIdleWorkers(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool := newPool(ns, "pool", "jobs", 2)
	create(t, newProducer(ns, "jobs"), pool)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	waitForActivity(t, o, pool, "unknown busy, unknown idle")

	producer := controltest.New()
	port, stop := producer.Serve(t)
	active := activeProducer(t, ns, "jobs-producer-0", port)
	waitForActivity(t, o, pool, "0 busy, 0 idle") // no worker is registered
	producer.Hold(string(pods["pool-0"].UID), 1)
	producer.Hold(string(pods["pool-1"].UID), 0)
	waitForActivity(t, o, pool, "1 busy, 1 idle")
	quiet(t, o)

	stop()
	waitForActivity(t, o, pool, "unknown busy, unknown idle")

	// A successor of the pod is asked from then on.
	port, _ = producer.Serve(t)
	require.NoError(t, api.Delete(t.Context(), active, client.GracePeriodSeconds(0)))
	activeProducer(t, ns, "jobs-producer-1", port)
	waitForActivity(t, o, pool, "1 busy, 1 idle")

	producer.Hold(string(pods["pool-0"].UID), 0)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Replicas = ptr.To[int32](0) })
	waitForPods(t, ns, "pool")
	waitForActivity(t, o, pool, "0 busy, 0 idle")
}
