package ended

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/s2"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/workpull/operator/job"
)

// A block has at most 1<<placeBits jobs. It also ends at these sizes, because a read of one job reads its whole row.
const (
	placeBits        = 7
	blockBytes       = 64 << 10
	blockResultBytes = 16 << 10
)

// Ending is a job that a commit ends.
type Ending struct {
	*Record
	// Body is empty if it is not kept.
	Body Body
	// Result is the encoded result, which Plan takes away. If another row of the commit has it, ResultKey is the key of that row instead.
	Result    []byte
	ResultKey string
}

// hash is what the index has of a job: the bucket in its highest byte, 31 more bits of the id's hash, and hasResult.
type hash uint64

const (
	hashBytes      = 5
	hasResult hash = 1
)

func hashOf(id string) hash { return hash(xxhash.Sum64String(id)>>(64-8*hashBytes)) &^ hasResult }

func (h hash) bucket() byte { return byte(h >> 32) }

// block is the row with the summaries of some jobs that have ended together. It is written even if no summaries are
// kept, because a start rebuilds the open segment from the blocks.
type block struct {
	hashes    []byte // of the jobs that the index has
	dropped   int    // jobs
	others    sizes  // of its other rows
	summaries []byte // compressed
	marked    bool
	mark      mark
	// earliest is the first millisecond at which one of its jobs was active, or 0 if that is not known.
	earliest uint64
}

func (b *block) fields(f *fields) {
	f.bytes(1, &b.hashes)
	f.count(2, &b.dropped)
	f.count(3, &b.others[bodies])
	f.count(4, &b.others[results])
	f.flag(5, &b.marked)
	f.number(6, &b.mark.cursor)
	f.number(7, &b.mark.milli)
	f.bytes(8, &b.summaries)
	f.count(9, &b.others[runs])
	f.number(10, &b.earliest)
}

func decodeBlock(data []byte) (b block, _ error) {
	f := reader(data)
	b.fields(f)
	return b, f.err()
}

func (b *block) jobs() int { return len(b.hashes) / hashBytes }

func (b *block) hash(i int) hash {
	h := b.hashes[i*hashBytes:]
	return hash(h[0])<<32 | hash(binary.BigEndian.Uint32(h[1:]))
}

// items is a list of encoded summaries, bodies, results or runs. Each begins with the id of its job.
func items(data []byte) ([][]byte, error) {
	f := reader(data)
	all := f.messages(1)
	return all, f.err()
}

func compressedItems(data []byte) ([][]byte, error) {
	if len(data) == 0 {
		return nil, nil
	}
	data, err := s2.Decode(nil, data)
	if err != nil {
		return nil, errDamaged
	}
	return items(data)
}

// itemOf returns the item of a job, or nil.
func itemOf(all [][]byte, id string) []byte {
	for _, item := range all {
		if string(idOf(item)) == id {
			return item
		}
	}
	return nil
}

func (e *Ending) bodyFields(f *fields) {
	f.text(1, &e.ID)
	f.text(2, &e.Body.TypeURL)
	f.bytes(3, &e.Body.Value)
}

const resultField = 3

func (e *Ending) resultFields(f *fields) {
	f.text(1, &e.ID)
	f.text(2, &e.ResultKey)
	f.bytes(resultField, &e.Result)
}

// blockWriter collects the jobs of one block.
type blockWriter struct {
	block
	rows   [parts]fields
	item   fields
	packed []byte
}

// spareWriters saves each commit the growth of the buffers.
var spareWriters = sync.Pool{New: func() any { return new(blockWriter) }}

// compress returns a part, which is valid until the next call.
func (w *blockWriter) compress(p part) []byte {
	w.packed = s2.Encode(w.packed[:cap(w.packed)], w.rows[p].data)
	w.rows[p].data = w.rows[p].data[:0]
	return w.packed
}

// full reports whether a job with a result of some bytes, or a run, belongs into the next block.
func (w *blockWriter) full(result int) bool {
	return w.jobs() == 1<<placeBits || max(len(w.rows[summaries].data), len(w.rows[bodies].data), len(w.rows[runs].data)) > blockBytes ||
		len(w.rows[results].data) > 0 && len(w.rows[results].data)+result > blockResultBytes
}

func (w *blockWriter) addItem(to part) {
	w.rows[to].bytes(1, &w.item.data)
	w.item.data = w.item.data[:0]
}

func (w *blockWriter) addSummary(r *Record) {
	w.item.data = r.AppendSummary(w.item.data)
	if w.addItem(summaries); r.State == job.Dropped {
		w.dropped++
	}
	for _, span := range r.Activity() {
		stored := r.Confirmed.Add(span.From.Sub(r.Confirmed)) // differs if the wall clock was set meanwhile
		if milli := uint64(max(1, stored.UnixMilli())); w.earliest == 0 || milli < w.earliest {
			w.earliest = milli
		}
	}
}

// addResult adds the item of resultFields. It copies a result only once, because that can have megabytes.
func (w *blockWriter) addResult(e *Ending) {
	result, row := e.Result, &w.rows[results]
	e.Result = nil
	if e.resultFields(&w.item); len(result) > 0 {
		w.item.data = protowire.AppendVarint(protowire.AppendTag(w.item.data, resultField, protowire.BytesType), uint64(len(result)))
	}
	size := len(w.item.data) + len(result)
	row.data = protowire.AppendVarint(protowire.AppendTag(slices.Grow(row.data, size+binary.MaxVarintLen64), 1, protowire.BytesType), uint64(size))
	row.data, w.item.data = append(append(row.data, w.item.data...), result...), w.item.data[:0]
}

func (w *blockWriter) addHash(id string, withResult bool) {
	h := hashOf(id)
	if withResult {
		h |= hasResult
	}
	w.hashes = binary.BigEndian.AppendUint32(append(w.hashes, h.bucket()), uint32(h))
}

// finish returns the block with its rows, and begins the next. The block is valid until the next call.
func (w *blockWriter) finish(at stamp) (b block, rows []Row) {
	if data := w.rows[results].data; len(data) > 0 {
		if w.rows[results].data = nil; cap(data) <= blockBytes {
			data, w.rows[results].data = slices.Clone(data), data[:0]
		}
		rows, w.others[results] = append(rows, Row{results.key(at), data}), rowBytes+len(data)
	}
	for _, p := range [...]part{bodies, runs} {
		if len(w.rows[p].data) > 0 {
			data := slices.Clone(w.compress(p))
			rows, w.others[p] = append(rows, Row{p.key(at), data}), rowBytes+len(data)
		}
	}
	if len(w.rows[summaries].data) > 0 {
		w.summaries = w.compress(summaries)
	}
	b, w.block = w.block, block{}
	row := fields{data: make([]byte, 0, 64+len(b.hashes)+len(b.summaries))}
	b.fields(&row)
	return b, append(rows, Row{summaries.key(at), row.data})
}
