package sim

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

const (
	lastingEntries = "a change of an entry outlasts restarts"
	oneRunEach     = "a due time has one run"
	noRunLost      = "no due time is lost"
	onlyLatest     = "an outage makes up only the latest run"
)

// appEntry is what the books say of the periodic entry with a name.
type appEntry struct {
	// changes begins with the latest one that is acknowledged. The last is in force.
	changes []appChange
	asked   map[string]bool // the ids of the runs that a client has asked for
	awaited []string        // those of them that are not acknowledged
	version uint64          // that acknowledges these
	next    time.Time       // as last seen while the queue had everything; zero if the series may have moved since
	rewound bool            // its series may have begun again after the clock was set back
}

// appChange is a definition of an entry, or nil for its removal.
type appChange struct {
	*core.Entry
	version uint64
}

func (e *appEntry) inForce() *core.Entry { return e.changes[len(e.changes)-1].Entry }

func (a *app) entry(name string) *appEntry {
	if a.entries[name] == nil {
		a.entries[name] = &appEntry{changes: []appChange{{}}, asked: map[string]bool{}}
	}
	return a.entries[name]
}

// periodOf returns the time between two runs, and how far the clock can be set back until the series begins again.
func periodOf(s described.Schedule) (period, patience time.Duration) {
	if s.Cron != "" {
		return time.Minute, 3 * time.Hour
	}
	return time.Duration(s.Every), time.Minute
}

func (a *app) drawEntry(name string) *core.Entry {
	every := func(seconds time.Duration) described.Schedule {
		return described.Schedule{Every: described.Duration(seconds * time.Second)}
	}
	return &core.Entry{
		Name: name, Schedule: oneOf(a.rand, every(1), every(1), every(3), described.Schedule{Cron: "* * * * *"}),
		Payload: core.Payload{TypeURL: "job", Value: []byte(name)}, Options: a.drawLinks(), Lifetime: oneOf(a.rand, 0, 0, 700*time.Millisecond),
	}
}

// changeManifest gives the manifest another entry, or none. The caller must tell the controller.
func (a *app) changeManifest() {
	if a.opt.entries == 0 || !a.calm && len(a.manifest) > 0 && !a.oneIn(3) {
		return
	}
	if a.manifest = []*core.Entry{}; !a.calm && !a.oneIn(3) {
		a.manifest = []*core.Entry{a.drawEntry("fixed")}
		a.manifest[0].Manifest = true
	}
	a.followManifest()
}

func (a *app) followManifest() {
	var listed *core.Entry
	if len(a.manifest) > 0 {
		listed = a.manifest[0]
	}
	a.noteChange("fixed", listed)
}

// noteChange notes a change that the controller is about to get.
func (a *app) noteChange(name string, to *core.Entry) {
	e := a.entry(name)
	if from := e.inForce(); from == nil || to == nil || from.Schedule != to.Schedule {
		e.next, e.rewound = time.Time{}, e.rewound || a.wall().Before(a.latest)
	}
	if e.changes = append(e.changes, appChange{Entry: to}); to != nil {
		a.say("the entry %s gets %+v", name, to.Schedule)
		return
	}
	a.say("the entry %s is removed", name)
	e.awaited = nil
	for _, j := range a.keyed[described.PeriodicKeyPrefix+name] {
		j.givenUp = true
	}
}

// changeEntry is a client that makes, replaces, removes or runs an entry.
func (a *app) changeEntry() {
	name := "e" + strconv.Itoa(a.rand.IntN(a.opt.entries))
	a.toCore(func(p *core.Producer) {
		var err error
		switch e := a.entry(name); a.rand.IntN(6) {
		case 0:
			a.noteChange(name, nil)
			err = p.RemoveEntry(a.now, name)
		case 1, 2:
			a.noteChange(name, a.drawEntry(name))
			err = p.PutEntry(a.now, e.inForce())
		case 3:
			if len(a.manifest) > 0 && !errors.Is(p.RemoveEntry(a.now, "fixed"), core.ErrManifestEntry) {
				a.fail("only the manifest changes its entries", "a client has removed one")
			}
		default:
			if id, refused := p.RunEntry(a.now, name); e.inForce() != nil {
				e.asked[id], e.awaited, err = true, append(e.awaited, id), refused
				e.version, _ = p.EntryVersion(name)
			}
		}
		if err != nil {
			a.fail(lastingEntries, "%s: %v", name, err)
		}
	})
}

// removeEntries reports whether all entries are gone.
func (a *app) removeEntries() bool {
	a.changeManifest()
	a.toCore(func(p *core.Producer) {
		p.Tune(a.now, a.tuning())
		for _, e := range p.Entries(a.now, "", "", a.opt.entries) {
			a.noteChange(e.Name, nil)
			_ = p.RemoveEntry(a.now, e.Name) // the check for leaks would show a refusal
		}
	})
	return len(a.storedEntries) == 0 && a.core.QueueSettled()
}

// noteWrittenEntries acknowledges changes as the shell does, after each event.
func (a *app) noteWrittenEntries() {
	for name, e := range a.entries {
		changes, written := a.core.EntryVersion(name)
		has := func(version uint64) bool { return written >= version || changes < version }
		for i := range e.changes {
			if c := &e.changes[i]; c.version == 0 {
				c.version = changes
			}
		}
		for len(e.changes) > 1 && has(e.changes[1].version) {
			if e.changes = e.changes[1:]; len(e.changes) == 1 && e.inForce() == nil {
				a.barRuns(name)
			}
		}
		for ; len(e.awaited) > 0 && has(e.version); e.awaited = e.awaited[1:] {
			if a.seen["a run is asked for"]++; a.jobs[e.awaited[0]] == nil {
				a.fail(noRunLost, "%s is acknowledged, and is not stored", e.awaited[0])
			}
		}
	}
}

func (a *app) barRuns(name string) {
	for _, j := range a.keyed[described.PeriodicKeyPrefix+name] {
		if !j.dispatched {
			j.barred = "a removed entry has no waiting run"
		}
	}
}

// judgeLoadedEntries checks that the queue has each acknowledged change, or a later one.
func (a *app) judgeLoadedEntries() {
	for _, name := range slices.Sorted(maps.Keys(a.entries)) {
		e, stored := a.entries[name], a.storedEntries[name].Entry
		if !slices.ContainsFunc(e.changes, func(c appChange) bool {
			return c.Entry == stored || c.Entry != nil && stored != nil && c.Schedule == stored.Schedule && c.Options == stored.Options && c.Lifetime == stored.Lifetime
		}) {
			a.fail(lastingEntries, "%s is loaded as %+v", name, stored)
		}
		if e.changes, e.awaited = []appChange{{Entry: stored}}, nil; stored != nil {
			a.seen["an entry is loaded"]++
		}
	}
	a.followManifest()
}

// meetRuns opens the books of the runs that a controller without a queue has made.
func (a *app) meetRuns(effects []core.Effect) {
	made, _ := a.core.List(core.Span{After: a.cursor(), Last: a.core.All().Last}, &described.Filter{}, core.MaxExamined)
	for _, e := range effects {
		if e.Kind == core.Finished && e.Job.StoreSequence > a.cursor() {
			made = append(made, e.Job)
		}
	}
	slices.SortFunc(made, func(a, b *core.Job) int { return int(a.StoreSequence) - int(b.StoreSequence) })
	for _, j := range made {
		a.judgeDue(j.ID, a.entry(strings.Split(j.ID, "@")[0]).inForce().Schedule)
		a.noteStored(j.ID, j.StoreSequence, a.core.Describe(j).Options)
	}
}

// noteRun notes a run that is stored. Its entry may have been removed while the commit was under way.
func (a *app) noteRun(j *appJob) {
	name, _, _ := strings.Cut(j.id, "@")
	j.givenUp = slices.ContainsFunc(a.entry(name).changes, func(c appChange) bool { return c.Entry == nil })
}

// judgeRuns checks the runs that the queue is asked to store.
func (a *app) judgeRuns(o *core.QueueOperation) {
	for _, c := range o.Entries {
		for _, s := range o.Stores {
			if strings.HasPrefix(s.ID, c.Name+"@") {
				a.judgeDue(s.ID, c.Schedule)
			}
		}
	}
}

func (a *app) judgeDue(id string, s described.Schedule) {
	name, text, _ := strings.Cut(id, "@")
	due, _ := time.Parse(time.RFC3339Nano, text) // the zero time breaks a rule below
	period, _ := periodOf(s)
	switch e, now := a.entry(name), a.wall(); {
	case e.asked[id]:
	case a.jobs[id] != nil && !e.rewound:
		a.fail(oneRunEach, "%s is made again", id)
	case due.After(now):
		a.fail(neverEarly, "%s is made at %s", id, now)
	case !due.Add(period).After(now):
		a.fail(onlyLatest, "%s is made at %s", id, now)
	}
}

// noteJump notes the entries whose series may begin again.
func (a *app) noteJump() {
	for _, e := range a.entries {
		if a.latest.Sub(a.wall()) > time.Minute {
			e.rewound = true
		}
		if defined := e.inForce(); defined != nil {
			e.doubtNext(defined.Schedule, a.latest, a.wall())
		}
	}
}

// doubtNext forgets the next time if a run may have been made for a time that is far ahead now.
func (e *appEntry) doubtNext(s described.Schedule, latest, now time.Time) {
	if _, patience := periodOf(s); latest.Sub(now) > patience {
		e.next = time.Time{}
	}
}

// judgeEntries checks after a tick that each entry is as it was defined, and has moved only by its runs.
func (a *app) judgeEntries() {
	for _, name := range slices.Sorted(maps.Keys(a.entries)) {
		e := a.entries[name]
		shown, exists := a.core.Entry(a.now, name)
		if defined := e.inForce(); exists != (defined != nil) || exists && shown.Schedule != defined.Schedule {
			a.fail(lastingEntries, "%s is %+v, wanted %+v", name, shown, defined)
		}
		if !exists {
			continue
		}
		period, patience := periodOf(shown.Schedule)
		late := a.wall().Sub(shown.Next)
		switch moved := shown.Next.Sub(e.next); {
		case -late > period+2*patience:
			a.fail("an entry follows a clock that was set back", "%s is next due at %s", name, shown.Next)
		case -late > period+2*time.Minute && shown.Fault == "":
			a.fail("an entry that the clock holds back has a fault", "%s is next due at %s", name, shown.Next)
		case late > retryInterval && a.now > max(a.troubleAt, a.loadedAt, a.jumpedAt)+2*retryInterval:
			a.fail(noRunLost, "%s has been due since %s", name, shown.Next)
		case e.next.IsZero() || moved == 0:
		case moved < 0 || moved%period != 0 || a.jobs[described.RunID(name, shown.Next.Add(-period))] == nil:
			a.fail(noRunLost, "%s has moved from %s to %s without that run", name, e.next, shown.Next)
		case moved > period:
			a.seen["a late run is made up"]++
		}
		if changes, written := a.core.EntryVersion(name); changes == written {
			e.next = shown.Next
		}
		e.doubtNext(shown.Schedule, a.latest, a.wall())
	}
}
