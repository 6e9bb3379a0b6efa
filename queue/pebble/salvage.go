package pebble

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// Salvage says what Maintenance.BackupDamaged has found.
type Salvage struct {
	BackupInfo
	// Lost is the number of unfinished jobs that are known to be missing from the backup. After a crash there can be
	// more, because a job whose commit is unreadable leaves no trace.
	Lost int
	// Records is the number of records in the backup, and LostRecords that of those which are known to be missing.
	Records, LostRecords int
	// Damaged has the names of the files that are missing, changed or not readable to their end.
	Damaged []string
}

// salvageBatch is how many bytes of rows a salvage writes at once.
const salvageBatch = 1 << 20

// lostSequences is how far a salvage moves the cursor if it saves records. They may name the sequences of finished jobs,
// of which the damage has left no other trace.
const lostSequences = 1 << 32

// BackupDamaged writes an archive with the readable jobs and records of a queue that may be corrupt, and does not change
// the queue. The archive has no results, and no ids of finished jobs. After a crash, a job whose outcome is unreadable is
// unfinished in it. A record whose latest change is unreadable may be as it was before.
func (m *Maintenance) BackupDamaged(ctx context.Context, out io.Writer, source string) (_ Salvage, err error) {
	fs, staging := m.settings.fs, m.dir+backupSuffix
	names, err := fs.List(m.dir)
	if err != nil {
		return Salvage{}, err
	}
	sealed, err := readSeal(fs, m.dir, names)
	if err != nil {
		return Salvage{}, err
	}
	r, err := openRemains(fs, m.dir, names)
	if err != nil {
		return Salvage{}, err
	}
	defer func() { err = errors.Join(err, r.close(), fs.RemoveAll(staging)) }()
	for name, file := range sealed.Files {
		if file.check(fs, fs.PathJoin(m.dir, name)) != nil {
			r.damaged[name] = true
		}
	}
	found := newInventory()
	if err := r.each(ctx, found.note); err != nil {
		return Salvage{}, err
	}
	if found.format > recordFormat {
		return Salvage{}, fmt.Errorf("%w: got %d, wanted at most %d", ErrFormat, found.format, recordFormat)
	}
	unfinished := found.keepWholeJobs()
	if unfinished += len(found.jobs); sealed.Jobs != nil {
		unfinished = found.keepOnly(sealed.unfinished())
	}
	records, hadRecords := found.records.keepStored(), int(found.records.latest.records)
	if sealed.Files != nil {
		hadRecords = int(sealed.Records)
	}
	if records > 0 && len(r.damaged) > 0 {
		found.cursor += lostSequences
	}
	if err := m.settings.fits(fs.PathDir(m.dir), found.bytes()+found.records.bytes()); err != nil {
		return Salvage{}, err
	}
	saved, err := m.inStore(ctx, staging, func(s *store) (int, error) { return found.copy(ctx, r, s) })
	if err != nil {
		return Salvage{}, fmt.Errorf("copy the readable jobs: %w", err)
	}
	info, err := m.archive(out, staging, source, saved)
	return Salvage{info, unfinished - saved, records, max(0, hadRecords-records), slices.Sorted(maps.Keys(r.damaged))}, err
}

// inventory finds the unfinished jobs among the writes of a store. No sequence is used twice, so one that was deleted
// anywhere is finished, whatever the order of the writes is.
type inventory struct {
	jobs     map[uint64]*trace // by sequence
	finished map[uint64]*bitset
	gaps     []gap
	options  map[uint64]*bitset // the jobs that should have options
	// unlisted and cleared say when the index last lost an id, and all ids.
	unlisted map[string]uint64
	cleared  uint64
	// flushed is the highest sequence in the tables. Pebble keeps old logs for reuse, whose jobs have long finished.
	flushed, cursor, format uint64

	records recordInventory
}

// trace is what is left of a job.
type trace struct {
	id                      string
	listed, progressed      uint64 // the order of its row in the index, and of its latest progress
	size                    int    // of its payload
	hasOptions, hasProgress bool
}

func newInventory() *inventory {
	return &inventory{jobs: map[uint64]*trace{}, finished: map[uint64]*bitset{}, options: map[uint64]*bitset{}, unlisted: map[string]uint64{},
		records: recordInventory{byKey: map[string]recordTrace{}}}
}

func bitsOf(sets map[uint64]*bitset, n uint64) *bitset {
	if sets[n] == nil {
		sets[n] = new(bitset)
	}
	return sets[n]
}

// job returns the trace of a sequence. That of a job in an old log is not kept.
func (v *inventory) job(w *write, sequence uint64) *trace {
	if v.cursor = max(v.cursor, sequence); !w.inLog {
		v.flushed = max(v.flushed, sequence)
	} else if sequence <= v.flushed && v.jobs[sequence] == nil {
		return new(trace)
	}
	if v.jobs[sequence] == nil {
		v.jobs[sequence] = new(trace)
	}
	return v.jobs[sequence]
}

// note takes a write. Those of the tables come first.
func (v *inventory) note(w *write) {
	if len(w.key) == 0 {
		return
	}
	n, _ := number(w.key) // zero for the other keys
	switch tag := w.key[0]; {
	case tag == tagRecord, tag == tagTally:
		v.records.note(w)
	case w.kind == pebble.InternalKeyKindRangeDelete:
		v.noteRange(w)
	case tag == tagMeta:
		v.noteMeta(w)
	case tag == tagIndex && !w.sets():
		v.unlisted[string(w.key[1:])] = max(w.order, v.unlisted[string(w.key[1:])])
	case tag == tagIndex:
		if sequence, err := decodeSequence(w.value); err == nil {
			j := v.job(w, sequence)
			j.id, j.listed = string(w.key[1:]), w.order
		}
	case tag == tagFinish, tag == tagPayload && !w.sets():
		bitsOf(v.finished, n/span).set(n, true)
	case !w.sets():
	case tag == tagPayload:
		v.job(w, n).size = len(w.value)
	case tag == tagOptions:
		v.job(w, n).hasOptions = true
	case tag == tagProgress:
		j := v.job(w, n)
		j.hasProgress, j.progressed = true, max(j.progressed, w.order)
	case tag == tagMarks:
		v.noteMarks(n, w.value)
	}
}

func (v *inventory) noteRange(w *write) {
	if w.key[0] == tagIndex {
		v.cleared = max(v.cleared, w.order)
	} else if w.key[0] == tagPayload && len(w.key) == 9 && len(w.value) == 9 {
		v.gaps = append(v.gaps, gap{binary.BigEndian.Uint64(w.key[1:]), binary.BigEndian.Uint64(w.value[1:])})
	}
}

func (v *inventory) noteMeta(w *write) {
	if format, err := decodeSequence(w.value); err == nil && string(w.key) == string(keyFormat) {
		v.format = max(v.format, format)
	}
	if h, err := decodeHeader(w.value); err == nil && string(w.key) == string(keyState) {
		if v.cursor = max(v.cursor, h.cursor); !w.inLog {
			v.flushed = max(v.flushed, h.cursor)
		}
	}
}

func (v *inventory) noteMarks(n uint64, row []byte) {
	if m, err := decodeMarks(row); err == nil {
		for i := range m.confirmed {
			if bitsOf(v.finished, n)[i] |= m.confirmed[i]; m.options != nil {
				bitsOf(v.options, n)[i] |= m.options[i]
			}
		}
	}
}

// keepWholeJobs leaves only the unfinished jobs that have an id, a payload and their options. Without those, a job
// could run before its time. It returns the number of the other unfinished jobs.
func (v *inventory) keepWholeJobs() (lost int) {
	sequences := slices.Sorted(maps.Keys(v.jobs))
	for _, g := range v.gaps {
		first, _ := slices.BinarySearch(sequences, g.from)
		for i := first; i < len(sequences) && sequences[i] < g.to; i++ {
			bitsOf(v.finished, sequences[i]/span).set(sequences[i], true)
		}
	}
	taken := map[string]bool{}
	for _, n := range slices.Backward(sequences) {
		j := v.jobs[n]
		isListed := j.id != "" && j.listed >= max(v.cleared, v.unlisted[j.id])
		switch {
		case bitsOf(v.finished, n/span).has(n), taken[j.id], j.size == 0 && !isListed:
		case j.id == "" || j.size == 0 || !j.hasOptions && bitsOf(v.options, n/span).has(n):
			lost++
		default:
			taken[j.id] = true // an earlier job with this id has finished
			continue
		}
		delete(v.jobs, n)
	}
	return lost
}

// keepOnly leaves the jobs with these ascending sequences, and returns the number of the sequences.
func (v *inventory) keepOnly(sequences []uint64) int {
	maps.DeleteFunc(v.jobs, func(n uint64, _ *trace) bool {
		_, found := slices.BinarySearch(sequences, n)
		return !found
	})
	for _, n := range sequences {
		v.cursor = max(v.cursor, n)
	}
	return len(sequences)
}

// bytes returns the size of the jobs' payloads.
func (v *inventory) bytes() (sum uint64) {
	for _, j := range v.jobs {
		sum += uint64(j.size)
	}
	return sum
}

// copy writes the jobs and the records to an empty store, and returns the number of jobs.
func (v *inventory) copy(ctx context.Context, r *remains, s *store) (saved int, err error) {
	b, spans := s.db.NewBatch(), map[uint64]*marks{}
	defer func() { err = errors.Join(err, b.Close()) }()
	set := func(key, value []byte) {
		if err == nil {
			err = b.Set(key, value, nil)
		}
		if err == nil && b.Len() >= salvageBatch {
			err = s.write(b)
			b.Reset()
		}
	}
	var records tally
	readErr := r.each(ctx, func(w *write) {
		if v.records.take(w) {
			records.records++
			set(w.key, w.value)
			return
		}
		n, _ := number(w.key)
		j := v.jobs[n]
		if j == nil || !w.sets() {
			return
		}
		if spans[n/span] == nil {
			spans[n/span] = &marks{options: new(bitset)}
		}
		// Each row is set only once, because it is later removed with SingleDelete.
		switch m, tag := spans[n/span], w.key[0]; {
		case tag == tagPayload && !m.accepted.has(n):
			m.accepted.set(n, true)
			set(idKey(tagIndex, j.id), appendNumber(nil, n))
			saved++
		case tag == tagOptions && !m.options.has(n):
			m.options.set(n, true)
		case tag == tagProgress && w.order == j.progressed:
			m.progress.set(n, true)
		default:
			return
		}
		set(w.key, w.value)
	})
	for n, m := range spans {
		set(numberKey(tagMarks, n), m.encode())
	}
	format := uint64(digestFormat)
	if records.records > 0 {
		format = recordFormat
		set(keyTally, records.encode())
	}
	if err = errors.Join(err, readErr); err != nil {
		return 0, err
	}
	return saved, errors.Join(s.setFormat(b, format), s.setHeader(b, header{cursor: v.cursor}), s.write(b))
}
