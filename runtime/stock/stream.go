package stock

import (
	"context"
	"errors"
	"fmt"
	"io"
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
	patience time.Duration             // for one transfer
	failure  error
}

func newStream(ctx context.Context, name string, transfer func([]byte) (int, error)) *stream {
	return &stream{ctx: ctx, name: name, transfer: transfer, patience: stallTimeout}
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
	stalled := time.NewTimer(s.patience)
	defer stalled.Stop()
	select {
	case err := <-over:
		return n, err
	case <-s.ctx.Done():
		s.failure = s.ctx.Err()
	case <-stalled.C:
		s.failure = fmt.Errorf("%s has been blocked for %v", s.name, s.patience)
	}
	return 0, s.failure
}

// drainPatience is how long drain waits for more input.
const drainPatience = 5 * time.Second

// unreadInput is the error of a command that may have left input unread.
type unreadInput struct {
	error
	input *stream
}

func (e unreadInput) Unwrap() error { return e.error }

// drain discards the input that a failed command has left, for stallTimeout at most. If the process
// ends earlier, kubectl hangs for a minute and then reports network errors.
func drain(err error) {
	var unread unreadInput
	if !errors.As(err, &unread) {
		return
	}
	input := *unread.input
	ctx, cancel := context.WithTimeout(input.ctx, stallTimeout)
	defer cancel()
	input.ctx, input.patience = ctx, drainPatience
	_, _ = io.Copy(io.Discard, &input) // the command's error is reported
}
