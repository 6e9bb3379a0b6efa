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

	untold   int    // jobs that were done since Pebble was told of gaps
	unmerged int    // jobs that were done since all tables were merged
	freed    uint64 // bytes of records that were removed or replaced since their tables were merged

	merge   chan error // nil, or what tells how the merge under way ended
	merging int        // jobs that it counts as merged then
	freeing uint64     // bytes of records that it counts as merged then
	cancel  context.CancelFunc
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
	select {
	case err := <-g.merge:
		g.merge = nil
		if err != nil { // there was no room for it
			s.mergeFailed(err)
			g.next = now.Add(mergePause)
			return
		}
		g.unmerged, g.freed = g.unmerged-g.merging, g.freed-g.freeing
	default:
	}
	switch {
	case g.merge != nil:
	case g.unmerged > s.live.jobs.Len() && !s.mostlyResults():
		g.merging, g.freeing = g.unmerged, g.freed
		s.beginMerge([]byte{0}, []byte{0xff})
	case s.manyRecordsGone():
		g.merging, g.freeing = 0, g.freed
		s.beginMerge([]byte{tagRecord}, after(tagRecord))
	}
}

// manyRecordsGone reports whether a merge of the records' tables pays.
func (s *store) manyRecordsGone() bool {
	if s.giveBack.freed < leastFreed {
		return false
	}
	all, err := s.tableBytes([]byte{tagRecord}, after(tagRecord))
	return err == nil && s.giveBack.freed*toldShare > all
}

// mostlyResults reports whether results and records take more than half of the tables. A merge would then
// copy more than it frees, and its copy would take the room of new results.
func (s *store) mostlyResults() bool {
	if !s.hasMetadata() {
		return false
	}
	results, err := s.tableBytes([]byte{tagResult}, after(tagRecord)) // no tag lies between them
	if err != nil {
		return false
	}
	all, err := s.tableBytes([]byte{0}, []byte{0xff})
	return err == nil && results > all/2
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
