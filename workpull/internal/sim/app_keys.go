package sim

import (
	"maps"
	"slices"
	"strings"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

const (
	oneRuns      = "a key has one running job"
	inOrder      = "the due jobs of a key start in order"
	fewWait      = "the waiting jobs of a key do not pile up"
	lastWins     = "the last job of a key, kind and group is not lost"
	replacedEnds = "a replaced job never runs"
	neverUndone  = "no job starts after a later one of its key, kind and group was confirmed"
)

func (j *appJob) isRun() bool {
	return strings.HasPrefix(j.options.UniqueKey, described.PeriodicKeyPrefix)
}

// sameWork reports whether two jobs have one key, kind and group. All runs of an entry do the same work.
func sameWork(j, other *appJob) bool {
	a, b := &j.options, &other.options
	return a.UniqueKey == b.UniqueKey && (j.isRun() || a.Kind == b.Kind && a.Group == b.Group)
}

func sameTags(j, other *appJob) bool {
	return j.isRun() || j.options.Tag == other.options.Tag && j.options.After == other.options.After
}

// outlasts reports whether a job expires no earlier than another. That does not matter for runs.
func outlasts(j, other *appJob) bool {
	at, otherAt := j.options.Expires(), other.options.Expires()
	return j.isRun() || at.IsZero() || !otherAt.IsZero() && !at.Before(otherAt)
}

// judgeLinks checks what the receipt of a job says of its key.
func (a *app) judgeLinks(j *appJob, links *core.KeyLinks) {
	if replaced := a.jobs[links.Replaced]; replaced != nil {
		a.say("%s replaces %s", j.id, replaced.id)
		a.seen["a job is replaced"]++
		a.judgeSuccessor(replaced, j)
		replaced.barred = replacedEnds
	}
	if kept := a.jobs[links.Kept]; kept != nil {
		if a.seen["a job of the key is kept"]++; kept.options.UniqueKey != j.options.UniqueKey || kept.sequence >= j.sequence || links.Kept == links.Replaced {
			a.fail(lastWins, "the receipt of %s says that %s is kept", j.id, kept.id)
		}
	}
}

// judgeSuccessor checks that a job may be dropped for another. That one has done its work, or has its tags. If it expires
// sooner, an earlier job must be left that does not.
func (a *app) judgeSuccessor(j, by *appJob) {
	standsIn := func(other *appJob) bool {
		return other.sequence < j.sequence && sameWork(other, j) && sameTags(other, j) && outlasts(other, j)
	}
	switch {
	case by == nil || by.sequence <= j.sequence || !sameWork(j, by):
		a.fail(lastWins, "%s is replaced by %+v", j.id, by)
	case sameTags(j, by) && (outlasts(by, j) || slices.ContainsFunc(a.keyed[j.options.UniqueKey], standsIn)):
	case by.done:
		a.seen["a confirmation ends an earlier job"]++
	default:
		a.fail(lastWins, "%s is replaced by %s, which has other tags or expires sooner", j.id, by.id)
	}
}

// judgeKey checks a job that is dispatched.
func (a *app) judgeKey(j *appJob) {
	for _, other := range a.keyed[j.options.UniqueKey] {
		s, _ := a.core.Explain(other.id)
		switch later := other.sequence > j.sequence; {
		case other == j:
		case s.Binding != 0:
			a.fail(oneRuns, "%s is dispatched while %s has %s", j.id, s.Worker, other.id)
		case !later && s.State == core.StateWaiting && a.core.Describe(a.core.Job(other.id)).Detail != described.AwaitsTag:
			a.fail(inOrder, "%s is dispatched before %s", j.id, other.id)
		case later && other.verdict == described.Confirmed && sameWork(j, other) && (!j.isRun() || !j.everDead): // a dead run can be redriven at any time
			a.fail(neverUndone, "%s is dispatched after %s was confirmed", j.id, other.id)
		}
	}
}

// judgeOverlap checks a job that starts, in the histories in which the producer learns of each running job.
// A canceled or expired job can outlast a restart, because it is not adopted.
func (a *app) judgeOverlap(j *appJob) {
	if r := &a.opt.rates; j.options.UniqueKey == "" || r[lostMessage]+r[partition]+r[clockJump] > 0 || a.opt.queue != inMemory && a.opt.settle == 0 {
		return
	}
	for _, v := range a.workers {
		if v.dead || v.running == nil {
			continue
		}
		other := a.jobs[v.running.Delivery.ID]
		if other.options.UniqueKey == j.options.UniqueKey && !other.givenUp && other.options.Deadline.IsZero() {
			a.fail(oneRuns, "%s starts while %s runs %s", j.id, v.peer, other.id)
		}
	}
}

// judgeWaiting checks that no job waits beside one that should have replaced it. Those that are held back after a load
// may be running.
func (a *app) judgeWaiting() {
	for _, key := range slices.Sorted(maps.Keys(a.keyed)) {
		var waiting []described.Info
		for _, j := range a.keyed[key] {
			s, held := a.core.Explain(j.id)
			switch {
			case !held, s.Binding != 0, s.State == core.StateDead, s.State == core.StateConfirming:
			case a.core.HeldBack(a.now, j.id):
				a.seen["a job with a key is held back"]++
			default:
				info := a.core.Describe(a.core.Job(j.id))
				if s.Releasing { // it counts like a join that waits for its key
					info.Detail = described.KeyRunning
				}
				a.judgeEarlier(info, waiting)
				waiting = append(waiting, info)
			}
		}
	}
}

// judgeEarlier checks the earlier waiting jobs of a waiting job's key.
func (a *app) judgeEarlier(info described.Info, earlier []described.Info) {
	// A join that waits for its key is between the two, because its tag may still make it wait.
	due := func(info described.Info) bool {
		return info.State == described.Waiting && info.Detail != described.AwaitsTag
	}
	unsure := func(info described.Info) bool { return info.After != "" && info.Detail == described.KeyRunning }
	j, alike := a.jobs[info.ID], 0
	for _, e := range earlier {
		switch other := a.jobs[e.ID]; {
		case !sameWork(j, other) || !sameTags(j, other) || !j.isRun() && e.Set != info.Set:
		case due(e) && unsure(info):
		case due(e) && !due(info), e.State == described.Scheduled && !e.RunAt.After(a.wall()):
			a.seen["a due job stays for a scheduled one"]++
		case outlasts(j, other):
			a.fail(fewWait, "%s waits beside %s", other.id, j.id)
		case due(e) == due(info) && !unsure(e):
			if alike++; alike > 1 {
				a.fail(fewWait, "%s waits beside two jobs that expire later", j.id)
			}
		}
	}
}
