package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// gpus is the usual budget, and gpu its resource. Unless a test sets their number, the nodes have plenty.
const gpus, gpu = "gpus", corev1.ResourceName("example.com/gpu")

// share runs a test in a world with the budget gpus.
func share(t *testing.T, limit int, test func(*world)) {
	t.Helper()
	play(t, 30, func(w *world) {
		w.setBudget(gpus, limit)
		test(w)
	})
}

// budget returns nil for a budget that does not exist.
func (w *world) budget(name string) *v1alpha1.WorkerBudget {
	b, _ := w.live[v1alpha1.WorkerBudgetKind][name].(*v1alpha1.WorkerBudget)
	return b
}

// setBudget creates or changes a budget.
func (w *world) setBudget(name string, limit int, edits ...func(*v1alpha1.WorkerBudgetSpec)) {
	w.logf("budget %s: %d GPUs", name, limit)
	b := &v1alpha1.WorkerBudget{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	if before := w.budget(name); before != nil {
		b = before.DeepCopy()
	}
	b.Generation++
	b.Spec.Resource, b.Spec.Limit = gpu, *resource.NewQuantity(int64(limit), resource.DecimalSI)
	for _, edit := range edits {
		edit(&b.Spec)
	}
	w.write(b, true)
	w.noteLimit(name, limit)
}

func (w *world) deleteBudget(name string) {
	w.logf("budget %s is deleted", name)
	w.write(w.budget(name).DeepCopy(), false)
	w.noteLimit(name, 0)
}

func minTurn(d time.Duration) func(*v1alpha1.WorkerBudgetSpec) {
	return func(spec *v1alpha1.WorkerBudgetSpec) { spec.MinTurnSeconds = new(int32(d.Seconds())) }
}

type poolEdit = func(*v1alpha1.WorkerPoolSpec)

// addModel creates a Producer with one pool of the given name.
func (w *world) addModel(name string, edits ...poolEdit) *producer {
	pr := w.addProducer(name + "-jobs")
	w.run(4 * time.Second)
	pr.addPool(name, edits...)
	return pr
}

// addPool creates a pool of up to eight workers in the budget gpus. Each needs one GPU.
func (pr *producer) addPool(name string, edits ...poolEdit) {
	own := func(spec *v1alpha1.WorkerPoolSpec) { spec.ProducerRef.Name = pr.name }
	pr.w.addPool(name, between(0, 8), slices.Concat([]poolEdit{own, in(gpus), needs(1)}, edits)...)
}

func in(budget string) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Budget = &v1alpha1.BudgetReference{Name: budget, Share: 1} }
}

func inNoBudget(spec *v1alpha1.WorkerPoolSpec) { spec.Budget = nil }

func needs(n int) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) {
		spec.Template.Spec.Containers[0].Resources.Limits = corev1.ResourceList{gpu: *resource.NewQuantity(int64(n), resource.DecimalSI)}
	}
}

func weighs(n int32) poolEdit { return func(spec *v1alpha1.WorkerPoolSpec) { spec.Budget.Share = n } }

func atLeast(n int32) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Autoscaling.MinReplicas = &n }
}

func runsAtOnce(jobs int32) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = jobs }
}

func has(f fault) poolEdit {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Template.Spec.Containers[0].Image = string(f) }
}

func preferred(spec *v1alpha1.WorkerPoolSpec) { spec.Weight = 1 }

func gpusOf(spec *corev1.PodSpec) int {
	return int(spec.Containers[0].Resources.Limits.Name(gpu, resource.DecimalSI).Value())
}

// backlog submits more jobs than a test finishes. Their lengths differ a little, as those of real jobs do.
func (pr *producer) backlog(length time.Duration) {
	for i := range 600 {
		pr.submit(1, length+length*time.Duration(i%7)/20)
	}
}

// busyModel is a model with a backlog of short jobs.
func (w *world) busyModel(name string, edits ...poolEdit) *producer {
	pr := w.addModel(name, edits...)
	pr.backlog(5 * time.Second)
	return pr
}

// arrive replaces the load with jobs that arrive at random times, and keep so many slots busy on average.
func (pr *producer) arrive(d dice, slots float64, length time.Duration) {
	l := &load{name: "random"}
	pr.w.logf("load of %s: %g slots of jobs of %s", pr.name, slots, length)
	pr.load = l
	var next func()
	next = func() {
		if pr.load == l {
			pr.submit(1, time.Duration((0.5+d.Float64())*float64(length)))
			pr.w.after(time.Duration(d.ExpFloat64()*float64(length)/slots), next)
		}
	}
	next()
}

// until lets time pass until something is true, and returns how long that took.
func (w *world) until(most time.Duration, what string, is func() bool) time.Duration {
	w.t.Helper()
	start := time.Now()
	for !is() {
		require.Less(w.t, time.Since(start), most, "waited for %s", what)
		w.run(100 * time.Millisecond)
	}
	return time.Since(start)
}

func (w *world) untilCreated(most time.Duration, pool string) time.Duration {
	w.t.Helper()
	return w.until(most, "a pod of pool "+pool, func() bool { return len(w.workers(pool, anyPod)) > 0 })
}

// readyByPool returns the number of ready workers of each pool, in the order of their names.
func (w *world) readyByPool() (counts []int) {
	for _, pool := range w.pools() {
		counts = append(counts, len(w.workers(pool.Name, (*pod).ready)))
	}
	return counts
}

// reach waits until the pools, in the order of their names, have so many ready workers.
func (w *world) reach(most time.Duration, want ...int) {
	w.t.Helper()
	for start := time.Now(); time.Since(start) < most && !slices.Equal(w.readyByPool(), want); {
		w.run(100 * time.Millisecond)
	}
	require.Equal(w.t, want, w.readyByPool())
}

// rest requires that no pod is created or deleted for a time.
func (w *world) rest(d time.Duration) {
	w.t.Helper()
	w.logf("the pools should be at rest")
	before := []int{len(w.created), len(w.deleted)}
	w.run(d)
	require.Equal(w.t, before, []int{len(w.created), len(w.deleted)}, "created and deleted pods")
}

// rolledOut waits until all pods of a pool have its image, and so many are ready.
func (w *world) rolledOut(most time.Duration, pool string, workers int) {
	w.t.Helper()
	w.until(most, "the rollout", func() bool {
		current := w.workers(pool, func(p *pod) bool { return p.ready() && p.Spec.Containers[0].Image == imageOf(w.pool(pool)) })
		return len(current) == workers && len(w.workers(pool, anyPod)) == workers
	})
}
