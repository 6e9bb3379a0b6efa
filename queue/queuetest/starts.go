package queuetest

import (
	"bytes"
	"errors"

	"github.com/workpull/operator/workpull"
)

// counter is a writer of the count of a rate limit.
type counter struct {
	*store
	queue workpull.RateLimitWorkQueue
	epoch workpull.QueueEpoch
}

// counter opens the store and loads it.
func (s *store) counter() counter {
	s.Helper()
	queue, _ := s.open().(workpull.CompleteWorkQueue)
	s.needsComplete()
	ctx, cancel := bounded()
	defer cancel()
	_, epoch, err := queue.Load(ctx)
	if err != nil {
		s.Fatalf("load: %v", err)
	}
	return counter{s, queue, epoch}
}

func (c counter) save(starts []byte, wanted error) {
	c.Helper()
	ctx, cancel := bounded()
	defer cancel()
	given := bytes.Clone(starts)
	if err := c.queue.SaveStarts(ctx, c.epoch, given); !errors.Is(err, wanted) {
		c.Fatalf("save the starts in epoch %d: %v, wanted %v", c.epoch.Value(), err, wanted)
	}
	clear(given) // the queue must have a copy
}

func (c counter) want(starts []byte, wanted error) {
	c.Helper()
	ctx, cancel := bounded()
	defer cancel()
	got, err := c.queue.Starts(ctx, c.epoch)
	if !errors.Is(err, wanted) || !bytes.Equal(got, starts) {
		c.Fatalf("the starts in epoch %d are %.40q, %v, wanted %.40q, %v", c.epoch.Value(), got, err, starts, wanted)
	}
	clear(got)
}

// startsKept checks that the last count outlives loads and restarts, whatever its bytes are.
func startsKept(s *store) {
	c := s.counter()
	c.want(nil, nil)
	for _, starts := range [][]byte{bytes.Repeat([]byte{0, 0xff, '\''}, 20_000), nil, []byte("last")} {
		c.save([]byte("replaced"), nil)
		c.save(starts, nil)
		c.want(starts, nil)
		s.counter()
		s.closeAll()
		c = s.counter()
		c.want(starts, nil)
	}
	s.another().counter().want(nil, nil)
}

// startsFenced checks that only the latest epoch reads and writes the count.
func startsFenced(s *store) {
	old := s.counter()
	old.save([]byte("kept"), nil)
	latest := s.counter()
	unissued, err := workpull.NewQueueEpoch(latest.epoch.Value() + 1)
	if err != nil {
		s.Fatal(err)
	}
	for _, old.epoch = range []workpull.QueueEpoch{old.epoch, {}, unissued} {
		old.save([]byte("fenced"), workpull.ErrQueueFenced)
		old.want(nil, workpull.ErrQueueFenced)
	}
	latest.want([]byte("kept"), nil)
}
