package main

import (
	"context"
	"fmt"
	"time"
)

// stallTimeout is how long one read or write of a backup may take. Kubernetes does not end a
// process of `kubectl exec` whose client is gone. It would keep its lock and its files forever.
const stallTimeout = time.Minute

// stream is standard input or output. It fails for good when ctx ends or a transfer stalls.
type stream struct {
	ctx      context.Context
	name     string
	transfer func([]byte) (int, error) // Read or Write
	failure  error
}

func (s *stream) Read(p []byte) (int, error)  { return s.do(p) }
func (s *stream) Write(p []byte) (int, error) { return s.do(p) }

// do abandons a transfer that blocks: the process is about to end.
func (s *stream) do(p []byte) (int, error) {
	if s.failure != nil {
		return 0, s.failure
	}
	var n int
	over := make(chan error, 1)
	go func() {
		var err error
		n, err = s.transfer(p)
		over <- err
	}()
	stalled := time.NewTimer(stallTimeout)
	defer stalled.Stop()
	select {
	case err := <-over:
		return n, err
	case <-s.ctx.Done():
		s.failure = s.ctx.Err()
	case <-stalled.C:
		s.failure = fmt.Errorf("%s has been blocked for %v", s.name, stallTimeout)
	}
	return 0, s.failure
}
