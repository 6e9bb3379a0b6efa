package sim

import (
	"slices"
	"strconv"
	"time"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/workpull/internal/core"
)

// In some histories, jobs have groups, or the producer has a rate limit.

const (
	keepsRate       = "no interval exceeds the rate limit"
	keepsGroupLimit = "a group keeps its limit"
	// quotaInterval is longer than the faults last, and than any pause after a takeover.
	quotaInterval = 150 * time.Second
)

// throttle is what the world knows of turns and starts.
type throttle struct {
	dispatchTimes, startTimes []time.Duration
	lastTurns                 map[turnKey]turn
	lastInherited             time.Duration // when a dispatched job last met mayInheritTurn
}

// turnKey names a source's jobs of one priority, or those of one of its groups.
type turnKey struct {
	session             uint64
	lane, source, group string
	wholeSource         bool
	urgency             int
}

// turn is the last dispatch of a source or group, and a new job of another one that waited then.
type turn struct {
	token  uint64
	at     time.Duration
	passed *job
}

func (w *World) groupKey(j *job) turnKey {
	return turnKey{session: w.session, lane: w.heldIn(j), source: j.options.Source, group: j.options.Group, urgency: j.urgency()}
}

func (w *World) sourceKey(j *job) turnKey {
	return turnKey{session: w.session, lane: w.heldIn(j), source: j.options.Source, wholeSource: true, urgency: j.urgency()}
}

// drawGroup gives half of the jobs to one group, and a sixth to none.
func (w *World) drawGroup(n int32) string {
	switch {
	case w.opt.Groups == 0 || n%6 == 5:
		return ""
	case n%6 < 3:
		return "large"
	}
	return strconv.Itoa(int(n) % w.opt.Groups)
}

// forgetStarts replaces the controller with a new one, as a new process has. Only the queue then knows the earlier
// starts. Histories with sizes keep their controller, because their books follow its sends across restarts.
func (w *World) forgetStarts() {
	if w.opt.Rate.Jobs+w.opt.LaneRate.Jobs == 0 || w.opt.Sizes {
		return
	}
	p, _ := core.NewProducer(w.producerConfig()) // the first controller had the same configuration
	p.Local, w.core = w.core.Local, p
}

// judgeRate adds the present to a list of times, and checks that the last interval has room for it.
func (w *World) judgeRate(times *[]time.Duration, limit core.RateLimit, what string) {
	if limit.Jobs == 0 {
		return
	}
	if n := len(*times) - limit.Jobs; n >= 0 {
		switch ago := w.now - (*times)[n]; {
		case ago < limit.Interval:
			w.fail(keepsRate, "%d %s in %s, wanted at most %+v", limit.Jobs+1, what, ago, limit)
		case ago < limit.Interval*11/10:
			w.Seen[AtRateLimit]++
		}
	}
	*times = append(*times, w.now)
}

// judgeReservation checks that the stored count stays small, and that only a limit, the waits or the lanes cause a write.
func (w *World) judgeReservation(starts *core.StoredStarts) {
	const most = 100 + 2 // the parts of an interval, one that it overlaps, and a reservation
	limits := min(1, w.opt.Rate.Jobs) + min(1, w.opt.LaneRate.Jobs)
	if w.Seen[SavedStarts]++; !w.opt.complete() || limits == 0 && !w.opt.Waits && !w.opt.HasLanes || len(starts.Tallies) > limits*most {
		w.fail("the queue is asked what there is to ask", "%d tallies are saved for the limit %+v", len(starts.Tallies), w.opt.Rate)
	}
}

// judgeStart checks the rate at the handlers. It leaves out the starts for which the controller no longer waits,
// and those of suspects, which are reported before they happen.
func (w *World) judgeStart(b *binding, d *core.Delivery) {
	if w.opt.Rate.Jobs == 0 || b.ended || d.Announce || w.now-b.entry(d.Sequence).sent >= core.StartReportTimeout {
		return
	}
	if s, _ := w.core.Explain(d.ID); s.Binding == b.id && !w.hasOwnRate(&w.jobs[jobNumber(d.ID)]) && !w.opt.LanesChange {
		w.judgeRate(&w.startTimes, w.opt.Rate, "starts")
	}
}

// judgeGroup checks a job that is dispatched. Its group must have a place, and the turn.
func (w *World) judgeGroup(j *job, token uint64) {
	if w.opt.Groups == 0 {
		return
	}
	taken, heldBack := 0, w.opt.Settle > 0 && w.lastTick < w.loadedAt+w.opt.Settle
	var passedGroup, passedSource *job
	for i := range w.jobs {
		other := &w.jobs[i]
		if other.state != jobHeld || w.heldIn(other) != w.heldIn(j) {
			continue
		}
		if other.options.Group == j.options.Group {
			if s, _ := w.core.Explain(other.id); s.Binding != 0 || heldBack && other.loaded && s.State == core.StateWaiting {
				taken++
			}
		}
		switch {
		case heldBack || other.urgency() != j.urgency():
		case other.options.Source != j.options.Source:
			if passedSource == nil && j.seq == 0 && w.waitsNew(other) { // a retry may come from another line
				passedSource = other
			}
		case passedGroup == nil && other.options.Group != j.options.Group && w.waitsNew(other):
			passedGroup = other
		}
	}
	switch limit := w.opt.GroupConcurrency; {
	case limit == 0:
		if w.mayInheritTurn(j) {
			w.lastInherited = w.now
		}
		w.judgeTurn(j, w.groupKey, turn{token, w.now, passedGroup})
		w.judgeTurn(j, w.sourceKey, turn{token, w.now, passedSource})
	case j.options.Group == "":
	case taken > limit:
		w.fail(keepsGroupLimit, "with %s, %d jobs of %s may run, wanted at most %d", j.id, taken, j.options.Group, limit)
	case taken == limit:
		w.Seen[FullGroups]++
	}
}

// waitsNew reports whether a job waits for its first dispatch.
func (w *World) waitsNew(j *job) bool {
	s, _ := w.core.Explain(j.id)
	return j.seq == 0 && s.State == core.StateWaiting
}

// judgeTurn checks that a source or group with a new job has a turn between two turns of another one. A job that has
// moved to another lane waits for its turn there.
func (w *World) judgeTurn(j *job, key func(*job) turnKey, now turn) {
	if last := w.lastTurns[key(j)]; j.seq == 0 && last.passed != nil && w.waitsNew(last.passed) && w.heldIn(last.passed) == w.heldIn(j) {
		gaveTurnAway := !last.passed.options.Deadline.IsZero() && w.lastInherited >= last.at
		if w.Seen[GroupTurns]++; w.lastTurns[key(last.passed)].token < last.token && !gaveTurnAway && !w.mayInheritTurn(j) {
			w.fail("groups take turns", "%s is the second job of %+v that passes %s", j.id, key(j), last.passed.id)
		}
	}
	if w.lastTurns == nil {
		w.lastTurns = map[turnKey]turn{}
	}
	w.lastTurns[key(j)] = now
}

// mayInheritTurn reports whether a job may have the turn of another group, whose job is too near its deadline. That
// delays no third group.
func (w *World) mayInheritTurn(j *job) bool {
	for i := 0; i < len(w.jobs) && !j.options.Deadline.IsZero(); i++ {
		if other := &w.jobs[i]; !other.options.Deadline.IsZero() && other.urgency() == j.urgency() && w.groupKey(other) != w.groupKey(j) {
			if s, _ := w.core.Explain(other.id); s.State == core.StateWaiting {
				return true
			}
		}
	}
	return false
}

// judgeBlocked recounts the jobs that are no demand.
func (w *World) judgeBlocked(s *core.Snapshot) {
	if w.opt.LaneLimit > 0 || slices.ContainsFunc(s.Lanes, func(l report.Lane) bool { return l.Resting }) { // its jobs are blocked too
		return
	}
	waiting, dispatched, blocked := map[string]int{}, map[string]int{}, 0
	for i := 0; w.opt.GroupConcurrency > 0 && i < len(w.jobs); i++ {
		j := &w.jobs[i]
		if e, _ := w.core.Explain(j.id); e.Binding != 0 {
			dispatched[w.heldIn(j)+"/"+j.options.Group]++
		} else if e.State == core.StateWaiting && j.options.Group != "" {
			waiting[w.heldIn(j)+"/"+j.options.Group]++
		}
	}
	for group, n := range waiting {
		blocked += min(n, max(0, n+dispatched[group]-w.opt.GroupConcurrency))
	}
	if blocked != s.Blocked {
		w.fail(keepsGroupLimit, "%d jobs are blocked, the controller says %d", blocked, s.Blocked)
	}
}
