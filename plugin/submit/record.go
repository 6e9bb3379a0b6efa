package submit

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/workpull/operator/plugin/jobfile"
)

// accepted marks a job in a Record.
const accepted = 1

// Record says which jobs of a spool a producer has accepted, with one byte for each job. It outlives a
// run that is cut, because a producer forgets the ids of finished jobs after some minutes.
type Record struct {
	marks []byte
	file  *os.File // nil if the record is only in memory
}

// NewRecord returns a record without accepted jobs, which is only in memory.
func NewRecord(s *Spool) *Record { return &Record{marks: make([]byte, s.Jobs)} }

// Open stores the record in a folder from now on. It loads the record of an earlier run with the same
// jobs, group, ties and queue, unless fresh is set. After an error, the record still works.
func (r *Record) Open(s *Spool, dir, queue string, fresh bool) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	flags := os.O_RDWR | os.O_CREATE
	if fresh {
		flags |= os.O_TRUNC
	}
	sum := sha256.Sum256(s.digest.Sum([]byte(queue)))
	file, err := os.OpenFile(filepath.Join(dir, fmt.Sprintf("submit-%x", sum[:16])), flags, 0o600)
	if err != nil {
		return err
	}
	r.file = file
	stored, err := io.ReadAll(file)
	if err != nil {
		return err
	}
	// The group and the ties follow the marks. Jobs with other ones are other work.
	group := []byte(s.group + "\n")
	if s.ties != (jobfile.Ties{}) {
		group = fmt.Appendf(group, "%q\n", s.ties)
	}
	if len(stored) > s.Jobs && bytes.Equal(stored[s.Jobs:], group) {
		copy(r.marks, stored)
		return nil
	}
	if err := file.Truncate(0); err != nil {
		return err
	}
	_, err = file.WriteAt(group, int64(s.Jobs))
	return err
}

// Accepted returns the number of accepted jobs, and when the last of them was stored.
func (r *Record) Accepted() (jobs int, last time.Time) {
	if info, err := r.file.Stat(); err == nil { // a nil file gives an error
		last = info.ModTime()
	}
	return bytes.Count(r.marks, []byte{accepted}), last
}

// LastID returns the id of the last accepted job, or "".
func (r *Record) LastID(s *Spool) (string, error) {
	last := bytes.LastIndexByte(r.marks, accepted)
	for j, err := range s.all() {
		if err != nil || j.index == last {
			return j.ID, err
		}
	}
	return "", nil
}

// store writes the marks of the jobs from one index to another.
func (r *Record) store(first, last int) error {
	if r.file == nil {
		return nil
	}
	if _, err := r.file.WriteAt(r.marks[first:last+1], int64(first)); err != nil {
		return fmt.Errorf("note which jobs are accepted: %w", err)
	}
	return nil
}

// Close keeps the record if the run was cut after it had submitted a job. Otherwise the next run of
// the same jobs is a new one.
func (r *Record) Close(cut bool) error {
	if r.file == nil {
		return nil
	}
	err := r.file.Close()
	if !cut || !slices.Contains(r.marks, accepted) {
		if removal := os.Remove(r.file.Name()); !errors.Is(removal, fs.ErrNotExist) {
			err = errors.Join(err, removal)
		}
	}
	return err
}
