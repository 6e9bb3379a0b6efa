package controllers_test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/control/controltest"
)

// runUnready creates a pod whose program answers readiness probes with 503 and the cause.
func runUnready(t *testing.T, pod *corev1.Pod, cause *atomic.Value) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, cause.Load().(string), http.StatusServiceUnavailable)
	}))
	t.Cleanup(server.Close)
	pod.Spec.Containers[0].Env = []corev1.EnvVar{{Name: podenv.HealthPort, Value: strconv.Itoa(server.Listener.Addr().(*net.TCPAddr).Port)}}
	create(t, pod)
	schedule(t, pod)
	report(t, pod, func(s *corev1.PodStatus) {
		runs(false)(s)
		s.Conditions[0].LastTransitionTime = s.ContainerStatuses[0].State.Running.StartedAt
		s.PodIP, s.PodIPs = "127.0.0.1", []corev1.PodIP{{IP: "127.0.0.1"}}
	})
}

// waitForMessage lets time pass until the condition Ready of an object has a reason and a message.
func waitForMessage(t *testing.T, o *running, object client.Object, want string) {
	t.Helper()
	eventually(t, want, func(c *complaints) {
		o.pass(time.Second)
		change(t, object, func(object client.Object) {
			object.SetAnnotations(map[string]string{"time": o.clock.Now().String()})
		})
		if ready := meta.FindStatusCondition(conditionsOf(object), v1alpha1.ConditionReady); assert.NotNil(c, ready) {
			assert.Equal(c, want, ready.Reason+": "+ready.Message)
		}
	})
}

// The kubelet does not keep the body of a probe's answer, so the operator asks for it.
func TestProducerNamesWhyItsPodIsNotReady(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	producer, pool := newProducer(ns, "jobs"), newPool(ns, "pool", "jobs", 1)
	producer.Spec.Queue = v1alpha1.Queue{Postgres: &v1alpha1.PostgresQueue{URLSecretKeyRef: v1alpha1.SecretKeyRef{Name: "database", Key: "url"}}}
	create(t, producer, pool)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs-0", Labels: children.ProducerLabels("jobs")}}
	pod.Spec.Containers = []corev1.Container{{Name: podenv.ProducerContainer, Image: "x"}}
	var cause atomic.Value
	cause.Store("the producer is starting")
	runUnready(t, pod, &cause)
	waitForMessage(t, o, producer, "PodNotReady: pod jobs-0 is running but not ready: the producer is starting")
	cause.Store(podenv.QueueUnavailable + ": unknown host")
	waitForMessage(t, o, pool, "ProducerNotReady: Producer jobs is not available: pod jobs-0 is running but not ready: "+
		"the queue is unavailable: unknown host; if a change of the Secret has no effect in two minutes, run kubectl rollout restart deployment/jobs-producer")
}

// A rollout stops at a new pod that cannot use the database. The status must not call that progress.
func TestProducerNamesAStandbyThatCannotTakeOver(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	producer := inPostgres(newProducer(ns, "jobs"), 2)
	create(t, producer)
	port, _ := controltest.New().Serve(t)
	activeProducer(t, ns, "jobs-0", port)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs-1", Labels: children.ProducerLabels("jobs")}}
	pod.Spec.Containers = []corev1.Container{{Name: podenv.ProducerContainer, Image: "x"}}
	var cause atomic.Value
	cause.Store(podenv.CannotTakeOver + ": cannot read the Lease")
	runUnready(t, pod, &cause)
	o.pass(time.Minute)
	waitForMessage(t, o, producer, "StandbyNotReady: pod jobs-1 is running but not ready: this standby cannot take over: cannot read the Lease")
	waitForCondition(t, producer, v1alpha1.ConditionAvailable, "True Ready")
	waitForCondition(t, producer, v1alpha1.ConditionDegraded, "True StandbyNotReady")
}

func TestPoolNamesWhyItsWorkerIsNotReady(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	_, stop := operator(t, ns)
	pool := newPool(ns, "pool", "jobs", 1)
	pool.Spec.StartupDeadlineSeconds = new(int32(86400))
	producer := newProducer(ns, "jobs")
	create(t, producer, pool)
	port, _ := controltest.New().Serve(t)
	activeProducer(t, ns, "jobs-0", port)
	pod := waitForPods(t, ns, "pool", "pool-0")["pool-0"]
	waitForCondition(t, producer, v1alpha1.ConditionAvailable, "True Ready")
	stop()
	end(t, pod) // its health port cannot be changed
	pod.ResourceVersion, pod.UID = "", ""
	var cause atomic.Value
	cause.Store("port 9003 times out")
	runUnready(t, pod, &cause)

	o, _ := operator(t, ns)
	waitForMessage(t, o, pool, "Scaling: pod pool-0 is running but not ready: port 9003 times out")
	o.pass(24 * time.Hour)
	waitForMessage(t, o, pool, "StartupDeadlineExceeded: pod pool-0 was not ready within spec.startupDeadlineSeconds "+
		"and will be replaced after a backoff: port 9003 times out")
}

// The deletion runs the preStop hook, which kills the handler. A pod that has been unready for longer must not hide the hung one.
func TestPodOfAHungHandlerIsDeletedWithItsJob(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	_, stop := operator(t, ns)
	pool, producer, jobs := newPool(ns, "pool", "jobs", 2), newProducer(ns, "jobs"), controltest.New()
	pool.Spec.StartupDeadlineSeconds = new(int32(86400))
	create(t, producer, pool)
	port, _ := jobs.Serve(t)
	activeProducer(t, ns, "jobs-0", port)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	waitForCondition(t, producer, v1alpha1.ConditionAvailable, "True Ready")
	stop()
	var slow, cause atomic.Value
	for i, cause := range []*atomic.Value{&slow, &cause} {
		name := "pool-" + strconv.Itoa(i)
		cause.Store("the handler is loading")
		end(t, pods[name]) // its health port cannot be changed
		pods[name].ResourceVersion, pods[name].UID = "", ""
		runUnready(t, pods[name], cause)
	}
	hung := pods["pool-1"]
	jobs.Hold(string(hung.UID), 1)
	o, _ := operator(t, ns)
	waitForActivity(t, o, pool, "1 busy, 0 idle")

	cause.Store(podenv.Hung + `: job "a" timed out`)
	eventually(t, "the hung pod is deleted", func(c *complaints) {
		o.pass(time.Second)
		change(t, pool, func(w *v1alpha1.WorkerPool) { w.Annotations = map[string]string{"time": o.clock.Now().String()} })
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(hung), hung))
		assert.Equal(c, new(int64(35)), hung.DeletionGracePeriodSeconds, "the kubelet's kill does not wait for drain.timeout")
	})
	require.Contains(t, waitForEvent(t, pool, v1alpha1.EventWorkerDeleted), `deleted pod pool-1 (the handler is hung: job "a" timed out)`)
	waitForPods(t, ns, "pool", "pool-0", "pool-1!", "pool-2")
}

// The retry of a poisonous job breaks a new pod before its first probe.
func TestBrokenPodIsDeletedAlthoughItWasNeverReady(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	_, stop := operator(t, ns)
	pool, producer := newPool(ns, "pool", "jobs", 1), newProducer(ns, "jobs")
	pool.Spec.StartupDeadlineSeconds = new(int32(86400))
	create(t, producer, pool)
	port, _ := controltest.New().Serve(t)
	activeProducer(t, ns, "jobs-0", port)
	broken := waitForPods(t, ns, "pool", "pool-0")["pool-0"]
	waitForCondition(t, producer, v1alpha1.ConditionAvailable, "True Ready")
	stop()
	var cause atomic.Value
	cause.Store(podenv.Broken + `, because job "poison" has broken it`)
	end(t, broken) // its health port cannot be changed
	broken.ResourceVersion, broken.UID = "", ""
	runUnready(t, broken, &cause)
	o, _ := operator(t, ns)
	eventually(t, "the broken pod is deleted", func(c *complaints) {
		o.pass(time.Second)
		change(t, pool, func(w *v1alpha1.WorkerPool) { w.Annotations = map[string]string{"time": o.clock.Now().String()} })
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(broken), broken))
		assert.NotNil(c, broken.DeletionTimestamp)
	})
	waitForPods(t, ns, "pool", "pool-0!", "pool-1")
}

// A NetworkPolicy that admits only the namespace's own pods keeps the operator out. A pool at zero would stay there.
func TestAutoscaledPoolNamesAnUnreachableProducer(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, fixed := newPool(ns, "pool", "jobs", 0), newPool(ns, "fixed", "jobs", 0)
	pool.Spec.Autoscaling = &v1alpha1.Autoscaling{MaxReplicas: 3}
	create(t, newProducer(ns, "jobs"), pool, fixed)
	closed := activeProducer(t, ns, "jobs-0", testport.Free(t, 1)[0])
	waitForMessage(t, o, pool, "ProducerUnreachable: the pool cannot scale, because Producer jobs does not report its jobs to the operator: "+
		"its control port (9004) refuses connections; allow the port in your NetworkPolicy")
	waitForMessage(t, o, fixed, "ScaledToZero: the pool is scaled to zero; no pod has tried the template yet")

	port, _ := controltest.New().Serve(t)
	require.NoError(t, api.Delete(t.Context(), closed, client.GracePeriodSeconds(0)))
	activeProducer(t, ns, "jobs-1", port)
	waitForCondition(t, pool, v1alpha1.ConditionReady, "True ScaledToZero")
}
