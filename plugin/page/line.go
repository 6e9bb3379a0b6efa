package page

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/internal/display"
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
	doubtfulSource // it is starting, or its state is unknown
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

func lineOf(v *producerView) line {
	pods := map[string]int{}
	for i := range v.Pools {
		for _, count := range v.Pools[i].Tones {
			pods[count.Tone] += count.Pods
		}
	}
	l := line{summary: v.summary, Workers: toneCounts(pods)}
	l.noteJobs()
	l.noteSources(v.Sources)
	l.noteWorkers(v, pods)
	slices.SortStableFunc(l.Remarks, func(a, b remark) int { return cmp.Compare(b.trouble, a.trouble) })
	return l
}

func (l *line) noteIf(applies bool, kind trouble, text, cause string) {
	if applies {
		l.Remarks = append(l.Remarks, remark{kind, text, cause})
	}
}

func (l *line) noteJobs() {
	l.noteIf(l.Problem != "", unreachable, "unreachable", l.Problem)
	s := l.Status
	if s == nil {
		return
	}
	l.noteIf(l.Refusal() != "", refusing, "accepts no jobs", l.Refusal())
	l.noteIf(s.Unstored > 0, refusing, "queue stalled", l.Failing())
	l.noteIf(s.FailingJobs > 0, failingJobs, "jobs failing", l.Failing())
	l.noteIf(s.ShortOfMemory, failingJobs, "short of memory", "")
	l.noteIf(s.BreakerOpen, heldBack, "circuit open", "")
	l.noteIf(s.Lost > 0, lostJobs, counted(int(s.Lost), "lost job"), "")
	l.noteIf(s.Dead > 0, deadJobs, counted(s.Dead, "dead job"), "")
	l.noteIf(s.Expired > 0, expiredJobs, counted(int(s.Expired), "expired job"), "")
	if limits := l.Limits(); len(limits) > 0 {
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
	if s == nil || site.Waiting(s) == 0 || pods[toneBusy]+pods[toneIdle] > 0 {
		return
	}
	oldest := time.Duration(s.OldestSeconds * float64(time.Second))
	noneComes := pods[toneStarting] == 0 && (v.NoPools || sick > 0 || paused > 0 && paused == len(v.Pools))
	overdue := oldest >= startTime && s.RateLimit.WaitSeconds == 0 // a pool can go to zero while the limit allows no start
	if i := slices.IndexFunc(v.Pools, func(p poolView) bool { return p.waitsForBudget() }); i >= 0 {
		l.noteIf(true, heldBack, "waits for its budget", v.Pools[i].Decision)
		return
	}
	l.noteIf(noneComes || overdue, noWorkers, "backlog without workers", "the oldest job has waited for "+display.Span(oldest))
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
