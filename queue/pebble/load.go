package pebble

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/workpull/operator/internal/idindex"
	"github.com/workpull/operator/workpull"
)

// leastPayload is how many bytes a payload counts at least. Tiny ones take far more memory than their size.
const leastPayload = 256

// loaded is what a load returns.
type loaded struct {
	state workpull.WorkQueueState
	epoch workpull.QueueEpoch
}

// indexed is a row of the index.
type indexed struct {
	id       string
	sequence uint64
}

// Key implements idindex.Keyed.
func (i indexed) Key() string { return i.id }

// load begins an epoch. It reads all that it returns before it writes
// anything, so that a load that fails changes nothing. Owner is the
// epoch that has to be the queue's, if any.
func (s *store) load(ctx context.Context, owner *workpull.QueueEpoch) (loaded, error) {
	if owner != nil {
		if err := s.check(*owner); err != nil {
			return loaded{}, err
		}
	}
	jobs, err := s.index(ctx)
	if err != nil {
		return loaded{}, err
	}
	byID := make(chan idindex.Index[indexed], 1)
	go func() { byID <- sequencesByID(jobs) }() // beside the reads below
	messages, err := s.messages(jobs)
	if err != nil {
		return loaded{}, err
	}
	if err := s.addProgress(ctx, messages); err != nil {
		return loaded{}, err
	}
	if err := s.addOptions(messages); err != nil {
		return loaded{}, err
	}
	var l loaded
	if l.state, err = workpull.NewWorkQueueState(s.cursor, messages); err != nil {
		return loaded{}, err
	}
	next := s.header
	next.epoch++
	if l.epoch, err = workpull.NewQueueEpoch(next.epoch); err != nil {
		return loaded{}, err
	}
	if err := ctx.Err(); err != nil {
		return loaded{}, err
	}
	b := s.db.NewBatch()
	defer b.Close()
	if err := errors.Join(s.setHeader(b, next), s.countLive(b, jobs)); err != nil {
		return loaded{}, err
	}
	forget := s.window == 0 && s.remembers
	if forget { // a window that is set later brings nothing back
		if err := errors.Join(b.DeleteRange([]byte{tagDone}, after(tagDone), nil), b.DeleteRange([]byte{tagExpiry}, after(tagExpiry), nil)); err != nil {
			return loaded{}, err
		}
	}
	hit("before-load")
	if err := s.write(b); err != nil {
		return loaded{}, err
	}
	hit("after-load")
	s.take(<-byID)
	s.header = next
	s.remembers = s.remembers && !forget
	s.epochs.Store(next.epoch)
	s.done.clear() // what was compacted before may be forgotten
	return l, nil
}

// index reads which jobs there are, in the order of their sequences.
func (s *store) index(ctx context.Context) ([]indexed, error) {
	jobs := make([]indexed, 0, min(len(s.spans)*span, 1<<20)) // a guess, which is too high if few jobs are left in each span
	err := s.each(tagIndex, nil, func(key, value []byte) (bool, error) {
		sequence, err := decodeSequence(value)
		if err != nil {
			return false, err
		}
		if sequence == 0 || sequence > s.cursor {
			return false, fmt.Errorf("job %q has sequence %d, the cursor is %d: %w", key[1:], sequence, s.cursor, workpull.ErrQueueConflict)
		}
		if len(jobs) == cap(jobs) {
			jobs = slices.Grow(jobs, len(jobs)) // append alone would leave five times as much garbage
		}
		jobs = append(jobs, indexed{string(key[1:]), sequence})
		if len(jobs)%4096 == 0 {
			return true, ctx.Err()
		}
		return true, nil
	})
	slices.SortFunc(jobs, func(a, b indexed) int { return cmp.Compare(a.sequence, b.sequence) })
	return jobs, err
}

// messages are the jobs that are not confirmed. The first of them come with
// their payloads, up to what is worth loading at once.
func (s *store) messages(jobs []indexed) ([]workpull.UnconfirmedMessage, error) {
	messages := make([]workpull.UnconfirmedMessage, 0, len(jobs))
	at := 0
	// take adds the next of the jobs, as made by with.
	take := func(with func(j indexed, accepted bool) (workpull.UnconfirmedMessage, error)) error {
		j := jobs[at]
		at++
		m := s.marks(j.sequence)
		if m.confirmed.has(j.sequence) {
			return nil
		}
		message, err := with(j, m.accepted.has(j.sequence))
		if err != nil {
			return fmt.Errorf("load job %q: %w", j.id, err)
		}
		messages = append(messages, message)
		return nil
	}
	if len(jobs) > 0 {
		size := 0
		err := s.each(tagPayload, numberKey(tagPayload, jobs[0].sequence), func(key, value []byte) (bool, error) {
			sequence, err := number(key)
			switch {
			case err != nil:
				return false, err
			case sequence != jobs[at].sequence:
				return false, fmt.Errorf("found the payload of sequence %d, wanted sequence %d of job %q: %w", sequence, jobs[at].sequence, jobs[at].id, workpull.ErrQueueConflict)
			}
			err = take(func(j indexed, accepted bool) (workpull.UnconfirmedMessage, error) {
				payload, err := decodePayload(value)
				if err != nil {
					return workpull.UnconfirmedMessage{}, err
				}
				s.digests.putFrom(sequence, value)
				size += max(leastPayload, payload.Size())
				return workpull.NewUnconfirmedMessage(j.id, j.sequence, payload, accepted)
			})
			return err == nil && at < len(jobs) && size < s.page, err
		})
		if err != nil {
			return nil, err
		}
		if at < len(jobs) && size < s.page {
			return nil, fmt.Errorf("job %q has no payload: %w", jobs[at].id, workpull.ErrQueueConflict)
		}
	}
	for at < len(jobs) {
		if err := take(func(j indexed, accepted bool) (workpull.UnconfirmedMessage, error) {
			return workpull.NewPagedMessage(j.id, j.sequence, accepted)
		}); err != nil {
			return nil, err
		}
	}
	return messages, nil
}

// addProgress adds what is kept of the jobs' attempts.
func (s *store) addProgress(ctx context.Context, messages []workpull.UnconfirmedMessage) error {
	return s.attach(tagProgress, messages, func(m workpull.UnconfirmedMessage, value []byte) (workpull.UnconfirmedMessage, error) {
		return m.WithStoredProgress(ctx, value)
	})
}

// addOptions adds the jobs' options.
func (s *store) addOptions(messages []workpull.UnconfirmedMessage) error {
	if !s.hasMetadata() {
		return nil
	}
	return s.attach(tagOptions, messages, workpull.UnconfirmedMessage.WithOptions)
}

// attach adds each row of a tag to the message with its sequence.
func (s *store) attach(tag byte, messages []workpull.UnconfirmedMessage, with func(workpull.UnconfirmedMessage, []byte) (workpull.UnconfirmedMessage, error)) error {
	return s.each(tag, nil, func(key, value []byte) (bool, error) {
		sequence, err := number(key)
		if err != nil {
			return false, err
		}
		i, found := slices.BinarySearchFunc(messages, sequence, func(m workpull.UnconfirmedMessage, n uint64) int {
			return cmp.Compare(m.Sequence(), n)
		})
		if !found {
			return true, nil // it is confirmed and not accepted
		}
		if messages[i], err = with(messages[i], value); err != nil {
			return false, fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
		return true, nil
	})
}

// countLive counts the jobs of each span, and removes the rows of marks that
// mark nothing.
func (s *store) countLive(b *pebble.Batch, jobs []indexed) error {
	s.giveBack.counted = true
	for _, m := range s.spans {
		m.live, m.present, m.exact = 0, bitset{}, true
	}
	for _, j := range jobs {
		m := s.spans[j.sequence/span]
		if m == nil {
			m = &marks{exact: true}
			s.spans[j.sequence/span] = m
		}
		m.live++
		m.present.set(j.sequence, true)
	}
	for n, m := range s.spans {
		if m.live == 0 {
			delete(s.spans, n)
			if err := b.Delete(numberKey(tagMarks, n), nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// noMarks is what there is where nothing is noted.
var noMarks = &marks{}

// marks are those of the span of a sequence, to be read.
func (s *store) marks(sequence uint64) *marks {
	if m := s.spans[sequence/span]; m != nil {
		return m
	}
	return noMarks
}
