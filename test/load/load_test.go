//go:build e2e

package load

import (
	"flag"
	"fmt"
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
	"github.com/workpull/operator/internal/await"
	"github.com/workpull/operator/runtime/control/controltest"
)

const (
	pools = 100
	// settling is longer than the operator delays a write of counts. resting is how long it is then measured.
	settling, resting = 10 * time.Second, 20 * time.Second
)

var poolSize = flag.Int("pool-size", 100, "workers in each of the 100 pools")

// All pools rise from zero at once, rest while every worker is busy, and return to zero.
func BenchmarkLoad(b *testing.B) {
	for _, producers := range []int{1, pools} {
		b.Run(fmt.Sprint("producers=", producers), func(b *testing.B) { startCluster(b).riseAndReturn(producers) })
	}
}

func (c *cluster) riseAndReturn(producers int) {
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
	for _, producer := range f.producers {
		producer.Wait(total / producers)
	}
	c.awaitCount("created pods", &f.created, total)
	c.ReportMetric(float64(total)/time.Since(begun).Seconds(), "creates/s")
	c.awaitSum("^workpull_pool_busy_workers", total)
	c.ReportMetric(c.metrics().Sum("^process_cpu_seconds_total"), "rise-cpu-s")
	c.rest()

	begun = time.Now()
	f.finishJobs()
	c.awaitCount("deleted pods", &f.deleted, total)
	c.ReportMetric(float64(total)/time.Since(begun).Seconds(), "deletes/s")
	c.ReportMetric(float64(f.created.Load())-float64(total), "extra-pods")
}

// rest measures what the operator does while nothing changes.
func (c *cluster) rest() {
	time.Sleep(settling)
	before := c.metrics()
	time.Sleep(resting)
	after := c.metrics()
	growth := func(series string) float64 { return after.Sum(series) - before.Sum(series) }
	c.ReportMetric(growth(`^rest_client_requests_total.*method="(POST|PUT|PATCH|DELETE)"`), "rest-writes")
	c.ReportMetric(1000*growth("^process_cpu_seconds_total")/resting.Seconds(), "rest-millicores")
	c.ReportMetric(after.Sum("^process_resident_memory_bytes")/(1<<20), "rest-MiB")
	const reconciles = `^controller_runtime_reconcile_time_seconds_%s{controller="elastic"}`
	c.ReportMetric(1000*growth(fmt.Sprintf(reconciles, "sum"))/growth(fmt.Sprintf(reconciles, "count")), "decision-ms")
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

func (f *fleet) finishJobs() {
	for uid, producer := range f.busy.Range {
		producer.(*controltest.Producer).Hold(uid.(string), 0)
	}
}
