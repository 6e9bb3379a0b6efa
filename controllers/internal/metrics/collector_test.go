package metrics

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/reftest"
	"github.com/workpull/operator/internal/testing/scrape"
)

const ofPool = `{namespace="mail",pool="mailers",producer="jobs"}`

// decided has one order and one report for all pools.
type decided struct {
	order  elastic.Order
	report elastic.Report
}

func (d *decided) Order(types.NamespacedName, types.UID) (elastic.Order, bool) { return d.order, true }
func (d *decided) Report(types.NamespacedName, string) elastic.Report          { return d.report }

func mailers(uid types.UID) *v1alpha1.WorkerPool {
	return &v1alpha1.WorkerPool{
		ObjectMeta: metav1.ObjectMeta{Namespace: "mail", Name: "mailers", UID: uid},
		Spec:       v1alpha1.WorkerPoolSpec{ProducerRef: v1alpha1.ProducerReference{Name: "jobs"}, Autoscaling: &v1alpha1.Autoscaling{}},
	}
}

// complete returns a collector that has every metric.
func complete() (*Collector, *decided, *prometheus.Registry) {
	d := &decided{report: elastic.Report{Pods: map[types.UID]elastic.Activity{}}}
	for _, field := range reflect.ValueOf(&d.order.Numbers).Elem().Fields() {
		raise(field)
	}
	c, registry := NewCollector(d, nil), prometheus.NewPedanticRegistry()
	c.Budgets = sharedCores()
	registry.MustRegister(c)
	conditions := []metav1.Condition{{Type: "Ready", Status: metav1.ConditionTrue, Reason: "Ready"}}
	c.RecordProducer(types.NamespacedName{Namespace: "mail", Name: "jobs"}, conditions)
	c.RecordRelays(types.NamespacedName{Namespace: "mail", Name: "jobs"},
		[]v1alpha1.SourceStatus{{Name: "orders", State: v1alpha1.SourceWorking, Waiting: new(int64(3)), SetAside: new(int64(2))}},
		map[string]*relaystatus.Report{"orders": {Relayed: 7, Totals: &relaystatus.Totals{Created: 6, Repeated: 1, Refused: 2}}})
	c.RecordPool(mailers("a"), &v1alpha1.WorkerPoolStatus{BusyReplicas: new(int32), IdleReplicas: new(int32), Conditions: conditions}, 2, nil)
	return c, d, registry
}

// raise gives a field another value.
func raise(field reflect.Value) {
	if field.Kind() == reflect.Pointer && field.IsNil() {
		field.Set(reflect.New(field.Type().Elem()))
	}
	switch field = reflect.Indirect(field); {
	case field.CanInt():
		field.SetInt(field.Int() + 1)
	case field.CanFloat():
		field.SetFloat(field.Float() + 1)
	default:
		field.SetBool(!field.Bool())
	}
}

func TestEveryNumberOfADecisionHasItsOwnSeries(t *testing.T) {
	_, d, registry := complete()
	for field, value := range reflect.ValueOf(&d.order.Numbers).Elem().Fields() {
		if field.Name == "Present" { // the sum of six states
			continue
		}
		before := scrape.Registry(t, registry)
		raise(value)
		var changed []string
		for name, now := range scrape.Registry(t, registry) {
			if now != before[name] {
				changed = append(changed, name)
			}
		}
		require.Len(t, changed, 1, field.Name)
	}
}

func TestMetricsAreWellNamedAndDocumented(t *testing.T) {
	_, _, registry := complete()
	problems, err := testutil.GatherAndLint(registry)
	require.NoError(t, err)
	require.Empty(t, problems)

	response := httptest.NewRecorder()
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil))
	reftest.RequireMetrics(t, "../../../docs/reference/metrics.md", response.Body.String(), "Operator", "Scaling decisions", "Budgets")
}

func TestUnknownNumbersHaveNoSeries(t *testing.T) {
	c, d, registry := complete()
	d.order.Numbers, d.report = scaling.Numbers{}, elastic.Report{}
	c.RecordPool(mailers("a"), &v1alpha1.WorkerPoolStatus{}, 0, nil)
	for sample := range scrape.Registry(t, registry) {
		require.NotRegexp(t, `decision_jobs|per_second|_seconds|pool_busy|pool_idle|reachable`, sample)
	}
}

func TestStandbySaysOnlyThatItDoesNotLead(t *testing.T) {
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(NewCollector(&decided{}, make(chan struct{})))
	require.Equal(t, scrape.Samples{"workpull_operator_leader": 0}, scrape.Registry(t, registry))
}

func TestCountersBelongToOnePool(t *testing.T) {
	c, _, registry := complete()
	c.RecordPool(mailers("a"), &v1alpha1.WorkerPoolStatus{}, 3, nil)
	require.InDelta(t, 5, scrape.Registry(t, registry)["workpull_pool_workers_created_total"+ofPool], 0)
	c.RecordPool(mailers("b"), &v1alpha1.WorkerPoolStatus{}, 1, nil)
	require.InDelta(t, 1, scrape.Registry(t, registry)["workpull_pool_workers_created_total"+ofPool], 0)
}

func TestFixedAndInvalidPoolsHaveNoDecision(t *testing.T) {
	c, _, registry := complete()
	fixed := mailers("a")
	fixed.Name, fixed.Spec.Autoscaling = "fixed", nil
	invalid := []metav1.Condition{{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonInvalidSpec}}
	c.RecordPool(mailers("a"), &v1alpha1.WorkerPoolStatus{Conditions: invalid}, 0, nil)
	c.RecordPool(fixed, &v1alpha1.WorkerPoolStatus{}, 0, nil)
	for sample := range scrape.Registry(t, registry) {
		require.NotContains(t, sample, "decision")
	}
}

func TestSourcesHaveSeriesForWhatIsKnown(t *testing.T) {
	c, _, registry := complete()
	jobs := types.NamespacedName{Namespace: "mail", Name: "jobs"}
	nonZero := func() scrape.Samples {
		samples := scrape.Registry(t, registry)
		maps.DeleteFunc(samples, func(name string, value float64) bool {
			return !strings.HasPrefix(name, "workpull_source_") || strings.HasPrefix(name, "workpull_source_state") && value == 0
		})
		return samples
	}
	const of = `{namespace="mail",producer="jobs",source="orders"`
	require.Equal(t, scrape.Samples{
		"workpull_source_state" + of + `,state="Working"}`:                                                         1,
		"workpull_source_messages_waiting" + of + "}":                                                              3,
		"workpull_source_messages_set_aside" + of + "}":                                                            2,
		"workpull_source_messages_relayed_total" + of + "}":                                                        7,
		"workpull_source_messages_total" + `{namespace="mail",outcome="created",producer="jobs",source="orders"}`:  6,
		"workpull_source_messages_total" + `{namespace="mail",outcome="repeated",producer="jobs",source="orders"}`: 1,
		"workpull_source_messages_total" + `{namespace="mail",outcome="refused",producer="jobs",source="orders"}`:  2,
	}, nonZero())

	c.RecordSources(jobs, []v1alpha1.SourceStatus{{Name: "orders", State: v1alpha1.SourceFailing}}, nil)
	require.Equal(t, scrape.Samples{"workpull_source_state" + of + `,state="Failing"}`: 1}, nonZero())

	c.ForgetProducer(jobs)
	require.Empty(t, c.sources)
}
