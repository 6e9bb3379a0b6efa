// Package bundle joins concurrent small sends to one host, so that they share a round trip.
package bundle

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"time"
)

const (
	// patience is how long a bundle waits for the one before it. So a lost packet or a distant host delays later sends no further.
	patience = 2 * time.Millisecond
	// maxBytes bounds a bundle. A user can limit GoAkt's requests to 16 KiB.
	maxBytes = 15 << 10
	// largeBytes is the size from which an item is sent alone.
	largeBytes = maxBytes / 4
)

// ErrRefused reports that a bundle's items have to be sent one by one. The host may have taken some of them.
var ErrRefused = errors.New("the bundle was refused")

// Sender is safe for concurrent use. It has no goroutine: the first caller of each bundle sends it.
type Sender[T any] struct {
	send func(ctx context.Context, items func() []T) error

	mu   sync.Mutex
	open *bundle[T]    // takes further items; nil if there is none
	sent chan struct{} // of the latest bundle, while that is not sent
}

type bundle[T any] struct {
	items []T
	bytes int
	sent  chan struct{} // closed when err is set
	err   error
}

// New returns a sender. It may call send concurrently, and send must return when its context ends. A bundle takes
// further items until send asks for them. So all that wait for a connection share it.
func New[T any](send func(ctx context.Context, items func() []T) error) *Sender[T] {
	return &Sender[T]{send: send}
}

// Send returns when the item is sent. After ErrRefused it sends the item again alone, so the item may arrive twice.
// A bundle has the context of its first item, so all small items must have about the same time-out.
func (s *Sender[T]) Send(ctx context.Context, item T, bytes int) error {
	if bytes < largeBytes {
		if err := s.join(ctx, item, bytes); !errors.Is(err, ErrRefused) {
			return err
		}
	}
	return s.send(ctx, func() []T { return []T{item} })
}

// join adds an item to the open bundle, or begins one. It returns the bundle's error.
func (s *Sender[T]) join(ctx context.Context, item T, bytes int) error {
	s.mu.Lock()
	if b := s.open; b != nil && b.bytes+bytes <= maxBytes {
		b.items, b.bytes = append(b.items, item), b.bytes+bytes
		s.mu.Unlock()
		<-b.sent
		return b.err
	}
	b, before := &bundle[T]{items: []T{item}, bytes: bytes, sent: make(chan struct{})}, s.sent
	s.open, s.sent = b, b.sent
	s.mu.Unlock()
	if before != nil {
		select {
		case <-before:
		case <-time.After(patience):
		}
	}
	runtime.Gosched() // lets the other sends that an actor has just started join (docs/decisions/033-speed.md)
	err := s.send(ctx, func() []T { return s.seal(b) })
	s.seal(b)
	s.finish(b, err)
	return b.err
}

func (s *Sender[T]) seal(b *bundle[T]) []T {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open == b {
		s.open = nil
	}
	return b.items
}

func (s *Sender[T]) finish(b *bundle[T], err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sent == b.sent {
		s.sent = nil
	}
	b.err = err
	close(b.sent)
}
