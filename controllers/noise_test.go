package controllers_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/go-logr/logr/funcr"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers"
	"github.com/workpull/operator/controllers/internal/keys"
	"github.com/workpull/operator/controllers/producer"
	"github.com/workpull/operator/internal/testing/await"
)

// refusedEvents counts the Events that the API server does not take.
type refusedEvents struct {
	http.RoundTripper
	count *atomic.Int64
}

func (r refusedEvents) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := r.RoundTripper.RoundTrip(request)
	if err == nil && response.StatusCode == http.StatusForbidden && strings.HasSuffix(request.URL.Path, "/events") {
		r.count.Add(1)
	}
	return response, err
}

func TestEventsInADeletedNamespaceAreNotLoggedAsErrors(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	var refused, logged atomic.Int64
	counting := rest.CopyConfig(apiConfig)
	counting.Wrap(func(next http.RoundTripper) http.RoundTripper { return refusedEvents{next, &refused} })
	mgr, err := ctrl.NewManager(counting, ctrl.Options{
		Scheme: newScheme(), Cache: controllers.CacheOptions([]string{ns}),
		Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: ptr.To(true)},
		GracefulShutdownTimeout: ptr.To(await.Patience),
		Logger: funcr.New(func(_, line string) {
			if strings.Contains(line, "Server rejected event") {
				logged.Add(1)
			}
		}, funcr.Options{}),
	})
	require.NoError(t, err)
	require.NoError(t, controllers.SetupWithOptions(mgr, stock))
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		assert.NoError(t, await.Value(t, "the end of the operator", done))
	})

	jobs := newProducer(ns, "jobs")
	create(t, jobs)
	eventually(t, "an Event", func(c *complaints) { assert.NotEmpty(c, eventsOf(t, c, jobs, v1alpha1.EventChildApplied)) })
	require.NoError(t, api.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}))
	eventually(t, "refused Events", func(c *complaints) {
		change(t, jobs, func(p *v1alpha1.Producer) { p.Spec.Intake.Service.Port++ })
		assert.GreaterOrEqual(c, refused.Load(), int64(3))
	})
	require.Zero(t, logged.Load())
}

// recorded returns the Events that a recorder has got since the last call.
func recorded(recorder events.EventRecorder) (all string) {
	for c := recorder.(*events.FakeRecorder).Events; len(c) > 0; {
		all += <-c + "\n"
	}
	return all
}

// failing is a client that cannot write an object of a name, nor any status if the name is "status".
func failing(name string) client.Client {
	return interceptor.NewClient(api, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, object client.Object, opts ...client.CreateOption) error {
			if object.GetName() == name {
				return errAway
			}
			return c.Create(ctx, object, opts...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, object client.Object, p client.Patch, opts ...client.PatchOption) error {
			if object.GetName() == name {
				return errAway
			}
			return c.Patch(ctx, object, p, opts...)
		},
		SubResourceApply: func(ctx context.Context, c client.Client, sub string, object runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
			if sub == name {
				return errAway
			}
			return c.SubResource(sub).Apply(ctx, object, opts...)
		},
	})
}

func TestReconcileThatFailsHalfwayRecordsItsWrites(t *testing.T) {
	t.Parallel()
	for fails, want := range map[string]string{"pool-1": "created pod pool-0\n", "status": "created pods pool-0, pool-1\n"} {
		t.Run(fmt.Sprint("WorkerPool, ", fails), func(t *testing.T) {
			ns := namespace(t)
			pool := newPool(ns, "pool", "jobs", 2)
			createWithKeys(t, newProducer(ns, "jobs"), pool)
			r := poolReconciler(failing(fails), stopped())
			_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(pool)})
			require.ErrorIs(t, err, errAway)
			require.Contains(t, recorded(r.Recorder), want)
		})
	}
	for _, fails := range []string{"jobs", "status"} {
		t.Run(fmt.Sprint("Producer, ", fails), func(t *testing.T) {
			jobs := newProducer(namespace(t), "jobs")
			create(t, jobs)
			r := producerReconciler(failing(fails), stopped())
			_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(jobs)})
			require.ErrorIs(t, err, errAway)
			require.Contains(t, recorded(r.Recorder), "Deployment jobs-producer")
		})
	}
}

// A warning belongs to the change of a condition. The next reconcile sees no change.
func TestReconcileThatFailsHalfwayWarnsOfTheStatusThatItWrote(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	pool := newPool(ns, "pool", "jobs", 2)
	createWithKeys(t, newProducer(ns, "jobs"), pool, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "pool-0"},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "x", Image: "x"}}}})
	r := poolReconciler(failing("pool-1"), stopped())
	_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(pool)})
	require.ErrorIs(t, err, errAway)
	require.Contains(t, recorded(r.Recorder), "Warning NameConflict")
}

// producerReconciler is a reconciler without a manager: the test decides when it runs.
func producerReconciler(c client.Client, now clock.PassiveClock) *producer.Reconciler {
	return &producer.Reconciler{Client: c, Live: api, Recorder: events.NewFakeRecorder(1000), Clock: now, Image: stock.Image, Keys: liveKeys()}
}

// liveKeys is a store that asks the API server each time, because its manager never starts.
var liveKeys = sync.OnceValue(func() *keys.Store {
	mgr, err := ctrl.NewManager(apiConfig, ctrl.Options{Scheme: newScheme(), Metrics: metricsserver.Options{BindAddress: "0"}})
	if err != nil {
		panic(err)
	}
	store, err := keys.NewStore(context.Background(), mgr, nil)
	if err != nil {
		panic(err)
	}
	return store
})
