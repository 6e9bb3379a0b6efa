package ended

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// Search visits the records that match a filter, in the order of their ends, the latest first.
type Search struct {
	*job.Filter
	// At is the position of the first record to examine, or above it. Positions are above 0.
	At uint64
	// Visit reports whether it has taken a record. If not, the search ends before that one. The record is valid only
	// during the call, and its strings keep a whole block in memory: see Record.Clone.
	Visit func(r *Record, position uint64) bool
	// Sum, if set, gets the totals of whole segments, whose records are then not visited.
	Sum *Sum
	// Pace, if set, is told about how many microseconds of work the search has done. It reports whether to go on.
	Pace func(cost int) bool
}

const (
	// These are about the microseconds that a search needs for a row of a page, for a row that it reads alone, and to
	// decode a record. In one microsecond, it passes over some records, or a database delivers some bytes.
	rowCost, loneRowCost, decodeCost, skippedInACost, bytesInACost = 4, 100, 2, 4, 192
	// While fewer than busyRate jobs end in a second, the processor has time to spare, so a search reports only a part of its work.
	busyRate, quietDivisor = 500, 8
)

func (s *Search) goesOn(cost int) bool { return s.Pace == nil || s.Pace(cost) }

// walk is a Search under way. A position is the stamp of a block, and the record's place in it.
type walk struct {
	*Journal
	*Search
	// stopped is set once the search has ended before its last record. At then says where it continues.
	stopped bool
	quiet   bool
	record  Record
}

// Search returns the At of the search that continues this one, or 0 at the end.
func (j *Journal) Search(ctx context.Context, search *Search) (next uint64, _ error) {
	s, now := j.view()
	w, oldest := walk{Journal: j, Search: new(*search), quiet: s.rate(now) < busyRate}, max(s.since(now, j.Age), s.swept[summaries])
	if !w.From.IsZero() { // no block is older than the end of its jobs
		oldest = max(oldest, stamp(max(0, w.From.Add(-clockSlack).UnixMicro())))
	}
	var index []scanner
	wanted := termsOf(w.Group, w.Tag, w.Kind, w.Lane, w.State)
	for i := range wanted {
		if wanted[i] != "" {
			index = append(index, scanner{hash: wanted.hash(i), prefix: termKey(wanted.hash(i).bucket())})
		}
	}
	totals := scanner{prefix: totalsRow}
	for i := len(s.closed); i >= 0 && !w.stopped; i-- {
		seg := s.segment(i)
		from, until := max(oldest, seg.first), min(seg.last, w.At>>placeBits)
		whole := from == seg.first && w.At >= (seg.last+1)<<placeBits-1
		var err error
		switch c := seg.catalog; {
		case seg.first == 0 || from > until:
			continue
		case w.State == job.Dropped && seg.dropped == 0, c != nil && w.Timed() && !c.mayMatchTimes(w.Filter):
		case c == nil:
			err = w.readBlocks(ctx, from, until)
		case w.Sum != nil && whole && w.Sum.takesTotals(seg, w.Filter):
			err = w.readTotals(ctx, &totals, seg)
		default:
			err = w.readListed(ctx, index, seg.first, from, until)
		}
		if err != nil {
			return 0, err
		}
		w.passed(from)
	}
	if !w.stopped || w.At < oldest<<placeBits {
		return 0, nil
	}
	return w.At, nil
}

// passed notes that the blocks from a stamp on are done, unless the search has stopped among them.
func (w *walk) passed(at stamp) {
	if !w.stopped {
		w.At = at<<placeBits - 1
	}
}

// spend stops the search if it has had its time.
func (w *walk) spend(cost int) {
	if w.quiet {
		cost /= quietDivisor
	}
	w.stopped = w.stopped || !w.goesOn(cost)
}

func (w *walk) readTotals(ctx context.Context, totals *scanner, of *segment) error {
	row, err := totals.row(ctx, w.read, of.first)
	if err == nil {
		err = w.Sum.addTotals(row.Value, of, w.Filter)
	}
	w.passed(of.first)
	w.stopped = !w.Sum.Fits()
	w.spend(rowCost + len(row.Value)/16)
	return err
}

// readListed reads those blocks of a segment that have all terms of the filter.
func (w *walk) readListed(ctx context.Context, index []scanner, first, from, until stamp) error {
	var listed []stamp
	for i := range index {
		row, err := index[i].row(ctx, w.read, first)
		blocks, found, damaged := blocksWith(row, index[i].hash)
		if listed != nil && blocks != nil {
			listed = slices.DeleteFunc(listed, func(b stamp) bool { return !slices.Contains(blocks, b) })
		} else if blocks != nil {
			listed = blocks
		}
		if !found || listed != nil && len(listed) == 0 {
			return cmp.Or(err, damaged)
		}
	}
	if listed == nil {
		return w.readBlocks(ctx, from, until)
	}
	for _, at := range slices.Backward(listed) {
		if from <= at && at <= until && !w.stopped {
			value, err := w.read.value(ctx, summaries.key(at))
			if err == nil {
				err = w.examine(at, value)
				w.spend(loneRowCost)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *walk) readBlocks(ctx context.Context, from, until stamp) error {
	return w.read.each(ctx, summaries.between(from, until+1), func(row Row) (bool, error) {
		err := w.examine(^lastNumber(row.Key), row.Value)
		return !w.stopped, err
	})
}

// examine visits the matching records of a block.
func (w *walk) examine(at stamp, value []byte) error {
	b, err := decodeBlock(value)
	var all [][]byte
	later := b.earliest > 0 && !w.To.IsZero() && int64(b.earliest) > max(1, w.To.UnixMilli())
	if err == nil && !later && (b.dropped > 0 || w.State != job.Dropped) {
		all, err = compressedItems(b.summaries)
	}
	needed, decoded := []byte(cmp.Or(w.Group, w.Tag, w.Prefix, w.Kind)), 0
	for i, item := range slices.Backward(all) {
		position := at<<placeBits + uint64(i)
		if position > w.At || !bytes.Contains(item, needed) {
			continue
		}
		if decoded, err = decoded+1, w.record.decode(item, true); err != nil {
			return err
		}
		if w.record.Detail != job.Erased && w.Matches(&w.record.Info) && !w.Visit(&w.record, position) {
			w.At, w.stopped = position, true
			break
		}
	}
	w.passed(at)
	w.spend(rowCost + len(value)/bytesInACost + decoded*decodeCost + len(all)/skippedInACost)
	return err
}

// scanner reads the rows that segments have under one prefix, from the latest segment to the oldest. It reads pages,
// because a search passes over most of them.
type scanner struct {
	hash
	prefix string
	page   []Row
	bytes  int
	ended  bool
}

// row returns that of a segment. Its value is empty if there is none.
func (s *scanner) row(ctx context.Context, read Reader, first stamp) (_ Row, err error) {
	key := withNumber(s.prefix, ^first)
	for len(s.page) > 0 && s.page[0].Key < key {
		s.page = s.page[1:]
	}
	if len(s.page) == 0 && !s.ended {
		var more bool
		s.bytes = min(max(leastPageBytes, 4*s.bytes), mostPageBytes)
		s.page, more, err = read(ctx, Range{key, all(s.prefix).To}, s.bytes)
		s.ended = !more
	}
	if len(s.page) > 0 && s.page[0].Key == key {
		return s.page[0], err
	}
	return Row{}, err
}

// Reached returns the time up to which a search has come, given what it has returned.
func (j *Journal) Reached(next uint64) time.Time {
	_, now := j.view()
	return wallTime(min(now, next>>placeBits+1), now)
}

// Latest is the At of a new search.
const Latest = math.MaxInt64
