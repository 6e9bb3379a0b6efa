package pebble

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/workpull/operator/internal/idindex"
)

// live is the index in memory: the sequence of each job that is not compacted.
// It is there because nearly all look-ups are of new MessageIDs, which no table
// has, and those cost more than the writes of their jobs. Each job takes some 40
// bytes. Its MessageID is the controller's string.
type live struct {
	known atomic.Bool  // it was read from the store
	mu    sync.RWMutex // of what follows, which changes only in turn
	jobs  idindex.Index[indexed]
}

// learn takes the index from the store, where that was not done. It needs the
// turn.
func (s *store) learn() error {
	if s.live.known.Load() {
		return nil
	}
	jobs, err := s.index(context.Background())
	if err != nil {
		return err
	}
	s.take(sequencesByID(jobs))
	return nil
}

func sequencesByID(jobs []indexed) idindex.Index[indexed] {
	m := idindex.WithRoom[indexed](len(jobs))
	for _, j := range jobs {
		m.Put(j)
	}
	return m
}

// take replaces the index. It needs the turn.
func (s *store) take(m idindex.Index[indexed]) {
	s.live.mu.Lock()
	defer s.live.mu.Unlock()
	s.live.jobs = m
	s.live.known.Store(true)
}
