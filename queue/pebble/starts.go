package pebble

import (
	"context"
	"slices"

	"github.com/workpull/operator/workpull"
)

var _ workpull.RateLimitWorkQueue = (*Queue)(nil)

// SaveStarts implements workpull.RateLimitWorkQueue. A full queue takes it too, so that its jobs still run.
func (q *Queue) SaveStarts(ctx context.Context, epoch workpull.QueueEpoch, starts []byte) error {
	starts = slices.Clone(starts) // the write may outlast the context
	_, err := do(ctx, q, "save the starts in", func(s *store) (none, error) {
		if err := s.check(epoch); err != nil {
			return none{}, err
		}
		b := s.db.NewBatch()
		defer b.Close()
		if err := b.Set(keyStarts, starts, nil); err != nil {
			return none{}, err
		}
		return none{}, s.write(b)
	})
	return err
}

// Starts implements workpull.RateLimitWorkQueue.
func (q *Queue) Starts(ctx context.Context, epoch workpull.QueueEpoch) ([]byte, error) {
	return do(ctx, q, "read the starts of", func(s *store) (starts []byte, err error) {
		if err := s.check(epoch); err != nil {
			return nil, err
		}
		_, err = s.get(keyStarts, func(value []byte) error {
			starts = slices.Clone(value)
			return nil
		})
		return starts, err
	})
}
