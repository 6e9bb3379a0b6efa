package pebble

import (
	"bytes"
	"slices"
	"time"

	"github.com/workpull/operator/workpull"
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

// newResult is a result that a commit writes.
type newResult struct {
	job int // index in change.jobs
	workpull.JobResult
	omitted bool // for lack of room
}

// unrefusedBytes returns the size of the results and the records for which no commit is refused.
func (c *change) unrefusedBytes() (sum int) {
	for _, r := range c.results {
		sum += r.Size()
	}
	for _, r := range c.records.written {
		if !r.Refusable {
			sum += recordSize(r)
		}
	}
	return sum
}

// fitResults leaves out the results and the dispensable records for which the volume has no room. Their jobs are still
// confirmed, because confirmations make room. Results may use a quarter of the reserve. Merges
// need the second quarter, and the log needs the rest.
func (c *change) fitResults() error {
	size := c.unrefusedBytes()
	if size == 0 {
		return nil
	}
	c.free.written += uint64(size)
	if err := c.store.look(); err != nil {
		return err
	}
	lost, needed := 0, c.free.reserve-c.free.reserve/4+uint64(c.bytes)
	omits := func(size int) bool {
		if needed+uint64(size) > c.free.left {
			lost++
			return true
		}
		needed += uint64(size)
		return false
	}
	for i, r := range c.results {
		c.results[i].omitted = omits(r.Size())
	}
	c.records.written = slices.DeleteFunc(c.records.written, func(r workpull.Record) bool { return r.Dispensable && omits(recordSize(r)) })
	if lost > 0 {
		c.reportLost(lost)
	}
	return nil
}

// reportLost logs results that were left out, at most once in sweepInterval.
func (s *store) reportLost(results int) {
	s.free.asked = time.Time{} // there may be room at any moment
	s.lost.results += results
	if now := s.now(); now.Sub(s.lost.reported).Abs() >= sweepInterval {
		s.lost.reported = now
		s.log.Error(ErrDiskFull, "Jobs are confirmed without their results: enlarge the volume, or shorten both the retention and the deduplication window", "directory", s.dir, "results", s.lost.results)
	}
}

// lostResults counts the results that were left out since the store was opened.
type lostResults struct {
	results  int
	reported time.Time
}

// writeResults writes the results. An omitted one needs format 2 as well, because its job's row
// has the expiry.
func (c *change) writeResults(w *writer) {
	for _, r := range c.results {
		if t := &c.jobs[r.job]; !r.omitted {
			w.set(timeKey(tagResult, t.expires, t.sequence), r.Value())
		}
		w.needs = max(w.needs, metadataFormat)
	}
}

// result reads a job's result, or returns nil if it was omitted or removed. It needs no turn.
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
