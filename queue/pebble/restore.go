package pebble

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// checkMemory is the cache and the memtable size with which a restore checks a store, in bytes.
// The check shares the memory limit of the producer's container.
const checkMemory = 4 << 20

// Restore unpacks an archive, plain or gzipped, next to the queue and reads every row of it. On
// success the restore is pending: FinishRestore puts it in place. The present queue is not
// touched and may be corrupt. After an error nothing is pending.
func (m *Maintenance) Restore(ctx context.Context, in io.Reader) (_ BackupInfo, err error) {
	defer func() { err = explain(m.dir, err) }()
	ready := m.dir + restoreSuffix
	if pending, err := m.settings.has(ready); err != nil {
		return BackupInfo{}, err
	} else if pending {
		return BackupInfo{}, ErrRestorePending
	}
	r, err := openArchive(in)
	if err != nil {
		return BackupInfo{}, err
	}
	// Opening the store writes the content of its logs again, as tables.
	if err := m.settings.fits(m.settings.fs.PathDir(m.dir), uint64(r.index.Bytes+r.index.LogBytes)); err != nil {
		return BackupInfo{}, err
	}
	staging := ready + partialSuffix
	defer func() {
		if err != nil {
			err = errors.Join(err, m.settings.discard(ready), m.settings.fs.RemoveAll(staging))
		}
	}()
	if err := m.unpack(r, staging); err != nil {
		return BackupInfo{}, err
	}
	info := r.index.BackupInfo
	if info.Jobs, err = m.prepare(ctx, staging); err != nil {
		return BackupInfo{}, fmt.Errorf("check the queue in the backup: %w", err)
	}
	return info, m.settings.rename(staging, ready)
}

func (m *Maintenance) unpack(r *archiveReader, dir string) error {
	fs := m.settings.fs
	if err := fs.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	manifest := false
	err := r.files(func(name string, content io.Reader) error {
		manifest = manifest || strings.HasPrefix(name, "marker.manifest.")
		f, err := fs.Create(fs.PathJoin(dir, name), vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		if _, err = io.Copy(f, content); err == nil {
			err = f.Sync()
		}
		return errors.Join(err, f.Close())
	})
	if err != nil {
		return err
	}
	if !manifest { // Pebble would create an empty store
		return fmt.Errorf("%w: it holds no queue", ErrNotArchive)
	}
	return m.settings.syncDir(dir)
}

// prepare opens an unpacked store, checks it and resets its epoch. It returns the number of jobs.
func (m *Maintenance) prepare(ctx context.Context, dir string) (jobs int, err error) {
	return m.inStore(ctx, dir, func(s *store) (int, error) {
		jobs, err := s.readAll(ctx)
		if err != nil {
			return 0, err
		}
		return jobs, s.resetEpoch()
	})
}

// inStore opens or creates a store beside the queue, with little memory, and closes it after do.
func (m *Maintenance) inStore(ctx context.Context, dir string, do func(*store) (int, error)) (jobs int, err error) {
	q := &Queue{dir: dir, settings: m.settings}
	q.settings.cache, q.settings.memory, q.settings.noMerges, q.settings.patience = checkMemory, checkMemory, true, time.Minute
	s, err := q.use(ctx)
	if err != nil {
		return 0, err
	}
	jobs, err = inTurn(ctx, s, func() (int, error) { return do(s) })
	return jobs, errors.Join(err, q.Close())
}

// readAll reads every row, so that Pebble verifies its checksums, and returns the number of jobs.
func (s *store) readAll(ctx context.Context) (int, error) {
	rows := map[byte]int{}
	for _, tag := range []byte{tagIndex, tagPayload, tagMarks, tagFinish, tagProgress, tagDone, tagExpiry, tagOptions, tagResult, tagRecord} {
		if err := s.each(tag, nil, func(_, _ []byte) (bool, error) {
			rows[tag]++
			return true, ctx.Err()
		}); err != nil {
			return 0, err
		}
	}
	if rows[tagIndex] > rows[tagPayload] {
		return 0, fmt.Errorf("%w: it has %d jobs and %d payloads", ErrCorrupt, rows[tagIndex], rows[tagPayload])
	}
	return rows[tagIndex], nil
}

// resetEpoch makes the next load the first, as in a new queue.
//
// Workers that outlive a producer repeat their last confirmations, by MessageID and sequence, to a
// producer of a higher epoch. The restored queue may hold other jobs under both, which would be
// lost. Workers forget their confirmations when they meet an epoch that is not higher.
func (s *store) resetEpoch() error {
	b := s.db.NewBatch()
	defer b.Close()
	first := s.header
	first.epoch = 0
	if err := s.setHeader(b, first); err != nil {
		return err
	}
	return s.write(b)
}

// CancelRestore removes the pending restore, or returns ErrNoRestore or ErrRestoreBegun.
func (m *Maintenance) CancelRestore() error {
	if err := m.settings.need(m.dir+restoreSuffix, ErrNoRestore); err != nil {
		return err
	}
	present, err := m.settings.has(m.dir)
	if err != nil {
		return err
	}
	if replaced, err := m.HasReplaced(); err != nil {
		return err
	} else if replaced && !present { // between the steps of swap: the next start would find no queue
		return ErrRestoreBegun
	}
	return m.settings.discard(m.dir + restoreSuffix)
}

// HasReplaced reports whether a replaced queue exists. The next FinishRestore that restores deletes it.
func (m *Maintenance) HasReplaced() (bool, error) { return m.settings.has(m.dir + replacedSuffix) }

// DeleteReplaced deletes the queue that the last restore replaced, or returns ErrNoReplaced.
func (m *Maintenance) DeleteReplaced() error {
	if err := m.settings.need(m.dir+replacedSuffix, ErrNoReplaced); err != nil {
		return err
	}
	return m.settings.discard(m.dir + replacedSuffix)
}

// FinishRestore puts a pending restore in place of the queue in dir, and reports whether there was
// one. The previous queue moves to dir + ".replaced", in place of an earlier one. FinishRestore also
// removes the leftovers of an interrupted backup or restore.
//
// Call it at each start, and open the queue only after it has succeeded: after an error or a crash
// the next call completes the swap. The error is ErrLocked while the queue is open.
func FinishRestore(dir string, options ...Option) (restored bool, err error) {
	m, err := newMaintenance(dir, options)
	if err != nil {
		return false, err
	}
	pending, err := m.settings.has(m.dir + restoreSuffix)
	if err == nil && !pending {
		m.tidy()
		return false, nil
	}
	if err == nil {
		err = m.begin()
	}
	if err == nil {
		restored, err = m.swap()
		err = errors.Join(err, m.Close())
	}
	if err != nil {
		return false, fmt.Errorf("finish the restore of the queue in %s: %w", dir, explain(m.dir, err))
	}
	return restored, nil
}

// tidy removes leftovers. A failure does not keep the queue from being opened.
func (m *Maintenance) tidy() {
	if !slices.ContainsFunc(m.leftovers(), func(path string) bool {
		exists, _ := m.settings.has(path) // an unreadable one cannot be removed either
		return exists
	}) {
		return
	}
	err := m.begin()
	if err == nil {
		err = m.Close()
	}
	if err != nil && !errors.Is(err, ErrBusy) {
		m.settings.log.Error(err, "Cannot clean up after an interrupted backup or restore", "directory", m.dir)
	}
}

// swap takes two atomic steps. Between them the queue's directory is missing and the restore is
// still pending.
func (m *Maintenance) swap() (bool, error) {
	s := m.settings
	if pending, err := s.has(m.dir + restoreSuffix); !pending { // canceled before the lock was taken
		return false, err
	}
	present, err := s.has(m.dir)
	if present {
		err = m.setAside()
	}
	if err != nil {
		return false, err
	}
	return true, s.rename(m.dir+restoreSuffix, m.dir)
}

func (m *Maintenance) setAside() error {
	s := m.settings
	lock, err := s.lockStore(m.dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := s.discard(m.dir + replacedSuffix); err != nil {
		return err
	}
	return s.rename(m.dir, m.dir+replacedSuffix)
}
