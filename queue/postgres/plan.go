package postgres

import (
	"fmt"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/workpull/operator/workpull"
)

// statementBytes is how many bytes of jobs and records go into one statement. The server holds
// several copies of it, and takes at most a GiB. A larger batch has several statements in one transaction.
const statementBytes = 32 << 20

// byteaArray is encoded by pgx without reflection.
type byteaArray = pgtype.FlatArray[[]byte]

// statement is the arguments of one call of commit_3.
type statement struct {
	keys, ids, types, payloads byteaArray
	marked                     byteaArray
	bits                       []int16

	// Each of these ends with its last value, so a batch without such values sends none.
	accepted []bool     // by keys
	options  [][]byte   // by keys
	digests  byteaArray // by keys

	records *recordChanges // nil if it changes none

	named []string // the MessageIDs of keys, then those of marked
	size  int      // in bytes
}

// planned is a batch as statements.
type planned struct {
	statements []*statement
	stores     []workpull.StoreRequest
	// place is where each store is among the distinct ones, and first which
	// store that is.
	place []int
	first []int
}

// mark is the states that a batch adds to a job.
type mark struct {
	id   string
	bits int16 // zero if the job's insert has them
}

// plan lays a batch out. No MessageID comes twice among the stores or among the marks.
// A job that the batch stores and only accepts has no mark.
func plan(batch workpull.WorkBatch) (*planned, error) {
	p := &planned{stores: batch.Stores()}
	p.addStatement()
	marks, markOf := marksOf(batch)
	places := make(map[string]int, len(p.stores))
	p.place = make([]int, len(p.stores))
	for i, r := range p.stores {
		id, payload, options := r.MessageID(), r.Payload(), r.Options()
		if id == "" || payload.TypeURL() == "" { // the zero request
			return nil, fmt.Errorf("request without a MessageID or payload: %w", workpull.ErrQueueConflict)
		}
		place, twice := places[id]
		if !twice {
			place = len(p.first)
			places[id] = place
			p.first = append(p.first, i)
			s := p.roomFor(len(id) + len(payload.TypeURL()) + payload.Size() + len(options) + len(r.Digest()))
			if at, ok := markOf[id]; ok && marks[at].bits == stateAccepted {
				s.accepted, marks[at].bits = put(s.accepted, len(s.keys), true), 0
			}
			if r.Digest() != "" {
				s.digests = put(s.digests, len(s.keys), []byte(r.Digest()))
			}
			s.store(id, payload, options)
		}
		p.place[i] = place
	}
	for _, m := range marks {
		if m.bits != 0 {
			p.roomFor(0).mark(m)
		}
	}
	p.addRecords(batch)
	return p, nil
}

// marksOf returns one mark for each job that the batch accepts or confirms, and its index by MessageID.
func marksOf(batch workpull.WorkBatch) ([]mark, map[string]int) {
	accepts, confirms := batch.Accepts(), batch.Confirms()
	marks := make([]mark, 0, len(accepts)+len(confirms))
	markOf := make(map[string]int, cap(marks))
	add := func(ids []string, bit int16) {
		for _, id := range ids {
			at, twice := markOf[id]
			if !twice {
				at = len(marks)
				markOf[id], marks = at, append(marks, mark{id: id})
			}
			marks[at].bits |= bit
		}
	}
	add(accepts, stateAccepted)
	add(confirms, stateConfirmed)
	return marks, markOf
}

// addStatement adds an empty statement. The arrays of commit_1 must not be nil, which would be NULL.
func (p *planned) addStatement() {
	p.statements = append(p.statements, &statement{keys: [][]byte{}, ids: [][]byte{}, types: [][]byte{}, payloads: [][]byte{}, marked: [][]byte{}, bits: []int16{}})
}

// roomFor returns the statement that takes the next bytes, and counts them.
func (p *planned) roomFor(bytes int) *statement {
	if size := p.statements[len(p.statements)-1].size; size > 0 && size+bytes > statementBytes {
		p.addStatement()
	}
	s := p.statements[len(p.statements)-1]
	s.size += bytes
	return s
}

func (s *statement) store(id string, payload workpull.ReliablePayload, options []byte) {
	if options != nil {
		s.options = put(s.options, len(s.keys), options)
	}
	key, long := keyOf(id)
	s.keys, s.ids = append(s.keys, key), append(s.ids, long)
	s.types, s.payloads = append(s.types, []byte(payload.TypeURL())), append(s.payloads, payload.Value())
	s.named = append(s.named, id)
}

func (s *statement) mark(m mark) {
	key, _ := keyOf(m.id)
	s.marked, s.bits, s.named = append(s.marked, key), append(s.bits, m.bits), append(s.named, m.id)
}

// put appends a value at an index, after as many zero values as that needs.
func put[T any](values []T, at int, value T) []T {
	return append(append(values, make([]T, at-len(values))...), value)
}
