package sim

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/report"
	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// In some histories, jobs have kinds and wait in lanes, the workers form two pools, and the lanes change now and then.
const (
	ownPool       = "a job reaches only a pool of its lane"
	keepsLaneRule = "a lane keeps its limits"
)

// Lanes describes the lanes of a history. The zero value has none.
type Lanes struct {
	HasLanes bool
	// LaneLimit is the concurrency of the lane heavy, and LaneRate the rate limit of the lane partner.
	LaneLimit int
	LaneRate  core.RateLimit
	// LanesChange makes the lanes go through their variants while faults strike.
	LanesChange bool
}

func lanesFor(d *dice) Lanes {
	return Lanes{
		HasLanes: true, LaneLimit: []int{0, 1, 3}[d.below(3)], LanesChange: d.below(2) == 0,
		LaneRate: []core.RateLimit{{}, {Jobs: 2, Interval: 200 * time.Millisecond}}[d.below(2)],
	}
}

// laneBooks are what the world knows of lanes.
type laneBooks struct {
	variant      int
	ownRateTimes []time.Duration
	// passedOver has, for each lane, its job that has passed the default lane since that had its last turn.
	passedOver map[string]string
}

// The variants of the lanes.
const (
	usual      = iota
	regrouped  // a kind belongs to another lane, and there is one more lane
	pausedLane // the lane partner is paused
	swapped    // the other pool serves the lane heavy
	poolGone   // no pool names the lane heavy
	renamed    // the lane partner has another name, and its old one is paused
	variants
)

// drawKind gives a job its kind, and sometimes a lane that overrides it.
func (w *World) drawKind(n int32, o *described.Options) {
	if w.opt.HasLanes {
		o.Kind = [...]string{"scan.page", "scan.book", "call", "call", "", "mail", "call", "mail", "scan.page", "mail", "mail"}[n%11]
		o.Lane = [...]string{6: "heavy", 9: "letters", 10: ""}[n%11]
	}
}

// laneOf works out a job's lane without the controller's table.
func (w *World) laneOf(j *job) string {
	switch o, regrouped := &j.options, w.variant == regrouped; {
	case o.Lane == "heavy":
		return o.Lane
	case regrouped && o.Lane == "letters":
		return o.Lane
	case w.variant == renamed && o.Kind == "scan.book" && w.heldIn(j) == "partner": // it had that kind before
		return "partner"
	case o.Kind == "call", regrouped && o.Kind == "scan.book":
		return "partner"
	case strings.HasPrefix(o.Kind, "scan."):
		return "heavy"
	}
	return described.DefaultLane
}

// hasPools reports whether there are enough processes for two pools.
func (w *World) hasPools() bool {
	first, _ := w.groupOf(int32(w.opt.Workers - 1))
	return w.opt.HasLanes && first > 0
}

// poolOf returns the pool of a worker. The first process is a pool by itself.
func (w *World) poolOf(identity string) string {
	digits, _, _ := strings.Cut(identity[strings.LastIndexByte(identity, 'w')+1:], "#")
	slot, _ := strconv.Atoi(digits)
	if first, _ := w.groupOf(int32(slot)); first == 0 {
		return "one"
	}
	return "others"
}

func (w *World) heavyPool() string {
	if w.variant == swapped {
		return "others"
	}
	return "one"
}

// serves reports whether a worker may get the jobs of a lane.
func (w *World) serves(identity, lane string) bool {
	if w.hasPools() && w.variant == poolGone {
		return lane != "heavy"
	}
	return !w.hasPools() || (w.poolOf(identity) == w.heavyPool()) == (lane == "heavy")
}

func (w *World) withPool(r core.Registration) core.Registration {
	if w.opt.HasLanes {
		r.Pool = w.poolOf(r.Identity)
	}
	return r
}

// laneTable returns the present variant, or nil.
func (w *World) laneTable() *lanes.Table {
	if !w.opt.HasLanes {
		return nil
	}
	rate := lanes.RateLimit{Jobs: w.opt.LaneRate.Jobs, Interval: described.Duration(w.opt.LaneRate.Interval)}
	c := lanes.Config{Lanes: []lanes.Lane{
		{Name: "partner", Kinds: []string{"call"}, RateLimit: rate, Paused: w.variant == pausedLane},
		{Name: "heavy", Kinds: []string{"scan.*"}, Concurrency: w.opt.LaneLimit},
	}}
	if w.variant == regrouped {
		c.Lanes[0].Kinds = []string{"call", "*.book"}
		c.Lanes = append(c.Lanes, lanes.Lane{Name: "letters"})
	}
	if w.variant == renamed {
		c.Lanes[0].Name, c.Missing = "calls", []lanes.Lane{{Name: "partner", Paused: true}}
	}
	if w.hasPools() {
		if c.Pools = (map[string][]string{"one": nil, "others": nil}); w.variant != poolGone {
			c.Pools[w.heavyPool()] = []string{"heavy"}
		}
	}
	table, _ := lanes.New(c) // it is valid
	return table
}

// mayChangeLanes goes on to another variant at some ticks, and returns to the usual one when faults stop.
func (w *World) mayChangeLanes() {
	if !w.opt.LanesChange {
		return
	}
	next := usual
	if d, _ := w.roll(placeLanes); w.faults && d.below(8) > 0 {
		return
	} else if w.faults {
		next = int(d.below(variants))
	}
	if next == w.variant || next >= poolGone && !w.remembersLanes() {
		return
	}
	w.Seen[LaneChanges]++
	w.variant, w.passedOver, w.lastTurns = next, nil, nil
	w.turns = map[string]int{"heavy": 9, "partner": 9, "letters": 9, described.DefaultLane: 9} // jobs move between lanes
	if w.tracing {
		w.say("the lanes change to variant %d", next)
	}
	cfg := w.producerConfig()
	w.core.Tune(w.now, core.Tuning{
		RetryInterval: cfg.RetryInterval, StoreAhead: cfg.StoreAhead, MaxAttempts: cfg.MaxAttempts, FirstBackoff: cfg.FirstBackoff, LastBackoff: cfg.LastBackoff,
		JobTimeout: cfg.JobTimeout, RateLimit: cfg.RateLimit, GroupConcurrency: cfg.GroupConcurrency, Breaker: cfg.Breaker, Lanes: cfg.Lanes,
	})
	w.settleProducer()
}

// remembersLanes reports whether the next controller will know the earlier lanes, from its queue or because it is the same one.
func (w *World) remembersLanes() bool {
	return w.queue == nil || len(w.queue.starts.Lanes) > 0 || w.opt.Rate.Jobs+w.opt.LaneRate.Jobs == 0
}

// storedOptions returns a job's options as its queue has them. An earlier release has stored a third of the jobs without their kinds.
func (w *World) storedOptions(id string, o *described.Options) *described.Options {
	if o == nil || o.Kind == "" || jobNumber(id)%3 != 0 {
		return o
	}
	without := *o
	without.Kind = ""
	return &without
}

// classify reads a job's kind from its payload.
func (w *World) classify(o described.Options, payload core.Payload) described.Options {
	if i := slices.IndexFunc(w.jobs, func(j job) bool { return string(j.payload) == string(payload.Value) }); i >= 0 {
		o.Kind = w.jobs[i].options.Kind
		w.Seen[Classified]++
	}
	return o
}

// heldIn returns the lane in which the controller has a job, which may still lack its kind. It is "" for an unknown job.
func (w *World) heldIn(j *job) string {
	if !w.opt.HasLanes {
		return described.DefaultLane
	}
	if held := w.core.Job(j.id); held != nil {
		return cmp.Or(w.core.Describe(held).Lane, described.DefaultLane)
	}
	return ""
}

// hasOwnRate reports whether a job counts against the limit of its lane, and not against the producer's.
func (w *World) hasOwnRate(j *job) bool { return w.opt.LaneRate.Jobs > 0 && w.laneOf(j) == "partner" }

// judgeLane checks a job that is dispatched to a worker.
func (w *World) judgeLane(worker string, j *job) {
	if !w.opt.HasLanes {
		return
	}
	lane := w.laneOf(j)
	switch {
	case w.heldIn(j) != lane:
		w.fail("a job is in its lane", "%s is dispatched from the lane %s, wanted %s", j.id, w.heldIn(j), lane)
	case !w.serves(worker, lane):
		w.fail(ownPool, "%s of the lane %s goes to %s", j.id, lane, worker)
	case lane == "partner" && (w.variant == pausedLane || w.variant == renamed):
		w.fail("a paused lane starts nothing", "%s is dispatched", j.id)
	case w.hasOwnRate(j):
		w.judgeRate(&w.ownRateTimes, w.opt.LaneRate, "dispatches of a lane")
	}
	dispatched, waiting := map[string]int{}, map[string]bool{}
	for i := range w.jobs {
		if other := &w.jobs[i]; other.state == jobHeld {
			s, _ := w.core.Explain(other.id)
			if in := w.heldIn(other); s.Binding != 0 {
				dispatched[in]++
			} else if w.waitsNew(other) && !other.loaded && w.core.Describe(w.core.Job(other.id)).Detail == "" {
				waiting[in] = true
			}
		}
	}
	if limit := w.opt.LaneLimit; lane == "heavy" && limit > 0 && dispatched[lane] >= limit {
		if w.Seen[FullLanes]++; dispatched[lane] > limit {
			w.fail(keepsLaneRule, "with %s, %d jobs of its lane may run, wanted at most %d", j.id, dispatched[lane], limit)
		}
	}
	if dispatched[lane] > 1 && slices.ContainsFunc(w.core.Snapshot(w.now).Lanes, func(l report.Lane) bool { return l.Name == lane && l.Resting }) {
		w.fail("a resting lane runs one job", "with %s, %d jobs of its lane may run", j.id, dispatched[lane])
	}
	if lane == described.DefaultLane {
		clear(w.passedOver)
	} else if s, _ := w.core.Explain(j.id); j.seq == 0 && !s.Alone {
		w.judgeLaneTurn(j, func(other string) bool { return waiting[other] && dispatched[other] == 0 && w.serves(worker, other) })
	}
}

// judgeLaneTurn checks that no lane gets two turns while the default lane has a new job for the same workers, and
// none at them.
func (w *World) judgeLaneTurn(j *job, starves func(lane string) bool) {
	lane, free := w.laneOf(j), described.DefaultLane
	if w.passedOver == nil {
		w.passedOver = map[string]string{}
	}
	switch {
	case w.opt.Rate.Jobs > 0 || w.opt.GroupConcurrency > 0 || w.opt.Times || w.opt.Settle > 0: // it may have lost its place in between
	case !starves(free):
		delete(w.passedOver, lane)
	case w.passedOver[lane] != "":
		w.fail("lanes take turns", "%s is the second job of its lane since %s that passes the lane %s", j.id, w.passedOver[lane], free)
	default:
		w.Seen[LaneTurns]++
		w.passedOver[lane] = j.id
	}
}

// judgeLaneCounts recounts the jobs of each lane and kind.
func (w *World) judgeLaneCounts(s *core.Snapshot) {
	counts := map[[2]string]int{}
	for i := 0; w.opt.HasLanes && i < len(w.jobs); i++ {
		if j := &w.jobs[i]; (j.state == jobHeld || j.state == jobDead) && !j.completing {
			counts[[2]string{w.heldIn(j), w.core.Describe(w.core.Job(j.id)).Kind}]++
		}
	}
	for i := 0; w.opt.HasLanes && i < len(s.Lanes); i++ {
		for _, k := range s.Lanes[i].Kinds {
			if n := counts[[2]string{s.Lanes[i].Name, k.Kind}]; n != k.Total() {
				w.fail("the counts by kind are right", "the lane %s has %d jobs of the kind %q, the controller says %+v", s.Lanes[i].Name, n, k.Kind, k.Counts)
			}
		}
	}
}
