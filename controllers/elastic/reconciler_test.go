package elastic

import (
	"context"
	"errors"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

var jobs = types.NamespacedName{Namespace: "ns", Name: "jobs"}

// pods are all that the cache has.
type pods struct {
	client.Reader
	items []corev1.Pod
	list  func() // is called when they are listed
}

func (p *pods) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	if p.list != nil {
		p.list()
	}
	list.(*corev1.PodList).Items = p.items
	return nil
}

// world is a Reconciler whose queues the test reads, so that it decides when to reconcile.
type world struct {
	*Reconciler
	cache  *pods
	queues map[*feed]chan types.NamespacedName
}

func newWorld(t *testing.T, ctx context.Context, items ...corev1.Pod) *world {
	t.Helper()
	w := &world{cache: &pods{items: items}, queues: map[*feed]chan types.NamespacedName{}}
	w.Reconciler = &Reconciler{Client: w.cache, Clock: clock.RealClock{}, producers: newFeed(), pools: newFeed(), statuses: newFeed(), dial: dialControl}
	for _, f := range []*feed{w.producers, w.pools} {
		q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
		t.Cleanup(q.ShutDown)
		require.NoError(t, f.start(ctx, q))
		requests := make(chan types.NamespacedName)
		w.queues[f] = requests
		go func() {
			for {
				request, down := q.Get()
				if down {
					return
				}
				q.Done(request)
				select {
				case requests <- request.NamespacedName:
				case <-t.Context().Done():
					return
				}
			}
		}()
	}
	return w
}

func (w *world) reconcile(t *testing.T) {
	t.Helper()
	_, err := w.Reconcile(t.Context(), ctrl.Request{NamespacedName: jobs})
	require.NoError(t, err)
}

// active is the active pod of the producer, which serves the control service at a port of 127.0.0.1.
func active(port int) corev1.Pod {
	pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "jobs-0", UID: "jobs-0", Labels: map[string]string{v1alpha1.LabelRole: v1alpha1.RoleActive}}}
	pod.Spec.Containers = []corev1.Container{{Name: podenv.ProducerContainer, Env: []corev1.EnvVar{{Name: podenv.ControlPort, Value: strconv.Itoa(port)}}}}
	pod.Status.PodIP = "127.0.0.1"
	return pod
}

func worker(name string) corev1.Pod {
	return corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name), Labels: map[string]string{v1alpha1.LabelPool: "pool"}}}
}

// A worker may register before the cache shows its pod. The producer's answer is then no news for
// a pool, which has to see it when the pod appears.
func TestThePoolOfAPodThatAppearsLateReadsTheNewReport(t *testing.T) {
	producer := controltest.New()
	producer.Hold("late", 1)
	port, _ := producer.Serve(t)
	w := newWorld(t, t.Context(), active(port), worker("early"))
	w.reconcile(t)
	require.Equal(t, jobs, await.Value(t, "an answer", w.queues[w.producers]))
	var seen Report
	w.cache.list = func() { seen = w.Report(jobs, "") }
	w.reconcile(t)
	require.Equal(t, Busy, seen.Pods["late"])
	require.Equal(t, "pool", await.Value(t, "news for the pool", w.queues[w.pools]).Name)
}

// The operator's log names the reason why the counts are absent.
func TestAProducerWithoutAStateSaysWhy(t *testing.T) {
	producer := controltest.New()
	producer.Fail(errors.New("the disk is full"))
	port, _ := producer.Serve(t)
	w := newWorld(t, t.Context(), active(port), worker("worker"))
	w.reconcile(t)
	await.Until(t, "the reason", func() error {
		_, report, trouble := w.link(jobs).publish(time.Now())
		require.Nil(t, report.Pods)
		if !strings.Contains(trouble.Error(), "the disk is full") {
			return trouble
		}
		return nil
	})
}

// closing is a listener that notes when the server is done with a connection.
type closing struct {
	net.Listener
	closed chan struct{}
}

type connectionOf struct {
	net.Conn
	closed chan struct{}
}

func (l closing) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return connectionOf{c, l.closed}, err
}

func (c connectionOf) Close() error {
	select {
	case c.closed <- struct{}{}:
	default:
	}
	return c.Conn.Close()
}

func TestConnectionsEndWithTheController(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	listener := closing{inner, make(chan struct{}, 1)}
	serving, stop := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- control.Serve(serving, listener, controltest.New()) }()

	running, end := context.WithCancel(t.Context())
	defer end()
	w := newWorld(t, running, active(inner.Addr().(*net.TCPAddr).Port), worker("worker"))
	w.reconcile(t)
	await.Value(t, "an answer", w.queues[w.producers])
	end()
	await.Value(t, "the end of the connection", listener.closed)
	stop()
	require.NoError(t, await.Value(t, "the end of the control service", served))
}

// The last answer of a producer had a retired worker. Then the Producer, its pool and all pods are deleted.
func TestLinkToADeletedProducerEnds(t *testing.T) {
	producer := controltest.New()
	producer.Hold("worker", 0)
	_, err := producer.RetirePods(t.Context(), []string{"worker"})
	require.NoError(t, err)
	port, _ := producer.Serve(t)
	w := newWorld(t, t.Context(), active(port), worker("worker"))
	w.reconcile(t)
	await.Value(t, "an answer", w.queues[w.producers])
	w.reconcile(t)
	w.cache.items = nil
	w.Forget(types.NamespacedName{Namespace: "ns", Name: "pool"})
	w.reconcile(t)
	require.Empty(t, w.links)
}
