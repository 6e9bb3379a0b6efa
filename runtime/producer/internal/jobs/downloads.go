package jobs

import (
	"context"
	"fmt"
)

// maxBodies bounds the job bodies and the lists that are being read or sent at a time, and so their memory.
const maxBodies = 4

// Downloads is a semaphore that holds a token for each body that is being read or sent. Its capacity bounds the memory
// of these bodies.
type Downloads chan struct{}

// Begin waits for a token, and refuses the download if ctx ends first.
func (d Downloads) Begin(ctx context.Context) error {
	select {
	case d <- struct{}{}:
		return nil
	case <-ctx.Done():
		return unavailable(fmt.Sprintf("the producer is at its limit of %d downloads at a time", cap(d)))
	}
}

// End releases the token that Begin has taken.
func (d Downloads) End() { <-d }

// ErrDownloadsFull refuses a download that has waited for memory in vain.
var ErrDownloadsFull = unavailable("the producer has no memory for more downloads at a time")

// AwaitMemory waits for the brake, and refuses a download if ctx ends first.
func (s *Service) AwaitMemory(ctx context.Context, bytes int) error {
	if s.Brake.Await(ctx, bytes) != nil {
		return ErrDownloadsFull
	}
	return nil
}
