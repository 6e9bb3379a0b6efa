//go:build e2e

package e2e

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
)

// The tests' extended resource, and the name of their WorkerBudget.
const (
	gpu        corev1.ResourceName = "example.com/gpu"
	budgetName string              = "gpus"
)

// Three Producers share four GPUs. The nodes have twelve, so only the budget holds the limit. The first pool's backlog
// stays unfinished until the end, so the other pools cannot have waited for it.
func TestThreeProducersShareFourGPUs(t *testing.T) {
	const limit = 4
	needOperator(t)
	w := newWorld(t, "budget")
	w.advertiseGPUs(limit)
	w.create(w.gpuBudget(limit))
	chat, speech, vision := w.openInBudget("chat", 1, endsSlowly), w.openInBudget("speech", 2, endsSlowly), w.openInBudget("vision", 1, endsSlowly)
	jobs := map[intake][]string{}
	submit := func(in intake, hold string, n int) {
		jobs[in] = append(jobs[in], in.submitMany(in.name+"-"+hold, n, work{Hold: hold})...)
	}

	t.Log("The first pool takes all GPUs for its backlog.")
	submit(chat, "first", limit)
	w.awaitStarts("chat-first", limit)
	submit(chat, "backlog", 40)
	w.awaitBudget("chat: share 4, used 4; speech: share 0, used 0; vision: share 0, used 0")
	w.awaitDecision("chat", "Budget", "WorkerBudget gpus allows 4 workers within its limit of 4 example.com/gpu.")

	t.Log("The second pool gets its share, and waits for the jobs of three retired workers.")
	submit(speech, "backlog", 20)
	const waiting = "chat: share 1, used 4; speech: share 3, used 0; vision: share 0, used 0"
	w.awaitBudget(waiting)
	w.awaitRetiring("chat", 3)
	w.awaitDecision("chat", "Budget", "gives the rest to pool speech.")
	w.awaitDecision("speech", "Budget", "when workers of pool chat have finished their jobs")

	t.Log("A new process of the operator finds the same state.")
	operators, err := operatorPods(w.ctx)
	w.must(err, "list the operator's pods")
	require.Len(t, operators, 1)
	w.kill(&operators[0], "SIGKILL")
	// Only the new process can report this generation.
	update(w, budgetName, &v1alpha1.WorkerBudget{}, func(b *v1alpha1.WorkerBudget) { *b.Spec.MinTurnSeconds++ })
	w.awaitBudget(waiting)
	w.awaitRetiring("chat", 3)

	t.Log("The third pool gets jobs too. The places change hands when the retired workers have ended.")
	submit(vision, "rollout", 1)
	submit(vision, "backlog", 20)
	w.awaitDecision("speech", "Budget", "WorkerBudget gpus allows 2 workers")
	w.release("first")
	w.awaitStarts("speech-backlog", 2)
	older := w.awaitStarts("vision-rollout", 1)[0]
	const shared = "chat: share 1, used 1; speech: share 2, used 2; vision: share 1, used 1"
	w.awaitBudget(shared)
	w.awaitDecision("speech", "Budget", "WorkerBudget gpus allows 2 workers, and gives the rest to pools chat and vision.")

	t.Log("A rollout has no room for a surge. It replaces its pool's only worker after that worker's job.")
	from := w.history.mark(w)
	update(w, "vision", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_REVISION", "2") })
	w.awaitRetiring("vision", 1)
	w.release("rollout")
	require.NotEqual(t, older.UID, w.awaitStarts("vision-backlog", 1)[0].UID, "the pod of the job after the rollout")
	w.awaitSize("vision", 1)
	w.awaitBudget(shared)
	require.Len(t, w.lives(from), 1, "pods created during the rollout")

	t.Log("All jobs run once, and the pools return their GPUs.")
	w.release("backlog")
	for in, ids := range jobs {
		in.awaitDone(ids...)
		require.Zero(t, in.now().Requeued, "requeued jobs of Producer %s", in.name)
	}
	w.awaitBudget("chat: share 0, used 0; speech: share 0, used 0; vision: share 0, used 0")
	w.awaitCount(0, exists)
	all := slices.Concat(slices.Collect(maps.Values(jobs))...)
	w.ranOnce(all...)
	require.Empty(t, w.interrupted(all), "interrupted jobs")
	require.EqualValues(t, limit, w.mostGPUs(), "the most GPUs that pods requested at one time")
}

// advertiseGPUs gives each node a number of GPUs until the test ends.
func (w *world) advertiseGPUs(each int) {
	w.Helper()
	var nodes corev1.NodeList
	w.must(env.api.List(w.ctx, &nodes), "list the nodes")
	set := func(amount string) {
		patch := fmt.Appendf(nil, `{"status":{"capacity":{%q:%s},"allocatable":{%[1]q:%[2]s}}}`, gpu, amount)
		for i := range nodes.Items {
			w.must(env.api.Status().Patch(w.ctx, &nodes.Items[i], client.RawPatch(types.MergePatchType, patch)), "set the GPUs of a node")
		}
	}
	w.Cleanup(func() { set("null") })
	set(fmt.Sprintf(`"%d"`, each))
}

// gpuBudget is a WorkerBudget with the shortest turn.
func (w *world) gpuBudget(limit int64) *v1alpha1.WorkerBudget {
	return &v1alpha1.WorkerBudget{
		ObjectMeta: metav1.ObjectMeta{Name: budgetName, Namespace: w.ns},
		Spec:       v1alpha1.WorkerBudgetSpec{Resource: gpu, Limit: *resource.NewQuantity(limit, resource.DecimalSI), MinTurnSeconds: new(int32(1))},
	}
}

// openInBudget starts a Producer and a pool of the same name. Each of the pool's pods needs one GPU of the budget.
func (w *world) openInBudget(name string, share int32, change ...func(*v1alpha1.WorkerPool)) intake {
	w.Helper()
	inBudget := func(p *v1alpha1.WorkerPool) {
		p.Spec.Budget = &v1alpha1.BudgetReference{Name: budgetName, Share: share}
		p.Spec.Template.Spec.Containers[0].Resources.Limits = corev1.ResourceList{gpu: resource.MustParse("1")}
	}
	w.create(w.producer(name), w.pool(name, name, 0, append([]func(*v1alpha1.WorkerPool){autoscaled(8, 2), inBudget}, change...)...))
	w.awaitProducer(name)
	return w.intake(name)
}

// endsSlowly keeps a deleted pod running for a while, so that a pod that takes its place too early exceeds the limit.
func endsSlowly(p *v1alpha1.WorkerPool) {
	p.Spec.Template.Spec.Containers[0].Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 2}}}
}

// awaitStarts waits until n jobs whose ids have a prefix were started, and returns those starts.
func (w *world) awaitStarts(prefix string, n int) (starts []record) {
	w.Helper()
	w.eventually(fmt.Sprintf("the start of %d jobs %s", n, prefix), func() error {
		starts = slices.DeleteFunc(w.recorded(), func(r record) bool { return r.Event != "start" || !strings.HasPrefix(r.Job, prefix) })
		if len(starts) != n {
			return fmt.Errorf("there are %v", starts)
		}
		return nil
	})
	return starts
}

// awaitBudget waits until the budget is ready, and its status lists these pools.
func (w *world) awaitBudget(want string) {
	w.Helper()
	w.eventually("the budget's status "+want, func() error {
		var b v1alpha1.WorkerBudget
		if err := w.get(budgetName, &b); err != nil {
			return err
		}
		var pools []string
		for _, p := range b.Status.Pools {
			pools = append(pools, fmt.Sprintf("%s: share %s, used %s", p.Name, &p.Share, &p.Used))
		}
		if got := strings.Join(pools, "; "); got != want {
			return fmt.Errorf("it is %s", got)
		}
		return wantCondition(b.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, b.Generation)
	})
}

// awaitDecision waits until the last decision of a pool names a limit, and its message contains a text.
func (w *world) awaitDecision(pool, limitedBy, says string) {
	w.Helper()
	w.eventually(fmt.Sprintf("a decision for pool %s that says %q", pool, says), func() error {
		var p v1alpha1.WorkerPool
		err := w.get(pool, &p)
		if d := p.Status.LastDecision; err == nil && (d == nil || d.LimitedBy != limitedBy || !strings.Contains(d.Message, says)) {
			err = fmt.Errorf("it is %+v", d)
		}
		return err
	})
}

// awaitRetiring waits until so many workers of a pool get no more jobs.
func (w *world) awaitRetiring(pool string, want int32) {
	w.Helper()
	w.eventually(fmt.Sprintf("%d retired workers in pool %s", want, pool), func() error {
		var p v1alpha1.WorkerPool
		err := w.get(pool, &p)
		if err == nil && p.Status.RetiringReplicas != want {
			err = fmt.Errorf("there are %d", p.Status.RetiringReplicas)
		}
		return err
	})
}

// mostGPUs is the largest sum of the requests of the pods that had not ended. Pending and terminating pods count.
func (w *world) mostGPUs() (most int64) {
	w.Helper()
	requests, sum := map[types.UID]int64{}, int64(0)
	for _, e := range w.history.after(w, 0) {
		sum -= requests[e.pod.UID]
		requests[e.pod.UID] = 0
		if e.kind != watch.Deleted && !podstate.Ended(e.pod) {
			requests[e.pod.UID] = e.pod.Spec.Containers[0].Resources.Requests.Name(gpu, resource.DecimalSI).Value()
		}
		sum += requests[e.pod.UID]
		most = max(most, sum)
	}
	return most
}
