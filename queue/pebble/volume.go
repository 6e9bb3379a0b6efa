package pebble

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/workpull/operator/workpull"
)

// What a store takes of its volume follows from the volume's size, unless it was set
// and up to the defaults. Pebble keeps up to six logs of a memtable each, also when
// there are no jobs, and a small volume would be full of them.
const (
	logShare     = 64 // a memtable is that part of the volume
	reserveShare = 4
	leastMemory  = 1 << 20
)

// usageOf returns the usage of a directory's volume. A file system that does not report it counts
// as unlimited.
func (s settings) usageOf(dir string) (vfs.DiskUsage, error) {
	usage, err := s.fs.GetDiskUsage(dir)
	if err == nil && s.ephemeral > 0 {
		usage, err = s.ephemeralUsage(dir, usage)
	}
	switch {
	case errors.Is(err, vfs.ErrUnsupported):
		return vfs.DiskUsage{AvailBytes: 1 << 62, TotalBytes: 1 << 62}, nil
	case err != nil:
		return usage, fmt.Errorf("read the free disk space: %w", err)
	}
	return usage, nil
}

// reserveOf returns the reserve on a volume, in bytes.
func (s settings) reserveOf(usage vfs.DiskUsage) uint64 {
	if s.reserve > 0 {
		return s.reserve
	}
	return min(DefaultReserve, usage.TotalBytes/reserveShare)
}

// sizeMemtables sets how much is collected in memory, and in a log.
func (s *store) sizeMemtables() error {
	if s.memory > 0 {
		return nil
	}
	usage, err := s.usageOf(s.dir)
	s.memory = min(cmp.Or(s.maxMemory, DefaultMemory), max(leastMemory, usage.TotalBytes/logShare))
	return err
}

// free is what the volume had when it was last asked.
type free struct {
	asked               time.Time
	written             uint64 // since
	size, left, reserve uint64
	jobs, records       uint64 // in tables
}

// Volume describes the room of a store. Its Size is that of the volume, or of the part that WithEphemeralLimit allows.
// Free is what is free above the reserve. Jobs and Records count only what is in tables.
type Volume = workpull.Volume

// Volume returns the room of the store as it was at most a second ago. It waits for no other operation. It reports
// false if the store is not open, or if its volume cannot be asked.
func (q *Queue) Volume() (Volume, bool) {
	q.mu.Lock()
	s := q.store
	q.mu.Unlock()
	if s == nil || !s.opened.Load() {
		return Volume{}, false
	}
	last := s.measured.Load()
	if last == nil || s.now().Sub(last.asked).Abs() >= time.Second {
		var err error
		if last, err = s.measure(); err != nil {
			return Volume{}, false
		}
	}
	return Volume{Size: int64(last.size), Free: int64(last.left) - int64(last.reserve), Jobs: int64(last.jobs), Records: int64(last.records)}, true
}

// measure asks the volume. It needs no turn.
func (s *store) measure() (*free, error) {
	usage, err := s.usageOf(s.dir)
	if err != nil {
		return nil, err
	}
	f := &free{asked: s.now(), size: usage.TotalBytes, left: usage.AvailBytes, reserve: s.reserveOf(usage)}
	f.jobs, f.records = s.tableUse()
	s.measured.Store(f)
	return f, nil
}

// tableUse returns the size of the tables of jobs, and of those of results and records. It reads none, and needs no turn.
func (s *store) tableUse() (jobs, records uint64) {
	if !s.reading.TryRLock() { // the store is closing
		return 0, 0
	}
	defer s.reading.RUnlock()
	if s.closed || !s.opened.Load() {
		return 0, 0
	}
	levels, _ := s.db.SSTables() // only its options can fail
	for _, tables := range levels {
		for i := range tables {
			if t := &tables[i]; t.Smallest.UserKey[0] < tagResult {
				jobs += t.Size
			} else {
				records += t.Size
			}
		}
	}
	return jobs, records
}

// look asks what is free, if that was a second ago or an eighth of the reserve was
// stored since: each job is written to a log, to a table, and again when tables are
// merged.
func (s *store) look() error {
	if !s.free.asked.IsZero() && s.free.written <= s.free.reserve/8 && s.now().Sub(s.free.asked).Abs() < time.Second {
		return nil
	}
	f, err := s.measure()
	if err != nil {
		return err
	}
	s.free = *f
	s.disk.kept.Store(s.free.reserve / 2)
	return nil
}

// room refuses a write of some bytes if too little of the reserve would be left for its need. New jobs leave all of it.
// Results may begin while three quarters are free, because merges need the second quarter, and the log needs the rest.
// No result may take the last quarter, unless the store is ephemeral: its writes do not fail, and others can take its room.
func (s *store) room(need workpull.Need, bytes uint64) error {
	if s.free.written += bytes; need == workpull.NeedsNoRoom || need == workpull.NeedsLastRoom && s.ephemeral > 0 {
		return nil
	}
	if err := s.look(); err != nil {
		return err
	}
	reserve := s.free.reserve
	wanted := reserve/4 + bytes
	switch {
	case need == workpull.NeedsResultRoom:
		wanted = max(wanted, reserve-reserve/4)
	case need == workpull.NeedsJobRoom && s.ephemeral > 0:
		wanted = reserve + bytes*ephemeralCopies
	case need == workpull.NeedsJobRoom:
		wanted = reserve + bytes
	}
	if s.free.left < wanted {
		s.makeRoom()
		s.free.asked = time.Time{} // that may be over at any moment
		return fmt.Errorf("%d bytes are free, wanted %d with the reserve: %w", s.free.left, wanted, ErrDiskFull)
	}
	return nil
}

// finished notes jobs that are done and records that are gone.
func (s *store) finished(jobs int, records freedRecords) {
	if jobs+len(records.ranges) == 0 {
		return
	}
	g := &s.giveBack
	g.untold, g.unmerged, g.freed.cleared = g.untold+jobs, g.unmerged+jobs, g.freed.cleared+records.cleared
	for _, r := range records.ranges {
		g.freed.add(r)
	}
	s.makeRoomIfLow()
}

// makeRoomIfLow has room given back before it is needed.
func (s *store) makeRoomIfLow() {
	if err := s.look(); err == nil && s.free.left < 2*s.free.reserve {
		s.makeRoom()
	}
}
