package model

import (
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// properties checks the four properties of the package's comment. It knows only what callers and handlers do and see.
type properties struct {
	jobs    []*facts
	byName  map[string]*facts
	current map[string]*fanOut // by tag: the one that a caller's next job certainly belongs to
}

// facts is what has happened to a job.
type facts struct {
	*submission
	fanOut *fanOut
	set    uint64 // as the producer first described it

	running, confirmed, canceled, redriven bool
	served                                 bool // it or the same work has started since its acceptance
	acceptedAtStart                        int  // how many jobs were accepted when it first started, or 0
}

// fanOut has jobs that no rule may part: those that callers submit while their tag has no join, and their children.
type fanOut struct {
	members []*facts
	// certain is set if a caller began it who is known to be no member.
	certain bool
	// readAt is how many jobs were accepted when a join first read it, or 0.
	readAt int
	// reported is set once a caller was told of its loss, or has given it up.
	reported bool
	// readBy has the joins that have read it, and doneBy the entries with a confirmed run among those.
	readBy, doneBy []string
}

func newProperties() *properties {
	return &properties{byName: map[string]*facts{}, current: map[string]*fanOut{}}
}

func expired(o job.Options, now time.Time) bool {
	return !o.Expires().IsZero() && !o.Expires().After(now)
}

func (p *properties) accepted(s, parent *submission, seen map[string]job.Info) {
	f := &facts{submission: s}
	if s.Tag != "" {
		unknown := s.Parent == "" && slices.ContainsFunc(p.jobs, func(o *facts) bool { return o.Tag == s.Tag && o.redriven && o.running })
		joined := slices.ContainsFunc(p.jobs, func(o *facts) bool { return o.After == s.Tag && !seen[o.name].State.Finished() })
		drained := slices.ContainsFunc(p.jobs, func(o *facts) bool { return o.After == s.Tag && o.entry != "" })
		switch {
		case parent != nil && parent.Tag == s.Tag && p.byName[parent.name].redriven && drained: // the next run may have to read it
			f.fanOut = &fanOut{}
		case parent != nil && parent.Tag == s.Tag:
			f.fanOut = p.byName[parent.name].fanOut
		case unknown || joined:
			f.fanOut = &fanOut{certain: !unknown}
		case p.current[s.Tag] == nil:
			p.current[s.Tag] = &fanOut{certain: true}
			fallthrough
		default:
			f.fanOut = p.current[s.Tag]
		}
		f.fanOut.members = append(f.fanOut.members, f)
	}
	delete(p.current, s.After)
	p.jobs, p.byName[s.name] = append(p.jobs, f), f
}

func (p *properties) started(s *submission) {
	f := p.byName[s.name]
	for _, o := range p.jobs {
		switch {
		case s.UniqueKey == "" || o.UniqueKey != s.UniqueKey:
		case o.running:
			violated("%s starts while %s runs, which has its key", s.name, o.name)
		case o.work() != s.work():
		case o.confirmed && o.order > s.order && (s.entry == "" || !f.redriven):
			violated("property 3: %s starts after %s was confirmed", s.name, o.name)
		default:
			o.served = true
		}
	}
	if f.running = true; f.acceptedAtStart == 0 {
		f.acceptedAtStart = len(p.jobs)
	}
}

func (p *properties) ended(s *submission, confirmed bool) {
	f := p.byName[s.name]
	f.running, f.confirmed = false, confirmed
	for _, o := range p.jobs {
		if o.fanOut != nil && confirmed && s.entry != "" && slices.Contains(o.fanOut.readBy, s.name) {
			o.fanOut.doneBy = append(o.fanOut.doneBy, s.entry)
		}
	}
}

func (p *properties) interrupted() {
	for _, f := range p.jobs {
		f.running = false
	}
}

func (p *properties) redriven(s *submission, dead bool) {
	f := p.byName[s.name]
	f.redriven = f.redriven || dead
}

func (p *properties) canceled(s *submission) { p.byName[s.name].canceled = true }

func (p *properties) canceledTag(tag string, seen map[string]job.Info) {
	delete(p.current, tag)
	for _, f := range p.jobs {
		if f.Tag == tag {
			f.canceled = f.canceled || !seen[f.name].State.Finished()
			f.fanOut.reported = true
		}
	}
}

// read checks what a running join reads.
func (p *properties) read(s *submission, r reading) {
	join := p.byName[s.name]
	if r.gone {
		for _, f := range p.jobs {
			if f.Tag == s.After {
				f.fanOut.reported = true
			}
		}
		return
	}
	for i, name := range r.members {
		fanOut := p.byName[name].fanOut
		first := fanOut.members[0]
		switch {
		case first.Tag != s.After || slices.Contains(r.members[:i], name):
			violated("property 1: %s reads [%s], which has %s wrongly", s.name, r, name)
		case fanOut.certain && first.order >= join.acceptedAtStart:
			violated("property 1: %s reads %s, whose fan-out began after its start", s.name, name)
		case slices.Contains(fanOut.doneBy, s.entry) && !join.redriven:
			violated("property 1: %s reads %s, which an earlier run has read and confirmed", s.name, name)
		}
		for _, m := range fanOut.members {
			if !slices.Contains(r.members, m.name) {
				violated("property 1: %s reads [%s], which lacks %s", s.name, r, m.name)
			}
		}
		for _, other := range r.members { // only a join with a key may take over the sets of others
			if at := p.byName[other].fanOut.readAt; s.UniqueKey == "" && fanOut.certain && at > 0 && first.order >= at {
				violated("property 1: %s reads %s together with %s, which a join had read before", s.name, name, other)
			}
		}
	}
	for _, name := range r.members {
		fanOut := p.byName[name].fanOut
		if fanOut.readBy = append(fanOut.readBy, s.name); fanOut.readAt == 0 {
			fanOut.readAt = len(p.jobs)
		}
	}
}

// check is called whenever the producer is at rest.
func (p *properties) check(seen map[string]job.Info) {
	// Jobs that may differ only in their bodies and their run-at times. One may be due, and a later one scheduled.
	type edit struct {
		work
		fanOut *fanOut
		after  string
	}
	waiting := map[edit][]string{}
	for _, f := range p.jobs {
		info := seen[f.name]
		if f.set == 0 {
			f.set = info.Set
		} else if info.Set != 0 && info.Set != f.set {
			violated("property 1: %s has moved from set %d to set %d", f.name, f.set, info.Set)
		}
		if e := (edit{f.work(), f.fanOut, f.After}); e.key != "" && f.Expires().IsZero() && !info.State.Ended() && !f.running {
			if waiting[e] = append(waiting[e], f.name); len(waiting[e]) > 2 {
				violated("property 4: %s all wait", waiting[e])
			}
		}
	}
}

// finish is called when all has run that can, and a last join has read each tag.
func (p *properties) finish(seen map[string]job.Info) {
	last := map[work]*facts{}
	for _, f := range p.jobs {
		last[f.work()] = f
	}
	for _, f := range p.jobs {
		if f.UniqueKey != "" && last[f.work()] == f && !f.served && !f.canceled && !expired(f.Options, time.Now()) {
			violated("property 2: %s is %s, and no such job has started since its submission", f.name, seen[f.name].State)
		}
		if state := seen[f.name].State; !state.Ended() {
			violated("%s is %s for ever", f.name, state)
		}
		if f.fanOut != nil && f.fanOut.readAt == 0 && !f.fanOut.reported && !p.joinGivenUp(f.Tag) {
			violated("property 1: no join has read %s", f.name)
		}
	}
}

// joinGivenUp reports whether a join of a tag was canceled, or has expired, before it could read its set.
func (p *properties) joinGivenUp(tag string) bool {
	return slices.ContainsFunc(p.jobs, func(f *facts) bool {
		return f.After == tag && f.acceptedAtStart == 0 && (f.canceled || expired(f.Options, time.Now()))
	})
}
