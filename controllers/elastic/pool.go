package elastic

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/canary"
)

// patience is how long a pool waits for a decision by what it sees now. Then it goes by an older one:
// its pods may change faster than a slow producer answers.
const patience = 2 * time.Second

// detailInterval is the least time between two notices of a decision in which only numbers of
// jobs have changed.
const detailInterval = 5 * time.Second

// Pool is a WorkerPool as its reconciler sees it.
type Pool struct {
	// UID is that of the WorkerPool.
	UID types.UID
	// Producer is the name of its Producer, and ProducerGone whether that does not exist or is
	// being deleted.
	Producer     string
	ProducerGone bool
	// Unready has the pods that fail a readiness probe of the user. The producer chooses them last.
	Unready []types.UID
	// Canaries has the pods of templates that have yet to prove themselves by confirmed jobs.
	Canaries []canary.Set
	// Pool has all workers. Each is named by the UID of its pod, and what the producer knows
	// of it is absent.
	scaling.Pool
}

// needsDecision reports whether the operator sets the number of workers, has to choose which of too many leave, or
// replaces some.
func (p *Pool) needsDecision() bool {
	if p.Autoscaling != nil {
		return true
	}
	present := 0
	for i := range p.Workers {
		switch w := &p.Workers[i]; {
		case w.Phase == scaling.Terminating, w.Phase == scaling.Lost, w.Extra:
		case w.Leaving:
			return true
		default:
			present++
		}
	}
	return present > 0 && (p.ProducerGone || p.Suspend || p.Replicas != nil && present > int(*p.Replicas))
}

// Order is what is to become of the pods of a WorkerPool.
type Order struct {
	// Decision has the number of workers. Its time is absent.
	Decision v1alpha1.ScalingDecision
	// Numbers are the numbers behind the decision. They are Stale if the producer does not answer.
	Numbers scaling.Numbers
	Stale   bool
	// Delete has the pods to delete. They get no more jobs, and have none.
	Delete map[types.UID]bool
	// Leaving has the pods that get no more jobs and finish those that they have, whatever the
	// desired number is. They do not count towards it.
	Leaving map[types.UID]bool
	// Surplus has the other pods that get no more jobs and finish those that they have. They get
	// jobs again when the desired number rises.
	Surplus map[types.UID]bool
	// Refused is since when the producer has answered but failed to carry out orders. It is zero when
	// the last order was carried out.
	Refused time.Time

	uid     types.UID // of the WorkerPool that it was made for
	due     time.Time // when an idle timeout of the pool ends, or zero
	changes int       // of the Pool that it was made from
}

// differs reports whether another order asks for something else.
func (o *Order) differs(other *Order) bool {
	return o.uid != other.uid ||
		o.Decision.Desired != other.Decision.Desired || o.Decision.LimitedBy != other.Decision.LimitedBy ||
		!o.Refused.Equal(other.Refused) || !maps.Equal(o.Delete, other.Delete) ||
		!maps.Equal(o.Leaving, other.Leaving) || !maps.Equal(o.Surplus, other.Surplus)
}

// Observe takes what the reconciler of a WorkerPool sees, and returns what was decided by that. It
// returns false when the decision is still to come. The pool is reconciled then.
//
// A pool without autoscaling goes by the last decision and does not wait, unless pods are Leaving. The next
// decision may keep these, and then the pool needs no others in their place.
func (r *Reconciler) Observe(key types.NamespacedName, pool Pool) (Order, bool) {
	producer := types.NamespacedName{Namespace: key.Namespace, Name: pool.Producer}
	r.mu.Lock()
	defer r.mu.Unlock()
	if before, known := r.producerOf[key]; known && before != producer { // another WorkerPool had the name
		r.forget(key)
	}
	if r.producerOf == nil {
		r.producerOf, r.scalers = map[types.NamespacedName]types.NamespacedName{}, map[types.NamespacedName]*scaler{}
	}
	r.producerOf[key] = producer
	s := r.scalers[producer]
	if s == nil {
		s = newScaler(r.Clock)
		s.budgeting = budgeting{accounts: r.Budgets, namespace: key.Namespace}
		r.scalers[producer] = s
	}
	if s.gone != pool.ProducerGone {
		s.gone, s.owes = pool.ProducerGone, true // the next decision notes the time
	}
	now := s.pools[key.Name]
	changed := now.changes == 0 || !reflect.DeepEqual(now.Pool, pool)
	if !slices.Equal(now.Unready, pool.Unready) || !reflect.DeepEqual(now.Canaries, pool.Canaries) {
		r.producers.add(producer, s.pause())
	}
	if changed {
		now = seen{Pool: pool, changes: now.changes + 1}
	}
	now.creating = 0
	s.pools[key.Name] = now
	order, decided := s.orders[key.Name]
	if decided = decided && order.uid == pool.UID; decided && order.changes == now.changes {
		delete(s.awaited, key.Name)
		return order, true
	}
	if !decided {
		order = Order{}
	}
	needed := pool.Autoscaling != nil || len(order.Leaving) > 0
	if s.active() && (changed || needed) {
		r.producers.add(producer, s.pause())
	}
	if !needed {
		return order, true
	}
	since, waits := s.awaited[key.Name]
	if !waits {
		s.awaited[key.Name] = time.Now()
	}
	return order, decided && waits && time.Since(since) >= patience
}

// Creating is told how many pods the reconciler of a WorkerPool is about to create. They count as there until
// it observes them, so that they are not taken for lost.
func (r *Reconciler) Creating(key types.NamespacedName, pods int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.scalers[r.producerOf[key]]
	if s == nil {
		return
	}
	if pool, known := s.pools[key.Name]; known {
		pool.creating = pods
		s.pools[key.Name] = pool
	}
}

// Order returns what was decided last for a WorkerPool, or false before the first decision.
func (r *Reconciler) Order(key types.NamespacedName, uid types.UID) (Order, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.scalers[r.producerOf[key]]
	if s == nil {
		return Order{}, false
	}
	order, decided := s.orders[key.Name]
	if !decided || order.uid != uid {
		return Order{}, false
	}
	return order, true
}

// End is told of a WorkerPool that is being deleted. Its workers count no more.
func (r *Reconciler) End(key types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.scalers[r.producerOf[key]]
	if s == nil {
		return
	}
	pool := s.pools[key.Name]
	pool.ended, pool.Autoscaling, pool.Workers = true, nil, slices.Clone(pool.Workers)
	for i := range pool.Workers {
		pool.Workers[i].Leaving = true
	}
	s.pools[key.Name] = pool
	r.producers.add(r.producerOf[key], 0)
}

// Forget drops what is known of a WorkerPool that does not exist any more.
func (r *Reconciler) Forget(key types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.forget(key)
}

func (r *Reconciler) forget(key types.NamespacedName) {
	producer := r.producerOf[key]
	delete(r.producerOf, key)
	if s := r.scalers[producer]; s != nil {
		delete(s.pools, key.Name)
		delete(s.orders, key.Name)
		delete(s.told, key.Name)
		delete(s.awaited, key.Name)
		if len(s.pools) == 0 && !s.owes {
			delete(r.scalers, producer)
		}
		r.producers.add(producer, 0) // the other pools have more to do, or nobody needs the link
	}
}

// post has the pools go by new orders, and returns those that are to be told.
func (s *scaler) post(orders map[string]Order, now time.Time) []string {
	var news []string
	for name, order := range orders {
		before, known := s.orders[name]
		s.orders[name] = order
		told := s.told[name]
		_, awaited := s.awaited[name]
		if !known || awaited && order.changes == s.pools[name].changes || order.differs(&before) ||
			now.Sub(told.at) >= detailInterval && !reflect.DeepEqual(told.decision, order.Decision) {
			s.told[name] = notice{now, order.Decision}
			news = append(news, name)
		}
	}
	for name := range s.orders {
		if _, stays := orders[name]; !stays {
			delete(s.orders, name)
			delete(s.told, name)
		}
	}
	slices.Sort(news)
	return news
}

// notice is a decision that a pool was told of.
type notice struct {
	at       time.Time
	decision v1alpha1.ScalingDecision
}

// shown is a decision as the status of the pool has it. The jobs say nothing about a pool that has
// its number of workers from somebody else.
func shown(d *scaling.Decision) v1alpha1.ScalingDecision {
	out := v1alpha1.ScalingDecision{Desired: int32(min(d.Desired, math.MaxInt32)), LimitedBy: string(d.LimitedBy), Message: d.Reason}
	if d.Owned {
		out.Waiting, out.Buffered, out.Running = d.Numbers.Waiting, d.Numbers.Buffered, d.Numbers.Running
		if n := &d.Numbers; n.IdleTimeout > 0 {
			out.IdleTimeoutSeconds, out.WarmReplicas = int32(n.IdleTimeout/time.Second), int32(n.Warm)
		}
	}
	return out
}
