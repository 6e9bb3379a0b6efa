package pebble

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/workpull/operator/workpull"
)

// saveProgress keeps the progress of jobs. Only where a job has some is
// marked, so that a job that has none costs nothing.
func (s *store) saveProgress(epoch workpull.QueueEpoch, progress []workpull.JobProgress) error {
	if err := s.check(epoch); err != nil {
		return err
	}
	if err := s.learn(); err != nil {
		return err
	}
	c := change{store: s, cursor: s.cursor, jobs: make([]touched, 0, len(progress)), byID: make(map[string]int, len(progress))}
	scarce := s.look() == nil && s.free.left < s.free.reserve/4*3
	rows := make([][]byte, len(progress))
	for i, p := range progress {
		if _, err := c.known(p.MessageID()); err != nil {
			return err
		}
		if scarce {
			p = p.Shortened()
		}
		var err error
		if rows[i], err = p.MarshalJSON(); err != nil {
			return fmt.Errorf("progress of job %q: %w", p.MessageID(), err)
		}
	}
	b := s.db.NewBatch()
	defer b.Close()
	w := s.newWriter(b)
	for i, p := range progress {
		t := &c.jobs[c.byID[p.MessageID()]]
		if t.knowledge != stored || t.wasConfirmed {
			continue // it is over
		}
		w.set(numberKey(tagProgress, t.sequence), rows[i])
		s.free.written += uint64(len(rows[i]))
		if m := s.span(t.sequence); !m.progress.has(t.sequence) {
			m.progress.set(t.sequence, true)
			w.dirty[t.sequence/span] = m
		}
	}
	c.writeMarks(&w)
	if err := w.flush(); err != nil {
		return s.disk.freeze("build a batch", err)
	}
	return s.write(b)
}

// storedProgress adds the rows of the jobs that have progress to an answer.
func (s *store) storedProgress(ids []string, answer *workpull.ProgressRows) error {
	return s.seekEach(tagProgress, ids, func(id string, _ uint64, row []byte) (bool, error) {
		if row != nil {
			answer.Add(id, row)
		}
		return true, nil
	})
}

// payloads are those of stored jobs. They never change, so that this needs
// no turn: what counts is that the epoch is still the queue's in the end.
func (s *store) payloads(epoch workpull.QueueEpoch, ids []string, maxBytes int) ([]workpull.ReliablePayload, error) {
	all, err := s.readPayloads(ids, maxBytes)
	if latest := s.epochs.Load(); epoch.Value() == 0 || epoch.Value() != latest {
		return nil, fenced(epoch, latest)
	}
	return all, err
}

func (s *store) readPayloads(ids []string, maxBytes int) (all []workpull.ReliablePayload, err error) {
	err = s.seekEach(tagPayload, ids, func(id string, sequence uint64, row []byte) (bool, error) {
		if row == nil {
			return false, fmt.Errorf("job %q is not stored: %w", id, workpull.ErrQueueConflict)
		}
		payload, err := decodePayload(row)
		if err != nil {
			return false, fmt.Errorf("job %q: %w", id, err)
		}
		s.digests.putFrom(sequence, row)
		all, maxBytes = append(all, payload), maxBytes-payload.Size()
		return maxBytes > 0, nil
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// seekEach calls with for each job's row of a tag, until it returns false. The row is nil if there is none, and is gone
// afterwards. The sequences mostly ascend, so that one iterator finds each row near the last.
func (s *store) seekEach(tag byte, ids []string, with func(id string, sequence uint64, row []byte) (bool, error)) (err error) {
	sequences := make([]uint64, len(ids))
	s.live.mu.RLock()
	for i, id := range ids {
		sequences[i] = s.live.jobs.Get(id).sequence // no row has the 0 of an unknown job
	}
	s.live.mu.RUnlock()
	rows, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{tag}, UpperBound: after(tag)})
	if err != nil {
		return fmt.Errorf("read: %w", corrupt(err))
	}
	defer func() {
		if failed := corrupt(rows.Close()); failed != nil {
			err = fmt.Errorf("read: %w", failed)
		}
	}()
	key := numberKey(tag, 0)
	for i, id := range ids {
		binary.BigEndian.PutUint64(key[1:], sequences[i])
		var row []byte
		if sequences[i] != 0 && rows.SeekGE(key) && bytes.Equal(rows.Key(), key) {
			if row, err = rows.ValueAndErr(); err != nil {
				return fmt.Errorf("job %q: %w", id, corrupt(err))
			}
			if row == nil {
				row = []byte{}
			}
		} else if rows.Error() != nil {
			return nil // the close tells
		}
		if more, err := with(id, sequences[i], row); err != nil || !more {
			return err
		}
	}
	return nil
}
