package pebble

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
)

// Backup writes a copy of the store to a directory, which must not exist, while
// the queue is in use. The copy holds every commit that was acknowledged before the
// call, and possibly some later ones, in order. Tables are hard
// links where the directory is on the same volume, and copies otherwise; the log
// is copied.
//
// To restore, open a queue on the directory or on a copy of it. Jobs that finished
// after the backup run again, and jobs that were stored after it are missing.
// Delivery.QueueEpoch goes back too, so reset any fence that is built on it. If the
// backup is of another queue, restart the workers while the producer is stopped.
// Otherwise a worker can confirm a restored job that has the id of a job that it
// has just finished. The command workpull restore prevents that by itself.
//
// Move the copy off the volume, because its hard links keep tables that the queue
// has deleted.
//
// If the context ends, Backup returns its error, and the copy is removed when it is
// complete. A process that dies leaves dir + ".partial", which is not a backup.
func (q *Queue) Backup(ctx context.Context, dir string) error {
	s, err := q.use(ctx)
	if err == nil {
		dir, err = filepath.Abs(dir)
	}
	if err == nil {
		_, err = read(ctx, s, func() (none, error) {
			if err := s.purge(ctx); err != nil {
				return none{}, err
			}
			return none{}, s.backup(ctx, dir)
		})
	}
	if err != nil {
		return fmt.Errorf("back up queue in %s to %s: %w", q.dir, dir, err)
	}
	return nil
}

// backup makes the copy under another name, so that a directory of that name is
// a whole one.
func (s *store) backup(ctx context.Context, dir string) (err error) {
	if _, err := s.disk.Stat(dir); err == nil {
		return fs.ErrExist
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	partial := dir + partialSuffix
	if err := s.settings.fs.RemoveAll(partial); err != nil {
		return err
	}
	hit("before-backup")
	err = s.copyTo(partial)
	err = errors.Join(err, ctx.Err())
	if err == nil {
		err = s.rename(partial, dir)
	}
	hit("after-backup")
	if err != nil {
		return errors.Join(err, s.settings.fs.RemoveAll(partial))
	}
	return nil
}

// copyAttempts bounds how often a backup copies the store.
const copyAttempts = 5

// copyTo writes a checkpoint whose log can be read. Pebble reuses log files, so commits can overtake
// the copy of the newest one. The copy then has old bytes before new records, and is repeated.
func (s *store) copyTo(dir string) error {
	for attempt := 1; ; attempt++ {
		if err := errors.Join(s.db.Checkpoint(dir), s.disk.broken()); err != nil {
			return err
		}
		err := checkTail(s.settings.fs, dir)
		if err == nil && s.purged.Load() != nil {
			return trimLogs(s.settings.fs, dir)
		}
		if !errors.Is(err, ErrCorrupt) || attempt == copyAttempts {
			return err
		}
		if err := s.settings.fs.RemoveAll(dir); err != nil {
			return err
		}
	}
}
