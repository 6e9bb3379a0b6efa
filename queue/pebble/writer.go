package pebble

import (
	"encoding/binary"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"

	"github.com/workpull/operator/workpull"
)

// writer collects the rows of a batch, and the first error. It keeps the rows of each tag together and in their order,
// because Pebble inserts a key without a search if it comes right after the key before.
type writer struct {
	batch *pebble.Batch // has the payloads and records, and after flush all rows
	db    *pebble.DB
	byTag ['z' - 'a' + 1]*pebble.Batch
	dirty map[uint64]*marks
	err   error
	// needs is the lowest format that can have the batch's rows, or 0 for any.
	needs uint64
}

// newBatch returns a batch with room for a number of bytes. Pebble rounds that up to a power of two, which would double
// a large result, so a large batch gets a buffer from here.
func (s *store) newBatch(bytes int) *pebble.Batch {
	if bytes <= 1<<20 {
		return s.db.NewBatchWithSize(bytes)
	}
	b := s.db.NewBatch()
	_ = b.SetRepr(make([]byte, batchrepr.HeaderLen, bytes)) // a header of zeros is a valid, empty batch
	return b
}

func (s *store) newWriter(b *pebble.Batch) writer {
	return writer{batch: b, db: s.db, dirty: map[uint64]*marks{}}
}

func (w *writer) failed(err error) {
	if w.err == nil {
		w.err = err
	}
}

func (w *writer) rowsOf(tag byte) *pebble.Batch {
	if tag == tagPayload || tag == tagRecord { // they are too large to copy
		return w.batch
	}
	rows := &w.byTag[tag-'a']
	if *rows == nil {
		*rows = w.db.NewBatch()
	}
	return *rows
}

func (w *writer) empty() bool { return w.batch.Empty() && w.byTag == [len(w.byTag)]*pebble.Batch{} }

// flush adds all rows to the batch, and returns the first error.
func (w *writer) flush() error {
	for _, rows := range w.byTag {
		if rows != nil {
			w.failed(w.batch.Apply(rows, nil))
			w.failed(rows.Close())
		}
	}
	clear(w.byTag[:])
	return w.err
}

func (w *writer) set(key, value []byte) { w.failed(w.rowsOf(key[0]).Set(key, value, nil)) }

// remove is for a row that was written once since it was removed last.
func (w *writer) remove(key []byte) { w.failed(w.rowsOf(key[0]).SingleDelete(key, nil)) }

// removeRewritten is for a row that may have been written many times.
func (w *writer) removeRewritten(key []byte) { w.failed(w.rowsOf(key[0]).Delete(key, nil)) }

func (w *writer) setPayload(sequence uint64, p workpull.ReliablePayload, digest string) {
	url := p.TypeURL()
	n := make([]byte, 0, 128)
	if digest != "" {
		n = append(appendNumber(append(n, 0), uint64(len(digest))), digest...)
	}
	n = appendNumber(n, uint64(len(url)))
	op := w.batch.SetDeferred(9, len(n)+len(url)+p.Size())
	op.Key[0] = tagPayload
	binary.BigEndian.PutUint64(op.Key[1:], sequence)
	p.AppendValue(append(append(op.Value[:0], n...), url...))
	w.failed(op.Finish())
}
