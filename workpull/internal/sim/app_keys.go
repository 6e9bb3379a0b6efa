package sim

import (
	"maps"
	"slices"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

const (
	oneRuns      = "a key has one running job"
	oneWaits     = "a key has one waiting job"
	lastWins     = "the last job of a key is not lost"
	replacedEnds = "a replaced job never runs"
)

func (a *app) hasSuccessor(j *appJob) bool {
	all := a.keyed[j.options.UniqueKey]
	return len(all) > 0 && all[len(all)-1] != j
}

// noteReplaced notes what a receipt says.
func (a *app) noteReplaced(j, by *appJob) {
	a.say("%s replaces %s", by.id, j.id)
	if a.seen["a job is replaced"]++; j.options.UniqueKey != by.options.UniqueKey || j.sequence >= by.sequence {
		a.fail(lastWins, "%s replaces %s", by.id, j.id)
	}
	j.barred = replacedEnds
}

// judgeKey checks a job that is dispatched.
func (a *app) judgeKey(j *appJob) {
	for _, other := range a.keyed[j.options.UniqueKey] {
		s, _ := a.core.Explain(other.id)
		switch later := other.sequence > j.sequence; {
		case other == j:
		case s.Binding != 0:
			a.fail(oneRuns, "%s is dispatched while %s has %s", j.id, s.Worker, other.id)
		case later && other.verdict == described.Confirmed && !j.everDead: // a dead job can be redriven at any time
			a.fail(replacedEnds, "%s is dispatched after %s was confirmed", j.id, other.id)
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

// judgeWaiting counts the waiting jobs of each key. Those that are held back after a load may be running.
func (a *app) judgeWaiting() {
	for _, key := range slices.Sorted(maps.Keys(a.keyed)) {
		var waiting []string
		for _, j := range a.keyed[key] {
			s, held := a.core.Explain(j.id)
			switch {
			case !held, s.Binding != 0, s.State == core.StateDead, s.State == core.StateConfirming:
			case a.core.HeldBack(a.now, j.id):
				a.seen["a job with a key is held back"]++
			default:
				waiting = append(waiting, j.id)
			}
		}
		if len(waiting) > 1 {
			a.fail(oneWaits, "%v wait with the key %s", waiting, key)
		}
	}
}
