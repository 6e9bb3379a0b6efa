package ended

import (
	"slices"
	"sync"
	"time"
)

const (
	// MemoryResultBytes bounds the results of a Memory. Beyond it, the oldest are forgotten.
	MemoryResultBytes = 64 << 20
	// keptBytes is about what a record takes beside its summary and its result.
	keptBytes = 256
	// partRecords is how many records a search takes each time that it holds the lock.
	partRecords = 100
)

// Memory has the latest records of an endpoint without a complete queue. It is safe for concurrent use. A record whose
// result is still kept stays even beyond the limits of size and age.
type Memory struct {
	size int           // 0 is no limit
	age  time.Duration // 0 is no limit

	mu    sync.Mutex
	byID  map[string]*kept
	order []*kept // the oldest first
	total uint64

	withResults []*kept // the oldest first
	bytes       int     // of these records
}

type kept struct {
	id      string
	summary []byte
	digest  uint64
	added   time.Time

	result       *Result // nil once it is forgotten
	retention    time.Duration
	acknowledged bool
	listed       bool // it is in the order
}

func (k *kept) size() int { return keptBytes + len(k.summary) + k.result.Size() }

func (k *kept) decode() *Record {
	r := new(Record)
	_ = r.DecodeSummary(k.summary) // Add has encoded it
	r.Digest, r.Acknowledged = k.digest, k.acknowledged
	return r
}

// NewMemory returns a memory that keeps at most size records, each for the time age. Zero is no limit.
func NewMemory(size int, age time.Duration) *Memory {
	return &Memory{size: size, age: age, byID: map[string]*kept{}}
}

// Add keeps a record, and a result for its retention. The result may be nil.
func (m *Memory) Add(now time.Time, r *Record, result *Result, retention time.Duration) {
	k := &kept{r.ID, r.AppendSummary(make([]byte, 0, 96)), r.Digest, now, result, retention, r.Acknowledged, true}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byID[r.ID], m.order = k, append(m.order, k); result != nil {
		m.withResults, m.bytes = append(m.withResults, k), m.bytes+k.size()
	}
	m.total++
	m.trim(now)
}

// Find returns the latest record with an id and its result, or nil for each that it lacks. A nil Memory has none.
func (m *Memory) Find(now time.Time, id string) (*Record, *Result) {
	if m == nil {
		return nil, nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.trim(now); m.byID[id] == nil {
		return nil, nil
	}
	return m.byID[id].decode(), m.byID[id].result
}

// Expire forgets the records that are too old.
func (m *Memory) Expire(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.trim(now)
}

func (m *Memory) trim(now time.Time) {
	for len(m.withResults) > 0 {
		k := m.withResults[0]
		if m.bytes <= MemoryResultBytes && now.Sub(k.added) < k.retention {
			break
		}
		m.bytes -= k.size()
		k.result, m.withResults[0], m.withResults = nil, nil, m.withResults[1:]
		m.forget(k)
	}
	for len(m.order) > 0 {
		k := m.order[0]
		if (m.size == 0 || len(m.order) <= m.size) && (m.age == 0 || now.Sub(k.added) < m.age) {
			return
		}
		k.listed, m.order[0], m.order = false, nil, m.order[1:]
		m.forget(k)
	}
}

// forget removes a record that is in neither list.
func (m *Memory) forget(k *kept) {
	if !k.listed && k.result == nil && m.byID[k.id] == k {
		delete(m.byID, k.id)
	}
}

// Search is like that of a Journal. The positions count from 1.
func (m *Memory) Search(now time.Time, s *Search) (next uint64) {
	for next = s.At; ; {
		var part []*kept
		if part, next = m.part(now, next); len(part) == 0 {
			return 0
		}
		for _, k := range slices.Backward(part) {
			if r := k.decode(); s.Matches(&r.Info) && !s.Visit(r, next) {
				return next
			}
			next--
		}
		if !s.goesOn(len(part)) {
			return next
		}
	}
}

// part returns some records up to a position, and the position of the last one.
func (m *Memory) part(now time.Time, from uint64) (_ []*kept, last uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.trim(now)
	forgotten := m.total - uint64(len(m.order))
	last = max(forgotten, min(from, m.total))
	end := int(last - forgotten)
	return slices.Clone(m.order[max(0, end-partRecords):end]), last
}

// Forget removes all records and their results. The total stays.
func (m *Memory) Forget() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.byID, m.order, m.withResults, m.bytes = map[string]*kept{}, nil, nil, 0
}

// Total counts all records that were ever added.
func (m *Memory) Total() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.total
}

// Len counts the records that are kept.
func (m *Memory) Len() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.byID)
}
