package sim

import (
	"cmp"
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
	summaries     map[string]core.TagSummary
	outcomes      map[string][]core.TagOutcome // in the order of their sequences
	storedEntries map[string]core.StoredEntry

	fullUntil time.Duration
	refuses   func(*core.QueueOperation) bool // until then
	troubleAt time.Duration                   // when the latest fault of the queue ends
}

type appOperation struct {
	operation
	askedAt time.Time
}

func (a *app) openQueue() {
	a.appQueue = appQueue{
		queue: newQueue(math.MaxInt64), summaries: map[string]core.TagSummary{}, outcomes: map[string][]core.TagOutcome{},
		storedEntries: map[string]core.StoredEntry{},
	}
}

// fill makes the queue refuse some writes for a while.
func (a *app) fill() {
	a.fullUntil = a.now + a.upTo(8*time.Second)
	a.troubleAt = max(a.troubleAt, a.fullUntil)
	a.refuses = oneOf(a.rand,
		func(o *core.QueueOperation) bool { return len(o.Stores) > 0 },
		func(o *core.QueueOperation) bool { return len(o.Stores) > 1 || len(o.Saves) > 0 },
		func(*core.QueueOperation) bool { return a.oneIn(2) },
		func(*core.QueueOperation) bool { return true })
}

// launch sends an operation to the queue, which carries it out even if its controller has ended by then.
func (a *app) launch(e *core.Effect) {
	o := &appOperation{operation{session: e.Session, QueueOperation: e.Operation, load: e.Kind == core.Load, fetch: e.Kind == core.Fetch}, a.wall()}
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
	case !o.fetch && a.now < a.fullUntil && a.refuses(o.QueueOperation):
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
		loaded[i] = core.StoredJob{ID: s.id, Sequence: s.seq, Accepted: s.accepted, Progress: s.progress, Options: s.options, Paged: a.opt.pages}
		if !a.opt.pages {
			loaded[i].Payload = core.Payload{TypeURL: "job", Value: s.payload}
		}
	}
	state := core.StateOf(cursor, loaded)
	for _, name := range slices.Sorted(maps.Keys(a.summaries)) {
		state.Tags = append(state.Tags, core.StoredTag{Name: name, TagSummary: a.summaries[name]})
	}
	for _, name := range slices.Sorted(maps.Keys(a.storedEntries)) {
		state.Entries = append(state.Entries, a.storedEntries[name])
	}
	return state, epoch
}

// noteLoaded forgets what the queue does not keep.
func (a *app) noteLoaded() {
	for _, j := range a.stored {
		if j.adopted = false; !a.opt.keeps {
			j.dead, j.revivedAt = false, 0
		}
	}
	if !a.opt.records {
		for _, t := range a.tagged {
			t.lose()
		}
	}
	a.judgeLoadedEntries()
}

func (a *app) carryOut(o *appOperation) (err error) {
	q := a.queue
	switch {
	case !q.owned(o.Epoch):
		return errFenced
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
	var ended []*appJob
	for _, id := range o.Confirms {
		ended, err = append(ended, a.jobs[id]), cmp.Or(err, q.confirm(o.Epoch, id))
		a.noteEnded(a.jobs[id], o.askedAt)
	}
	if a.opt.records {
		a.noteJoinsEnd(ended)
	}
	for _, s := range o.Stores {
		first, already, refused := q.store(o.Epoch, cmp.Or(s.Sequence, q.cursor+1), s.ID, s.Payload.Value)
		if err = cmp.Or(err, refused); !already && refused == nil {
			q.known[s.ID].options = s.Options
			a.noteStored(s.ID, first.seq, *cmp.Or(s.Options, &described.Options{}))
		}
		again := o.fate == OperationRepeated
		o.outcomes = append(o.outcomes, core.StoreOutcome{Sequence: first.seq, Already: already || again, Dropped: first.dropped(), Unclear: again})
	}
	for _, id := range o.Accepts {
		err = cmp.Or(err, q.accept(o.Epoch, id))
	}
	for _, c := range o.Tags {
		a.writeTag(c)
	}
	for _, c := range o.Entries {
		a.writeEntry(c)
	}
	return err
}

func (a *app) writeTag(c *core.TagChange) {
	kept := a.outcomes[c.Name]
	for n := 0; n < c.Sweep && len(kept) > 0 && kept[0].Sequence <= c.Since; n++ {
		kept = kept[1:]
	}
	if c.Garbage > 0 {
		a.seen["a sweep takes several commits"]++
	}
	for _, o := range c.Added {
		at, twice := slices.BinarySearchFunc(kept, o.Sequence, func(o core.TagOutcome, n uint64) int { return cmp.Compare(o.Sequence, n) })
		if kept = slices.Insert(kept, at, o); twice {
			a.fail(wholeOutcomes, "the outcome of %s is stored twice", o.ID)
		}
	}
	if a.outcomes[c.Name], a.summaries[c.Name] = kept, c.TagSummary; len(kept) == 0 {
		delete(a.outcomes, c.Name)
	}
	if c.Gone {
		delete(a.summaries, c.Name)
	}
	if len(kept) != c.Outcomes+c.Garbage {
		a.fail("nothing leaks", "the queue has %d outcomes of the tag %+v", len(kept), c.StoredTag)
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
	for _, c := range o.Tags {
		text += " tag " + c.Name
	}
	for _, c := range o.Entries {
		text += " entry " + c.Name
	}
	return text
}
