package workerbudget_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/workerbudget"
)

const gpu = "example.com/gpu"

var now = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func key(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: "models", Name: name}
}

func gpus(n int64) corev1.ResourceList {
	return corev1.ResourceList{gpu: *resource.NewQuantity(n, resource.DecimalSI)}
}

// budget is a budget of four GPUs for pools whose pods request one.
type budget struct {
	*workerbudget.Accounts
	woken []string // pools
}

func newBudget(pools ...string) *budget {
	b := &budget{}
	b.Accounts = workerbudget.NewAccounts(func(types.NamespacedName) {}, func(pool types.NamespacedName) { b.woken = append(b.woken, pool.Name) })
	b.Define(key("gpus"), &v1alpha1.WorkerBudgetSpec{Resource: gpu, Limit: resource.MustParse("4")})
	b.Expect(key("gpus"), pools)
	return b
}

func (b *budget) uses(pool string, pods int64) workerbudget.Standing {
	return b.Observe(key(pool), workerbudget.Pool{Budget: "gpus", Weight: 1, Producer: pool, Pod: gpus(1), Used: gpus(pods)})
}

func (b *budget) needs(pool string, need, has int) workerbudget.Grant {
	return b.Ask(key(pool), &workerbudget.Demand{Need: need, Want: max(need, has), Has: has}, now)
}

func TestNoPodIsAdmittedUntilAllPoolsAreCounted(t *testing.T) {
	b := newBudget("chat", "speech")
	b.uses("chat", 1)
	require.Equal(t, 1, b.needs("chat", 4, 1).Pods)
	require.False(t, b.Take(key("chat"), gpus(1)))

	b.uses("speech", 2)
	require.Contains(t, b.woken, "chat")
	require.True(t, b.Take(key("chat"), gpus(1)))
	require.False(t, b.Take(key("chat"), gpus(1)), "the pods of a pool without a decision count")
}

func TestPoolsThatCreateAtOnceStayWithinTheLimit(t *testing.T) {
	b, pools := newBudget(), []string{"a", "b", "c"}
	for _, pool := range pools {
		b.uses(pool, 0)
		b.needs(pool, 9, 0)
	}
	var admitted atomic.Int64
	var all sync.WaitGroup
	for _, pool := range pools {
		all.Go(func() {
			for b.Take(key(pool), gpus(1)) {
				admitted.Add(1)
			}
		})
	}
	all.Wait()
	require.EqualValues(t, 4, admitted.Load())
}

func TestAFreedPlaceGoesToThePoolThatWaitsForIt(t *testing.T) {
	b := newBudget()
	b.uses("chat", 4)
	b.needs("chat", 9, 4)
	b.uses("speech", 0)
	grant := b.needs("speech", 1, 0)
	require.Equal(t, 1, grant.Pods)
	require.Contains(t, grant.Delay, "pool chat")
	require.Contains(t, b.needs("chat", 9, 4).Short, "WorkerBudget gpus allows 3 workers")
	require.False(t, b.Take(key("speech"), gpus(1)))

	b.woken = nil
	require.True(t, b.uses("chat", 3).Full)
	require.Contains(t, b.woken, "speech")
	require.False(t, b.Take(key("chat"), gpus(1)), "a surge took the place")
	require.True(t, b.Take(key("speech"), gpus(1)))

	b.Correct(key("speech"), gpus(1), nil)
	require.True(t, b.Take(key("speech"), gpus(1)), "the place of a refused pod was not returned")
}

func TestRequests(t *testing.T) {
	cpu := func(amount string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(amount)}
	}
	requests := func(amount string) corev1.Container {
		return corev1.Container{Resources: corev1.ResourceRequirements{Requests: cpu(amount), Limits: cpu("9")}}
	}
	sidecar := requests("1")
	sidecar.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
	for name, test := range map[string]struct {
		spec corev1.PodSpec
		want string
	}{
		"containers add up":       {corev1.PodSpec{Containers: []corev1.Container{requests("1"), requests("500m")}}, "1500m"},
		"a limit alone":           {corev1.PodSpec{Containers: []corev1.Container{{Resources: corev1.ResourceRequirements{Limits: cpu("2")}}}}, "2"},
		"a larger init container": {corev1.PodSpec{InitContainers: []corev1.Container{requests("3")}, Containers: []corev1.Container{requests("1")}}, "3"},
		"a sidecar":               {corev1.PodSpec{InitContainers: []corev1.Container{sidecar}, Containers: []corev1.Container{requests("1")}}, "2"},
		"a limit of the pod":      {corev1.PodSpec{Resources: &corev1.ResourceRequirements{Limits: cpu("4")}, Containers: []corev1.Container{{}}}, "4"},
	} {
		t.Run(name, func(t *testing.T) {
			got := workerbudget.Requests(&corev1.Pod{Spec: test.spec})
			require.Equal(t, test.want, got.Cpu().String())
			require.Equal(t, "1", got.Pods().String())
		})
	}
}

func TestABudgetIsDecidedWhenEachPoolHasAsked(t *testing.T) {
	b := newBudget("a", "b")
	b.uses("a", 1)
	b.uses("b", 1)
	b.Observe(key("invalid"), workerbudget.Pool{Budget: "gpus", Frozen: true})
	b.needs("a", 1, 1)
	require.False(t, b.Decided(key("gpus")))
	b.needs("b", 1, 1)
	require.True(t, b.Decided(key("gpus")))
}
