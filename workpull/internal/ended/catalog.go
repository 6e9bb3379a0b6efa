package ended

import (
	"cmp"
	"context"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// catalog lets a search pass over a closed segment, or read only some of its blocks. It is made from the stored blocks
// after the segment has closed, so no job waits for it. A search reads all blocks of a segment that has none yet.
//
// Beside this short part, which is in memory, it has the rows of its terms and one row with its totals.
type catalog struct {
	// ages has a bit for each step of the scale. It is set if a job was accepted, ran or ended so long before the origin.
	ages              [scaleSteps / 8]byte
	origin            time.Time
	firstEnd, lastEnd time.Time
	hasTotals         bool
	outdated          bool // jobs were erased since it was made
	bytes             int  // of all its rows
}

func (c *catalog) fields(f *fields) {
	ages := c.ages[:]
	f.bytes(1, &ages)
	copy(c.ages[:], ages)
	f.time(2, &c.firstEnd, time.Unix(0, 0))
	f.time(3, &c.lastEnd, time.Unix(0, 0))
	f.flag(4, &c.hasTotals)
	f.count(5, &c.bytes)
	f.time(6, &c.origin, time.Unix(0, 0))
	f.flag(7, &c.outdated)
}

// The scale divides each doubling of a time into eight steps, from a tenth of a millisecond to seven weeks.
const scaleSteps = 256

func scale(d time.Duration) uint8 {
	return uint8(min(scaleSteps-1, 8*math.Log2(1+float64(max(0, d))/float64(time.Millisecond))))
}

// steps returns the lowest and the highest age of the times from one to another. The zero time is older than any.
func (c *catalog) steps(from, to time.Time) (lowest, highest int) {
	return int(scale(c.origin.Sub(to))), int(scale(c.origin.Sub(from)))
}

func (c *catalog) markActive(from, to time.Time) {
	for step, highest := c.steps(from, to); step <= highest; step++ {
		c.ages[step/8] |= 1 << (step % 8)
	}
}

// mayMatchTimes reports whether a job of the segment may have the times of a filter.
func (c *catalog) mayMatchTimes(f *job.Filter) bool {
	if f.From.After(c.lastEnd) {
		return false
	}
	for step, highest := c.steps(f.From, cmp.Or(f.To, c.lastEnd)); step <= highest; step++ {
		if c.ages[step/8]&(1<<(step%8)) != 0 {
			return true
		}
	}
	return false
}

// endsWithin reports whether every job of the segment has ended within the times of a filter.
func (c *catalog) endsWithin(f *job.Filter) bool {
	return !c.firstEnd.Before(f.From) && (f.To.IsZero() || !c.lastEnd.After(f.To))
}

// A term is a value by which jobs are searched. These are the group, the tag, the kind, the lane and a drop, in the
// order in which they usually narrow a search.
type terms [5]string

func termsOf(group, tag, kind, lane string, state job.State) (t terms) {
	if t = (terms{group, tag, kind, lane}); state == job.Dropped {
		t[4] = string(state)
	}
	return t
}

func (t *terms) hash(i int) hash { return hashOf(t[i]) ^ hash(i+1)<<1 }

// mostListedBlocks is how many blocks a catalog lists for a term. With more, a search finds its jobs soon by reading all.
const mostListedBlocks = 64

func termKey(bucket byte) string { return termRow + string([]byte{bucket}) }

// termRows returns the rows for the terms of a segment's blocks. A term is stored as the rest of its hash, the number of
// its blocks or 0 for many, and the time from each block to the next.
func termRows(first stamp, entries []entry) (rows []Row) {
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Or(cmp.Compare(a.hash, b.hash), cmp.Compare(a.block, b.block)) })
	for entries = slices.Compact(entries); len(entries) > 0; {
		h, n := entries[0].hash, 1
		for n < len(entries) && entries[n].hash == h {
			n++
		}
		if last := len(rows) - 1; last < 0 || rows[last].Key[len(termRow)] != h.bucket() {
			rows = append(rows, Row{Key: withNumber(termKey(h.bucket()), ^first)})
		}
		listed := entries[:n]
		if entries = entries[n:]; n > mostListedBlocks {
			listed = nil
		}
		row, previous := &rows[len(rows)-1], first
		row.Value = append(binary.BigEndian.AppendUint32(row.Value, uint32(h)), byte(len(listed)))
		for _, e := range listed {
			row.Value, previous = binary.AppendUvarint(row.Value, e.block-previous), e.block
		}
	}
	return rows
}

// blocksWith returns the blocks that a row lists for a term, the oldest first. They are none if many have it.
func blocksWith(row Row, h hash) (blocks []stamp, found bool, _ error) {
	for data := row.Value; len(data) > 0; {
		if len(data) < 5 {
			return nil, false, errDamaged
		}
		at, listed := ^lastNumber(row.Key), int(data[4])
		found, data = binary.BigEndian.Uint32(data) == uint32(h), data[5:]
		for range listed {
			later, n := binary.Uvarint(data)
			if n <= 0 {
				return nil, false, errDamaged
			}
			if at, data = at+later, data[n:]; found {
				blocks = append(blocks, at)
			}
		}
		if found {
			return blocks, true, nil
		}
	}
	return nil, false, nil
}

// madeCatalog waits for the commit that stores it.
type madeCatalog struct {
	*catalog
	first    stamp // of its segment
	erasures int   // of that segment before it was read
	rows     []Row
}

// uncataloged returns the latest closed segment that has summaries and lacks a current catalog, or nil.
func (s *state) uncataloged() *segment {
	for i := len(s.closed) - 1; i >= 0 && s.closed[i].last >= max(s.swept[summaries], s.whole); i-- {
		if c := s.closed[i].catalog; c == nil || c.outdated {
			return &s.closed[i]
		}
	}
	return nil
}

// LacksCatalog reports whether MakeCatalog has something to do. It does no I/O.
func (j *Journal) LacksCatalog() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.Age > 0 && j.made == nil && j.uncataloged() != nil
}

// MakeCatalog reads one closed segment, and has the next commit store its catalog. It may run beside commits, but not beside itself.
func (j *Journal) MakeCatalog(ctx context.Context) error {
	s, _ := j.view()
	of := s.uncataloged()
	if of == nil {
		return nil
	}
	c := &catalog{origin: time.UnixMicro(int64(of.last))}
	var entries []entry
	var previous terms
	var block stamp
	sums := totals{}
	visit := func(r *Record, position uint64) bool {
		t := termsOf(r.Group, r.Tag, r.Kind, cmp.Or(r.Lane, job.DefaultLane), r.State)
		for i := range t {
			if t[i] != "" && (t[i] != previous[i] || block != position>>placeBits) {
				entries = append(entries, entry{t.hash(i), position >> placeBits})
			}
		}
		if previous, block = t, position>>placeBits; r.Confirmed.After(c.lastEnd) {
			c.lastEnd = r.Confirmed
		}
		if c.firstEnd.IsZero() || r.Confirmed.Before(c.firstEnd) {
			c.firstEnd = r.Confirmed
		}
		for _, span := range r.Activity() {
			c.markActive(span.From, span.To)
		}
		if len(sums) <= mostTotals {
			sums.add(r, totalKey{kind: r.Kind, lane: cmp.Or(r.Lane, job.DefaultLane), revision: r.Revision}, true)
		}
		return true
	}
	w := walk{Journal: j, Search: &Search{Filter: &job.Filter{}, At: Latest, Visit: visit}}
	if err := w.readBlocks(ctx, of.first, of.last); err != nil {
		return err
	}
	rows := termRows(of.first, entries)
	if c.hasTotals = len(sums) <= mostTotals; c.hasTotals && (len(sums) > 0 || of.catalog != nil) {
		rows = append(rows, Row{withNumber(totalsRow, ^of.first), sums.encode()})
	}
	c.bytes = rowBytes + len(c.ages)
	for _, row := range rows {
		c.bytes += rowBytes + len(row.Value)
	}
	var f fields
	c.fields(&f)
	j.mu.Lock()
	defer j.mu.Unlock()
	j.made = &madeCatalog{c, of.first, of.erasures, append(rows, Row{withNumber(catalogRow, of.first), f.data})}
	return nil
}

// addCatalog stores a catalog, unless its segment has yielded or changed meanwhile.
func (p *plan) addCatalog(m *madeCatalog) {
	s := &p.next
	i := slices.IndexFunc(s.closed, func(c segment) bool { return c.first == m.first })
	if p.catalog = m; i < 0 || s.closed[i].last < s.swept[summaries] || s.closed[i].erasures != m.erasures {
		return
	}
	s.closed, p.Rows = slices.Clone(s.closed), append(p.Rows, m.rows...)
	added := m.bytes
	if earlier := s.closed[i].catalog; earlier != nil {
		added, p.Replaces = added-earlier.bytes, true
	}
	s.closed[i].catalog = m.catalog
	s.closed[i].bytes[summaries] += added
	for i++; i <= len(s.closed); i++ {
		s.segment(i).earlier[summaries] += added
	}
}

// loadCatalogs returns the catalogs by the stamps of their segments.
func (j *Journal) loadCatalogs(ctx context.Context) (map[stamp]*catalog, error) {
	catalogs := map[stamp]*catalog{}
	return catalogs, j.read.each(ctx, all(catalogRow), func(row Row) (bool, error) {
		c, f := new(catalog), reader(row.Value)
		c.fields(f)
		catalogs[lastNumber(row.Key)] = c
		return true, f.err()
	})
}
