package pebble

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// stores are those of the process, by the file system and the directory. They
// are global because a queue that is made of bytes has nothing else to find its
// store by, and because only one may have a directory open.
var stores = registry{open: map[place]*store{}}

type registry struct {
	sync.Mutex
	open map[place]*store
}

// place is where a store is.
type place struct {
	fs  vfs.FS
	dir string
}

// acquire returns the store of a directory, to be released once. It is not yet
// open.
func (r *registry) acquire(ctx context.Context, dir string, settings settings) (*store, error) {
	settings = settings.complete()
	at := place{settings.fs, absolute(dir)}
	for {
		r.Lock()
		s := r.open[at]
		switch {
		case s == nil:
			s = newStore(at, settings)
			r.open[at] = s
			fallthrough
		case s.queues > 0:
			s.queues++
			r.Unlock()
			return s, nil
		}
		r.Unlock()
		// It is being closed: what comes after it begins when it is over.
		select {
		case <-s.gone:
		case err := <-s.noRoom:
			return nil, err
		case <-ctx.Done():
			return nil, fmt.Errorf("the store is still closing: %w", ctx.Err())
		}
	}
}

// release closes the store when no other queue uses it. When a hung disk holds that up,
// release returns an error after the store's patience. The close goes on in the
// background, and acquire waits for its end.
func (r *registry) release(s *store) error {
	r.Lock()
	s.queues--
	last := s.queues == 0
	r.Unlock()
	if !last {
		return nil
	}
	over := make(chan error, 1)
	go func() {
		err := s.close()
		r.Lock()
		defer r.Unlock()
		delete(r.open, s.place)
		close(s.gone)
		over <- err
	}()
	timer := time.NewTimer(s.patience)
	defer timer.Stop()
	select {
	case err := <-over:
		return err
	case <-timer.C:
		return fmt.Errorf("an operation did not end within %s; the store stays locked until it ends: %w", s.patience, ErrBroken)
	}
}
