package scaling

import (
	"cmp"
	"time"
)

// view is a pool during a call of Decide.
type view struct {
	*Pool
	last  PoolHistory
	known bool // the pool has a history
	// unknown: the state of the producer is missing or too old.
	unknown bool
	// silent: the producer is gone, and nobody can be asked whether a worker is busy.
	silent bool
	// heardSince is ProducerState.HeardSince.
	heardSince time.Time
	base       int           // the desired number before this decision
	idle       time.Duration // the longest time for which it keeps surplus workers now
	trouble    Trouble
	bounds     bounds
	counts     Numbers
	ready      int // pods that are ready
	broken     int // stuck pods that were never ready, or fail
	pending    int // those of them that have no node
	paused     int // stuck pods that the producer has paused
	busy       int // pods that have a job, or may have one, also if they are stuck
	replaced   int // pods that leave, and were capacity
	finishing  int // jobs that run on pods that are being replaced
	most       int // the greatest number of pods now, stuck ones included
	leaving    int // jobs that workers finish before they leave, which need no other worker
	// growth is the greatest number of pods that behavior allows now, and refused is Pool.Refused, if there
	// are other pools that can do the rest.
	growth  int
	refused bool
	// readySlots is the number of slots of the ready pods. sums[n] is the number of slots of the
	// first n pods that count as capacity, busy ones first. It is nil if all pods have the same
	// number of slots as new ones.
	readySlots int
	sums       []int

	floor, cap   int     // the least and the greatest capacity, in pods
	ceiling      int     // the cap if there were any number of jobs
	whole        float64 // slots that all jobs of the producer need
	cappedBy     Limit   // what reduced whole: Jobs, RateLimit or GroupConcurrency
	triesAnother bool    // whole includes one more pod, because no job succeeds
	share        int     // capacity for the pool's share of the jobs, in pods
	spare        int     // workers to keep beside the share
	full         int     // the share if no pod were stuck or refused; 0 if none is
	beside       int     // the same if those of all pools worked
	asksForNodes bool    // it has stuck pods without a node, and jobs are left over
	limit        Limit
	outage       outageSize
}

// survey counts the pods of a pool and sets its bounds.
func (d *deciding) survey(p *Pool, shared bool) *view {
	producer, now := d.producer, d.now
	v := &view{Pool: p, unknown: d.unknown, silent: producer.silent(now), heardSince: producer.HeardSince}
	v.last, v.known = producer.History.Pools[p.Name]
	if shared {
		v.noteTrouble(now)
	}
	for i := range p.Workers {
		v.count(&p.Workers[i], now)
		d.supply.add(v, &p.Workers[i], now)
	}
	switch {
	case v.known:
		v.base = v.last.Desired
	case p.Replicas != nil:
		v.base = int(*p.Replicas)
	default:
		v.base = v.counts.Present
	}
	v.sum(now)
	v.setBounds(producer.Gone, now)
	if !v.unknown {
		for _, w := range v.drained(v.busy - v.bounds.max.pods) {
			v.leaving += v.running(w)
		}
	}
	v.counts.Min, v.counts.Max = v.bounds.min.pods, v.bounds.max.pods
	return v
}

func (v *view) setBounds(gone bool, now time.Time) {
	switch {
	case v.Suspend:
		v.bounds = fixed(0, Suspended)
	case gone:
		v.bounds = fixed(0, ProducerNotFound)
	case v.Autoscaling == nil:
		n := v.counts.Present
		if v.Replicas != nil {
			n = int(*v.Replicas)
		}
		v.bounds = fixed(n, ExternalOwner)
	default:
		v.bounds = v.Autoscaling.boundsAt(now)
		if v.TriesTemplate && v.bounds.min.pods == 0 && v.bounds.max.pods > 0 {
			v.bounds.min = bound{pods: 1, by: UntriedTemplate}
		}
		v.applyAllowance()
	}
}

func fixed(pods int, by Limit) bounds {
	b := bound{pods: pods, by: by}
	return bounds{b, b}
}

func (v *view) count(w *Worker, now time.Time) {
	n := &v.counts
	switch {
	case w.Phase == Terminating:
		n.Terminating++
		v.leaving += v.running(w)
		return
	case w.Phase == Lost:
		n.Lost++
		return
	case w.Leaving:
		n.Leaving++
		v.finishing += v.running(w)
		if w.Phase != NotReady || !v.stuck(w, now) {
			v.replaced++
		}
		v.leaving += v.running(w)
		return
	case w.Extra:
		return
	}
	n.Present++
	if w.busy() {
		v.busy++
	}
	stuck := v.stuck(w, now)
	switch {
	case w.busy() && !stuck: // a stuck one may have a job too: it is kept, but is no capacity
		n.Busy++
	case w.Phase == Unscheduled:
		n.Unscheduled++
	case w.Phase == Starting:
		n.Starting++
	case w.Phase == Ready:
		n.Idle++
	case w.Phase == NotReady:
		n.NotReady++
	default:
		n.Failing++
	}
	if w.Phase == Ready {
		v.ready++
		v.readySlots += v.slotsOfOne(w)
	}
	if stuck {
		if w.Phase != NotReady { // that one worked once, so others may
			v.broken++
		}
		if w.Phase == Unscheduled {
			v.pending++
		}
		if w.Paused {
			v.paused++
		}
		n.Stuck++
	}
}

// running is the number of jobs that a worker runs at most. Those that it has buffered go to others when it
// gets no more.
func (v *view) running(w *Worker) int { return min(orZero(w.Held), v.slotsOfOne(w)) }

// slotsOfOne is the number of jobs that a worker works on at once.
func (v *view) slotsOfOne(w *Worker) int { return cmp.Or(w.Slots, v.Slots) }

// sum sets sums.
func (v *view) sum(now time.Time) {
	mixed := false
	for i := range v.Workers {
		mixed = mixed || v.slotsOfOne(&v.Workers[i]) != v.Slots
	}
	if !mixed {
		return
	}
	v.sums = make([]int, 1, len(v.Workers)+1)
	for _, busy := range [...]bool{true, false} {
		for i := range v.Workers {
			w := &v.Workers[i]
			if w.Phase == Terminating || w.Phase == Lost || w.Leaving || w.Extra || v.stuck(w, now) || w.busy() != busy {
				continue
			}
			v.sums = append(v.sums, v.sums[len(v.sums)-1]+v.slotsOfOne(w))
		}
	}
}

// slotsOf is the number of slots of so many pods. Existing pods count first, then new ones.
func (v *view) slotsOf(pods int) int {
	if v.sums == nil {
		return pods * v.Slots
	}
	there := min(pods, len(v.sums)-1)
	return v.sums[there] + (pods-there)*v.Slots
}

// fewerDo reports whether one pod less would have enough slots for all jobs.
func (v *view) fewerDo(pods int) bool { return pods > 0 && float64(v.slotsOf(pods-1)) >= v.whole }

// busy reports whether a worker has a job, or may have one because the producer did not say it.
func (w *Worker) busy() bool {
	if w.Held != nil {
		return *w.Held > 0
	}
	return w.Phase == Ready || w.Phase == NotReady
}

// setCaps sets the least and the greatest capacity of the pool. With despite, stuck pods count as capacity.
func (v *view) setCaps(despite bool) {
	working := v.counts.Present - v.counts.Stuck
	v.cap = min(v.bounds.max.pods, v.growth)
	v.ceiling = v.cap
	most := v.mostPods()
	if v.most = min(most, v.mostForJobs()); !despite {
		if v.pending > 0 { // more pods would be stuck too, so other pools come first
			most = min(most, v.counts.Present)
		}
		v.ceiling = max(most-v.counts.Stuck, min(working, v.cap))
		v.cap = max(min(most, v.most)-v.counts.Stuck, min(working, v.cap))
	}
	if v.Autoscaling == nil {
		v.cap = min(v.cap, working) // Decide cannot add pods here
		v.floor = v.cap
		return
	}
	busy := v.counts.Busy
	if v.unknown {
		// No worker is removed now. Pods above the desired number, such as those of a rollout,
		// may be busy, but they do not raise the number.
		busy = min(busy, v.base)
	} else {
		busy = min(busy, v.bounds.max.pods) // the others get no more jobs
	}
	v.floor = max(min(v.bounds.min.pods, v.cap), busy)
	v.cap = max(v.cap, v.floor)
}
