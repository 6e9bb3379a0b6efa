package core

import (
	"cmp"
	"slices"
	"time"

	table "github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
)

// lanes has the lanes of a session, and decides which of them is next (docs/decisions/047-lanes.md).
//
// Each held job is in exactly one lane, and each lane in one set. An event touches the lanes that it changes, and
// the controller then looks only at these. So a lane without jobs costs nothing between two ticks.
type lanes struct {
	table *table.Table // that of the settings, after the lanes that came before
	all   []*lane      // in the order of the table
	sets  []*laneSet
	common
	kinds
	turns
	touched []*lane
	paging  []*lane // those whose next payloads may have to be fetched
	// scheduled counts the scheduled jobs. None of them is due before nextDue.
	scheduled int
	nextDue   wallTime
	held      int
}

// lane is a part of the jobs with its own backlog, limits and breaker.
type lane struct {
	name    string         // never changes, because any goroutine may describe a finished job
	cfg     ProducerConfig // with the lane's own settings
	limit   int            // of its dispatched jobs; 0 is none
	paused  bool
	served  bool
	set     *laneSet
	backlog backlog
	breaker breaker
	rate    *limiter // its own, or the producer's

	held           int
	kinds          int           // that are counted separately
	declinedInARow int           // runs that were rejected or snoozed since a worker last confirmed a job
	jobTime        time.Duration // the moving mean of its runs; 0 is unknown
	unbuffered     int           // dispatches that are left until workers buffer its jobs again

	confirmedAt time.Duration // of its last success
	// expiredBelowLimits leaves out the jobs that waited for the limit of the lane or of a group.
	expired, expiredBelowLimits lastExpiry

	harm
	use
	laneTurn
	touched, paging bool
}

// laneSet is the lanes that the same workers serve.
type laneSet struct {
	lanes []*lane
	pools []string
	crew  *crew
	setTurns
}

// restart begins a session without jobs.
func (ls *lanes) restart(cfg *ProducerConfig, rates *rates) {
	next := cfg.Lanes
	if ls.table != nil {
		next = next.After(ls.table.Memory())
	}
	*ls = lanes{kinds: kinds{byKey: map[kindKey]*kind{}}}
	ls.configure(cfg, next, rates)
}

// configure applies new settings. A lane keeps its state if its name stays, and a set keeps its crew if its lanes stay.
// The caller must then move the jobs and the workers that belong elsewhere now.
func (ls *lanes) configure(cfg *ProducerConfig, next *table.Table, rates *rates) {
	before, setsBefore := ls.all, ls.sets
	for _, l := range before {
		ls.leaveTurns(l)
	}
	ls.table, ls.all, ls.sets, ls.turns = next, nil, nil, turns{}
	for i, settings := range ls.table.Lanes() {
		l := &lane{name: settings.Name}
		if at := slices.IndexFunc(before, func(old *lane) bool { return old.name == l.name }); at >= 0 {
			l = before[at]
		} else {
			l.backlog.reset(&ls.common, l.name, cfg.GroupConcurrency)
		}
		l.tune(cfg, &settings, rates)
		l.served, ls.all = ls.table.Served(i), append(ls.all, l)
		ls.touch(l)
	}
	for i, members := range ls.table.Sets() {
		s := &laneSet{pools: members.Pools, setTurns: setTurns{number: uint64(i + 1)}}
		for _, index := range members.Lanes {
			s.lanes, ls.all[index].set = append(s.lanes, ls.all[index]), s
		}
		if at := slices.IndexFunc(setsBefore, func(old *laneSet) bool { return slices.Equal(old.lanes, s.lanes) && len(s.lanes) > 0 }); at >= 0 {
			s.crew = setsBefore[at].crew
		} else {
			s.crew = newCrew(len(s.lanes) > 1)
		}
		ls.sets = append(ls.sets, s)
	}
	for _, l := range before {
		if !slices.Contains(ls.all, l) {
			l.set, l.paused = &laneSet{crew: newCrew(false)}, true
		}
	}
	ls.plain = ls.newOptions(job.Options{})
}

func (l *lane) tune(cfg *ProducerConfig, own *table.Lane, rates *rates) {
	l.cfg, l.limit, l.paused = *cfg, own.Concurrency, own.Paused
	c := &l.cfg
	c.MaxAttempts, c.JobTimeout = cmp.Or(own.MaxAttempts, c.MaxAttempts), cmp.Or(time.Duration(own.JobTimeout), c.JobTimeout)
	if c.FirstBackoff = cmp.Or(time.Duration(own.Backoff.Initial), c.FirstBackoff); own.Backoff.Max != 0 {
		c.LastBackoff = time.Duration(own.Backoff.Max)
		c.FirstBackoff = min(c.FirstBackoff, c.LastBackoff)
	}
	c.LastBackoff = max(c.LastBackoff, c.FirstBackoff)
	if l.rate = rates.of(""); own.RateLimit.Jobs > 0 {
		l.rate, c.RateLimit = rates.of(l.name), RateLimit{Jobs: own.RateLimit.Jobs, Interval: time.Duration(own.RateLimit.Interval)}
	}
	l.rate.setLimit(c.RateLimit)
	l.backlog.tune(c.GroupConcurrency)
	l.breaker.tune(c.Breaker)
}

// crews returns the crew of each set.
func (ls *lanes) crews() (all []*crew) {
	for _, s := range ls.sets {
		all = append(all, s.crew)
	}
	return all
}

// crewOf returns the crew of a pool's workers, or nil if they serve no lane.
func (ls *lanes) crewOf(pool string) *crew {
	if i, ok := ls.table.SetOf(pool); ok {
		return ls.sets[i].crew
	}
	return nil
}

// of returns the lane of a job.
func (ls *lanes) of(j *Job) *lane { return ls.optionsOf(j).lane }

// touch notes that a lane may have changed.
func (ls *lanes) touch(l *lane) {
	if !l.touched {
		l.touched, ls.touched = true, append(ls.touched, l)
	}
}

// forgetTouched begins a new list of touched lanes. Those with jobs to dispatch are looked at for payloads.
func (ls *lanes) forgetTouched(pages bool) {
	for _, l := range ls.touched {
		if l.touched = false; pages && !l.paging && l.backlog.length() > 0 {
			l.paging, ls.paging = true, append(ls.paging, l)
		}
	}
	ls.touched = ls.touched[:0]
}

// nextPage returns the jobs whose payloads should be fetched now, and the state of their line. Lanes take turns.
func (ls *lanes) nextPage(pageBytes int) ([]*Job, *readAhead) {
	for len(ls.paging) > 0 {
		l := ls.paging[0]
		ls.paging = slices.Delete(ls.paging, 0, 1)
		if jobs, of := l.backlog.nextPage(pageBytes); len(jobs) > 0 {
			ls.paging = append(ls.paging, l)
			return jobs, of
		}
		l.paging = false
	}
	return nil, nil
}

// follow updates the counts before a job changes to the state to. The job must be in no list.
func (ls *lanes) follow(j *Job, to jobState, lastToken uint64, clock wallClock) {
	o := ls.optionsOf(j)
	l := o.lane
	ls.touch(l)
	l.backlog.follow(j, to, lastToken, clock)
	o.kind.follow(j.state, to)
	if held := to != jobStored && to != jobFinished; held != (j.state != jobStored && j.state != jobFinished) {
		l.held, ls.held = l.held+sign(held), ls.held+sign(held)
	}
	if j.state == jobScheduled {
		ls.scheduled--
	}
	if to == jobScheduled {
		ls.scheduled++
		ls.expect(j.runAt())
	}
}

// expect notes the run-at time of a scheduled job.
func (ls *lanes) expect(at wallTime) {
	if ls.nextDue == 0 || at < ls.nextDue {
		ls.nextDue = at
	}
}

// findNextDue sets nextDue to the earliest run-at time.
func (ls *lanes) findNextDue() {
	ls.nextDue = 0
	for _, l := range ls.all {
		if j := l.backlog.scheduled.first; j != nil {
			ls.expect(j.runAt())
		}
	}
}

// dominates reports whether a lane has more than a tenth of the jobs, although there are other lanes.
func (ls *lanes) dominates(l *lane) bool { return len(ls.all) > 1 && l.held > 1+ls.held/10 }

// countDeclined counts a run that its worker has rejected or snoozed.
func (l *lane) countDeclined() { l.declinedInARow++ }

// countConfirmed notes that a worker has confirmed a job.
func (ls *lanes) countConfirmed(now time.Duration, l *lane, took time.Duration) {
	l.declinedInARow, l.confirmedAt = 0, now
	l.use = use{usedAt: now, quick: max(took, l.jobTime) <= slowJob}
	ls.endHarm(now, l)
	l.breaker.countSuccess(now)
}

// measure adds a run to the lane's job time. One long run is enough to make the lane slow.
func (l *lane) measure(took time.Duration) {
	if l.jobTime != 0 {
		took = l.jobTime + (took-l.jobTime)/8
	}
	l.jobTime = max(1, took)
}

// slowJob is the job time from which a lane's jobs are not buffered at workers that serve other lanes too.
const slowJob = 50 * time.Millisecond

// choosesEachStart reports whether the producer must choose each of the lane's jobs at the moment when a worker can
// start it. Workers then buffer none of them.
func (l *lane) choosesEachStart() bool {
	return l.cfg.rateLimited() || l.backlog.reorders() || l.harmful() || l.set.crew.shared && l.jobTime > slowJob
}

// buffers reports whether workers may hold the lane's jobs behind their running one. Beside other lanes, they may not
// until a job has shown how long it takes.
func (l *lane) buffers() bool { return l.unbuffered == 0 && (l.jobTime != 0 || !l.set.crew.shared) }

// stopBuffering gives the lane's jobs only to idle workers for so many dispatches.
func (l *lane) stopBuffering(dispatches int) { l.unbuffered = dispatches }

// countUnbuffered counts a dispatch while buffering is off. Buffering resumes after the number of dispatches that
// stopBuffering has set, unless the reason to stop it still holds.
func (l *lane) countUnbuffered() {
	if l.unbuffered > 1 || l.unbuffered == 1 && !l.choosesEachStart() {
		l.unbuffered--
	}
}

// full reports whether the lane's concurrency limit keeps a job from its dispatch. As in a group, held-back and
// isolated jobs occupy places while they wait, which other jobs cannot have.
func (l *lane) full(isolated bool) bool {
	taken := l.backlog.dispatched
	if !isolated {
		taken += l.backlog.loaded.length() + l.backlog.isolated.length
	}
	return l.slots() > 0 && taken >= l.slots()
}

// blocked counts the waiting jobs that could not start even with enough workers.
func (l *lane) blocked() int {
	bl := &l.backlog
	switch {
	case l.paused:
		return bl.length()
	case l.slots() > 0:
		return max(bl.groups.blocked, bl.length()-max(0, l.slots()-bl.dispatched))
	}
	return bl.groups.blocked
}
