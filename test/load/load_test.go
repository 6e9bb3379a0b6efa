//go:build e2e

package load

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control/controltest"
)

const (
	pools = 100
	// settling is longer than the operator delays a write of counts. measuring is the length of a phase.
	settling, measuring = 10 * time.Second, 20 * time.Second
)

var poolSize = flag.Int("pool-size", 100, "workers in each of the 100 pools")

// All pools rise from zero at once, rest while every worker is busy, work on a backlog, and return to zero.
func BenchmarkLoad(b *testing.B) {
	for _, producers := range []int{1, pools} {
		b.Run(fmt.Sprint("producers=", producers), func(b *testing.B) { startCluster(b).riseAndReturn(b, producers) })
	}
}

func (c *cluster) riseAndReturn(b *testing.B, producers int) {
	total := pools * *poolSize
	f := &fleet{producers: map[string]*controltest.Producer{}}
	for n := range pools {
		name := fmt.Sprint("jobs-", n%producers)
		if n < producers {
			f.producers[name] = c.addProducer(name)
		}
		c.addPool(fmt.Sprint("pool-", n), name, int32(*poolSize))
	}
	f.watch(c)
	time.Sleep(settling)
	c.awaitSum("^workpull_pool_producer_reachable", pools)

	begun := time.Now()
	f.wait(total)
	c.awaitCount("created pods", &f.created, total)
	b.ReportMetric(float64(total)/time.Since(begun).Seconds(), "creates/s")
	c.awaitSum("^workpull_pool_busy_workers", total)
	b.ReportMetric(c.metrics().Sum("^process_cpu_seconds_total"), "rise-cpu-s")
	time.Sleep(settling)
	c.measure(b, "rest", func() { time.Sleep(measuring) })
	f.wait(total) // the backlog keeps the workers that are idle for a moment
	c.measure(b, "churn", f.churn)

	begun = time.Now()
	f.wait(0)
	f.hold(func() int { return 0 })
	c.awaitCount("deleted pods", &f.deleted, total)
	b.ReportMetric(float64(total)/time.Since(begun).Seconds(), "deletes/s")
	b.ReportMetric(float64(f.created.Load())-float64(total), "extra-pods")
	b.ReportMetric(c.peakMemory(), "peak-MiB")
}

// measure reports what the operator does during a phase.
func (c *cluster) measure(b *testing.B, name string, phase func()) {
	before, begun := c.metrics(), time.Now()
	phase()
	after := c.metrics()
	growth := func(series string) float64 {
		require.Positive(c, before.Sum(series), "the operator has no %s", series)
		return after.Sum(series) - before.Sum(series)
	}
	b.ReportMetric(growth(`^rest_client_requests_total.*method="(POST|PUT|PATCH|DELETE)"`), name+"-writes")
	b.ReportMetric(1000*growth("^process_cpu_seconds_total")/time.Since(begun).Seconds(), name+"-millicores")
	const reconciles = `^controller_runtime_reconcile_time_seconds_%s{controller="elastic"}`
	b.ReportMetric(1000*growth(fmt.Sprintf(reconciles, "sum"))/growth(fmt.Sprintf(reconciles, "count")), name+"-decision-ms")
}

// awaitCount waits for a counter as long as it keeps rising.
func (c *cluster) awaitCount(what string, count *atomic.Int64, want int) {
	c.Helper()
	for last := count.Load(); last < int64(want); last = count.Load() {
		await.True(c, fmt.Sprintf("more than %d %s", last, what), func() bool { return count.Load() > last })
	}
}

func (c *cluster) awaitSum(series string, want int) {
	c.Helper()
	await.Until(c, fmt.Sprint(series, " at ", want), func() error {
		if got := c.metrics().Sum(series); got != float64(want) {
			time.Sleep(2 * time.Second)
			return fmt.Errorf("it is %v", got)
		}
		return nil
	})
}

// fleet plays the workers: each pod that runs registers with its producer and takes a job.
type fleet struct {
	producers        map[string]*controltest.Producer
	busy             sync.Map // UID of a pod → its producer
	created, deleted atomic.Int64
}

func (f *fleet) watch(c *cluster) {
	c.Helper()
	factory := informers.NewSharedInformerFactoryWithOptions(kubernetes.NewForConfigOrDie(c.config), 0,
		informers.WithTweakListOptions(func(o *metav1.ListOptions) { o.LabelSelector = v1alpha1.LabelPool }))
	_, err := factory.Core().V1().Pods().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(object any) {
			f.created.Add(1)
			f.register(object.(*corev1.Pod))
		},
		UpdateFunc: func(_, object any) { f.register(object.(*corev1.Pod)) },
		DeleteFunc: func(object any) {
			if pod, ok := object.(*corev1.Pod); ok { // else the operator reports its end
				f.producers[pod.Labels[v1alpha1.LabelProducer]].Leave(string(pod.UID))
			}
			f.deleted.Add(1)
		},
	})
	require.NoError(c, err)
	factory.Start(c.Context().Done())
	factory.WaitForCacheSync(c.Context().Done())
}

func (f *fleet) register(pod *corev1.Pod) {
	if pod.Status.Phase != corev1.PodRunning {
		return
	}
	producer := f.producers[pod.Labels[v1alpha1.LabelProducer]]
	if _, known := f.busy.LoadOrStore(string(pod.UID), producer); !known {
		producer.Take(string(pod.UID))
	}
}

// wait spreads waiting jobs over the producers.
func (f *fleet) wait(jobs int) {
	for _, producer := range f.producers {
		producer.Wait(jobs / len(f.producers))
	}
}

// hold sets the number of jobs of each worker.
func (f *fleet) hold(jobs func() int) {
	for uid, producer := range f.busy.Range {
		producer.(*controltest.Producer).Hold(uid.(string), jobs())
	}
}

// churn makes another tenth of the workers idle each second.
func (f *fleet) churn() {
	for range measuring / time.Second {
		f.hold(func() int { return min(rand.N(10), 1) })
		time.Sleep(time.Second)
	}
}
