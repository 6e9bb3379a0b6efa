package pebble

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"regexp"
	"time"
)

// Two processes take part in a backup. Maintenance.Backup creates a directory with a random name,
// the token, and passes the token to the process that has the queue open. That process calls
// Queue.Checkpoint. So only a caller that can write to the volume can cause a checkpoint.

// ErrUnknownToken means that no Maintenance.Backup of this queue has issued the token.
var ErrUnknownToken = errors.New("the backup was not started on this queue's volume")

// tokenForm matches the result of rand.Text.
var tokenForm = regexp.MustCompile(`^[A-Z2-7]{26,64}$`)

// checkpointName is the checkpoint's directory in that of its token.
const checkpointName = "checkpoint"

// Checkpoint writes the copy of the queue that a Maintenance.Backup with that token waits for.
// It returns the number of unfinished jobs in the copy. Commits wait while the log is copied; the
// tables are hard links. Call remove when the backup has ended or its process is gone.
func (q *Queue) Checkpoint(ctx context.Context, token string) (jobs int, remove func() error, err error) {
	s, err := q.use(ctx)
	if err != nil {
		return 0, nil, err
	}
	if !tokenForm.MatchString(token) {
		return 0, nil, ErrUnknownToken
	}
	home := s.settings.fs.PathJoin(s.dir+backupSuffix, token)
	if err := s.need(home, ErrUnknownToken); err != nil {
		return 0, nil, err
	}
	if _, err := read(ctx, s, func() (none, error) { return none{}, s.purge(ctx) }); err != nil {
		return 0, nil, err
	}
	jobs, err = inTurn(ctx, s, func() (int, error) {
		if err := errors.Join(s.learn(), s.fits(s.dir, s.db.Metrics().WAL.PhysicalSize)); err != nil {
			return 0, err
		}
		return s.live.jobs.Len(), s.backup(ctx, s.settings.fs.PathJoin(home, checkpointName))
	})
	remove = func() error { return s.discard(home) }
	if err != nil {
		return 0, nil, errors.Join(err, remove())
	}
	return jobs, remove, nil
}

// Backup writes an archive of the queue to out. The function checkpoint must pass its token to
// Queue.Checkpoint and return the number of jobs. Source is as in BackupInfo.
func (m *Maintenance) Backup(out io.Writer, source string, checkpoint func(token string) (jobs int, err error)) (_ BackupInfo, err error) {
	fs, token := m.settings.fs, rand.Text()
	home := fs.PathJoin(m.dir+backupSuffix, token)
	if err := fs.MkdirAll(home, 0o700); err != nil {
		return BackupInfo{}, err
	}
	defer func() { err = errors.Join(err, fs.RemoveAll(m.dir+backupSuffix)) }()
	jobs, err := checkpoint(token)
	if err != nil {
		return BackupInfo{}, err
	}
	return m.archive(out, fs.PathJoin(home, checkpointName), source, jobs)
}

// BackupReplaced writes an archive of the queue that the last restore replaced, or returns
// ErrNoReplaced. It does not open that queue, which may be corrupt.
func (m *Maintenance) BackupReplaced(out io.Writer, source string) (BackupInfo, error) {
	if err := m.settings.need(m.dir+replacedSuffix, ErrNoReplaced); err != nil {
		return BackupInfo{}, err
	}
	return m.archive(out, m.dir+replacedSuffix, source, -1)
}

func (m *Maintenance) archive(out io.Writer, dir, source string, jobs int) (BackupInfo, error) {
	info := BackupInfo{Source: source, Created: m.settings.now().UTC().Truncate(time.Second), Jobs: jobs}
	info, err := writeArchive(out, m.settings.fs, dir, info)
	if err != nil {
		return BackupInfo{}, fmt.Errorf("write the backup: %w", err)
	}
	return info, nil
}
