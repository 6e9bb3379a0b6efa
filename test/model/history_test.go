package model

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// A history has one step in each line. A step that is impossible at its time is skipped in a random history.
//
//	submit JOB [tag=] [after=] [key=] [kind=] [group=] [in=DURATION] [startBy=DURATION] [deadline=DURATION] [by=JOB]
//	                     by names the running job that submits it. With by=? the submitter does not know.
//	repeat JOB           submits a member of an open set again, which changes nothing
//	confirm JOB, fail JOB, die JOB, snooze JOB    end a running handler
//	cancel JOB, cancelTag TAG, redrive JOB
//	schedule ENTRY [tag=] [after=]    makes an entry that runs daily. Its runs are called ENTRY1, ENTRY2 and so on.
//	fire ENTRY                        makes a run now
//	pause, resume                     of the only lane
//	restart                           of the producer, within half an hour. The handlers go on.
//	crash                             of the producer and its workers
//	pass DURATION                     such as 3h or 8d
//
// These steps state what a case expects:
//
//	is STATE JOB...
//	reads JOB [JOB...]    the running join gets these outcomes, or an error if the list is "gone"
//	started JOB...        all starts so far, in their order

const (
	day        = 24 * time.Hour
	snoozeTime = 5 * time.Hour
)

// submission is an accepted job.
type submission struct {
	name, id string
	job.Options
	order int    // of its acceptance
	entry string // whose run it is
}

// work is what a key's jobs must share to be the same work.
type work struct{ key, kind, group string }

func (s *submission) work() work { return work{s.UniqueKey, s.Kind, s.Group} }

type entry struct {
	options job.Options
	next    time.Time
	runs    int
}

// reading is what a join gets from the producer.
type reading struct {
	members []string // by name
	gone    bool
}

func (r reading) String() string {
	if r.gone {
		return "gone"
	}
	return strings.Join(r.members, " ")
}

// player plays a history on a producer, and tells the model and the properties what it does and sees.
type player struct {
	*rig
	model      *model
	properties *properties

	jobs    []*submission
	byName  map[string]*submission
	byID    map[string]*submission
	seen    map[string]job.Info // by name
	read    map[string]reading  // by the running joins
	starts  []string
	entries map[string]*entry
}

func newPlayer(r *rig) *player {
	return &player{
		rig: r, model: newModel(r.queue != nil), properties: newProperties(),
		byName: map[string]*submission{}, byID: map[string]*submission{}, seen: map[string]job.Info{}, entries: map[string]*entry{},
	}
}

// play carries out a step and checks its effects. It reports whether the step was possible.
func (p *player) play(line string) bool {
	words := append(strings.Fields(line), "")
	verb, name, rest := words[0], words[1], words[min(2, len(words)-1):len(words)-1]
	if p.expect(verb, name, rest) {
		return true
	}
	p.avoidEvents(2 * settling)
	p.model.advance(time.Now())
	if !p.act(verb, name, rest) {
		return false
	}
	p.sleep(settling + time.Millisecond) // so that no two steps lead to the same due time
	p.observe()
	return true
}

func (p *player) expect(verb, name string, rest []string) (isExpectation bool) {
	switch verb {
	case "is":
		for _, j := range rest {
			if got := p.seen[j].State; string(got) != name {
				violated("%s is %s, wanted %s", j, got, name)
			}
		}
	case "reads":
		if got, ok := p.read[name]; !ok {
			violated("%s is %s, wanted a running join", name, p.seen[name].State)
		} else if got.String() != strings.Join(rest, " ") {
			violated("%s reads [%s], wanted %s", name, got, rest)
		}
	case "started":
		if want := append([]string{name}, rest...); !slices.Equal(p.starts, want) {
			violated("the starts are %s, wanted %s", p.starts, want)
		}
	default:
		return false
	}
	return true
}

func (p *player) act(verb, name string, options []string) (possible bool) {
	switch s, state := p.byName[name], p.seen[name].State; verb {
	case "submit":
		o, ok := p.parse(options)
		if possible = ok && s == nil; possible {
			p.submit(offer{name, o})
			p.accepted(&submission{name: name, id: name, Options: o})
		}
		return possible
	case "repeat":
		if possible = s != nil && s.entry == "" && s.RunAt.IsZero() && s.Expires().IsZero() && p.model.knows(name); possible {
			again := offer{s.id, s.Options}
			again.options.Parent = job.NoParent
			p.submit(again)
		}
		return possible
	case "confirm", "fail", "die", "snooze":
		if possible = p.runs(name); possible {
			p.end(s.id, answer(verb, name))
			p.model.end(name, verb)
			p.properties.ended(s, verb == "confirm")
		}
		return possible
	case "cancel":
		if possible = s != nil && !state.Finished(); possible {
			must(workpull.Cancel(p.ctx, p.producer, s.id))
			p.model.cancel(name)
			p.properties.canceled(s)
		}
		return possible
	case "cancelTag":
		p.cancelTag(name)
		p.model.cancelTag(name)
		p.properties.canceledTag(name, p.seen)
	case "redrive":
		if possible = (state == job.Dead || state == job.Delayed || state == job.Scheduled) && !expired(s.Options, time.Now()); possible {
			check(workpull.Redrive(p.ctx, p.producer, s.id))
			p.model.redrive(name)
			p.properties.redriven(s, state == job.Dead)
		}
		return possible
	case "schedule":
		if possible = p.entries[name] == nil; possible {
			o, _ := p.parse(options)
			o.Parent = ""
			check(workpull.Schedule(p.ctx, p.producer, must(workpull.NewPeriodicEntry(name, job.Schedule{Every: job.Duration(day)}, &emptypb.Empty{}, o, 0))))
			p.model.entries[name] = reader{o.After, time.Now()}
			p.entries[name] = &entry{options: o, next: must(workpull.LookupPeriodic(p.ctx, p.producer, name)).Next}
		}
		return possible
	case "fire":
		if possible = p.entries[name] != nil; possible {
			p.acceptedRun(name, must(workpull.RunPeriodic(p.ctx, p.producer, name)))
		}
		return possible
	case "pause", "resume":
		p.paused = verb == "pause"
		p.tune(frequentTick)
	case "restart", "crash":
		if possible = p.queue != nil; possible {
			p.restart(verb == "crash")
		}
		return possible
	case "pass":
		p.passUntil(time.Now().Add(duration(name)))
		p.avoidEvents(2 * settling)
	default:
		violated("the step %q is unknown", verb)
	}
	return true
}

func (p *player) runs(name string) bool {
	s := p.byName[name]
	return s != nil && p.running[s.id].Delivery != nil
}

func answer(verb, result string) func(*workpull.Delivery) proto.Message {
	switch verb {
	case "fail":
		return func(d *workpull.Delivery) proto.Message { return must(workpull.NewRejected(d, "it fails")) }
	case "snooze":
		return func(d *workpull.Delivery) proto.Message { return must(workpull.NewSnoozed(d, snoozeTime)) }
	case "die":
		return die
	}
	return confirm(result)
}

func duration(text string) time.Duration {
	if days, ok := strings.CutSuffix(text, "d"); ok {
		return time.Duration(must(strconv.Atoi(days))) * day
	}
	return must(time.ParseDuration(text))
}

func (p *player) parse(words []string) (o job.Options, possible bool) {
	o.Parent = job.NoParent
	texts := map[string]*string{"tag": &o.Tag, "after": &o.After, "key": &o.UniqueKey, "kind": &o.Kind, "group": &o.Group}
	times := map[string]*time.Time{"in": &o.RunAt, "startBy": &o.StartBy, "deadline": &o.Deadline}
	for _, word := range words {
		switch option, value, _ := strings.Cut(word, "="); {
		case texts[option] != nil:
			*texts[option] = value
		case times[option] != nil:
			*times[option] = time.Now().Add(duration(value))
		case option != "by":
			violated("the option %q is unknown", word)
		case value == "?":
			o.Parent = ""
		case p.runs(value):
			o.Parent = p.byName[value].id
		default:
			return o, false
		}
	}
	return o, true
}

func (p *player) accepted(s *submission) {
	s.order = len(p.jobs)
	p.jobs, p.byName[s.name], p.byID[s.id] = append(p.jobs, s), s, s
	p.model.accept(s)
	p.properties.accepted(s, p.byID[s.Parent], p.seen)
}

func (p *player) acceptedRun(name, id string) {
	e := p.entries[name]
	e.runs++
	s := &submission{name: name + strconv.Itoa(e.runs), id: id, Options: e.options, entry: name}
	s.UniqueKey, s.Parent = job.PeriodicKeyPrefix+name, job.NoParent
	p.accepted(s)
}

func (p *player) restart(withWorkers bool) {
	if withWorkers {
		p.stop()
		p.start()
		p.model.restart(true)
		p.properties.interrupted()
		return
	}
	for { // until just before a tick of the workers, with no event close behind it
		tick := p.nextTick()
		p.passUntil(tick.Add(-settling / 4))
		// A new producer does not wait for the handler of a canceled job.
		if i := slices.IndexFunc(p.jobs, func(s *submission) bool { return p.seen[s.name].Canceling && p.runs(s.name) }); i >= 0 {
			p.play("fail " + p.jobs[i].name)
		} else if time.Until(tick) == settling/4 && time.Until(p.nextEvent()) > 3*settling {
			break
		}
		p.passUntil(tick)
	}
	p.restartProducer()
	p.model.advance(time.Now())
	p.model.restart(false)
	p.sleep(time.Duration(len(p.jobs)) * time.Millisecond)
}

// nextEvent returns when the clock next changes a job, by what the producer has said.
func (p *player) nextEvent() time.Time {
	next := time.Now().Add(1000 * day)
	note := func(at time.Time) {
		if at.After(time.Now()) && at.Before(next) {
			next = at
		}
	}
	for _, e := range p.entries {
		note(e.next)
	}
	for _, info := range p.seen {
		if !info.State.Finished() {
			note(info.Due)
			note(info.StartBy)
			note(info.Deadline)
		}
	}
	return next
}

// passUntil stops after each event, and checks its effects.
func (p *player) passUntil(end time.Time) {
	for at := p.nextEvent(); !at.After(end); at = p.nextEvent() {
		p.sleep(time.Until(at))
		p.sleep(settling / 4)
		for _, name := range slices.Sorted(maps.Keys(p.entries)) {
			if e := p.entries[name]; !e.next.After(time.Now()) {
				p.model.advance(e.next)
				p.acceptedRun(name, job.RunID(name, e.next))
				e.next = e.next.Add(day)
			}
		}
		p.observe()
	}
	p.sleep(time.Until(end))
}

// avoidEvents waits until nothing is due for a while, so that it is clear whether a step comes before an event.
func (p *player) avoidEvents(d time.Duration) {
	for time.Until(p.nextEvent()) < d {
		p.passUntil(p.nextEvent())
	}
}

// observe looks at all jobs, lets each running join read its outcomes, and checks all that.
func (p *player) observe() {
	synctest.Wait()
	now, started := time.Now(), p.takeStarted()
	var ids []string
	for _, s := range p.jobs {
		if !p.seen[s.name].State.Finished() {
			ids = append(ids, s.id)
		}
	}
	found := must(workpull.LookupAll(p.ctx, p.producer, ids))
	for _, id := range ids {
		info, name := found[id], p.byID[id].name
		if info.State == "" || info.State.Finished() { // only its record has the details
			info = p.lookUp(id)
		}
		if info.Detail == job.Buffered && p.runs(name) { // a worker may take its time to report a start
			info.State = job.Running
		}
		if p.seen[name] = info; info.State == "" {
			violated("the producer does not know %s", name)
		}
	}
	for i, id := range started {
		if p.byID[id] == nil {
			violated("%s starts, which nobody has submitted", id)
		}
		started[i] = p.byID[id].name
	}
	slices.SortFunc(started, func(a, b string) int { return p.byName[a].order - p.byName[b].order }) // they start at once
	for _, name := range started {
		p.properties.started(p.byName[name])
	}
	p.starts, p.read = append(p.starts, started...), map[string]reading{}
	for _, s := range p.jobs {
		if s.After != "" && p.runs(s.name) {
			p.read[s.name] = p.readAs(s)
			p.properties.read(s, p.read[s.name])
		}
	}
	p.readWithoutName()
	p.properties.check(p.seen)
	if !*onlyProperties {
		p.model.advance(now)
		p.model.compare(started, p.seen, p.read, p.paused)
	}
}

func (p *player) readAs(join *submission) (r reading) {
	outcomes, gone := p.outcomes(join.After, join.id, 3)
	for _, o := range outcomes {
		s := p.byID[o.ID]
		want := p.seen[s.name].State
		if p.seen[s.name].Detail == job.Buffered { // its worker has not reported the start yet
			want = job.Waiting
		}
		if o.State != want || (want == job.Confirmed) != (string(o.Body) == s.name) {
			violated("%s reads %s as %s with the result %q, but that job is %s", join.name, s.name, o.State, o.Body, want)
		}
		r.members = append(r.members, s.name)
	}
	r.gone = gone
	return r
}

// readWithoutName checks that a request without a join's name gets what all running joins get, or an error.
func (p *player) readWithoutName() {
	for name, want := range p.read {
		page, err := workpull.Outcomes(p.ctx, p.producer, job.Filter{Tag: p.byName[name].After})
		if errors.Is(err, workpull.ErrSetsDiffer) && len(p.read) > 1 || want.gone {
			continue
		}
		if !slices.EqualFunc(must(page, err).Outcomes, want.members, func(o job.Outcome, name string) bool { return o.ID == p.byName[name].id }) && page.Next == "" {
			violated("property 1: a request without a name gets %d outcomes, but %s reads [%s]", len(page.Outcomes), name, want)
		}
	}
}

// finish confirms all jobs that are left, lets a last join read each tag, and checks that nothing was lost.
func (p *player) finish(do func(line string)) {
	do("resume")
	p.drain(do)
	for name := range p.entries {
		check(workpull.Unschedule(p.ctx, p.producer, name))
	}
	clear(p.entries)
	clear(p.model.entries)
	tags := map[string]bool{}
	for _, s := range p.jobs {
		if s.Tag != "" && !tags[s.Tag] {
			tags[s.Tag] = true
			do("submit last-" + s.Tag + " after=" + s.Tag)
		}
	}
	p.drain(do)
	p.properties.finish(p.seen)
}

func (p *player) drain(do func(line string)) {
	for {
		if i := slices.IndexFunc(p.jobs, func(s *submission) bool { return p.runs(s.name) }); i >= 0 {
			do("confirm " + p.jobs[i].name)
		} else if slices.ContainsFunc(p.jobs, func(s *submission) bool { return p.seen[s.name].Due.After(time.Now()) }) {
			do("pass 6h")
		} else {
			return
		}
	}
}
