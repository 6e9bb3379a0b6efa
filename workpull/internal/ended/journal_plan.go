package ended

import (
	"cmp"
	"slices"
	"time"
)

// A segment closes at any of these sizes. They bound its index in memory, the work of a start, and that of one sweep.
const (
	segmentJobs       = 32 << 10
	segmentBlocks     = 4 << 10
	segmentBytes      = 32 << 20
	leastSegmentBytes = 64 << 10
	// segmentsInRoom is into how many segments a room is divided at least.
	segmentsInRoom = 16
)

// MaxSwept is above the number of rows that a sweep removes.
const MaxSwept = 1 << 20

// CommitBodyBytes bounds the bodies of one commit.
const CommitBodyBytes = 4 << 20

// sweepInterval is how often expired results and bodies are removed at most, unless a whole segment has expired.
const sweepInterval = time.Minute

// clockSlack is how far the queue's clock may differ from the controller's.
const clockSlack = time.Minute

// Changes is what one commit changes of a journal. The queue removes all rows of the Sweeps first.
type Changes struct {
	Sweeps []Range
	Rows   []Row
	// Results has the rows with results. They never yield, so a queue without room has to refuse them.
	Results []Row
	// Replaces is set if a row may get another value than it has.
	Replaces bool

	next    state
	catalog *madeCatalog // that the commit takes
}

// plan makes Changes. It changes only its copy of the state, so that a full queue can refuse the commit.
type plan struct {
	Changes
	*Limits
	now  stamp
	room int64
}

func (j *Journal) plan() *plan {
	p := &plan{Limits: &j.Limits}
	if p.next, p.now = j.view(); j.Age > 0 {
		p.room = max(0, j.Room(p.next.history()))
	}
	return p
}

// Due reports whether a commit should follow even if it has no job, because it would remove something or store a catalog.
func (j *Journal) Due() bool {
	p := j.plan()
	p.expire()
	return j.waitingCatalog() != nil || len(p.Sweeps)+len(p.Rows) > 0 || p.closes() || p.Age == 0 && p.beginsGap(nil)
}

func (j *Journal) waitingCatalog() *madeCatalog {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.made
}

// Plan returns the changes of a commit that ends some jobs and runs, and may store other jobs. The cursor is the queue's before it.
func (j *Journal) Plan(endings []Ending, ended []Run, cursor uint64, stores bool) *Changes {
	p := j.plan()
	s, swept, whole := &p.next, p.next.swept, p.next.whole
	gap := (p.Age == 0 || len(endings) > 0) && p.beginsGap(endings)
	if gap {
		s.whole = never
	} else if p.room > 0 && whole == never {
		s.whole = max(p.now, s.free)
	}
	if p.expire(); s.swept != swept || s.whole != whole {
		var f fields
		s.fields(&f)
		p.Rows, p.Replaces = append(p.Rows, Row{sweptRow, f.data}), true
	}
	if m := j.waitingCatalog(); m != nil {
		p.addCatalog(m)
	}
	if p.closes() || gap && s.open.first != 0 { // only a closed segment gives up its summaries
		closed, rows := s.open.close(cursor)
		p.Rows, s.closed = append(p.Rows, rows...), append(s.closed, closed)
		s.open = openSegment{segment: segment{earlier: closed.earlier.plus(closed.bytes)}}
	}
	w := spareWriters.Get().(*blockWriter)
	defer spareWriters.Put(w)
	if stores {
		w.mark, w.marked = p.mark(cursor)
	}
	s.recent = s.rate(p.now) + float64(len(endings))
	s.counted = p.now
	p.write(w, endings, ended)
	return &p.Changes
}

// beginsGap reports whether jobs that end now are the first without summaries. That need not be stored while there is no block.
func (p *plan) beginsGap(endings []Ending) bool {
	return p.room == 0 && p.next.whole != never &&
		(p.Age > 0 || p.next.used(summaries) > 0 || slices.ContainsFunc(endings, func(e Ending) bool { return e.HasResult }))
}

// Apply takes on changes that the queue has stored.
func (j *Journal) Apply(c *Changes) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.state = c.next; c.catalog != nil {
		j.made = nil
	}
}

// mark returns a mark for the jobs after a cursor, and reports whether the last mark is too old for them.
func (p *plan) mark(cursor uint64) (m mark, needed bool) {
	var last mark
	if marks := p.next.open.marks; len(marks) > 0 {
		last = marks[len(marks)-1]
	}
	if m.cursor = cursor; p.Age > 0 {
		m.milli = uint64(time.Now().UnixMilli())
	}
	if m.milli-last.milli < 1000 { // it overflows if the clock was set back
		return mark{}, false
	}
	return m, true
}

// write adds the blocks of some jobs and runs. The runs come first, so that none is later than the record of its job.
func (p *plan) write(w *blockWriter, endings []Ending, ended []Run) {
	finish := func() {
		at := max(p.now, p.next.free)
		b, rows := w.finish(at)
		if p.next.open.add(at, &b); b.others[results] > 0 {
			p.Results, rows = append(p.Results, rows[0]), rows[1:]
		}
		p.Rows, p.next.free = append(p.Rows, rows...), at+1
	}
	bodyRoom := min(CommitBodyBytes, p.room/segmentsInRoom)
	for i := 0; i < len(ended) && bodyRoom > 0; i++ {
		if w.full(0) {
			finish()
		}
		w.addHash(runsOf(ended[i].ID), false)
		ended[i].fields(&w.item)
		bodyRoom -= int64(len(w.item.data))
		w.addItem(runs)
	}
	for i := range endings {
		e := &endings[i]
		if p.Age == 0 && !e.HasResult {
			continue
		}
		if w.full(len(e.Result)) {
			finish()
		}
		if w.addHash(e.ID, e.HasResult); e.HasResult {
			w.addResult(e)
		}
		if p.room == 0 {
			continue
		}
		w.addSummary(e.Record)
		if size := int64(len(e.Body.Value)); p.KeepsBodies() && e.Body.TypeURL != "" && size <= min(MaxBodyBytes, bodyRoom) {
			bodyRoom -= size
			e.bodyFields(&w.item)
			w.addItem(bodies)
		}
	}
	if w.marked || w.jobs() > 0 {
		finish()
	}
}

// closes reports whether the open segment is complete.
func (p *plan) closes() bool {
	s := &p.next.open
	share := func(room int64) int { return int(min(segmentBytes, max(leastSegmentBytes, room/segmentsInRoom))) }
	span, hour := min(time.Hour, max(sweepInterval, max(p.Age, p.Retention)/8)), stamp(time.Hour.Microseconds())
	if s.first != 0 && s.first/hour < p.now/hour { // so that its totals serve a plot by hours
		return true
	}
	return s.first != 0 && (len(s.entries) >= segmentJobs || s.blocks >= segmentBlocks || s.first < before(p.now, span) ||
		p.Age > 0 && s.bytes[summaries]+s.bytes[bodies]+s.bytes[runs] >= share(p.room) || s.bytes[results] >= share(cmp.Or(p.ResultRoom, segmentBytes*segmentsInRoom)))
}

// expire adds the removal of what is too old or has no room. It takes at most one segment of each part, so that no
// commit takes long. Bodies yield before summaries, unless they have less than half of the room. So do runs, with a quarter.
func (p *plan) expire() {
	s := &p.next
	crowded := s.history() > p.room-2*p.room/segmentsInRoom // the rest is for the open segment
	bodiesYield, runsYield := crowded && s.used(bodies) > p.room/2, crowded && s.used(runs) > p.room/4
	bodiesUntil := p.now
	if p.KeepsBodies() {
		bodiesUntil = before(p.now, p.Retention)
	}
	p.sweep(results, before(p.now, p.Retention), p.ResultRoom > 0 && s.used(results) > p.ResultRoom+p.ResultRoom/segmentsInRoom)
	i, bytes := s.oldest(summaries)
	if bytes > 0 && i < len(s.closed) && (s.closed[i].last < s.since(p.now, p.Age) || crowded && !bodiesYield && !runsYield) {
		end := s.closed[i].last + 1
		p.sweepTo(summaries, end)
		for _, of := range [...]part{bodies, runs} { // no read finds them without the index
			if s.swept[of] < end && s.used(of) > 0 {
				p.sweepTo(of, end)
			}
		}
		p.remove(i)
	} else {
		p.sweep(bodies, bodiesUntil, bodiesYield)
		p.sweep(runs, 0, runsYield)
	}
	p.remove(0)
}

// sweep removes a part's rows below a stamp from its oldest segment. With yields, a closed segment loses all of them.
func (p *plan) sweep(of part, until stamp, yields bool) {
	i, bytes := p.next.oldest(of)
	if bytes == 0 {
		return
	}
	switch s := p.next.segment(i); {
	case until > s.last, yields && i < len(p.next.closed):
		p.sweepTo(of, s.last+1)
	case until > s.first && before(until, min(sweepInterval, p.Retention)) > p.next.swept[of]:
		p.sweepTo(of, until)
	}
}

func (p *plan) sweepTo(of part, end stamp) {
	p.Sweeps = append(p.Sweeps, of.between(p.next.swept[of], end))
	p.next.swept[of] = end
}

// remove removes a closed segment with its index, unless it still has rows. The index outlasts expired results by a
// while, so that Journal.Result can tell them from jobs that had none.
func (p *plan) remove(i int) {
	s := &p.next
	if i >= len(s.closed) || s.closed[i].last >= s.swept[summaries] {
		return
	}
	old := &s.closed[i]
	if old.bytes[results] > 0 && (old.last >= s.swept[results] || p.ResultRoom == 0 && old.last >= before(p.now, p.Retention+clockSlack)) {
		return
	}
	p.Rows, s.closed = append(p.Rows, old.removal()...), slices.Concat(s.closed[:i], s.closed[i+1:])
}
