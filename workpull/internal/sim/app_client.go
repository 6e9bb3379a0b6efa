package sim

import (
	"slices"
	"strconv"
	"time"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// appClient is the producer actor, and the books of all jobs.
type appClient struct {
	jobs     map[string]*appJob
	stored   []*appJob // in the order of their sequences
	waiting  []*appJob // for a credit
	sent     []*appJob // by token, in this session
	granted  uint64
	manifest []*core.Entry
}

// appJob is what can be seen of a job from outside.
type appJob struct {
	id       string
	options  described.Options
	sequence uint64 // 0 until it is stored
	acked    bool

	dispatched bool
	adopted    bool // in this session
	done       bool // a handler has finished it
	givenUp    bool // a user has canceled or dropped it, or has removed its entry
	ended      bool // the queue has removed it
	verdict    described.State
	barred     string // the invariant that another dispatch would break

	appLinks

	everDead  bool
	dead      bool   // as far as the queue keeps that
	revivedAt uint64 // the highest sequence when it last stopped being dead
}

func (a *app) startClients() {
	a.jobs = map[string]*appJob{}
	for range a.opt.fanOut {
		if a.storesTags() {
			a.submit(described.Options{Tag: "t0"})
		}
	}
	for n := 0; n < a.opt.jobs; {
		burst := oneOf(a.rand, 1, 1, 3, 10)
		a.after(a.upTo(appFaulty), func() {
			for range burst {
				a.submit(a.drawOptions())
			}
		})
		n += burst
	}
	a.every(170*time.Millisecond, func() {
		if a.up() && len(a.stored) > 0 && a.strikes(intervention) {
			a.intervene()
		}
		if a.up() && !a.calm && a.opt.entries > 0 && a.oneIn(10) {
			a.changeEntry()
		}
	})
	a.changeManifest()
}

// drawLinks returns options that a periodic entry can have too. A join has a later tag than the one that it waits for, so there is no cycle.
func (a *app) drawLinks() (o described.Options) {
	switch tag := a.rand.IntN(a.opt.tags); a.rand.IntN(10) {
	case 0, 1, 2, 3:
		o.Tag = "t" + strconv.Itoa(tag)
	case 4:
		o.After = "t" + strconv.Itoa(tag)
	case 5:
		o.After, o.Tag = "t"+strconv.Itoa(tag), "t"+strconv.Itoa(tag+1)
	}
	if !a.storesTags() {
		o.Tag, o.After = "", ""
	}
	if a.opt.lanes {
		o.Kind, o.Group = oneOf(a.rand, "", "scan", "mail"), oneOf(a.rand, "", "", "a", "b")
		o.Priority = oneOf(a.rand, "", "", described.High, described.Low)
	}
	return o
}

func (a *app) drawOptions() described.Options {
	o, at := a.drawLinks(), a.wall()
	o.Parent = a.drawParent(o.Tag)
	if a.oneIn(2) {
		o.UniqueKey = "k" + strconv.Itoa(a.rand.IntN(a.opt.keys))
	}
	if a.oneIn(6) {
		at = at.Add(a.upTo(4 * time.Second))
		o.RunAt = at
	}
	if a.oneIn(10) {
		o.Deadline = at.Add(a.upTo(6 * time.Second))
	}
	return o
}

func (a *app) submit(o described.Options) {
	j := &appJob{id: jobNames(len(a.jobs)), options: o}
	a.jobs[j.id], a.waiting = j, append(a.waiting, j)
	a.offer()
}

func (a *app) credit(token uint64) {
	a.granted = max(a.granted, token)
	a.after(0, a.offer)
}

func (a *app) offer() {
	for a.core != nil && len(a.waiting) > 0 && uint64(len(a.sent)) < a.granted {
		j := a.waiting[0]
		a.waiting, a.sent = a.waiting[1:], append(a.sent, j)
		if a.opt.queue == inMemory {
			a.noteStored(j.id, a.core.All().Last+1, j.options)
		}
		a.toCore(func(p *core.Producer) {
			receipt := &core.Receipt{Options: core.NewOptions(j.options)}
			p.Produced(a.now, "actor", a.session, uint64(len(a.sent)), j.id, core.Payload{TypeURL: "job", Value: []byte(j.id)}, receipt)
		})
	}
}

// resubmit begins a session, in which the jobs without a receipt are submitted again.
func (a *app) resubmit() {
	a.waiting = append(slices.DeleteFunc(a.sent, func(j *appJob) bool { return j.acked }), a.waiting...)
	a.sent, a.granted = nil, 0
}

func (a *app) acknowledge(e *core.Effect) {
	j := a.jobs[e.Job.ID]
	if !j.acked && e.KeyLinks != nil {
		a.judgeLinks(j, e.KeyLinks)
	}
	j.acked = true
	session, token := e.Session, e.Token
	a.after(a.upTo(oneOf(a.rand, appHop, appHop, appHop, 100*time.Millisecond)), func() {
		a.toCore(func(p *core.Producer) { p.StoredAck(a.now, "actor", session, token) })
	})
}

// noteStored opens the books of a submitted job, or of a run.
func (a *app) noteStored(id string, sequence uint64, o described.Options) {
	if a.jobs[id] == nil {
		a.jobs[id] = &appJob{id: id, options: o, acked: true}
		a.noteRun(a.jobs[id])
	}
	j := a.jobs[id]
	a.say("%s is stored as %d: key %q, tag %q, after %q, run at %s, deadline %s", id, sequence, o.UniqueKey, o.Tag, o.After, o.RunAt.Format(time.TimeOnly), o.Deadline.Format(time.TimeOnly))
	j.sequence, a.stored = sequence, append(a.stored, j)
	if o.UniqueKey != "" {
		a.keyed[o.UniqueKey] = append(a.keyed[o.UniqueKey], j)
	}
	a.noteTagged(j)
}

// cursor returns the highest store sequence.
func (a *app) cursor() uint64 { return uint64(len(a.stored)) }

func (a *app) noteDead(j *appJob, dead bool) {
	if j.dead && !dead {
		j.revivedAt = a.cursor()
	}
	j.dead = dead
}

// intervene does to one of the held jobs what a person can do.
func (a *app) intervene() {
	held := slices.DeleteFunc(slices.Clone(a.stored), func(j *appJob) bool { return j.ended })
	if len(held) == 0 {
		return
	}
	j := oneOf(a.rand, held...)
	a.toCore(func(p *core.Producer) {
		switch action := a.rand.IntN(6); {
		case action < 2 && !p.HeldBack(a.now, j.id): // as the shell, which waits
			a.say("%s is canceled", j.id)
			j.givenUp = p.Cancel(a.now, j.id) != nil || j.givenUp
		case action == 2:
			j.givenUp = p.Drop(a.now, j.id) || j.givenUp
		case action == 3:
			p.Reschedule(a.now, j.id, a.wall().Add(a.upTo(3*time.Second)))
		default:
			a.redrive(j)
		}
	})
}

func (a *app) redrive(j *appJob) {
	if a.core.Redrive(a.now, j.id) {
		a.say("%s is redriven", j.id)
		if !a.opt.complete() {
			a.noteDead(j, false)
		}
	}
}

func (a *app) dropDead() {
	a.toCore(func(p *core.Producer) {
		for _, j := range p.DeadLetters(len(a.jobs)) {
			a.jobs[j.ID].givenUp = true
			p.Drop(a.now, j.ID)
		}
	})
}

// unfinished returns a job that is not finished, or nil. It makes scheduled jobs due, because the clock may have been set back by hours.
func (a *app) unfinished(withDead bool) (first *appJob) {
	for _, j := range slices.Concat(a.stored, a.sent, a.waiting) {
		if j.ended && j.acked || !a.up() {
			continue
		}
		s, _ := a.core.Explain(j.id)
		if s.State == core.StateScheduled {
			a.toCore(func(*core.Producer) { a.redrive(j) })
		}
		if first == nil && (withDead || s.State != core.StateDead) {
			first = j
		}
	}
	return first
}
