package ended

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"
)

// The keys of a journal's rows begin with one of these letters. Queues store them, so they must never change.
const (
	marksRow   = "a" // + cursor at the end of a segment: its marks
	runRow     = "b" // + stamp: the runs of a block, compressed
	catalogRow = "c" // + stamp of a segment's beginning: its catalog
	totalsRow  = "d" // + the same, inverted: the totals of that catalog
	summaryRow = "h" // + inverted stamp, so that the latest comes first: a block
	termRow    = "i" // + bucket + inverted stamp of a segment's beginning: the terms of its catalog in that bucket
	indexRow   = "j" // + bucket + inverted stamp of a segment's beginning: the segment's entries in that bucket
	segmentRow = "k" // + stamp of its beginning: a closed segment
	sweptRow   = "m" // for each part, the stamp below which its rows are gone
	resultRow  = "v" // + stamp: the results of a block
	bodyRow    = "w" // + stamp: the bodies of a block, compressed
)

// rowBytes is about what a queue needs for a row beside its value.
const rowBytes = 96

// Row is a key with its value. In Changes, an empty value removes the row.
type Row struct {
	Key   string
	Value []byte
}

// Range has the keys that are at least From and below To.
type Range struct{ From, To string }

// Reader returns the first rows of a range, up to the one at which their values have some bytes. It reports whether more may follow.
type Reader func(ctx context.Context, in Range, bytes int) (rows []Row, more bool, err error)

// The pages of a scan begin small, because most scans end early.
const leastPageBytes, mostPageBytes = 4 << 10, 1 << 20

// each calls visit for the rows of a range, until that reports false.
func (read Reader) each(ctx context.Context, in Range, visit func(Row) (more bool, err error)) error {
	for bytes := leastPageBytes; ; bytes = min(4*bytes, mostPageBytes) {
		rows, more, err := read(ctx, in, bytes)
		for _, row := range rows {
			if next, err := visit(row); err != nil {
				return fmt.Errorf("row %q: %w", row.Key, err)
			} else if !next {
				return nil
			}
			in.From = row.Key + "\x00"
		}
		if err != nil || !more {
			return err
		}
	}
}

// value returns the value of a row, or nil if there is none.
func (read Reader) value(ctx context.Context, key string) ([]byte, error) {
	rows, _, err := read(ctx, Range{key, key + "\x00"}, 1)
	if len(rows) == 0 {
		return nil, err
	}
	return rows[0].Value, err
}

// stamp orders the blocks. It counts microseconds since 1970, but never goes back: see Journal.now.
type stamp = uint64

// before returns the stamp that is some time earlier.
func before(at stamp, d time.Duration) stamp { return at - min(at, stamp(d.Microseconds())) }

func withNumber(key string, n uint64) string {
	return string(binary.BigEndian.AppendUint64([]byte(key), n))
}

// lastNumber returns the number with which a key ends.
func lastNumber(key string) uint64 {
	var n [8]byte
	copy(n[:], key[max(0, len(key)-len(n)):])
	return binary.BigEndian.Uint64(n[:])
}

// all returns the range of the keys that begin with a prefix and a number.
func all(prefix string) Range { return Range{prefix, withNumber(prefix, ^uint64(0)) + "\x00"} }

// part is one of the four rows that a block can have. Each expires in its own time.
type part int

const (
	summaries part = iota
	bodies
	results
	runs
	parts
)

// sizes has a number of bytes for each part.
type sizes [parts]int

func (s sizes) plus(other sizes) sizes {
	for p := range s {
		s[p] += other[p]
	}
	return s
}

func (p part) key(at stamp) string {
	if p == summaries {
		return withNumber(summaryRow, ^at)
	}
	return withNumber([...]string{bodies: bodyRow, results: resultRow, runs: runRow}[p], at)
}

// between returns the range of a part's rows whose stamps are at least from and below to.
func (p part) between(from, to stamp) Range {
	if p == summaries {
		return Range{p.key(to) + "\x00", p.key(from) + "\x00"}
	}
	return Range{p.key(from), p.key(to)}
}
