//go:build e2e

package e2e

import (
	"flag"
	"fmt"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

var idleProducers = flag.Int("idle", 0, "the number of Producers of BenchmarkIdleProducers; without it, the benchmark is skipped")

// What Producers without jobs cost in a minute. They have PostgreSQL, mutual TLS and a pool at zero.
func BenchmarkIdleProducers(b *testing.B) {
	if *idleProducers == 0 {
		b.Skip("run it by `make bench-idle`")
	}
	needOperator(b)
	b.Run("standbys", func(b *testing.B) { measureIdle(b, 2) })
	b.Run("alone", func(b *testing.B) { measureIdle(b, 1) })
}

func measureIdle(b *testing.B, replicas int32) {
	const settle, rest = 40 * time.Second, time.Minute // a new producer looks for workers for 35 s
	w := newWorld(b, "idle")
	requests := w.countRequests("*")
	w.database()
	for n := range *idleProducers {
		name := fmt.Sprint("jobs-", n)
		w.create(w.producer(name, recommendedMemory, inPostgres(replicas), func(p *v1alpha1.Producer) {
			p.Spec.Template.Spec.NodeSelector = nil
			p.Spec.Template.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceMemory: {}}
		}), w.pool(name, name, 0, autoscaled(1, 30)))
	}
	w.kubectl("wait", "producers,workerpools", "--all", "--for=condition=Ready", patience)
	<-time.After(settle)

	var list corev1.PodList
	w.must(env.api.List(w.ctx, &list, client.InNamespace(w.ns), client.MatchingLabels{v1alpha1.LabelComponent: v1alpha1.ComponentProducer}), "list pods")
	var pods []*corev1.Pod
	for i := range list.Items {
		pods = append(pods, &list.Items[i])
	}
	number := func(query string) float64 {
		n, err := strconv.ParseFloat(w.query("database", query), 64)
		w.must(err, query)
		return n
	}
	var reports []func()
	for unit, count := range map[string]func() float64{
		"api-requests/s": requests,
		"millicores":     func() float64 { return 10 * w.usage(pods...).cpuTicks },
		"transactions/s": func() float64 {
			return number("SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = 'postgres'")
		},
	} {
		before, begun := count(), time.Now()
		reports = append(reports, func() { b.ReportMetric((count()-before)/time.Since(begun).Seconds(), unit) })
	}
	<-time.After(rest)
	for _, report := range reports {
		report()
	}
	b.ReportMetric(number("SELECT count(*) FROM pg_stat_activity WHERE client_addr IS NOT NULL"), "connections")
	b.ReportMetric(w.usage(pods...).ownKiB/1024, "MiB")
}
