package pebble

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"

	"github.com/workpull/operator/queue/internal/failpoint"
)

// hit is a failpoint of this package.
func hit(step string) {
	if failpoint.Enabled {
		failpoint.Hit("pebble-" + step)
	}
}

// open makes the directory, locks it, and opens what is in it. When it fails
// nothing is open.
func (s *store) open() (err error) {
	defer func() { err = explain(s.dir, err) }()
	if err := s.settings.fs.MkdirAll(s.dir, 0o755); err != nil {
		return err
	}
	dir := s.dir
	if _, onDisk := s.settings.fs.(groupFS); onDisk {
		// The lock is the process's: two names of one directory have to be one.
		if dir, err = filepath.EvalSymlinks(dir); err != nil {
			return err
		}
		shareSiblings(s.dir)
		if err = shareStore(dir); err != nil {
			return err
		}
	}
	if s.lock, err = s.lockStore(dir); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.lock.Close())
		}
	}()
	if err = s.checkWhole(dir); err != nil {
		return err
	}
	if err = s.sizeMemtables(); err != nil {
		return err
	}
	s.disk = newDisk(s.settings, dir)
	// Pebble takes the memory of what is not yet in tables off the cache.
	s.cache = pebble.NewCache(s.settings.cache + 2*int64(s.memory))
	if s.db, err = s.start(dir); err != nil {
		s.cache.Unref()
		return corrupt(err)
	}
	if err = s.disk.broken(); err == nil {
		err = s.read()
	}
	if err != nil {
		s.disk.leave()
		if closed := s.db.Close(); s.disk.broken() == nil {
			err = errors.Join(err, closed)
		}
		s.cache.Unref()
		return err
	}
	s.opened.Store(true)
	if s.hasMetadata() {
		go s.sweep()
	}
	return nil
}

// lockStore locks a store's directory. The error is ErrLocked only if the lock is held.
func (s settings) lockStore(dir string) (*pebble.Lock, error) {
	lock, err := pebble.LockDirectory(dir, s.fs)
	switch {
	case err == nil:
		return lock, nil
	case isHeld(err):
		return nil, fmt.Errorf("%w: %s: %w", ErrLocked, dir, err)
	}
	return nil, fmt.Errorf("lock %s: %w", dir, err)
}

// start opens Pebble. A panic of its on what it finds is an error.
func (s *store) start(dir string) (db *pebble.DB, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	if db, err = pebble.Open(dir, s.options()); err == nil {
		for _, log := range s.disk.keptLogs.release() {
			_ = s.disk.Remove(log) // the disk notes an error
		}
	}
	return db, err
}

// read takes what is in the store into memory: that is little, the jobs are
// read by a load.
func (s *store) read() error {
	if err := s.upgrade(); err != nil {
		return err
	}
	if _, err := s.get(keyState, func(v []byte) (err error) {
		s.header, err = decodeHeader(v)
		return err
	}); err != nil {
		return err
	}
	if _, err := s.get(keyTally, func(v []byte) (err error) {
		s.tally, err = decodeTally(v)
		return err
	}); err != nil {
		return err
	}
	s.epochs.Store(s.epoch)
	clear(s.spans)
	if err := s.each(tagMarks, nil, func(key, value []byte) (bool, error) {
		n, err := number(key)
		if err != nil {
			return false, err
		}
		s.spans[n], err = decodeMarks(value)
		return true, err
	}); err != nil {
		return err
	}
	s.remembers = s.window > 0
	s.due = 0
	return s.each(tagExpiry, nil, func([]byte, []byte) (bool, error) {
		s.remembers = true
		return false, nil
	})
}

// memtables are how many there may be: one that is written to, others that wait
// to become tables.
const memtables = 4

// options of Pebble. The format is pinned, so that another version of Pebble
// does not change what is on the disk.
func (s *store) options() *pebble.Options {
	o := &pebble.Options{
		FS: s.disk, Lock: s.lock, Cache: s.cache, Logger: logger{s.log, s.disk},
		FormatMajorVersion: pebble.FormatTableFormatV6,
		MemTableSize:       s.memory,
		// Tables that wait to be written, and runs of new tables, until writers
		// have to wait.
		MemTableStopWritesThreshold: memtables,
		L0CompactionThreshold:       2,
		// Writers never wait for merges: on a full volume these wait for the room that
		// the writers' confirmations make.
		L0StopWritesThreshold:       1 << 20,
		LBaseMaxBytes:               64 << 20,
		MaxOpenFiles:                1000,
		DisableAutomaticCompactions: s.noMerges,
		EventListener:               s.listener(),
	}
	// Small tables, most of which have payloads only: those go without a merge once all of
	// their jobs are done.
	o.TargetFileSizes[0] = min(2<<20, int64(s.memory)/8)
	// A table has rows of one family. Most families grow at one end, so their new tables overlap no others and need no merge.
	o.Experimental.SpanPolicyFunc = func(first []byte) (pebble.SpanPolicy, []byte, error) {
		return pebble.SpanPolicy{}, []byte(family(first).to), nil
	}
	for i := range o.Levels {
		// A MessageID that is not known is looked up for each job.
		o.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
	}
	return o
}

// logger is Pebble's way to speak. What it holds to be fatal breaks the store,
// and the process lives.
type logger struct {
	log interface {
		Info(string, ...any)
		Error(error, string, ...any)
	}
	disk *disk
}

func (l logger) Infof(string, ...any) {}

func (l logger) Errorf(format string, args ...any) {
	l.log.Error(fmt.Errorf(format, args...), "Pebble reported an error", "directory", l.disk.dir)
}

func (l logger) Fatalf(format string, args ...any) {
	l.disk.freeze("fatal error in Pebble", fmt.Errorf(format, args...)) //nolint:errcheck // the next write returns the error
}
