package sim

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// appQueue is the model queue with records. It never forgets an id.
type appQueue struct {
	queue         *queue
	tags          core.MemoryTags
	storedEntries map[string]core.StoredEntry

	fullUntil time.Duration
	refuses   func(*core.QueueOperation) bool // until then
	troubleAt time.Duration                   // when the latest fault of the queue ends
}

type appOperation struct {
	operation
	found core.TagsFound
}

func (a *app) openQueue() {
	a.appQueue = appQueue{queue: newQueue(math.MaxInt64), storedEntries: map[string]core.StoredEntry{}}
}

// fill makes the queue refuse some writes for a while.
func (a *app) fill() {
	a.fullUntil = a.now + a.upTo(8*time.Second)
	a.troubleAt = max(a.troubleAt, a.fullUntil)
	if a.opt.setRoom > 0 {
		least := oneOf(a.rand, core.NeedsResultRoom, core.NeedsResultRoom, core.NeedsLastRoom)
		a.refuses = func(o *core.QueueOperation) bool { return len(o.Stores) > 0 || o.Need >= least }
		return
	}
	a.refuses = oneOf(a.rand,
		func(o *core.QueueOperation) bool { return len(o.Stores) > 0 },
		func(o *core.QueueOperation) bool { return len(o.Stores) > 1 || len(o.Saves) > 0 },
		func(*core.QueueOperation) bool { return a.oneIn(2) },
		func(*core.QueueOperation) bool { return true })
}

// launch sends an operation to the queue, which carries it out even if its controller has ended by then.
func (a *app) launch(e *core.Effect) {
	o := &appOperation{operation: operation{session: e.Session, QueueOperation: e.Operation, load: e.Kind == core.Load, fetch: e.Kind == core.Fetch}}
	before, after := a.upTo(time.Millisecond), a.upTo(2*time.Millisecond)
	if a.strikes(slowWrite) {
		before, after = a.upTo(time.Second), a.upTo(time.Second)
		a.troubleAt = max(a.troubleAt, a.now+before+after)
	}
	if !o.load && a.strikes(failedWrite) {
		o.fate = oneOf(a.rand, OperationNotDone, OperationAnswerLost, OperationRepeated, Fence)
	}
	a.judgeRuns(o.QueueOperation)
	a.after(before, func() {
		if len(o.Saves) > 0 || a.oneIn(4) { // a lost save is the most dangerous
			a.mayFailOver()
		}
		a.reach(o)
		a.after(after, func() { a.toCore(func(p *core.Producer) { a.answer(p, o) }) })
	})
}

func (a *app) reach(o *appOperation) {
	switch {
	case o.session != a.session && o.load, a.core == nil && a.oneIn(2):
		o.err = errUnavailable
	case o.load:
		o.state, o.epoch = a.load()
	case !o.fetch && o.Read == nil && a.now < a.fullUntil && a.refuses(o.QueueOperation):
		o.err = errFull
	default:
		o.err = a.queue.befall(o.fate, func() error { return a.carryOut(o) })
	}
	if a.trace != nil {
		a.say("queue: %s: %v", describeWrite(o.QueueOperation), o.err)
	}
}

func (a *app) answer(p *core.Producer, o *appOperation) {
	switch {
	case o.load && o.session == a.session:
		a.loading, a.loadedAt = false, a.now
		a.noteLoaded()
		p.Loaded(a.now, o.session, o.Number, o.state, o.epoch, o.err)
	case o.Read != nil:
		p.TagsRead(a.now, o.session, o.Number, &o.found, o.err, a.session+1)
	case o.fetch:
		p.Fetched(a.now, o.session, o.Number, o.payloads, o.err, a.session+1)
	case !o.load:
		p.Committed(a.now, o.session, o.Number, o.outcomes, o.err, a.session+1)
	}
}

func (a *app) load() (core.QueueState, uint64) {
	epoch, cursor, jobs := a.queue.load()
	loaded := make([]core.StoredJob, len(jobs))
	for i, s := range jobs {
		loaded[i] = core.StoredJob{ID: s.id, Sequence: s.seq, Accepted: s.accepted, Progress: s.progress, Options: s.options, Paged: a.opt.complete()}
		if !a.opt.complete() {
			loaded[i].Payload = core.Payload{TypeURL: "job", Value: s.payload}
		}
	}
	state := core.StateOf(cursor, loaded)
	used := map[string]bool{}
	for _, s := range jobs {
		if s.options != nil {
			used[s.options.Tag], used[s.options.After] = true, true
		}
	}
	delete(used, "")
	state.Tags, state.TagBytes = a.tags.Read(&core.TagRead{Names: slices.Sorted(maps.Keys(used))}).Tags, a.tags.Bytes
	for _, name := range slices.Sorted(maps.Keys(a.storedEntries)) {
		state.Entries = append(state.Entries, a.storedEntries[name])
	}
	return state, epoch
}

// noteLoaded forgets what the queue does not keep.
func (a *app) noteLoaded() {
	for _, j := range a.stored {
		if j.adopted = false; !a.opt.complete() {
			j.dead, j.revivedAt = false, 0
		}
	}
	a.judgeLoadedEntries()
}

func (a *app) carryOut(o *appOperation) (err error) {
	q := a.queue
	switch {
	case !q.owned(o.Epoch):
		return errFenced
	case o.Read != nil:
		o.found = a.tags.Read(o.Read)
	case o.fetch:
		o.payloads, err = q.payloads(o.Epoch, o.Fetches)
	case len(o.Saves) > 0:
		err = q.save(o.Epoch, o.Saves)
		for _, k := range o.Saves {
			a.noteDead(a.jobs[k.ID], k.Dead)
		}
	default:
		err = a.commit(o)
	}
	if err != nil {
		a.fail("the queue keeps its rules", "%v", err)
	}
	return err
}

func (a *app) commit(o *appOperation) (err error) {
	q := a.queue
	a.judgeResults(o.QueueOperation)
	for _, id := range o.Confirms {
		a.jobs[id].ended, err = true, cmp.Or(err, q.confirm(o.Epoch, id))
	}
	for _, s := range o.Stores {
		first, already, refused := q.store(o.Epoch, cmp.Or(s.Sequence, q.cursor+1), s.ID, s.Payload.Value)
		if err = cmp.Or(err, refused); !already && refused == nil {
			q.known[s.ID].options = s.Options
			a.noteStored(s.ID, first.seq, *cmp.Or(s.Options, &described.Options{}))
			a.noteSet(a.jobs[s.ID], cmp.Or(s.Options, &described.Options{}).Set)
		}
		again := o.fate == OperationRepeated
		o.outcomes = append(o.outcomes, core.StoreOutcome{Sequence: first.seq, Already: already || again, Dropped: first.dropped(), Unclear: again})
	}
	for _, id := range o.Accepts {
		err = cmp.Or(err, q.accept(o.Epoch, id))
	}
	a.writeTags(o.Tags)
	for _, c := range o.Entries {
		a.writeEntry(c)
	}
	return err
}

func (a *app) writeTags(changes *core.TagChanges) {
	if changes.Empty() {
		return
	}
	a.tags.Write(changes)
	for _, c := range changes.Sets {
		if c.Sweep > 0 && c.Outcomes > 0 {
			a.seen["a sweep takes several commits"]++
		}
		if n := len(a.tags.Outcomes(c.SetID, core.Span{Last: math.MaxUint64})); n != min(c.Outcomes, core.MaxExamined) {
			a.fail("nothing leaks", "the queue has %d outcomes of the set %+v", n, *c)
		}
	}
}

func (a *app) writeEntry(c *core.EntryChange) {
	switch stored := a.storedEntries[c.Name]; {
	case c.Removed:
		delete(a.storedEntries, c.Name)
	case c.Defined:
		a.storedEntries[c.Name] = c.StoredEntry
	case stored.Entry == nil:
		a.fail(lastingEntries, "the queue gets a state for %s, and has no such entry", c.Name)
	default:
		a.storedEntries[c.Name] = core.StoredEntry{Entry: stored.Entry, State: c.State}
	}
}

// describeWrite returns the changes of an operation for a trace.
func describeWrite(o *core.QueueOperation) (text string) {
	for _, s := range o.Stores {
		text += " store " + s.ID
	}
	for _, id := range o.Confirms {
		text += " confirm " + id
	}
	for _, k := range o.Saves {
		text += " save " + k.ID
	}
	if o.Read != nil {
		text += fmt.Sprintf(" read %+v", *o.Read)
	}
	for _, c := range cmp.Or(o.Tags, &core.TagChanges{}).Sets {
		text += fmt.Sprintf(" set %v %+v", c.SetID, c.SetSummary)
	}
	for _, c := range o.Entries {
		text += " entry " + c.Name
	}
	return text
}
