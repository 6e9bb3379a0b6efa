package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/budget"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/workerpool"
)

const namespace, producerName = "shop", "jobs"

// noQuota is a number of pods that no run reaches.
const noQuota = 1000

// world is a cluster with Producers, their pools and the operator.
type world struct {
	// wording is what the scheduler says of every pod without a node, unless it is "".
	wording string

	loop
	store
	record
	books
	cloud
	*producer // the first one, which is all that most tests need
	producers []*producer

	t        *testing.T
	began    time.Time
	operator *operator
	log      []string

	nodes        []*node
	pods         []*pod           // the oldest first
	quota        int              // in pods
	startTime    time.Duration    // of a worker, from the start of its container until it registers
	stopTime     time.Duration    // that a deleted pod needs beyond a second
	backoff      time.Duration    // of the scheduler, for a pod that has found no node
	blind        bool             // the operator does not know the sizes and labels of the nodes
	banned       map[string]bool  // images that a policy refuses, although they may have worked
	spoiled      map[string]fault // images that have worked, and have this fault now
	bansAffinity bool             // a policy refuses pods that have one
	mostSlots    int              // with more, a worker crashes; 0 for no limit
	policyAfter  time.Duration    // until a NetworkPolicy protects a worker; 0 for never
	images       int              // that were applied
}

// play runs a test in a new world. It has three healthy nodes with room for the given number of pods each.
func play(t *testing.T, room int, test func(w *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, began: time.Now(), quota: noQuota, startTime: 2 * time.Second, record: newRecord(), books: newBooks(), banned: map[string]bool{}}
		w.live, w.cached, w.lag = objects{}, objects{}, 10*time.Millisecond
		for _, name := range []string{"a", "b", "c"} {
			w.nodes = append(w.nodes, &node{name: name, room: room, gpus: 1000, fault: healthy})
		}
		w.restartOperator()
		w.producer = w.addProducer(producerName)
		w.every(time.Second, func() bool { w.checkPlaces(); return true })
		w.every(5*time.Second, func() bool { w.noteTrouble(); w.checkHolds(); w.checkMarks(); return true })
		defer func() {
			w.operator.stop()
			if t.Failed() || *verbose {
				t.Log("\n" + strings.Join(w.log, "\n"))
			}
		}()
		w.run(5 * time.Second)
		test(w)
	})
}

func (w *world) logf(format string, args ...any) {
	w.log = append(w.log, fmt.Sprintf("%8.2f  ", time.Since(w.began).Seconds())+fmt.Sprintf(format, args...))
}

func (w *world) must(err error) {
	if err != nil {
		w.t.Fatal(err)
	}
}

// addPool creates a pool with a healthy template. Without autoscaling it has one worker.
func (w *world) addPool(name string, autoscaling *v1alpha1.Autoscaling, edits ...func(*v1alpha1.WorkerPoolSpec)) {
	pool := &v1alpha1.WorkerPool{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Generation: 1}}
	pool.Spec.ProducerRef.Name, pool.Spec.Autoscaling = producerName, autoscaling
	pool.Spec.Template.Spec.Containers = []corev1.Container{{Name: v1alpha1.WorkerContainer, Image: string(healthy) + ":0", Resources: requests(1)}}
	for _, edit := range edits {
		edit(&pool.Spec)
	}
	written := pool.Spec.DeepCopy()
	pool.SetDefaults()
	w.must(pool.Validate().ToAggregate())
	// The schema has no default for these.
	if pool.Spec.Drain = written.Drain; written.Autoscaling != nil {
		pool.Spec.Autoscaling.IdleTimeoutSeconds = written.Autoscaling.IdleTimeoutSeconds
	}
	shown := pool.Spec
	shown.Template = corev1.PodTemplateSpec{}
	text, err := json.Marshal(shown)
	w.must(err)
	w.logf("pool %s: %s", name, text)
	w.write(pool, true)
	w.noteMember(pool)
}

// pool returns nil for a pool that does not exist.
func (w *world) pool(name string) *v1alpha1.WorkerPool {
	pool, _ := w.live[v1alpha1.WorkerPoolKind][name].(*v1alpha1.WorkerPool)
	return pool
}

func (w *world) deletePool(name string) {
	w.logf("pool %s is deleted", name)
	w.write(w.pool(name).DeepCopy(), false)
	w.collectGarbage()
}

func (w *world) pools() (all []*v1alpha1.WorkerPool) {
	for _, o := range w.live.sorted(v1alpha1.WorkerPoolKind) {
		all = append(all, o.(*v1alpha1.WorkerPool))
	}
	return all
}

func (w *world) change(name string, edit func(*v1alpha1.WorkerPoolSpec)) {
	pool := w.pool(name).DeepCopy()
	edit(&pool.Spec)
	pool.Generation++
	w.write(pool, true)
	w.noteMember(pool)
}

// deploy gives a pool a new template.
func (w *world) deploy(name string, f fault) {
	w.images++
	w.setImage(name, fmt.Sprintf("%s:%d", f, w.images))
}

func (w *world) setImage(name, image string) {
	w.logf("pool %s gets the image %s", name, image)
	w.reconfigure(name, func(spec *v1alpha1.WorkerPoolSpec) { spec.Template.Spec.Containers[0].Image = image })
}

// reconfigure makes a change that starts a rollout.
func (w *world) reconfigure(name string, edit func(*v1alpha1.WorkerPoolSpec)) {
	w.troubled[name] = time.Now()
	w.change(name, edit)
}

// workers returns the pods of a pool that are not being deleted and pass a test. The name "" stands for all pools.
func (w *world) workers(pool string, test func(*pod) bool) (out []*pod) {
	for _, p := range w.pods {
		if !p.isProducer() && (pool == "" || p.Labels[v1alpha1.LabelPool] == pool) && p.DeletionTimestamp == nil && test(p) {
			out = append(out, p)
		}
	}
	return out
}

func anyPod(*pod) bool { return true }

// load is jobs that arrive at regular times.
type load struct {
	name          string
	jobs          int
	length, every time.Duration
}

var (
	nothing  = load{name: "nothing"}
	steady   = load{"steady", 1, 10 * time.Second, 4 * time.Second}
	overload = load{"overload", 40, 30 * time.Second, 20 * time.Second}
	bursts   = load{"bursts", 40, 5 * time.Second, 3 * time.Minute}
	batches  = load{"batches", 10, 100 * time.Millisecond, 20 * time.Second}
)

// slots is the number of slots that the load keeps busy.
func (l *load) slots() float64 {
	if l.jobs == 0 {
		return 0
	}
	return float64(l.jobs) * l.length.Seconds() / l.every.Seconds()
}

// setLoad replaces the load. The jobs that wait are canceled.
func (pr *producer) setLoad(l load) {
	pr.w.logf("load of %s: %s", pr.name, l.name)
	pr.load, pr.waiting = &l, nil
	arrive := func() bool {
		if pr.load != &l || l.jobs == 0 {
			return false
		}
		pr.submit(l.jobs, l.length)
		return true
	}
	if arrive() {
		pr.w.every(l.every, arrive)
	}
}

// operator is one process of the operator.
type operator struct {
	w                           *world
	pools                       *workerpool.Reconciler
	scaling, pooling, budgeting *queue
	stop                        func()
	started                     time.Time
}

// restartOperator starts an operator that remembers nothing.
func (w *world) restartOperator() {
	if w.operator != nil {
		w.logf("the operator restarts")
		w.operator.stop()
	}
	ctx, cancel := context.WithCancel(logr.NewContext(w.t.Context(), logr.Discard()))
	cached := api{w: w, reads: w.cached}
	scaler := &elastic.Reconciler{Client: cached, Clock: clock.RealClock{}}
	o := &operator{w: w, started: time.Now(), pools: &workerpool.Reconciler{
		Client: cached, Live: api{w: w, reads: w.live}, Recorder: recorder{w}, Clock: clock.RealClock{}, Producers: scaler, NodeStates: nodeWatch{w, map[string]bool{}},
		RunsNoJob: func(_ context.Context, o *corev1.Pod) bool {
			p := w.pod(o.UID)
			return p != nil && p.runs && !p.registered && !p.runsJob()
		},
		PortIsOpen: func(_ context.Context, o *corev1.Pod, _ int32) bool {
			p := w.pod(o.UID)
			return p != nil && p.runs && p.env(hostVariable) == allAddresses && (w.policyAfter == 0 || time.Since(p.bound) < w.policyAfter)
		},
	}}
	o.scaling, o.pooling = w.queueOf(ctx, scaler), w.queueOf(ctx, o.pools)
	o.stop = func() {
		o.scaling.stopped, o.pooling.stopped, o.budgeting.stopped = true, true, true
		cancel()
	}
	scaler.SetupWithoutManager(ctx, w.dial, o.scaling, o.pooling)
	o.pools.Init()
	o.budgeting = w.queueOf(ctx, &budget.Reconciler{
		Client: cached, Cache: cached, Live: o.pools.Live, Accounts: scaler.Budgets, Clock: clock.RealClock{},
	})
	scaler.Budgets.Notify(func(key types.NamespacedName) { o.budgeting.AddAfter(request(key.Name), 100*time.Millisecond) })
	w.operator = o
	for _, kind := range []string{v1alpha1.WorkerBudgetKind, v1alpha1.WorkerPoolKind, "Pod"} {
		for _, object := range w.cached.sorted(kind) {
			o.notice(object, true)
		}
	}
	for _, pr := range w.producers {
		o.scaling.AddAfter(request(pr.name), 0)
	}
}

func (w *world) queueOf(ctx context.Context, r reconcile.Reconciler) *queue {
	q := &queue{loop: &w.loop, due: map[reconcile.Request]time.Time{}}
	q.reconcile = func(request reconcile.Request) {
		result, err := r.Reconcile(ctx, request)
		w.must(err)
		synctest.Wait() // for a new connection's watch
		if result.RequeueAfter > 0 {
			q.AddAfter(request, result.RequeueAfter)
		}
	}
	return q
}

func request(name string) reconcile.Request {
	return reconcile.Request{NamespacedName: types.NamespacedName{Namespace: namespace, Name: name}}
}

// notice does what the watches of the reconcilers do when the cache shows a change.
func (o *operator) notice(object client.Object, exists bool) {
	switch kindOf(object) {
	case v1alpha1.WorkerPoolKind:
		o.pooling.AddAfter(request(object.GetName()), 0)
	case v1alpha1.WorkerBudgetKind:
		o.budgeting.AddAfter(request(object.GetName()), 0)
	case v1alpha1.ProducerKind, "Deployment":
		for _, pool := range o.w.pools() {
			o.pooling.AddAfter(request(pool.Name), 0)
		}
	case "Pod":
		pool := object.GetLabels()[v1alpha1.LabelPool]
		if !exists {
			o.pools.PodGone(object)
		}
		if pool != "" {
			o.pooling.AddAfter(request(pool), 0)
		} else if podstate.Unschedulable(object.(*corev1.Pod)) {
			for _, p := range o.w.pools() {
				o.pooling.AddAfter(request(p.Name), 0)
			}
		}
		if isNew := len(object.(*corev1.Pod).Status.Conditions) == 0; pool == "" || isNew || !exists {
			o.scaling.AddAfter(request(object.GetLabels()[v1alpha1.LabelProducer]), 0)
		}
	}
}

// recorder writes the operator's Events to the log.
type recorder struct{ w *world }

func (r recorder) Eventf(regarding, _ runtime.Object, _, reason, _, note string, args ...any) {
	r.w.logf("event of %s: %s: %s", regarding.(client.Object).GetName(), reason, fmt.Sprintf(note, args...))
	if strings.Contains(fmt.Sprintf(note, args...), "needs its room") {
		r.w.checkRoomIsUsed()
	}
}
