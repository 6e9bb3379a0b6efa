// Package metrics exports the state of Producers, WorkerPools and WorkerBudgets, and the numbers behind each
// scaling decision, to Prometheus. An unknown number has no series. Only the leader reconciles, so other replicas
// of the operator have no series of objects.
//
// docs/reference/metrics.md is generated from the names and help texts in this package. Keep them string literals.
//
// This package is the operator's own, and is not meant for other programs.
package metrics

import (
	"maps"
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/workerbudget"
)

// Decisions is the part of elastic.Reconciler that is read at each scrape. Its numbers change more often
// than pools are reconciled.
type Decisions interface {
	Order(pool types.NamespacedName, uid types.UID) (elastic.Order, bool)
	Report(producer types.NamespacedName, pool string) elastic.Report
}

// Collector keeps what the reconcilers computed last. A nil Collector records nothing.
type Collector struct {
	// Budgets has the WorkerBudgets. It may be nil, and must be set before the Collector is registered.
	Budgets *workerbudget.Accounts

	decisions Decisions
	elected   <-chan struct{}

	mu        sync.Mutex
	pools     map[types.NamespacedName]pool
	producers map[types.NamespacedName][]metav1.Condition
	sources   map[types.NamespacedName][]source // by Producer
}

// NewCollector returns a Collector that knows no object yet. The channel closes when this operator
// becomes the leader.
func NewCollector(decisions Decisions, elected <-chan struct{}) *Collector {
	return &Collector{
		decisions: decisions, elected: elected,
		pools: map[types.NamespacedName]pool{}, producers: map[types.NamespacedName][]metav1.Condition{},
		sources: map[types.NamespacedName][]source{},
	}
}

// RecordPool records the result of a reconcile: the status, the number of pods created, and the reason for each
// pod deleted.
func (c *Collector) RecordPool(object *v1alpha1.WorkerPool, status *v1alpha1.WorkerPoolStatus, created int, deleted []Reason) {
	if c == nil {
		return
	}
	key := client.ObjectKeyFromObject(object)
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.pools[key]
	if p.uid != object.UID {
		p = pool{uid: object.UID}
	}
	p.producer, p.autoscaled, p.status = object.Spec.ProducerRef.Name, object.Spec.Autoscaling != nil, status.DeepCopy()
	p.created += created
	for _, why := range deleted {
		p.deleted[why]++
	}
	c.pools[key] = p
}

// ForgetPool removes the series of a WorkerPool.
func (c *Collector) ForgetPool(key types.NamespacedName) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.pools, key)
}

// RecordProducer records the conditions of a Producer.
func (c *Collector) RecordProducer(key types.NamespacedName, conditions []metav1.Condition) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.producers[key] = slices.Clone(conditions)
}

// ForgetProducer removes the series of a Producer.
func (c *Collector) ForgetProducer(key types.NamespacedName) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.producers, key)
	delete(c.sources, key)
}

// Describe implements prometheus.Collector. It sends nothing, which makes this an unchecked collector: each
// metric is declared where it is collected.
func (c *Collector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (c *Collector) Collect(to chan<- prometheus.Metric) {
	series{to: to}.flag("workpull_operator_leader", c.leads(), "1 on the operator replica that is the leader, 0 on a standby.")
	c.mu.Lock()
	pools, producers, sources := maps.Clone(c.pools), maps.Clone(c.producers), maps.Clone(c.sources)
	c.mu.Unlock()
	for key, conditions := range producers {
		s := series{to, prometheus.Labels{"namespace": key.Namespace, "producer": key.Name}}
		s.conditions("workpull_producer_condition", conditions,
			"1 if a condition of the Producer is True, 0 if it is False. The label `condition` is its type.")
		for i := range sources[key] {
			s.source(&sources[key][i])
		}
	}
	for key, p := range pools {
		s := series{to, prometheus.Labels{"namespace": key.Namespace, "producer": p.producer, "pool": key.Name}}
		s.pool(&p, c.decisions.Report(types.NamespacedName{Namespace: key.Namespace, Name: p.producer}, key.Name))
		if order, decided := c.decisions.Order(key, p.uid); decided && p.autoscaled && !p.invalid() {
			s.decision(&order)
		}
	}
	if c.Budgets == nil {
		return
	}
	budgets := c.Budgets.Budgets()
	for i := range budgets {
		series{to, prometheus.Labels{"namespace": budgets[i].Namespace}}.budget(&budgets[i])
	}
}

func (c *Collector) leads() bool {
	select {
	case <-c.elected:
		return true
	default:
		return false
	}
}
