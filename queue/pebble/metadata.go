package pebble

import (
	"bytes"
	"time"
)

// sweepInterval is how often expired results are removed while the volume has room. Each removal
// writes a table.
const sweepInterval = time.Minute

// newOptions are the options of a job that a commit stores.
type newOptions struct {
	job   int // index in change.jobs
	value []byte
}

// writeOptions writes the options, and marks their jobs so that they are removed together.
func (c *change) writeOptions(w *writer) {
	for _, o := range c.options {
		t := &c.jobs[o.job]
		if t.finished() {
			continue
		}
		m := c.span(t.sequence)
		if m.options == nil {
			m.options = new(bitset)
		}
		m.options.set(t.sequence, true)
		w.dirty[t.sequence/span] = m
		w.set(numberKey(tagOptions, t.sequence), o.value)
		w.needs = max(w.needs, metadataFormat)
	}
}

// result reads a result that v0.6.0 has stored, or returns nil if it was omitted or removed. It needs no turn.
func (s *store) result(job completed) (value []byte, err error) {
	_, err = s.get(timeKey(tagResult, job.expires, job.sequence), func(v []byte) error {
		value = bytes.Clone(v)
		return nil
	})
	return value, err
}

// sweep frees the room of expired results and of removed records until the store closes or breaks, so that an idle
// queue frees it too.
func (s *store) sweep() {
	ticker := time.NewTicker(s.sweeps)
	defer ticker.Stop()
	var turn chan struct{} // nil until the next tick
	for {
		select {
		case <-ticker.C:
			turn = s.turn
		case turn <- struct{}{}:
			_, _ = guarded(s, func() (none, error) { // a broken store has logged why
				s.expireResults()
				s.makeRoomIfLow() // the last sweep may have come while no merge could begin
				s.freeRecords(2)
				return none{}, nil
			})
			<-turn
			turn = nil
		case <-s.disk.left:
			return
		case <-s.disk.ice:
			return
		}
	}
}

// expireResults removes all expired results, and logs a failure. It needs the turn.
func (s *store) expireResults() {
	if !s.hasMetadata() {
		return
	}
	if err := s.removeResults(timeKey(tagResult, nanos(s.now())+1, 0)); err != nil {
		s.log.Error(err, "Cannot free the disk space of expired results", "directory", s.dir)
	}
}

// removeResults removes the results before a key with one row, whatever their number. It flushes
// that row to a table, so that Pebble deletes the tables which it covers.
func (s *store) removeResults(end []byte) error {
	some := false
	if err := s.each(tagResult, nil, func(key, _ []byte) (bool, error) {
		some = bytes.Compare(key, end) < 0
		return false, nil
	}); err != nil || !some {
		return err
	}
	b := s.db.NewBatch()
	defer b.Close()
	if err := b.DeleteRange([]byte{tagResult}, end, nil); err != nil {
		return err
	}
	if err := s.write(b); err != nil {
		return err
	}
	_, err := s.db.AsyncFlush()
	return err
}
