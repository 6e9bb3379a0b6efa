package pebble

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// giveBack is what makes room on a full volume. Jobs that are done take room until
// Pebble merges the tables that they are in, which it has no reason to do while little is
// stored.
type giveBack struct {
	counted bool      // the spans have all jobs: they were loaded since the store was opened
	next    time.Time // not before then

	untold   int // jobs that were done since Pebble was told of gaps
	unmerged int // jobs that were done since their tables were merged
	freed    freedRecords

	merge   chan error // nil, or what tells how the merge under way ended
	merging int        // jobs that it counts as merged then
	freeing freedRange // records that it counts as merged meanwhile
	cancel  context.CancelFunc
}

// freedRecords has the records that were removed or replaced since their tables were merged.
type freedRecords struct {
	ranges  map[byte]freedRange // by family
	cleared uint64              // the bytes that sweeps have removed with rows that no table has yet
}

type freedRange struct {
	keyRange
	bytes uint64
}

func (f *freedRecords) add(r freedRange) {
	if r.bytes == 0 {
		return
	}
	if f.ranges == nil {
		f.ranges = map[byte]freedRange{}
	}
	if old, ok := f.ranges[r.from[1]]; ok {
		r = freedRange{keyRange{min(r.from, old.from), max(r.to, old.to)}, r.bytes + old.bytes}
	}
	f.ranges[r.from[1]] = r
}

const (
	// givesBack is how often that is done at most: each time writes a table.
	givesBack = time.Second
	// toldShare is which part of the jobs that are left has to be done at least.
	toldShare = 8
	// mostGaps bounds what Pebble is told at once.
	mostGaps = 1024
	// leastFreed is how many bytes of records have to be gone before their tables are merged.
	leastFreed = 1 << 20
)

// makeRoom has Pebble remove tables whose jobs are all done, which writes nothing but
// where those are. The room of jobs that share a table with others takes a merge: that
// writes all jobs that are left, which pays when they are fewer than those that go.
func (s *store) makeRoom() {
	g, now := &s.giveBack, s.now()
	if wait := g.next.Sub(now); !g.counted || wait > 0 && wait <= mergePause {
		return
	}
	g.next = now.Add(givesBack)
	s.expireResults()
	if g.untold*toldShare > s.live.jobs.Len() {
		if err := s.tellGaps(); err != nil {
			s.log.Error(err, "Cannot free the disk space of finished jobs", "directory", s.dir)
			return
		}
		g.untold = 0
	}
	if s.freeRecords(toldShare) && g.unmerged > s.live.jobs.Len() {
		g.merging = g.unmerged
		s.beginMerge([]byte{0}, []byte{tagResult - 1}) // results and records follow
	}
}

// noteMerged notes the end of the merge under way, if it has come, and reports whether the next one may begin.
func (s *store) noteMerged() bool {
	g := &s.giveBack
	select {
	case err := <-g.merge:
		if err != nil { // there was no room for it
			s.mergeFailed(err)
			g.freed.add(g.freeing)
			g.next = s.now().Add(mergePause)
		} else {
			g.unmerged -= g.merging
		}
		g.merge, g.merging, g.freeing = nil, 0, freedRange{}
		return err == nil
	default:
		return g.merge == nil
	}
}

// freeRecords has Pebble give back the room of removed records. It first flushes the rows of large sweeps. A later call
// merges what is left of one family, between its first and its last removed record, if one of share bytes there is gone.
// It reports whether another merge may begin.
func (s *store) freeRecords(share uint64) bool {
	g := &s.giveBack
	idle := s.noteMerged()
	if g.freed.cleared >= leastFreed {
		g.freed.cleared = 0
		if _, err := s.db.AsyncFlush(); err != nil {
			s.log.Error(err, "Cannot free the disk space of removed records", "directory", s.dir)
		}
		return idle
	}
	for first, r := range g.freed.ranges {
		if !idle || r.bytes < leastFreed {
			continue
		}
		if all, err := s.tableBytes([]byte(r.from), []byte(r.to)); err == nil && r.bytes*share > all {
			delete(g.freed.ranges, first)
			g.freeing, idle = r, false
			s.beginMerge([]byte(r.from), []byte(r.to))
		}
	}
	return idle
}

// tableBytes estimates the size of a range of keys in the tables. It avoids EstimateDiskUsage, which
// has a data race with the choice of compactions in Pebble v2.1.7.
func (s *store) tableBytes(from, to []byte) (size uint64, err error) {
	levels, err := s.db.SSTables(pebble.WithKeyRangeFilter(from, to), pebble.WithApproximateSpanBytes())
	for _, tables := range levels {
		for i := range tables {
			size += tables[i].ApproximateSpanBytes
		}
	}
	return size, err
}

// tellGaps has Pebble write to a table which sequences have no jobs any more.
func (s *store) tellGaps() error {
	b := s.db.NewBatch()
	defer b.Close()
	w := s.newWriter(b)
	for _, gap := range s.largestGaps() {
		w.failed(b.DeleteRange(numberKey(tagPayload, gap.from), numberKey(tagPayload, gap.to), nil))
		if s.hasMetadata() {
			w.failed(b.DeleteRange(numberKey(tagOptions, gap.from), numberKey(tagOptions, gap.to), nil))
		}
	}
	if s.live.jobs.Len() == 0 {
		w.failed(b.DeleteRange([]byte{tagIndex}, after(tagIndex), nil))
	}
	if err := w.flush(); err != nil {
		return err
	}
	if err := s.write(b); err != nil {
		return err
	}
	_, err := s.db.AsyncFlush()
	return err
}

// beginMerge has Pebble merge the tables of a range of keys, beside what else there is to do.
func (s *store) beginMerge(from, to []byte) {
	ctx, cancel := context.WithCancel(context.Background())
	over := make(chan error, 1)
	s.giveBack.merge, s.giveBack.cancel = over, cancel
	go func() {
		defer cancel()
		over <- s.db.Compact(ctx, from, to, false)
	}()
}

// endMerge ends the wait for a merge. What Pebble has begun it ends.
func (s *store) endMerge() {
	if g := &s.giveBack; g.merge != nil {
		g.cancel()
		if err := <-g.merge; err != nil {
			s.mergeFailed(err)
		}
	}
}

// mergeFailed notes a merge that did not end. It loses nothing.
func (s *store) mergeFailed(err error) {
	s.log.V(1).Info("Tables were not merged", "directory", s.dir, "reason", err.Error())
}

// gap is a run of sequences of which no job is left: from the first up to the second.
type gap struct{ from, to uint64 }

func (s *store) largestGaps() []gap {
	gaps := slices.Collect(s.gaps())
	if len(gaps) > mostGaps {
		slices.SortFunc(gaps, func(a, b gap) int { return cmp.Compare(b.to-b.from, a.to-a.from) })
		gaps = gaps[:mostGaps]
	}
	return gaps
}

func (s *store) gaps() iter.Seq[gap] {
	return func(yield func(gap) bool) {
		from := uint64(0)
		for _, n := range slices.Sorted(maps.Keys(s.spans)) {
			m := s.spans[n]
			if m.live == 0 {
				continue
			}
			for sequence := n * span; sequence < (n+1)*span; sequence++ {
				if !m.present.has(sequence) {
					continue
				}
				if sequence > from && !yield(gap{from, sequence}) {
					return
				}
				from = sequence + 1
			}
		}
		if from <= s.cursor {
			yield(gap{from, s.cursor + 1})
		}
	}
}
