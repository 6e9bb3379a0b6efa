package page

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// startTime is how long jobs may wait for a first worker before that counts as trouble. A pool at zero needs some.
const startTime = time.Minute

// trouble is a kind of thing that a Producer's line reports. The worst is the highest.
type trouble int

const (
	noTrouble trouble = iota
	heldBack          // on purpose, by a pause, a limit or a budget
	expiredJobs
	doubtful // a source is starting or in an unknown state, or jobs may hang
	unseen   // the user may not ask the producer
	restarted
	sickPool
	deadJobs
	lostJobs
	failingSource
	failingJobs
	noWorkers
	refusing
	unreachable
)

// remark reports one trouble.
type remark struct {
	trouble trouble
	// Text is a few words. Cause says more, and may be empty.
	Text, Cause string
}

// Tone is the remark's class in the style sheet.
func (r remark) Tone() string {
	switch {
	case r.trouble >= deadJobs:
		return "bad"
	case r.trouble > heldBack:
		return "warn"
	}
	return ""
}

// line is a Producer in the table at the top of the overview.
type line struct {
	summary
	// Remarks has the worst first.
	Remarks []remark
	// Workers counts the pods of all pools.
	Workers []toneCount
}

func podsByTone(pools []poolView) map[string]int {
	pods := map[string]int{}
	for i := range pools {
		for _, count := range pools[i].Tones {
			pods[count.Tone] += count.Pods
		}
	}
	return pods
}

func lineOf(v *producerView) line {
	pods := podsByTone(v.Pools)
	l := line{summary: v.summary, Workers: toneCounts(pods)}
	l.noteJobs()
	l.noteSources(v.Sources)
	l.noteWorkers(v, pods)
	slices.SortStableFunc(l.Remarks, func(a, b remark) int { return cmp.Compare(b.trouble, a.trouble) })
	return l
}

// noteIf adds a remark once, although several lanes can give cause for it.
func (l *line) noteIf(applies bool, kind trouble, text, cause string) {
	if applies && !slices.ContainsFunc(l.Remarks, func(r remark) bool { return r.Text == text }) {
		l.Remarks = append(l.Remarks, remark{kind, text, cause})
	}
}

func (l *line) noteJobs() {
	if p := l.Problem; p != nil && p.forbidden {
		l.noteIf(true, unseen, p.label, p.text)
	} else if p != nil {
		l.noteIf(true, unreachable, p.label, p.text)
	}
	l.noteIf(l.Crashes != "", restarted, "restarted", l.Crashes)
	s := l.Status
	if s == nil {
		return
	}
	l.noteIf(l.Refusal() != "", refusing, "accepts no jobs", l.Refusal())
	l.noteIf(s.Unstored > 0, refusing, "queue stalled", l.Failing())
	l.noteIf(s.Room.HeldJobs > 0, refusing, "no room for results", l.Failing())
	l.noteIf(s.FailingJobs > 0, failingJobs, "jobs failing", l.Failing())
	for _, r := range l.Stuck() {
		l.noteIf(true, r.trouble, r.Text, r.Cause)
	}
	l.noteIf(s.FailingPeriodic > 0, failingJobs, counted(s.FailingPeriodic, "periodic job")+" failing", "")
	l.noteIf(s.ShortOfMemory, failingJobs, "short of memory", "")
	l.noteIf(s.BreakerOpen, heldBack, "circuit open", "")
	l.noteIf(s.Lost > 0, lostJobs, counted(int(s.Lost), "lost job"), "")
	l.noteIf(s.Dead > 0, deadJobs, counted(s.Dead, "dead job"), "")
	l.noteIf(s.Expired > 0, expiredJobs, counted(int(s.Expired), "expired job"), "")
	l.noteIf(site.Unserved(s) != "", noWorkers, "lane without a pool", site.Unserved(s))
	l.noteIf(site.Paused(s) != "", heldBack, "lane paused", site.Paused(s))
	if limits := site.Limits(s); len(limits) > 0 {
		l.noteIf(true, heldBack, "at a limit", limits[0])
	}
}

func (l *line) noteWorkers(v *producerView, pods map[string]int) {
	paused, problem := 0, ""
	for i := range v.Pools {
		if p := &v.Pools[i]; p.Suspended {
			paused++
		} else if len(p.Problems) > 0 {
			problem = cmp.Or(problem, p.Name+": "+p.Problems[0])
		}
	}
	sick := pods[toneSick]
	l.noteIf(sick > 0, sickPool, counted(sick, "sick pod"), problem)
	l.noteIf(sick == 0 && problem != "", sickPool, "pool has a problem", problem)
	l.noteIf(paused > 0, heldBack, counted(paused, "pool")+" paused", "")
	l.noteIf(v.NoPools, heldBack, "no pool", "")

	s := l.Status
	if s == nil {
		return
	}
	lanes := site.Lanes(s)
	if len(lanes) == 0 { // all jobs are like those of one lane
		lanes = []job.LaneStatus{{Counts: job.Counts{Waiting: site.Waiting(s)}, Dependent: s.Dependent, OldestSeconds: s.OldestSeconds, RateLimit: s.RateLimit}}
	}
	for i := range lanes {
		if lane := &lanes[i]; lane.Waiting > lane.Dependent && !lane.Paused && !lane.NoPool {
			l.noteBacklog(v, lane)
		}
	}
}

// noteBacklog reports a lane whose waiting jobs have no workers.
func (l *line) noteBacklog(v *producerView, lane *job.LaneStatus) {
	pools := slices.DeleteFunc(slices.Clone(v.Pools), func(p poolView) bool { return p.Name != "" && !site.Serves(p.Name, lane) })
	pods := podsByTone(pools)
	if pods[toneBusy]+pods[toneIdle]+pods[toneUnavailable] > 0 {
		return
	}
	oldest := time.Duration(lane.OldestSeconds * float64(time.Second))
	allPaused := len(pools) > 0 && !slices.ContainsFunc(pools, func(p poolView) bool { return !p.Suspended })
	noneComes := pods[toneStarting] == 0 && (v.NoPools || pods[toneSick] > 0 || allPaused)
	overdue := oldest >= startTime && lane.RateLimit.WaitSeconds == 0 // a pool can go to zero while the limit allows no start
	if i := slices.IndexFunc(pools, func(p poolView) bool { return p.waitsForBudget() }); i >= 0 {
		l.noteIf(true, heldBack, "waits for its budget", pools[i].Decision)
		return
	}
	l.noteIf(noneComes || overdue, noWorkers, "backlog without workers", "the oldest job"+display.Optional(" of the lane %s", lane.Name)+" has waited for "+display.Span(oldest))
}

// worst returns the first remark's trouble.
func (l *line) worst() trouble {
	if len(l.Remarks) == 0 {
		return noTrouble
	}
	return l.Remarks[0].trouble
}

// compareLines ignores the counts, so that a line stays in its place while they change.
func compareLines(a, b line) int { return cmp.Compare(b.worst(), a.worst()) }
