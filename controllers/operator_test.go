package controllers_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/untyped"
	"github.com/workpull/operator/internal/testing/await"
)

// running is an operator at work in one namespace. It counts what it writes.
type running struct {
	all, podCreates, podDeletes, statuses atomic.Int64
	budgetStatuses                        atomic.Int64
	last                                  atomic.Value // what it wrote last, for a person

	ns    string
	cache client.Reader
	// clock stands still until the test moves it, so that no backoff ends because
	// the machine is slow.
	clock *clocktesting.FakePassiveClock

	reconciles sync.Map // ids of those that began
	marks      sync.Map // object → its mark when its last reconcile began
	faults     sync.Map // writes that are to fail once
	logged     sync.Map // pointers to the lines of the log
}

// stock are the settings of an operator without any of its user.
var stock = controllers.Options{Image: children.StockImage{Name: "example.com/workpull:1"}}

// operator runs the manager as cmd/operator does, for one namespace, until the
// test or stop ends it.
func operator(t *testing.T, ns string, pullSecrets ...string) (o *running, stop func()) {
	t.Helper()
	return operatorWith(t, ns, controllers.CacheOptions([]string{ns}), controllers.Options{Image: stock.Image, ImagePullSecrets: pullSecrets})
}

// operatorOf is the operator of the release that has this stock image.
func operatorOf(t *testing.T, ns, stockImage string) (o *running, stop func()) {
	t.Helper()
	return operatorWith(t, ns, controllers.CacheOptions([]string{ns}), controllers.Options{Image: children.StockImage{Name: stockImage}})
}

// operatorWith runs the manager with a cache and settings of the test's. What is counted
// and waited for is of one namespace.
func operatorWith(t *testing.T, ns string, cached cache.Options, options controllers.Options) (o *running, stop func()) {
	t.Helper()
	return operatorAs(t, operatorUser, ns, cached, options)
}

// operatorAs is operatorWith under the permissions of a user.
func operatorAs(t *testing.T, user, ns string, cached cache.Options, options controllers.Options) (o *running, stop func()) {
	t.Helper()
	o = &running{ns: ns, clock: clocktesting.NewFakePassiveClock(time.Now())}
	asOperator := rest.CopyConfig(apiConfig)
	asOperator.Impersonate = rest.ImpersonationConfig{UserName: user}
	mgr, err := ctrl.NewManager(asOperator, ctrl.Options{
		NewCache: func(c *rest.Config, options cache.Options) (cache.Cache, error) {
			upstream, err := cache.New(c, options)
			return watched{upstream, o}, err
		},
		Logger:                  funcr.New(o.log, funcr.Options{}),
		Scheme:                  newScheme(),
		Cache:                   cached,
		Metrics:                 metricsserver.Options{BindAddress: "0"},
		Controller:              config.Controller{SkipNameValidation: ptr.To(true)}, // one manager for each test
		GracefulShutdownTimeout: ptr.To(await.Patience),
		NewClient: func(c *rest.Config, options client.Options) (client.Client, error) {
			upstream, err := client.NewWithWatch(c, options)
			if err != nil {
				return nil, err
			}
			return interceptor.NewClient(upstream, o.funcs()), nil
		},
	})
	require.NoError(t, err)
	o.cache = mgr.GetCache()
	options.WatchNamespaces = slices.Collect(maps.Keys(cached.DefaultNamespaces))
	require.NoError(t, controllers.SetupWithClock(mgr, options, o.clock))
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		assert.NoError(t, await.Value(t, "the end of the operator", done))
	})
	t.Cleanup(stop)
	return o, stop
}

// deputyOperator runs an operator that never becomes the leader.
func deputyOperator(t *testing.T, ns string) (stop func()) {
	t.Helper()
	create(t, &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "operator"},
		Spec:       coordinationv1.LeaseSpec{HolderIdentity: ptr.To("lost"), LeaseDurationSeconds: ptr.To[int32](86400)},
	})
	mgr, err := ctrl.NewManager(apiConfig, ctrl.Options{
		Scheme: newScheme(), Cache: controllers.CacheOptions([]string{ns}), Metrics: metricsserver.Options{BindAddress: "0"},
		Controller:     config.Controller{SkipNameValidation: ptr.To(true)},
		LeaderElection: true, LeaderElectionNamespace: ns, LeaderElectionID: "operator",
	})
	require.NoError(t, err)
	require.NoError(t, controllers.SetupWithOptions(mgr, controllers.Options{Image: stock.Image, WatchNamespaces: []string{ns}}))
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = mgr.Start(ctx) }) // at its end, it may report that it does not lead
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// watched is the operator's cache. It notes the reconciles.
type watched struct {
	cache.Cache
	by *running
}

func (w watched) Get(ctx context.Context, key client.ObjectKey, object client.Object, opts ...client.GetOption) error {
	err := w.Cache.Get(ctx, key, object, opts...)
	// The first object that a reconcile reads is its own.
	_, known := w.by.reconciles.LoadOrStore(controller.ReconcileIDFromContext(ctx), true)
	if !known && key.Namespace == w.by.ns {
		w.by.marks.Store(nameOf(object), object.GetAnnotations()[mark])
	}
	return err
}

func (o *running) funcs() interceptor.Funcs {
	return interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, object client.Object, opts ...client.CreateOption) error {
			if _, isPod := object.(*corev1.Pod); o.wrote("create", object) && isPod {
				if o.fails("create pod") {
					return errAway
				}
				o.podCreates.Add(1)
			}
			return c.Create(ctx, object, opts...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, object client.Object, opts ...client.DeleteOption) error {
			if _, isPod := object.(*corev1.Pod); o.wrote("delete", object) && isPod {
				o.podDeletes.Add(1)
			}
			return c.Delete(ctx, object, opts...)
		},
		Update: func(ctx context.Context, c client.WithWatch, object client.Object, opts ...client.UpdateOption) error {
			o.wrote("update", object)
			return c.Update(ctx, object, opts...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, object client.Object, p client.Patch, opts ...client.PatchOption) error {
			if !slices.Contains(opts, client.PatchOption(client.DryRunAll)) {
				data, err := p.Data(object)
				o.wrote(fmt.Sprint("patch by ", string(data), " ", err), object)
			}
			if o.fails("patch " + object.GetName()) {
				return errAway
			}
			return c.Patch(ctx, object, p, opts...)
		},
		Apply: func(ctx context.Context, c client.WithWatch, object runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			o.wrote("apply", object)
			return c.Apply(ctx, object, opts...)
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, sub string, object client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
			if o.wrote("patch the "+sub+" of", object) && o.fails("patch "+sub) {
				return errAway
			}
			return c.SubResource(sub).Patch(ctx, object, p, opts...)
		},
		SubResourceApply: func(ctx context.Context, c client.Client, sub string, object runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
			if o.wrote("apply the status of", object) {
				o.statuses.Add(1)
				if typed, ok := object.(interface{ GetKind() string }); ok && typed.GetKind() == v1alpha1.WorkerBudgetKind {
					o.budgetStatuses.Add(1)
				}
			}
			return c.SubResource(sub).Apply(ctx, object, opts...)
		},
	}
}

func (o *running) log(_, line string) { o.logged.Store(&line, true) }

// linesWith returns the lines of the log that match a pattern.
func (o *running) linesWith(pattern string) (lines []string) {
	matches := regexp.MustCompile(pattern).MatchString
	for key := range o.logged.Range {
		if line := *key.(*string); matches(line) {
			lines = append(lines, line)
		}
	}
	return lines
}

var errAway = errors.New("the API server is away")

// fail has the next write of a kind fail: "create pod", "patch scale", or "patch" and an object's name.
func (o *running) fail(what string) { o.faults.Store(what, true) }

func (o *running) fails(what string) bool {
	_, fault := o.faults.LoadAndDelete(what)
	return fault
}

// wrote counts a write in the namespace of the test, and reports whether it was there.
func (o *running) wrote(verb string, object any) bool {
	text, err := json.Marshal(object)
	var written metav1.PartialObjectMetadata
	if json.Unmarshal(text, &written) == nil && written.Namespace != o.ns {
		return false
	}
	o.all.Add(1)
	o.last.Store(fmt.Sprint(verb, " ", string(text), " ", err))
	return true
}

// pass moves the operator's clock on. The operator notices at its next reconcile. A reconcile that is under way
// keeps the earlier time, and dates its status write by it. So a test that depends on when the next write of
// counts is due calls quiet instead.
func (o *running) pass(d time.Duration) { o.clock.SetTime(o.clock.Now().Add(d)) }

// countInterval is how long the operator may keep a status whose counts alone
// have changed.
const countInterval = 5 * time.Second

// quiet waits until the operator is at rest, and returns how much it wrote until
// then. At rest means that it reconciled every object from beginning to end, with
// all in its cache that the API server has, and wrote nothing. Afterwards a write of
// counts is due at once, and every reconcile has the present time.
func quiet(t *testing.T, o *running) int64 {
	t.Helper()
	for range 100 {
		before := o.all.Load()
		o.pass(countInterval)
		reconcileAll(t, o)
		if o.all.Load() == before {
			return before
		}
	}
	require.FailNow(t, "the operator does not come to rest", "it wrote in each of 100 rounds; the last write was: %v", o.last.Load())
	return 0
}

// reconcileAll has the operator reconcile every object once more, from beginning
// to end, with all in its cache that the API server has.
func reconcileAll(t *testing.T, o *running) {
	t.Helper()
	// An object's second reconcile begins when its first one has ended.
	for range 2 {
		eventually(t, "the operator's cache up to date", func(c *complaints) { o.compareCache(t.Context(), c) })
		marked := o.markAll(t)
		eventually(t, "every object reconciled", func(c *complaints) {
			for object, want := range marked {
				got, _ := o.marks.Load(object)
				assert.Equal(c, want, got, object)
			}
		})
	}
}

// mark is the annotation by which a test tells reconciles apart.
const mark = "test.workpull.dev/mark"

var lastMark atomic.Int64

// markAll gives each Producer and WorkerPool a new mark. That makes the operator
// reconcile them.
func (o *running) markAll(t *testing.T) map[string]any {
	t.Helper()
	value := strconv.FormatInt(lastMark.Add(1), 10)
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, mark, value))
	marked := map[string]any{}
	for _, list := range []client.ObjectList{untyped.List(v1alpha1.ProducerKind), untyped.List(v1alpha1.WorkerPoolKind)} {
		require.NoError(t, api.List(t.Context(), list, client.InNamespace(o.ns)))
		require.NoError(t, meta.EachListItem(list, func(item runtime.Object) error {
			object := item.(client.Object)
			marked[nameOf(object)] = value
			return api.Patch(t.Context(), object, patch)
		}))
	}
	return marked
}

func nameOf(object client.Object) string {
	return object.GetObjectKind().GroupVersionKind().Kind + " " + object.GetName()
}

// compareCache complains about objects that the operator's cache has in another
// version than the API server.
func (o *running) compareCache(ctx context.Context, c *complaints) {
	ours := client.HasLabels{v1alpha1.LabelProducer}
	for list, options := range map[client.ObjectList][]client.ListOption{
		untyped.List(v1alpha1.ProducerKind):   nil,
		untyped.List(v1alpha1.WorkerPoolKind): nil,

		&corev1.PodList{}:                   {ours},
		&corev1.ServiceList{}:               {ours},
		&corev1.ServiceAccountList{}:        {ours},
		&appsv1.DeploymentList{}:            {ours},
		&appsv1.StatefulSetList{}:           {ours},
		&appsv1.ControllerRevisionList{}:    {ours},
		&policyv1.PodDisruptionBudgetList{}: {ours},
		&coordinationv1.LeaseList{}:         {ours},
		&rbacv1.RoleList{}:                  {ours},
		&rbacv1.RoleBindingList{}:           {ours},
	} {
		options = append(options, client.InNamespace(o.ns))
		want, err := versions(ctx, api, list, options)
		assert.NoError(c, err)
		got, err := versions(ctx, o.cache, list, options)
		assert.NoError(c, err)
		assert.True(c, maps.Equal(want, got), "%T: the API server has %v, the cache %v", list, want, got)
	}
}

func versions(ctx context.Context, from client.Reader, list client.ObjectList, options []client.ListOption) (map[types.UID]string, error) {
	if err := from.List(ctx, list, options...); err != nil {
		return nil, err
	}
	out := map[types.UID]string{}
	return out, meta.EachListItem(list, func(item runtime.Object) error {
		object := item.(client.Object)
		out[object.GetUID()] = object.GetResourceVersion()
		return nil
	})
}
