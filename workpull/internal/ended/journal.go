package ended

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sort"
	"sync"
	"time"
)

// Limits say what a Journal keeps.
type Limits struct {
	// Age is that of the oldest summary. With 0, neither summaries nor bodies are kept.
	Age time.Duration
	// Retention is that of results and bodies.
	Retention time.Duration
	// Room returns the bytes that summaries, bodies and runs may take now, given those that they take.
	Room func(used int64) int64
	// ResultRoom bounds the bytes of results. With 0, they stay for their retention.
	ResultRoom int64
}

// KeepsBodies reports whether records have bodies.
func (l *Limits) KeepsBodies() bool { return l.Age > 0 && l.Retention > 0 }

// Journal keeps records in the rows of a queue, for one load of that queue.
//
// The jobs that a commit ends share a few rows, which form a block: one with their summaries, one with their results and
// one with their bodies. A fourth has the runs that did not end their jobs. The keys are times, so the oldest rows leave with one sweep. Blocks form segments. The open
// segment has its index by id in memory. When it closes, the index is stored in 256 rows, and a search reads one of them
// for each segment. So a job costs no row of its own, however long the history is. A closed segment also gets a catalog, for searches.
//
// One goroutine at a time may plan and apply changes. Any goroutine may read.
type Journal struct {
	Limits
	read Reader
	// marks say when the loaded jobs were accepted, in ascending order of their cursors.
	marks []mark

	mu sync.Mutex
	state
	latest, ahead stamp // see now
	made          *madeCatalog
}

// state is a value, so that a plan can change a copy. Its slices are only appended to.
type state struct {
	closed []segment // the oldest first
	open   openSegment
	// Every job that has ended from the stamp whole on has its summary. Earlier ones are not read, because a later job
	// with the same id may have none. It is never while no summaries are written.
	whole stamp
	free  stamp        // is above those of all blocks
	swept [parts]stamp // the rows of a part below its stamp are gone
	// recent is the rate at the stamp counted.
	recent  float64
	counted stamp
}

// rate returns about how many jobs have ended in the last second.
func (s *state) rate(now stamp) float64 {
	return s.recent * math.Exp(-float64(now-min(now, s.counted))/float64(time.Second.Microseconds()))
}

func (s *state) fields(f *fields) {
	f.number(1, &s.swept[summaries])
	f.number(2, &s.swept[bodies])
	f.number(3, &s.swept[results])
	f.number(4, &s.whole)
	f.number(5, &s.swept[runs])
}

const never = math.MaxInt64 >> placeBits

// since returns the stamp of the oldest summaries that may be read.
func (s *state) since(now stamp, age time.Duration) stamp {
	if age == 0 {
		return never
	}
	return max(before(now, age), s.whole)
}

// Load returns the journal that a queue has. The function held returns the first store sequence of a loaded job that
// is above another, or 0. Load reads two short rows for each segment, and the blocks of the open one.
func Load(ctx context.Context, read Reader, limits Limits, held func(after uint64) uint64) (*Journal, error) {
	j := &Journal{Limits: limits, read: read}
	value, err := read.value(ctx, sweptRow)
	if err != nil {
		return nil, err
	}
	f := reader(value)
	if j.fields(f); f.damaged {
		return nil, errDamaged
	}
	j.latest = j.swept[summaries]
	catalogs, err := j.loadCatalogs(ctx)
	if err != nil {
		return nil, err
	}
	if err := read.each(ctx, all(segmentRow), func(row Row) (bool, error) { return true, j.loadSegment(row, catalogs) }); err != nil {
		return nil, err
	}
	if err := j.loadOpenSegment(ctx); err != nil {
		return nil, err
	}
	j.latest = max(j.latest, j.open.last+1, j.swept[bodies], j.swept[results], j.swept[runs])
	j.free = j.latest
	return j, j.loadMarks(ctx, held)
}

func (j *Journal) loadSegment(row Row, catalogs map[stamp]*catalog) error {
	s, f := segment{first: lastNumber(row.Key), earlier: j.open.earlier}, reader(row.Value)
	s.fields(f)
	if s.catalog = catalogs[s.first]; s.catalog != nil {
		s.bytes[summaries] += s.catalog.bytes
	}
	j.closed, j.open.earlier, j.latest = append(j.closed, s), s.earlier.plus(s.bytes), max(j.latest, s.last+1)
	return f.err()
}

func (j *Journal) loadOpenSegment(ctx context.Context) error {
	var rows []Row
	err := j.read.each(ctx, summaries.between(j.latest, ^stamp(0)), func(row Row) (bool, error) {
		rows = append(rows, row)
		return true, nil
	})
	for _, row := range slices.Backward(rows) {
		b, err := decodeBlock(row.Value)
		if err != nil {
			return err
		}
		j.open.add(^lastNumber(row.Key), &b)
	}
	return err
}

// loadMarks keeps only the marks that a loaded job needs.
func (j *Journal) loadMarks(ctx context.Context, held func(after uint64) uint64) error {
	next := held(0)
	if next == 0 {
		return nil
	}
	keep := func(marks []mark) {
		for _, m := range marks {
			if n := len(j.marks); next != 0 && m.cursor >= next {
				next = held(m.cursor)
			} else if n > 0 { // no loaded job lies between the previous mark and this one
				j.marks = j.marks[:n-1]
			}
			j.marks = append(j.marks, m)
		}
	}
	err := j.read.each(ctx, Range{withNumber(marksRow, next), all(marksRow).To}, func(row Row) (bool, error) {
		marks, err := decodeMarks(row)
		keep(marks)
		return next != 0, err
	})
	keep(j.open.marks)
	return err
}

// Accepted returns the second in which a loaded job was accepted. It is zero if the history did not reach back so far.
func (j *Journal) Accepted(sequence uint64) time.Time {
	after := sort.Search(len(j.marks), func(i int) bool { return j.marks[i].cursor >= sequence })
	if after == 0 || j.marks[after-1].milli == 0 {
		return time.Time{}
	}
	return time.UnixMilli(int64(j.marks[after-1].milli)).UTC()
}

// now returns the present stamp. If the wall clock is set back, stamps go on from where they were, and stay ahead of it.
// The caller holds the lock.
func (j *Journal) now() stamp {
	at := stamp(max(0, time.Now().UnixMicro())) + j.ahead
	if at < j.latest {
		j.ahead += j.latest - at
	}
	j.latest = max(j.latest, at)
	return j.latest
}

// view returns a copy of the state, and the present stamp.
func (j *Journal) view() (state, stamp) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.state, j.now()
}

// segment returns the segment with an index. The open one is the last.
func (s *state) segment(i int) *segment {
	if i < len(s.closed) {
		return &s.closed[i]
	}
	return &s.open.segment
}

// oldest returns the index of the first segment that still has rows of a part, and about how many bytes all of them
// have. A segment counts until its last row is gone.
func (s *state) oldest(p part) (index, bytes int) {
	n := len(s.closed) + 1
	index = sort.Search(n, func(i int) bool { return s.segment(i).last >= s.swept[p] || s.segment(i).first == 0 })
	if index == n {
		return 0, 0
	}
	gone := s.segment(index).earlier[p]
	index = sort.Search(n, func(i int) bool { return s.segment(i).earlier[p]+s.segment(i).bytes[p] > gone })
	return index, s.open.earlier[p] + s.open.bytes[p] - gone
}

func (s *state) used(p part) int64 {
	_, bytes := s.oldest(p)
	return int64(bytes)
}

// history returns the bytes that count against Limits.Room.
func (s *state) history() int64 { return s.used(summaries) + s.used(bodies) + s.used(runs) }

// Usage says what a journal holds.
type Usage struct {
	// Summaries, Bodies and Results are about their bytes in the queue. Summaries includes the runs.
	Summaries, Bodies, Results int64
	// Since is the time from which on every job that has ended has its summary. It is zero if no summaries are kept.
	Since time.Time
}

// Usage does no I/O.
func (j *Journal) Usage() Usage {
	s, now := j.view()
	u := Usage{Summaries: s.used(summaries) + s.used(runs), Bodies: s.used(bodies), Results: s.used(results)}
	if i, _ := s.oldest(summaries); j.Age > 0 {
		u.Since = wallTime(min(now, max(s.since(now, j.Age), cmp.Or(s.segment(i).first, now))), now)
	}
	return u
}

// UnlistedResults returns by when the results expire whose jobs have no summary. It is zero if there are none.
func (j *Journal) UnlistedResults() time.Time {
	s, now := j.view()
	since := min(now, max(s.since(now, j.Age), s.swept[summaries]))
	if i, bytes := s.oldest(results); bytes == 0 || max(s.segment(i).first, before(now, j.Retention)) >= since {
		return time.Time{}
	}
	return wallTime(since, now).Add(j.Retention)
}

// wallTime converts a stamp.
func wallTime(at, now stamp) time.Time {
	return time.Now().Add(time.Duration(at-now) * time.Microsecond).UTC()
}
