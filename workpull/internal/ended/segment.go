package ended

import (
	"encoding/binary"
	"math"
)

// entryBytes is about what the index needs for a job.
const entryBytes = 8

// segment is a run of blocks that share an index, and that yield their room together.
type segment struct {
	first, last stamp // of its blocks; first is 0 if it has none
	blocks      int
	dropped     int    // jobs
	cursor      uint64 // of the queue when it was closed; 0 if it has no marks
	bytes       sizes
	earlier     sizes    // the bytes of all segments before it since the start
	catalog     *catalog // nil until one is stored
	erasures    int      // counts the changes of its summaries since the start
}

func (s *segment) fields(f *fields) {
	f.number(1, &s.last)
	f.count(2, &s.dropped)
	f.number(3, &s.cursor)
	f.count(4, &s.bytes[summaries])
	f.count(5, &s.bytes[bodies])
	f.count(6, &s.bytes[results])
	f.count(7, &s.bytes[runs])
}

// entry says that a block has a job.
type entry struct {
	hash
	block stamp
}

// mark says that the jobs after a store sequence were accepted within a second of a time, up to the next mark. A time
// of 0 is unknown.
type mark struct{ cursor, milli uint64 }

// openSegment is the segment that takes new blocks. Only its index is in memory.
type openSegment struct {
	segment
	entries []entry
	marks   []mark
}

func (s *openSegment) add(at stamp, b *block) {
	if s.blocks++; s.first == 0 {
		s.first = at
	}
	s.last, s.dropped, s.bytes = at, s.dropped+b.dropped, s.bytes.plus(b.others)
	s.bytes[summaries] += rowBytes + len(b.summaries) + (hashBytes+entryBytes)*b.jobs()
	for i := range b.jobs() {
		s.entries = append(s.entries, entry{b.hash(i), at})
	}
	if b.marked {
		s.marks = append(s.marks, b.mark)
	}
}

func bucketKey(bucket byte) string { return indexRow + string([]byte{bucket}) }

func (s *segment) indexKey(bucket int) string { return withNumber(bucketKey(byte(bucket)), ^s.first) }

func (s *segment) marksKey() string { return withNumber(withNumber(marksRow, s.cursor), s.first) }

// close returns the closed segment, and its rows. An entry is stored as the rest of its hash, and the time since the
// previous entry of its bucket.
func (s *openSegment) close(cursor uint64) (closed segment, rows []Row) {
	closed = s.segment
	var buckets [math.MaxUint8 + 1][]byte
	var since [len(buckets)]uint64
	for _, e := range s.entries {
		b := e.bucket()
		buckets[b] = binary.AppendUvarint(binary.BigEndian.AppendUint32(buckets[b], uint32(e.hash)), e.block-s.first-since[b])
		since[b] = e.block - s.first
	}
	for bucket, value := range buckets {
		if len(value) > 0 {
			rows = append(rows, Row{s.indexKey(bucket), value})
		}
	}
	if closed.bytes[summaries] += rowBytes * (len(rows) + 1); closed.bytes[results] > 0 { // its results need the index for as long as they stay
		closed.bytes[results] += entryBytes * len(s.entries)
	}
	if len(s.marks) > 0 {
		var value []byte
		var last mark
		for _, m := range s.marks {
			value, last = binary.AppendVarint(binary.AppendUvarint(value, m.cursor-last.cursor), int64(m.milli-last.milli)), m
		}
		closed.cursor = max(1, cursor)
		rows = append(rows, Row{closed.marksKey(), value})
	}
	var f fields
	closed.fields(&f)
	return closed, append(rows, Row{withNumber(segmentRow, s.first), f.data})
}

// removal returns the changes that remove a segment whose blocks are gone.
func (s *segment) removal() (rows []Row) {
	for bucket := range math.MaxUint8 + 1 {
		if rows = append(rows, Row{Key: s.indexKey(bucket)}); s.catalog != nil {
			rows = append(rows, Row{Key: withNumber(termKey(byte(bucket)), ^s.first)})
		}
	}
	if s.catalog != nil {
		rows = append(rows, Row{Key: withNumber(catalogRow, s.first)}, Row{Key: withNumber(totalsRow, ^s.first)})
	}
	return append(rows, Row{Key: s.marksKey()}, Row{Key: withNumber(segmentRow, s.first)})
}

// matching returns the entries of a stored bucket that may belong to a job, the oldest first.
func matching(row Row, h hash) (found []entry, _ error) {
	at := ^lastNumber(row.Key)
	for data := row.Value; len(data) > 0; {
		later, n := binary.Uvarint(data[min(4, len(data)):])
		if n <= 0 {
			return nil, errDamaged
		}
		if at += later; hash(binary.BigEndian.Uint32(data))&^hasResult == h&math.MaxUint32 {
			found = append(found, entry{h | hash(data[3])&hasResult, at})
		}
		data = data[4+n:]
	}
	return found, nil
}

// decodeMarks returns the marks of a closed segment, and one that ends them.
func decodeMarks(row Row) (marks []mark, _ error) {
	var m mark
	for data := row.Value; len(data) > 0; {
		jobs, n := binary.Uvarint(data)
		later, k := binary.Varint(data[max(0, n):])
		if n <= 0 || k <= 0 {
			return nil, errDamaged
		}
		m, data = mark{m.cursor + jobs, m.milli + uint64(later)}, data[n+k:]
		marks = append(marks, m)
	}
	return append(marks, mark{cursor: lastNumber(row.Key[:max(0, len(row.Key)-8)])}), nil
}
