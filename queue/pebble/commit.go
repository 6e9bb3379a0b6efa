package pebble

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/workpull/operator/workpull"
)

// knowledge is what the store knows of a MessageID.
type knowledge int

const (
	unknown   knowledge = iota
	stored              // and not compacted
	fresh               // stored by this commit
	compacted           // completed, and still known
)

// touched is a job that a commit has to do with.
type touched struct {
	id        string
	knowledge knowledge
	sequence  uint64
	payload   workpull.ReliablePayload // of a fresh one
	// What was noted before this commit, and what it notes.
	wasAccepted, wasConfirmed bool
	accept, confirm           bool
	finish                    // of a job that is or becomes confirmed; a fresh one has its digest
	// row is that of a completed job; stale tells that its window is over.
	row   completed
	stale bool
}

func (t *touched) finished() bool {
	return (t.wasAccepted || t.accept) && (t.wasConfirmed || t.confirm)
}

// change is a commit on its way: first all is found out that may refuse it, and
// nothing is changed until then.
type change struct {
	*store
	cursor  uint64
	jobs    []touched
	byID    map[string]int
	bytes   int // of new payloads, options and records
	options []newOptions
	records recordChanges
	// noneCompleted is a range of MessageIDs in which the disk has no completed job.
	noneCompleted idRange
}

// commit carries out all of a batch or nothing. Proposed tells that the stores
// propose their sequences.
func (s *store) commit(epoch workpull.QueueEpoch, batch workpull.WorkBatch, proposed bool) ([]workpull.StoreResult, error) {
	if err := s.check(epoch); err != nil {
		return nil, err
	}
	if err := s.learn(); err != nil {
		return nil, err
	}
	stores, accepts, confirms := batch.Stores(), batch.Accepts(), batch.Confirms()
	most := max(len(stores), len(accepts)) + len(confirms) // a store is often accepted with it
	c := change{store: s, cursor: s.cursor, jobs: make([]touched, 0, most), byID: make(map[string]int, most)}
	if err := c.probeCompleted(stores); err != nil {
		return nil, err
	}
	results := make([]workpull.StoreResult, 0, len(stores))
	for _, request := range stores {
		result, err := c.add(request, proposed)
		if err != nil {
			return nil, err
		}
		results = append(results, result)
	}
	for _, id := range accepts {
		t, err := c.known(id)
		if err != nil {
			return nil, err
		}
		t.accept = true
	}
	now := nanos(s.now())
	for _, id := range confirms {
		t, err := c.known(id)
		if err != nil {
			return nil, err
		}
		if t.knowledge == compacted || t.wasConfirmed || t.confirm {
			continue
		}
		if err := c.confirm(t, now); err != nil {
			return nil, err
		}
	}
	c.records.written = batch.Records()
	if err := c.fit(); err != nil {
		return nil, err
	}
	if err := c.findRecords(batch.Sweeps()); err != nil {
		return nil, err
	}
	if err := c.apply(now); err != nil {
		return nil, err
	}
	return results, nil
}

// fit refuses the commit unless the volume has the room that its jobs and records need.
func (c *change) fit() error {
	need := workpull.NeedsNoRoom
	if c.bytes > 0 {
		need = workpull.NeedsJobRoom
	}
	for _, r := range c.records.written {
		need, c.bytes = max(need, r.Need), c.bytes+recordSize(r)
	}
	return c.room(need, uint64(c.bytes))
}

// find is what is known of a MessageID, the commit's own stores included. The
// pointer is good until the next call.
func (c *change) find(id string) (*touched, error) {
	if i, ok := c.byID[id]; ok {
		return &c.jobs[i], nil
	}
	t := touched{id: id}
	if err := c.look(&t); err != nil {
		return nil, fmt.Errorf("job %q: %w", id, err)
	}
	c.byID[id] = len(c.jobs)
	c.jobs = append(c.jobs, t)
	return &c.jobs[len(c.jobs)-1], nil
}

// look fills in what was known before the commit.
func (c *change) look(t *touched) error {
	if t.sequence = c.live.jobs.Get(t.id).sequence; t.sequence == 0 { // it has the turn
		var ok bool
		if t.row, ok = c.done.get(t.id); ok {
			t.knowledge, t.sequence, t.finish = compacted, t.row.sequence, t.row.finish
			return nil
		}
		return c.lookCompleted(t)
	}
	t.knowledge = stored
	m := c.marks(t.sequence)
	t.wasAccepted, t.wasConfirmed = m.accepted.has(t.sequence), m.confirmed.has(t.sequence)
	if !t.wasConfirmed {
		return nil
	}
	return c.must(numberKey(tagFinish, t.sequence), func(v []byte) (err error) {
		t.finish, err = decodeFinish(v)
		return err
	})
}

// add stores a job. A job that is already stored keeps its sequence and payload.
func (c *change) add(request workpull.StoreRequest, proposed bool) (workpull.StoreResult, error) {
	var none workpull.StoreResult
	if request.MessageID() == "" {
		return none, fmt.Errorf("request without a MessageID: %w", workpull.ErrQueueConflict)
	}
	t, err := c.find(request.MessageID())
	if err != nil {
		return none, err
	}
	if err := c.forgetIfExpired(t); err != nil {
		return none, fmt.Errorf("job %q: %w", t.id, err)
	}
	payload, already := request.Payload(), true
	switch t.knowledge {
	case unknown:
		already = false
		if proposed && request.Sequence() != c.cursor+1 {
			return none, fmt.Errorf("job %q proposes sequence %d, the cursor is %d: %w", t.id, request.Sequence(), c.cursor, workpull.ErrQueueConflict)
		}
		if payload.TypeURL() == "" {
			return none, fmt.Errorf("job %q has no payload: %w", t.id, workpull.ErrQueueConflict)
		}
		c.cursor++
		c.bytes += len(t.id) + payloadSize(payload) + len(request.Digest())
		t.knowledge, t.sequence, t.payload, t.digest = fresh, c.cursor, payload, request.Digest()
		if options := request.Options(); options != nil {
			c.bytes += len(options)
			c.options = append(c.options, newOptions{c.byID[t.id], options})
		}
	case fresh:
		payload = t.payload
	case stored:
		if err := c.must(numberKey(tagPayload, t.sequence), func(v []byte) (err error) {
			payload, err = decodePayload(v)
			return err
		}); err != nil {
			return none, fmt.Errorf("job %q: %w", t.id, err)
		}
	}
	result, err := workpull.NewStoreResult(t.sequence, payload, already)
	if err != nil {
		return none, fmt.Errorf("job %q: %w: %w", t.id, workpull.ErrQueueConflict, err)
	}
	if t.dropped {
		result = result.AsDropped()
	}
	if already {
		result = result.WithDigest(t.digest)
	}
	return result, nil
}

// known finds a job that has to be known.
func (c *change) known(id string) (*touched, error) {
	t, err := c.find(id)
	if err == nil && t.knowledge == unknown {
		err = fmt.Errorf("job %q was never stored: %w", id, workpull.ErrQueueConflict)
	}
	return t, err
}

// confirm notes a job's first confirmation. It reads from the progress whether the job was dropped.
func (c *change) confirm(t *touched, now uint64) (err error) {
	if t.confirm, t.confirmed = true, now; t.knowledge == fresh {
		return nil
	}
	if t.digest, err = c.takeDigest(t.sequence); err != nil || !c.marks(t.sequence).progress.has(t.sequence) {
		return err
	}
	return c.must(numberKey(tagProgress, t.sequence), func(v []byte) error {
		progress, err := workpull.DecodeJobProgress(t.id, v)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
		t.dropped = progress.Fate() == workpull.FateDropped
		return nil
	})
}

// apply writes what the commit changes, and takes it into memory. Nothing is
// refused any more: after an error the store is broken.
func (c *change) apply(now uint64) error {
	b := c.newBatch(c.bytes + 64*len(c.jobs) + 16*len(c.records.written) + 1024)
	defer b.Close()
	w := c.newWriter(b)
	c.writeOptions(&w)
	c.writeRecords(&w)
	finished := 0
	c.live.mu.Lock()
	for _, t := range c.bySequence() {
		if t.digest != "" {
			w.needs = max(w.needs, digestFormat)
		}
		if t.stale && t.knowledge == fresh {
			w.remove(idKey(tagDone, t.id))
			w.remove(timeKey(tagExpiry, t.row.at, t.row.sequence))
		}
		switch {
		case t.knowledge == unknown || t.knowledge == compacted:
		case t.finished():
			finished++
			c.complete(&w, t, now)
		default:
			c.note(&w, t)
		}
	}
	c.live.mu.Unlock()
	if c.cursor != c.store.cursor {
		c.header.cursor = c.cursor
		w.failed(c.setHeader(b, c.header))
	}
	if !w.empty() || len(w.dirty) > 0 {
		c.expire(&w, c.byID, 256+2*finished, now)
	}
	c.writeMarks(&w)
	raises := w.needs > c.storedFormat
	if raises {
		w.failed(c.setFormat(b, w.needs))
	}
	if err := w.flush(); err != nil {
		return c.disk.freeze("build a batch", err)
	}
	c.done.trim(2 * finished)
	if err := c.write(b); err != nil {
		return err
	}
	if raises {
		c.raised(w.needs)
	}
	c.finished(finished, c.records.freed)
	return nil
}

// bySequence returns the jobs in the order of most of their keys. Several workers confirm them in another order.
func (c *change) bySequence() []*touched {
	jobs := make([]*touched, len(c.jobs))
	for i := range c.jobs {
		jobs[i] = &c.jobs[i]
	}
	slices.SortFunc(jobs, func(a, b *touched) int { return cmp.Compare(a.sequence, b.sequence) })
	return jobs
}

// note writes what is new of a job that is not finished.
func (c *change) note(w *writer, t *touched) {
	if t.knowledge == fresh {
		w.set(idKey(tagIndex, t.id), appendNumber(nil, t.sequence))
		w.setPayload(t.sequence, t.payload, t.digest)
		c.digests.put(t.sequence, t.digest)
		c.live.jobs.Put(indexed{t.id, t.sequence})
		m := c.span(t.sequence)
		m.live++
		m.present.set(t.sequence, true)
	}
	accept, confirm := t.accept && !t.wasAccepted, t.confirm && !t.wasConfirmed
	if !accept && !confirm {
		return
	}
	m := c.span(t.sequence)
	w.dirty[t.sequence/span] = m
	if accept {
		m.accepted.set(t.sequence, true)
	}
	if confirm {
		m.confirmed.set(t.sequence, true)
		w.set(numberKey(tagFinish, t.sequence), t.encode())
	}
}

// span is the marks of a sequence, to be written.
func (s *store) span(sequence uint64) *marks {
	n := sequence / span
	m := s.spans[n]
	if m == nil {
		// All of its jobs are known where none was stored before.
		m = &marks{exact: max(n*span, 1) > s.cursor}
		s.spans[n] = m
	}
	return m
}

func appendNumber(b []byte, n uint64) []byte { return binary.AppendUvarint(b, n) }

// writeMarks writes the marks that changed, and removes the rows of spans whose
// jobs are all compacted, if no more come.
func (c *change) writeMarks(w *writer) {
	for n, m := range w.dirty {
		key := numberKey(tagMarks, n)
		if m.exact && m.live == 0 && n < c.header.cursor/span {
			delete(c.spans, n)
			w.removeRewritten(key)
			continue
		}
		w.set(key, m.encode())
	}
}
