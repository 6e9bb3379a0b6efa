package sim

import (
	"slices"
	"time"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

const (
	joinWaits     = "a join waits for its tag"
	wholeOutcomes = "a join reads each outcome once"

	tagRetention    = time.Hour
	longestUnjoined = 7 * 24 * time.Hour
)

// appTag is what the books say of a tag.
type appTag struct {
	members, joins []*appJob
	// The outcomes up to the sequence mayForget can be missing, and those up to mustForget must be.
	mayForget, mustForget uint64
	closed                uint64 // becomes mustForget if the next job is a member
	lost                  map[*appJob]bool
	changed               time.Time // the latest end of a job
}

func (a *app) tag(name string) *appTag {
	if a.tagged[name] == nil {
		a.tagged[name] = &appTag{lost: map[*appJob]bool{}}
	}
	return a.tagged[name]
}

// lose notes a restart without records.
func (t *appTag) lose() {
	t.closed, t.mustForget = 0, 0
	for _, j := range t.members {
		t.lost[j] = j.ended
	}
}

func (t *appTag) all() []*appJob { return slices.Concat(t.members, t.joins) }

func (a *app) noteTagged(j *appJob) {
	for _, name := range []string{j.options.Tag, j.options.After} {
		if name == "" {
			continue
		}
		t := a.tag(name)
		if name == j.options.Tag {
			t.members, t.mustForget = append(t.members, j), max(t.mustForget, t.closed)
		} else {
			t.joins = append(t.joins, j)
		}
		t.closed = 0
	}
}

// noteIdleTags notes the tags that the next tick may forget.
func (a *app) noteIdleTags() {
	for _, t := range a.tagged {
		if a.up() && a.wall().Sub(t.changed) >= tagRetention && !slices.ContainsFunc(t.all(), func(j *appJob) bool { return a.core.Job(j.id) != nil }) {
			t.mayForget = max(t.mayForget, a.core.All().Last)
		}
	}
}

// noteEnded notes the end of a job, and when the controller has dated it.
func (a *app) noteEnded(j *appJob, at time.Time) {
	j.ended = true
	for _, name := range []string{j.options.Tag, j.options.After} {
		if name != "" {
			a.tag(name).changed = at
		}
	}
}

// noteJoinsEnd notes that a tag begins again after its join. While the tag has a dead job, the books allow both,
// because they lag behind the controller.
func (a *app) noteJoinsEnd(ended []*appJob) {
	for _, j := range ended {
		if j.options.After == "" || !j.done {
			continue
		}
		t := a.tag(j.options.After)
		open := slices.DeleteFunc(t.all(), func(j *appJob) bool { return j.ended })
		if !slices.ContainsFunc(open, func(j *appJob) bool { return !j.everDead }) {
			t.mayForget = a.cursor()
		}
		if len(open) == 0 && a.opt.records && !j.givenUp && j.options.Deadline.IsZero() && !a.hasSuccessor(j) {
			t.closed = a.cursor()
		}
	}
}

// judgeJoin checks a job that is dispatched. A retry waits for nothing, and neither does a job that was accepted before a redrive.
func (a *app) judgeJoin(j *appJob) {
	if j.options.After == "" || j.adopted {
		return
	}
	for _, m := range a.tag(j.options.After).members {
		switch {
		case m.sequence > j.sequence, m.ended, j.sequence <= m.revivedAt:
		case m.dead:
			a.seen["a join runs beside a dead job"]++
		default:
			a.fail(joinWaits, "%s is dispatched before %s has ended", j.id, m.id)
		}
	}
	a.judgeOutcomes(j.options.After)
}

func (a *app) judgeRunningJoins() {
	for _, v := range a.workers {
		if v.dead || v.running == nil {
			continue
		}
		j := a.jobs[v.running.Delivery.ID]
		if s, _ := a.core.Explain(j.id); j.options.After != "" && s.Binding != 0 {
			a.judgeOutcomes(j.options.After)
		}
	}
}

// readTag reads the jobs of a tag as the shell does. A job that is still held has nil, unless the queue has its outcome.
func (a *app) readTag(name string) (found map[string]*core.TagOutcome, cut bool) {
	found = map[string]*core.TagOutcome{}
	for in := a.core.All(); in.After < in.Last; {
		part := a.core.Tagged(name, in)
		for _, j := range part.Held {
			found[j.ID] = nil
		}
		for _, o := range slices.Concat(part.Kept, a.outcomes[name]) {
			if o.Sequence <= part.After || o.Sequence > part.Last {
				continue
			}
			if found[o.ID] != nil {
				a.fail(wholeOutcomes, "%s has two outcomes", o.ID)
			}
			found[o.ID] = &o
		}
		in.After, cut = part.Last, part.Cut
	}
	return found, cut
}

func (a *app) judgeOutcomes(name string) {
	t := a.tag(name)
	found, cut := a.readTag(name)
	if cut {
		if a.seen["outcomes are cut"]++; a.latest.Sub(wall(0)) < longestUnjoined {
			a.fail(wholeOutcomes, "the outcomes of %s are cut", name)
		}
		return
	}
	for _, m := range t.members {
		o, listed := found[m.id]
		switch {
		case m.sequence > a.core.All().Last, !listed && (m.sequence <= t.mayForget || t.lost[m]):
		case !listed:
			a.fail(wholeOutcomes, "%s lacks %s", name, m.id)
		case m.sequence <= t.mustForget && t.members[len(t.members)-1].sequence <= a.core.All().Last:
			a.fail("a tag begins again after its join", "%s still has %s", name, m.id)
		case o != nil:
			a.judgeOutcome(m, o)
		case m.verdict != "":
			a.fail(wholeOutcomes, "%s is %s, and has no outcome", m.id, m.verdict)
		}
	}
	if t.mustForget > 0 {
		a.seen["a tag is joined again"]++
	}
}

func (a *app) judgeOutcome(m *appJob, o *core.TagOutcome) {
	state := o.Describe().State
	a.seen["a join reads a "+string(state)+" job"]++
	switch confirmed := state == described.Confirmed; {
	case !m.ended || m.verdict != "" && state != m.verdict, a.opt.keeps && confirmed == a.queue.known[m.id].dropped():
		a.fail(wholeOutcomes, "the outcome of %s is %s: %+v", m.id, state, *m)
	case confirmed != (o.Result != nil), confirmed && string(o.Result.Body) != m.id:
		a.fail(wholeOutcomes, "%s is %s with the result %+v", m.id, state, o.Result)
	}
}
