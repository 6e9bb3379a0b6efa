package room

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// slowPoll is how often the pools report while a pod waits that they could make room for. Their jobs age without an event.
	slowPoll = 10 * time.Second
	// fastPoll is how often they do while they are held.
	fastPoll = 2 * time.Second
	// reportLasts is how long the workers of a pool can be chosen after its last report.
	reportLasts = 3 * slowPoll
)

// survey is the state of one call of Observe, in one namespace.
type survey struct {
	makers    *Makers
	now       time.Time
	caller    *report
	pools     []*report
	clearings []*clearing
	taken     map[types.UID]bool // the workers that the clearings have chosen so far
	free      map[string]amounts // set when it is first needed
}

func (s *survey) freeOnNodes() map[string]amounts {
	if s.free == nil {
		s.free = s.makers.free()
	}
	return s.free
}

// admits reports whether a pod may go to a place. The quota takes every pod.
func (s *survey) admits(place string, pod *corev1.Pod) bool {
	return place == "" || s.makers.nodes.Admits(place, pod)
}

// workers yields all workers with their pools.
func (s *survey) workers(yield func(*report, *Worker) bool) {
	for _, r := range s.pools {
		for i := range r.Workers {
			if !yield(r, &r.Workers[i]) {
				return
			}
		}
	}
}

// heldAt returns what the workers hold in a place.
func (s *survey) heldAt(c *Claim, place string) (sum amounts) {
	for _, w := range s.workers {
		if c.placeOf(w.Pod) == place {
			sum = sum.plus(w.holds())
		}
	}
	return sum
}

// orderFor returns what all clearings ask of a pool.
func (s *survey) orderFor(r *report) (o Order) {
	judge := func(w *Worker, v Verdict) {
		if o.Verdicts == nil {
			o.Verdicts = map[types.UID]Verdict{}
		}
		if !o.Verdicts[w.uid()].Delete {
			o.Verdicts[w.uid()] = v
		}
	}
	for _, c := range s.clearings {
		if o.Again == 0 && (c.pool == r.name || c.asks(r)) {
			o.Again = slowPoll
		}
		if c.phase >= holding && c.owner.name == r.name {
			o.Again = fastPoll
		}
		o.Expects = o.Expects || c.pool == r.name && c.expects
		o.Outage = o.Outage || c.outage() && c.asks(r)
		if c.choice != nil && !c.claim.inQuota() && c.pool != r.name {
			o.Clears = append(o.Clears, c.choice.place)
		}
		held := c.holds(s, r)
		if held {
			o.HeldFor, o.Again = c.podInWords(r), fastPoll
		}
		for i := range r.Workers {
			if w := &r.Workers[i]; c.retired[w.uid()] {
				judge(w, Verdict{Delete: c.phase == deleting, Why: c.why(r)})
			} else if held && c.isRival(s, w) {
				judge(w, Verdict{Delete: true, Why: c.why(r)})
			}
		}
	}
	return o
}
