package jobs

import (
	"context"
	"fmt"
)

// maxBodies is the capacity of Service.Bodies.
const maxBodies = 4

// Downloads has a token for each body that is being read or sent. Its capacity bounds their memory.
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

// TryBegin takes a token if one is free.
func (d Downloads) TryBegin() bool {
	select {
	case d <- struct{}{}:
		return true
	default:
		return false
	}
}

// End returns a token.
func (d Downloads) End() { <-d }
