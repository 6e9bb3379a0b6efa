package pebble

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/workpull/operator/workpull"
)

// Keys of the store. All rows but those of 'm', 'b', 'g', 'x' and 'y' are
// written once and then removed: that is what allows SingleDelete, with which a
// job that is stored and done within one memtable leaves nothing in a table.
//
//	m/format                 number of the format
//	m/state                  epoch, cursor, window in ns
//	m/starts                 count of the rate limit, if any
//	i + MessageID            sequence of a job that is not compacted
//	p + sequence             its payload
//	b + sequence / 1,024     marks of that many jobs (marks.go)
//	f + sequence             when it was confirmed, of a job that is not accepted
//	g + sequence             its progress, as JSON
//	d + MessageID            sequence and times of a job that is completed
//	c + time + sequence      its MessageID, in order of expiry
//
// Format 2 adds these rows, a set of marks, and a result's expiry at the end of 'f' and 'd':
//
//	o + sequence             options of a job that is not compacted
//	r + expiry + sequence    a result
//
// Format 3 adds a job's digest to its rows. In 'p', a zero, the digest's length and the digest come first. In 'f' and
// 'd', the digest follows the expiry.
//
// Format 4 adds the rows of a workpull.RecordWorkQueue:
//
//	x + key                  a record's value
//	y                        number of the records, and of the commits that changed any
//
// A job that is stored, accepted and confirmed costs four rows and its share of
// the marks. Sequences and times are big endian in keys, so that they ascend.
const (
	tagMeta     = 'm'
	tagIndex    = 'i'
	tagPayload  = 'p'
	tagMarks    = 'b'
	tagFinish   = 'f'
	tagProgress = 'g'
	tagDone     = 'd'
	tagExpiry   = 'c'
	tagOptions  = 'o'
	tagResult   = 'r'
	tagRecord   = 'x'
	tagTally    = 'y'
)

var (
	keyFormat = []byte("m/format")
	keyState  = []byte("m/state")
	keyStarts = []byte("m/starts")
	keyTally  = []byte{tagTally}
)

func idKey(tag byte, id string) []byte {
	return append(append(make([]byte, 0, 1+len(id)), tag), id...)
}

func numberKey(tag byte, n uint64) []byte {
	return binary.BigEndian.AppendUint64(append(make([]byte, 0, 9), tag), n)
}

func timeKey(tag byte, at, sequence uint64) []byte {
	k := append(make([]byte, 0, 17), tag)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(k, at), sequence)
}

// after is the first key that does not begin with the tag.
func after(tag byte) []byte { return []byte{tag + 1} }

// nanos is a wall time as it is stored. Before 1970 it is 1970.
func nanos(t time.Time) uint64 { return uint64(max(t.UnixNano(), 0)) }

// header is the row of m/state.
type header struct {
	epoch, cursor uint64
	window        time.Duration
}

func (h header) encode() []byte {
	b := binary.AppendUvarint(nil, h.epoch)
	b = binary.AppendUvarint(b, h.cursor)
	return binary.AppendUvarint(b, uint64(h.window))
}

func decodeHeader(b []byte) (header, error) {
	r := reader{b: b}
	h := header{epoch: r.number(), cursor: r.number(), window: time.Duration(r.number())}
	return h, r.end("state")
}

// tally is the row that counts the records, for a salvage. It comes first in each commit that changes a record. Its key
// follows theirs, so a flush writes it to a table after them.
type tally struct{ records, commits uint64 }

func (t tally) encode() []byte { return appendNumber(appendNumber(nil, t.records), t.commits) }

func decodeTally(b []byte) (tally, error) {
	r := reader{b: b}
	t := tally{records: r.number(), commits: r.number()}
	return t, r.end("count of the records")
}

// completed is the row of a job that is both accepted and confirmed.
type completed struct {
	sequence uint64
	at       uint64 // when it became both, from which its window runs
	finish
}

func (c completed) encode() []byte {
	b := binary.AppendUvarint(make([]byte, 0, 4*binary.MaxVarintLen64+len(c.digest)), c.sequence)
	return c.appendTo(binary.AppendUvarint(b, c.at))
}

func decodeCompleted(b []byte) (completed, error) {
	r := reader{b: b}
	c := completed{sequence: r.number(), at: r.number(), finish: r.finish()}
	return c, r.end("completed job")
}

func (c completed) message() (workpull.CompletedMessage, error) {
	m, err := workpull.NewCompletedMessage(c.sequence, time.Unix(0, int64(c.confirmed)).UTC(), c.dropped)
	return m.WithDigest(c.digest), err
}

// finish describes a job's first confirmation.
type finish struct {
	confirmed uint64 // when
	expires   uint64 // when its result expires, even an omitted one; zero without a result
	dropped   bool
	digest    string
}

func (f finish) encode() []byte { return f.appendTo(nil) }

func (f finish) appendTo(b []byte) []byte {
	b = append(binary.AppendUvarint(b, f.confirmed), 0)
	if f.dropped {
		b[len(b)-1] = 1
	}
	if f.expires != 0 || f.digest != "" {
		b = binary.AppendUvarint(b, f.expires)
	}
	return append(b, f.digest...)
}

func decodeFinish(b []byte) (finish, error) {
	r := reader{b: b}
	f := r.finish()
	return f, r.end("confirmed job")
}

func decodeSequence(b []byte) (uint64, error) {
	r := reader{b: b}
	n := r.number()
	return n, r.end("sequence")
}

// payloadSize is the room that a payload takes.
func payloadSize(p workpull.ReliablePayload) int {
	return binary.MaxVarintLen32 + len(p.TypeURL()) + p.Size()
}

// cutDigest splits the row of a payload. The rest is empty if the row is damaged.
func cutDigest(row []byte) (digest, rest []byte) {
	if len(row) == 0 || row[0] != 0 { // no type URL has the length zero
		return nil, row
	}
	r := reader{b: row[1:]}
	if n := r.number(); !r.bad && n <= uint64(len(r.b)) {
		return r.b[:n], r.b[n:]
	}
	return nil, nil
}

func decodePayload(row []byte) (workpull.ReliablePayload, error) {
	_, b := cutDigest(row)
	n, used := binary.Uvarint(b)
	if used <= 0 || n > uint64(len(b)-used) {
		return workpull.ReliablePayload{}, fmt.Errorf("payload of %d bytes: %w", len(row), ErrCorrupt)
	}
	p, err := workpull.NewReliablePayload(string(b[used:used+int(n)]), b[used+int(n):])
	if err != nil {
		return p, fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	return p, nil
}

// reader takes numbers off a row.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) number() uint64 {
	n, used := binary.Uvarint(r.b)
	if used <= 0 {
		r.bad = true
		return 0
	}
	r.b = r.b[used:]
	return n
}

// finish reads the rest of the row.
func (r *reader) finish() finish {
	f := finish{confirmed: r.number(), dropped: r.number() != 0}
	if len(r.b) > 0 {
		f.expires = r.number()
		f.digest, r.b = string(r.b), nil
	}
	return f
}

// end says whether the row was whole, and over.
func (r *reader) end(what string) error {
	if r.bad || len(r.b) > 0 {
		return fmt.Errorf("invalid %s row: %w", what, ErrCorrupt)
	}
	return nil
}
