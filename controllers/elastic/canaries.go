package elastic

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/runtime/control"
)

// canaries has the comparisons of a Producer's pools. The producer is called only when the pods have changed, or there
// may be news of their jobs.
type canaries struct {
	sets []canary.Set // of the last call
	// changed is set if the producer has restarted since that call, or may have news.
	changed bool
	next    time.Time // before this, only a change of the pods leads to a call
	failed  bool      // the last call has, so that such a change waits too

	tallies map[string]canary.Tally // by the name of the set; it is replaced, never changed
}

func (c *canaries) due() bool { return c.changed && len(c.sets) > 0 }

// restart notes that the producer has a new session, which knows no canaries.
func (c *canaries) restart() { c.changed = true }

// note takes two snapshots of one session, and their pods. A confirmation is news only if it may be a template's first. An
// open finding and a long run also change with time.
func (c *canaries) note(before, now *control.Snapshot, had, has map[types.UID]*holding) {
	for _, set := range c.sets {
		t := c.tallies[set.Name]
		c.changed = c.changed || before.Rejected != now.Rejected || before.Requeued != now.Requeued || before.Snoozed != now.Snoozed ||
			t.Stage > canary.Clear || t.Unexplained && time.Since(c.next) > 10*reportInterval ||
			!set.Final && now.RunningAge > canary.WarmUp && time.Since(c.next) > 5*reportInterval ||
			t.Confirmed == 0 && !set.Final && (before.Confirmed != now.Confirmed || !maps.EqualFunc(had, has, func(a, b *holding) bool { return a.done == b.done }))
	}
}

// take stores the producer's answer, and reports whether it is news to a pool.
func (c *canaries) take(found control.Comparison) (news bool) {
	before := c.tallies
	c.tallies = make(map[string]canary.Tally, len(c.sets))
	for i, set := range c.sets {
		t, old := found.Tallies[i], before[set.Name]
		c.tallies[set.Name] = t
		old.Confirmed, old.Failed, old.Jobs, old.Reason = min(old.Confirmed, 1), min(old.Failed, 1), t.Jobs, t.Reason
		t.Confirmed, t.Failed = min(t.Confirmed, 1), min(t.Failed, 1)
		news = news || t != old
	}
	return news
}

// SetCanaries replaces the Canaries of a WorkerPool until it is observed again.
func (r *Reconciler) SetCanaries(key types.NamespacedName, sets []canary.Set) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.scalers[r.producerOf[key]]
	if s == nil {
		return
	}
	if pool, known := s.pools[key.Name]; known {
		pool.Canaries = sets
		s.pools[key.Name] = pool
		r.producers.add(r.producerOf[key], s.pause())
	}
}

// compareCanaries tells a producer of its pools' canaries, and has these pools reconciled if there may be news of their jobs.
func (r *Reconciler) compareCanaries(ctx context.Context, producer types.NamespacedName, l *link) {
	var sets []canary.Set
	var pools []string
	r.mu.Lock()
	if s := r.scalers[producer]; s != nil {
		for _, name := range slices.Sorted(maps.Keys(s.pools)) {
			if own := s.pools[name].Canaries; len(own) > 0 {
				sets, pools = append(sets, own...), append(pools, name)
			}
		}
	}
	r.mu.Unlock()
	if l.compare(ctx, sets) {
		for _, name := range pools {
			r.pools.add(types.NamespacedName{Namespace: producer.Namespace, Name: name}, 0)
		}
	}
}

// compare calls the producer if that is due. It reports whether the tallies have changed.
func (l *link) compare(ctx context.Context, sets []canary.Set) bool {
	n, now, c := l.knowledge(), time.Now(), &l.canaries
	l.mu.Lock()
	defer l.mu.Unlock()
	moved := !reflect.DeepEqual(sets, c.sets)
	c.sets, c.changed = sets, c.changed || moved
	switch {
	case n.client == nil, n.stale(now), !moved && !c.due() && !c.failed:
		return false
	case now.Before(c.next) && (c.failed || !moved):
		return false
	}
	c.changed, c.failed, c.next = false, false, now.Add(reportInterval/2)
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	l.mu.Unlock()
	found, err := n.client.Compare(ctx, sets)
	l.mu.Lock()
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("Failed to ask the producer about the jobs of a new template", "reason", control.Cut(err.Error(), longestReason))
		c.changed, c.failed, c.next = true, true, now.Add(2*callTimeout)
		return false
	}
	return c.take(found)
}
