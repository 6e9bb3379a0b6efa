package sim

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"time"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

const (
	joinWaits     = "a join waits for its set"
	wholeOutcomes = "a join reads each outcome once"
	oneSet        = "a job belongs to the set of its fan-out"
	ownSets       = "a join reads its own sets"

	tagRetention    = time.Hour
	longestUnjoined = 7 * 24 * time.Hour
)

// appTag is what the books say of a tag.
type appTag struct {
	members, joins []*appJob
	joined         map[uint64]bool // the sets that a dispatched join has read
}

// appLinks is what the books say of a member or a join.
type appLinks struct {
	set        uint64
	sets       map[uint64]bool // that a join has read first; nil until then
	replacedBy string
}

func (a *app) storesTags() bool { return a.opt.complete() || a.opt.queue == inMemory }

func (a *app) tag(name string) *appTag {
	if a.tagged[name] == nil {
		a.tagged[name] = &appTag{joined: map[uint64]bool{}}
	}
	return a.tagged[name]
}

// aged reports whether the clock has gone far enough for a set to lose its outcomes.
func (a *app) aged() bool { return a.latest.Sub(wall(0))+a.setBack >= tagRetention }

// drawParent returns the name that a submitter gives.
func (a *app) drawParent(tag string) string {
	if tag == "" || a.oneIn(4) {
		return ""
	}
	held := slices.DeleteFunc(slices.Clone(a.tag(tag).members), func(m *appJob) bool { return m.ended })
	if len(held) == 0 || !a.oneIn(3) {
		return described.NoParent
	}
	return oneOf(a.rand, held...).id
}

func (a *app) noteTagged(j *appJob) {
	if name := j.options.Tag; name != "" {
		a.tag(name).members = append(a.tag(name).members, j)
	}
	if name := j.options.After; name != "" {
		a.tag(name).joins = append(a.tag(name).joins, j)
	}
}

// meetSets is meetSet for the latest jobs.
func (a *app) meetSets() {
	for _, j := range a.stored[max(0, len(a.stored)-2*a.opt.entries-1):] {
		if held := a.core.Job(j.id); held != nil {
			a.meetSet(held)
		}
	}
}

// meetSet notes the set of a job that no queue has stored.
func (a *app) meetSet(held *core.Job) {
	if j := a.jobs[held.ID]; j.set == 0 && a.opt.queue == inMemory {
		a.noteSet(j, a.core.Describe(held).Set)
	}
}

// latestSet returns the highest set of the members that were stored before a job, or 0.
func (t *appTag) latestSet(before *appJob) (set uint64) {
	for _, m := range t.members {
		if m.sequence < before.sequence {
			set = max(set, m.set)
		}
	}
	return set
}

// noteSet judges the set that a new job has got.
func (a *app) noteSet(j *appJob, set uint64) {
	if j.set = set; j.options.Tag == "" {
		return
	}
	t, parent := a.tag(j.options.Tag), a.jobs[j.options.Parent]
	switch latest := t.latestSet(j); {
	case parent != nil && !parent.ended && set != parent.set && (!parent.everDead || !slices.ContainsFunc(t.joins, (*appJob).isRun)):
		a.fail(oneSet, "%s is in the set %d, and its parent in %d", j.id, set, parent.set)
	case parent != nil && set == parent.set:
		if t.joined[set] {
			a.seen["a child joins a closed set"]++
		}
	case j.options.Parent != "" && (t.joined[set] || set < latest):
		a.fail(oneSet, "%s is in the closed set %d", j.id, set)
	case set > latest && latest > 0:
		if a.seen["a tag begins another set"]++; len(t.joins) == 0 && !a.aged() {
			a.fail(oneSet, "%s begins a set, although the tag has had no join", j.id)
		}
	}
}

// judgeJoin checks a job that is dispatched. A retry waits for nothing, and neither does a job that was accepted before a redrive.
func (a *app) judgeJoin(j *appJob) {
	if j.options.After == "" || j.adopted {
		return
	}
	a.judgeOutcomes(j)
	for _, m := range a.tag(j.options.After).members {
		switch {
		case !j.sets[m.set], m.sequence > j.sequence, m.ended, j.sequence <= m.revivedAt:
		case m.dead:
			a.seen["a join runs beside a dead job"]++
		default:
			a.fail(joinWaits, "%s is dispatched before %s has ended", j.id, m.id)
		}
	}
}

func (a *app) judgeRunningJoins() {
	for _, v := range a.workers {
		if v.dead || v.running == nil {
			continue
		}
		j := a.jobs[v.running.Delivery.ID]
		if s, _ := a.core.Explain(j.id); j.options.After != "" && s.Binding != 0 {
			a.judgeOutcomes(j)
		}
	}
}

// readSets reads the jobs of some sets as the shell does. A job that is still held has nil, unless the queue has its outcome.
func (a *app) readSets(name string, view core.View) (sets map[uint64]bool, found map[string]*core.Ended) {
	sets, found = map[uint64]bool{}, map[string]*core.Ended{}
	for in := a.core.All(); view.Sets > 0; {
		part := a.core.Tagged(name, view, in)
		stored := a.tags.Outcomes(part.Set, part.Span)
		if sets[part.Set.Number] = true; len(stored) == core.MaxExamined {
			part.Last = stored[len(stored)-1].Sequence
		}
		for _, j := range part.Held {
			if j.StoreSequence <= part.Last {
				found[j.ID] = nil
			}
		}
		for _, o := range slices.Concat(part.Kept, stored) {
			if found[o.ID] != nil {
				a.fail(wholeOutcomes, "%s has two outcomes", o.ID)
			}
			found[o.ID] = &o
		}
		if in.After = part.Last; in.After == in.Last {
			in.After, view = 0, part.Rest
		}
	}
	return sets, found
}

func (a *app) judgeOutcomes(j *appJob) {
	name := j.options.After
	if a.core.Job(j.id) == nil { // it has ended later in the turn that has dispatched it
		return
	}
	view, err := a.core.SetsOf(name, j.id)
	if err != nil {
		if a.seen["outcomes are lost"]++; !a.aged() || len(j.sets) == 1 && !j.everDead {
			a.fail(wholeOutcomes, "%s cannot read its outcomes: %v", j.id, err)
		}
		return
	}
	sets, found := a.readSets(name, view)
	a.judgeSets(j, sets)
	for _, m := range a.tag(name).members {
		o, listed := found[m.id]
		switch {
		case m.sequence > a.core.All().Last, m.set == 0:
		case listed != sets[m.set]:
			a.fail(wholeOutcomes, "%s reads the sets %v; %s is in %d, and is listed: %v", j.id, sets, m.id, m.set, listed)
		case o != nil:
			a.judgeOutcome(m, o)
		case listed && m.verdict != "":
			a.fail(wholeOutcomes, "%s is %s, and has no outcome", m.id, m.verdict)
		}
	}
}

// judgeSets checks which sets a join reads.
func (a *app) judgeSets(j *appJob, sets map[uint64]bool) {
	if j.sets != nil {
		if !maps.Equal(j.sets, sets) {
			a.fail(ownSets, "%s reads %v, and has read %v", j.id, sets, j.sets)
		}
		return
	}
	t, o := a.tag(j.options.After), &j.options
	j.sets = sets
	maps.Copy(t.joined, sets)
	if own := t.latestSet(j); o.UniqueKey == "" && o.RunAt.IsZero() && !a.aged() && (len(sets) != int(min(1, own)) || own > 0 && !sets[own]) {
		a.fail(ownSets, "%s reads %v, wanted %d", j.id, sets, own)
	}
	for _, earlier := range t.joins {
		for set := range earlier.sets {
			switch isRun := strings.HasPrefix(o.UniqueKey, described.PeriodicKeyPrefix); {
			case earlier.sequence >= j.sequence || o.UniqueKey == "" || earlier.options.UniqueKey != o.UniqueKey || a.aged():
			case isRun && earlier.verdict == described.Confirmed && sets[set]:
				a.fail(ownSets, "%s reads the set %d, which %s has confirmed", j.id, set, earlier.id)
			case !isRun && earlier.replacedBy == j.id && !sets[set]:
				a.fail(ownSets, "%s lacks the set %d of %s, which it has replaced", j.id, set, earlier.id)
			case sets[set] && len(sets) > 1:
				a.seen["a join reads the sets of another"]++
			}
		}
	}
}

func (a *app) judgeOutcome(m *appJob, o *core.Ended) {
	state := o.State
	a.seen["a join reads a "+string(state)+" job"]++
	switch confirmed := state == described.Confirmed; {
	case !m.ended || m.verdict != "" && state != m.verdict, a.opt.complete() && confirmed == a.queue.known[m.id].dropped():
		a.fail(wholeOutcomes, "the outcome of %s is %s: %+v", m.id, state, *m)
	case confirmed != (o.Result != nil), confirmed && !bytes.Equal(o.Result.Body, a.resultOf(m.id).Body):
		a.fail(wholeOutcomes, "%s is %s with the result %+v", m.id, state, o.Result)
	}
}
