package room

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// longJob is the time from which a wait for a worker is long.
const longJob = time.Minute

// maxDetours bounds the work of a choice, which would otherwise grow with the square of the number of nodes.
const maxDetours = 200

// candidate is a worker that can leave for a claim.
type candidate struct {
	*Worker
	pool     *report
	turnEnds time.Time
	wait     time.Duration // until it can be deleted
	last     bool          // it is the only worker of its pool
}

// choice is the workers of one place that together hold what a pod lacks there.
type choice struct {
	try
	place   string
	workers map[types.UID]*candidate
	first   *candidate
	wait    time.Duration // the longest of theirs
	lasts   int           // pools that lose their only worker
	partial bool          // they hold less than may be lacking
	tried   bool          // fewer workers have left here in vain
	crowded bool          // a sibling of the pod is here
}

// pace tells apart no wait, a short one and a long one. Finer differences are guesses.
func pace(wait time.Duration) int {
	switch {
	case wait == 0:
		return 0
	case wait <= longJob:
		return 1
	}
	return 2
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// before puts first the workers that cost least.
func (a *candidate) before(b *candidate) int {
	return cmp.Or(trueFirst(a.Ending, b.Ending), cmp.Compare(pace(a.wait), pace(b.wait)), trueFirst(a.Dispensable, b.Dispensable),
		trueFirst(b.last, a.last), a.turnEnds.Compare(b.turnEnds), cmp.Compare(a.wait, b.wait), cmp.Compare(b.Pod.Name, a.Pod.Name))
}

func (a *choice) before(b *choice) int {
	return cmp.Or(cmp.Compare(pace(a.wait), pace(b.wait)), trueFirst(b.partial, a.partial), trueFirst(a.tried, b.tried), cmp.Compare(a.lasts, b.lasts),
		cmp.Compare(len(a.workers), len(b.workers)), trueFirst(b.crowded, a.crowded), a.first.before(b.first))
}

// outruns reports whether a, which may be nil, will be free so much sooner that it replaces b. The time since b was chosen is awaited.
func (a *choice) outruns(b *choice, awaited time.Duration) bool {
	if a == nil || a.partial && !b.partial || b.wait == 0 {
		return false
	}
	return a.wait == 0 && awaited+b.wait > longJob || a.wait <= longJob && b.wait > 2*longJob
}

// toRetire returns the workers that get no more jobs. Those with short jobs go on working while another one is far from its end.
func (a *choice) toRetire(before map[types.UID]bool, now time.Time) map[types.UID]bool {
	inTurn := func(w *candidate) bool { return now.Before(w.turnEnds) }
	far := a.wait > longJob || slices.ContainsFunc(slices.Collect(maps.Values(a.workers)), inTurn)
	retired := map[types.UID]bool{}
	for uid, w := range a.workers {
		if before[uid] || !far || w.Remaining > longJob && !inTurn(w) {
			retired[uid] = true
		}
	}
	return retired
}

// pick returns the workers that leave, or nil if that would not help. They are those of the last choice, unless that
// means a long wait and another choice does not.
func (c *clearing) pick(s *survey) (best *choice) {
	p := picker{clearing: c, survey: s, spare: map[*report]int{}, detours: maxDetours}
	places := p.candidates()
	p.places, p.nodes = places, slices.Sorted(maps.Keys(places))
	for _, place := range p.nodes {
		slices.SortFunc(places[place], (*candidate).before)
		if next := p.pickAt(place, places[place]); next != nil && (best == nil || next.before(best) < 0) {
			best = next
		}
	}
	if c.choice == nil {
		return best
	}
	same := places[c.choice.place]
	p.detours = maxDetours
	slices.SortStableFunc(same, func(a, b *candidate) int {
		return trueFirst(c.choice.workers[a.uid()] != nil, c.choice.workers[b.uid()] != nil)
	})
	if last := p.pickAt(c.choice.place, same); last != nil && !best.outruns(last, s.now.Sub(c.chosenAt)) {
		return last
	}
	return best
}

// picker is the state of one call of pick.
type picker struct {
	*clearing
	survey *survey
	spare  map[*report]int // how many of its working pods each pool can give up
	placed int             // the workers on nodes, in all pools that are asked

	places map[string][]*candidate
	nodes  []string // the keys of places, sorted

	open      map[string]amounts // the nodes that may have some of the short resources free
	openNodes []string           // its keys, sorted
	detours   int                // how many more nodes movesAfterOthers may look at
}

// candidates returns the workers that can leave, by their places.
func (p *picker) candidates() map[string][]*candidate {
	s, places := p.survey, map[string][]*candidate{}
	for _, r := range s.pools {
		if !p.asks(r) {
			continue
		}
		working := r.working()
		p.spare[r] = [...]int{working, working - r.Minimum, 0}[p.rank()]
		for i := range r.Workers {
			w := &r.Workers[i]
			if w.placed() && !w.Ending {
				p.placed++
			}
			if s.taken[w.uid()] {
				if !w.Dispensable {
					p.spare[r]--
				}
			} else if next := p.candidate(r, w, working); next != nil {
				places[p.claim.placeOf(w.Pod)] = append(places[p.claim.placeOf(w.Pod)], next)
			}
		}
	}
	if !p.claim.inQuota() && len(places) > 0 {
		p.findOpenNodes()
	}
	return places
}

func (p *picker) candidate(r *report, w *Worker, working int) *candidate {
	now := p.survey.now
	switch {
	case !w.CanLeave, p.claim.excluded && !p.claim.waitsFor(w), now.Sub(r.at) > reportLasts:
		return nil
	case !w.placed() && (!p.claim.inQuota() || p.pool != "" && !w.Dispensable):
		return nil
	}
	next := &candidate{Worker: w, pool: r, wait: w.Remaining, last: working == 1 && !w.Dispensable}
	// A worker that has come since the choice would prolong the wait by a whole turn.
	newcomer := p.choice != nil && p.choice.place == p.claim.placeOf(w.Pod) && w.Pod.CreationTimestamp.After(p.chosenAt) && working > 1
	switch {
	case w.Dispensable, newcomer, p.retired[w.uid()]:
	case p.pool != "":
		next.turnEnds = w.TurnEnds
	case w.Starting && !p.outage(): // it has no job yet, but one may have waited minutes for its node
		next.turnEnds = now.Add(2 * longJob)
	}
	next.wait = max(w.Remaining, next.turnEnds.Sub(now))
	return next
}

// findOpenNodes finds the nodes on which a worker could start again.
func (p *picker) findOpenNodes() {
	p.open = map[string]amounts{}
	for node := range p.survey.freeOnNodes() {
		if free := p.survey.openOn(node); free.overlaps(p.claim.needs) {
			p.open[node] = free
		}
	}
	p.openNodes = slices.Sorted(maps.Keys(p.open))
}

// lackAt returns what has to be freed in a place, and the part of it without which no worker leaves. The first try trusts
// what the operator sees. If that shows no lack, one worker leaves. Later tries free all that the pod needs.
func (p *picker) lackAt(place string) (all, least amounts) {
	if !p.claim.inQuota() {
		if free, known := p.survey.freeOnNodes()[place]; known {
			least = p.claim.lackIn(free)
		}
	} else if all = p.claim.missing.minus(p.heldThen.minus(p.survey.heldAt(p.claim, place))); len(p.tries) == 0 && !p.outage() {
		least = all
	}
	if last, tried := p.tries[place]; tried {
		all = p.survey.heldAt(p.claim, place).minus(last.ceiling)
		maps.DeleteFunc(all, func(name string, _ int64) bool { return p.claim.needs[name] == 0 })
	} else if len(p.tries) > 0 {
		all = p.claim.needs
	}
	return all.atLeast(least), least
}

// pickAt takes the first candidates of a place that hold enough. It returns nil if there are none.
func (p *picker) pickAt(place string, candidates []*candidate) *choice {
	last, tried := p.tries[place]
	// A node without a worker that has devices may have none.
	lacksDevices := p.claim.needs[deviceClaims] > 0 && !slices.ContainsFunc(candidates, func(w *candidate) bool { return p.claim.waitsFor(w.Worker) })
	if last.thorough || lacksDevices || !p.claim.canUse(place) {
		return nil
	}
	lack, least := p.lackAt(place)
	var chosen []*candidate
	var sum amounts
	given, moved := map[*report]int{}, map[string]amounts{}
	for _, w := range candidates {
		wanted := lack.minus(sum)
		if len(wanted) == 0 && len(chosen) > 0 {
			break
		} else if len(wanted) == 0 {
			wanted = p.claim.needs
		}
		switch {
		case !w.holds().overlaps(wanted):
			continue
		case w.Dispensable || !w.placed():
		case given[w.pool] < p.spare[w.pool]:
			given[w.pool]++
		case !p.moves(w, moved):
			continue
		}
		chosen, sum = append(chosen, w), sum.plus(w.holds())
	}
	for i := len(chosen) - 2; i >= 0; i-- { // a large worker can make smaller ones before it unnecessary
		if rest := sum.minus(chosen[i].holds()); rest.covers(lack) {
			chosen, sum = slices.Delete(chosen, i, i+1), rest
		}
	}
	if len(chosen) == 0 || !sum.covers(least) || p.takesLastForStandby(chosen) {
		return nil
	}
	out := &choice{try: try{last.ceiling, len(p.tries) > 0 || sum.covers(p.claim.needs)}, place: place, workers: map[types.UID]*candidate{},
		first: chosen[0], partial: !sum.covers(lack), tried: tried, crowded: p.claim.hosts[place]}
	for _, w := range chosen {
		if out.workers[w.uid()], out.wait = w, max(out.wait, w.wait); w.last {
			out.lasts++
		}
	}
	return out
}

// moves reports whether a worker could start again on another node, and adds it to what has moved there.
func (p *picker) moves(w *candidate, moved map[string]amounts) bool {
	return p.movesToFreeRoom(w, moved, "") || p.movesAfterOthers(w, moved)
}

func (p *picker) movesToFreeRoom(w *candidate, moved map[string]amounts, except string) bool {
	if len(p.open) == 0 {
		return false
	}
	requests := requestsOf(w.Pod)
	for _, node := range p.openNodes {
		all := moved[node].plus(requests)
		if node != w.Pod.Spec.NodeName && node != except && p.open[node].covers(all) && p.survey.admits(node, w.Pod) {
			moved[node] = all
			return true
		}
	}
	return false
}

// movesAfterOthers reports whether smaller workers could make room for a worker on another node. Its pool then claims that room.
func (p *picker) movesAfterOthers(w *candidate, moved map[string]amounts) bool {
	requests := requestsOf(w.Pod)
	for _, node := range p.nodes {
		if p.detours == 0 || len(p.open) == 0 {
			return false
		}
		if node == w.Pod.Spec.NodeName || moved[node] != nil || !p.survey.admits(node, w.Pod) {
			continue
		}
		p.detours--
		trial, lack := maps.Clone(moved), requests.minus(p.survey.openOn(node))
		for _, other := range p.places[node] {
			if size := requestsOf(other.Pod); other.pool != w.pool && size.overlaps(lack) && p.movesToFreeRoom(other, trial, w.Pod.Spec.NodeName) {
				lack = lack.minus(size)
			}
		}
		if len(lack) == 0 {
			maps.Copy(moved, trial)
			moved[node] = requests
			return true
		}
	}
	return false
}

// takesLastForStandby reports whether a producer that works would lose all its workers for good.
func (p *picker) takesLastForStandby(chosen []*candidate) bool {
	if p.producer == "" || p.outage() || p.owner.Producer.Surges {
		return false
	}
	leave := 0
	for _, w := range chosen {
		if w.placed() && !w.Ending {
			leave++
		}
	}
	return leave > 0 && leave == p.placed
}
