package elastic

import (
	"context"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/runtime/control"
)

// restInterval is how often a decision is made again while the producer says nothing.
const restInterval = time.Second

// pausePerWorker delays the decision after a change of pods. A decision looks at every worker of its Producer, so with
// thousands of them it has to cover many changes: those of 100 ms at 10,000 workers.
const pausePerWorker = 10 * time.Microsecond

const (
	// callTimeout bounds what a decision waits for a producer. Other Producers wait too.
	callTimeout = time.Second
	// callPause is how long a producer is not called after a call has failed.
	callPause = 5 * time.Second
)

// scaler decides about the pools of one Producer, and empties the pods that are to go.
type scaler struct {
	// The mutex of the Reconciler guards these. The maps are by the name of the pool.
	pools   map[string]seen
	orders  map[string]Order
	told    map[string]notice
	awaited map[string]time.Time // since when a pool waits for a decision
	gone    bool                 // the Producer does not exist or is being deleted
	owes    bool                 // there is something to tell the producer or to note

	// Only Reconcile uses the rest, once at a time for a Producer.
	sets      map[string]setMemory // by the key of a demand
	budgeting budgeting
	standing  map[types.UID]standing
	released  map[types.UID]time.Time // when pods were released that the producer may still report as retired
	timeout   time.Duration           // of a call
	paused    time.Time               // until when the producer is not called, since a call failed
	clock     clock.PassiveClock      // of the pools
	refused   time.Time               // since when every call has failed, by that clock
	complaint string                  // that was logged last
}

// seen is a pool as it was observed last, and how often it had changed by then.
type seen struct {
	Pool
	changes  int
	creating int  // pods that it is creating
	ended    bool // it is being deleted
}

func newScaler(pools clock.PassiveClock) *scaler {
	return &scaler{
		clock: pools,
		pools: map[string]seen{}, orders: map[string]Order{}, told: map[string]notice{}, awaited: map[string]time.Time{},
		standing: map[types.UID]standing{}, released: map[types.UID]time.Time{}, timeout: callTimeout,
	}
}

// active reports whether there is something to decide or to release.
func (s *scaler) active() bool {
	if s == nil {
		return false
	}
	if s.owes {
		return true
	}
	for _, p := range s.pools {
		if !p.ended && p.needsDecision() {
			return true
		}
	}
	return false
}

func countWorkers(pools map[string]seen) int {
	workers := 0
	for name := range pools {
		workers += len(pools[name].Workers) + pools[name].creating
	}
	return workers
}

// pause is how long changes of pods are collected for a decision.
func (s *scaler) pause() time.Duration {
	if s == nil {
		return 0
	}
	return time.Duration(countWorkers(s.pools)) * pausePerWorker
}

func (r *Reconciler) pauseOf(producer types.NamespacedName) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.scalers[producer].pause()
}

// scales reports whether the pools of a Producer need decisions.
func (r *Reconciler) scales(producer types.NamespacedName) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.scalers[producer].active()
}

// scale decides about the pools of a Producer, and has those reconciled that have something to do.
func (r *Reconciler) scale(ctx context.Context, producer types.NamespacedName, n knowledge) {
	r.mu.Lock()
	s := r.scalers[producer]
	if s == nil {
		r.mu.Unlock()
		return
	}
	pools, gone := maps.Clone(s.pools), s.gone
	r.mu.Unlock()

	orders := s.decide(ctx, pools, gone, n, time.Now())

	r.mu.Lock()
	told := s.post(orders, time.Now())
	s.owes = len(s.standing)+len(s.released) > 0 || !s.refused.IsZero()
	if len(pools) == 0 && len(s.pools) == 0 {
		delete(r.scalers, producer) // a producer that does not answer is soon gone too
	}
	r.mu.Unlock()
	for _, pool := range told {
		r.pools.add(types.NamespacedName{Namespace: producer.Namespace, Name: pool}, 0)
	}
	for name := range orders {
		if due := orders[name].due; !due.IsZero() { // the queue keeps the earliest
			r.producers.add(producer, max(time.Until(due), decisionInterval))
		}
	}
}

// decide makes the orders for the pools.
func (s *scaler) decide(ctx context.Context, pools map[string]seen, gone bool, n knowledge, now time.Time) map[string]Order {
	state := scaling.ProducerState{Gone: gone, Stale: n.stale(now), HeardSince: n.since}
	look := survey{scaler: s, now: now, holdings: n.pods, leaves: map[types.UID]intent{}, workers: make(map[types.UID]int, countWorkers(pools))}
	if n.snapshot != nil {
		look.session = n.snapshot.Session
	}
	if n.complete(now) {
		look.complete = n.since.Add(control.StaleAfter)
	}
	names := slices.Sorted(maps.Keys(pools))
	surveyed := make([]scaling.Pool, len(names))
	orders := map[string]Order{}
	for i, name := range names {
		pool := pools[name]
		order := Order{uid: pool.UID, changes: pool.changes,
			Delete: map[types.UID]bool{}, Leaving: map[types.UID]bool{}, Surplus: map[types.UID]bool{}}
		surveyed[i] = look.pool(&pool, order.Leaving)
		surveyed[i].Creating = pool.creating
		if !pool.ended {
			orders[name] = order
		}
	}
	decisions := s.decideBySet(state, surveyed, &n, now)
	for i, name := range names {
		if order, lasts := orders[name]; lasts {
			order.Decision, order.Numbers, order.Stale = shown(&decisions[i]), decisions[i].Numbers, state.Stale
			order.due = decisions[i].Due
			orders[name] = order
			look.leave(&decisions[i])
		}
	}
	s.tell(ctx, &n, &look)
	for i, name := range names {
		order, lasts := orders[name]
		if !lasts {
			continue
		}
		for j := range surveyed[i].Workers {
			switch uid := types.UID(surveyed[i].Workers[j].Name); {
			case s.standing[uid] == deletable:
				order.Delete[uid] = true
			case s.standing[uid] == retired && !order.Leaving[uid]:
				order.Surplus[uid] = true
			}
		}
		order.Refused = s.refused
		orders[name] = order
	}
	return orders
}

// tell has the producer carry out what was decided. After a failed call it makes a pause.
func (s *scaler) tell(ctx context.Context, n *knowledge, l *survey) {
	maps.DeleteFunc(s.released, func(uid types.UID, _ time.Time) bool { return !l.there(uid) })
	switch {
	case n.client == nil: // the process that would have to release deleted pods has ended
		maps.DeleteFunc(s.standing, func(uid types.UID, _ standing) bool { return !l.there(uid) })
		s.refused = time.Time{}
	case n.stale(l.now):
		s.refused = time.Time{}
	case !l.now.Before(s.paused):
		err := s.retire(ctx, n.client, l)
		s.complain(ctx, err)
		if err == nil {
			s.refused = time.Time{}
			return
		}
		s.paused = l.now.Add(callPause)
		if s.refused.IsZero() {
			s.refused = s.clock.Now()
		}
	}
}

// complain logs why surplus workers stay, once for each reason.
func (s *scaler) complain(ctx context.Context, err error) {
	text := ""
	if err != nil {
		text = control.Cut(err.Error(), longestReason)
	}
	if text != "" && text != s.complaint {
		ctrl.LoggerFrom(ctx).Info("Cannot confirm with the producer that surplus workers are idle", "reason", text)
	}
	s.complaint = text
}
