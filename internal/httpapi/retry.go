package httpapi

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/workpull/operator/internal/sleep"
)

// The pause before a request is repeated grows by a fifth from firstPause up to longestPause, so it adds little to a short
// outage. Retry-After can lengthen it.
const firstPause, longestPause = 100 * time.Millisecond, time.Second

// frozenAfter is by how much a try must outlast its time-out to show that this process was frozen, as on a serverless host.
const frozenAfter = time.Second

// ErrUnavailable begins the error of a request that has used up the patience.
var ErrUnavailable = errors.New("the producer is unavailable")

// Final marks an error that would happen again.
type Final struct{ Err error }

func (f Final) Error() string { return f.Err.Error() }
func (f Final) Unwrap() error { return f.Err }

// isFinal reports whether the same request would get the same error.
func isFinal(err error) bool {
	_, final := errors.AsType[Final](err)
	refusal, refused := errors.AsType[*Refusal](err)
	return final || refused && !refusal.Temporary()
}

// renewal marks a temporary error after which the patience starts again.
type renewal struct {
	error
	endless bool // the request is repeated even if the patience is shorter than the pause
}

func (r renewal) Unwrap() error { return r.error }

// Retry calls try until it succeeds, fails for good, or has failed for Patience.
func (c *Client) Retry(ctx context.Context, try func() error) error { return c.retry(ctx, 0, try) }

// retry is Retry for a request that the producer holds. That time of the first try does not use up the patience.
func (c *Client) retry(ctx context.Context, held time.Duration, try func() error) error {
	since := time.Now().Add(held)
	var last error
	spared := c.Patience <= 0
	for pause := firstPause; ; pause = min(pause+pause/5, longestPause) {
		began := time.Now()
		err := try()
		if err == nil || isFinal(err) {
			return err
		}
		var asked time.Duration
		if refusal, ok := errors.AsType[*Refusal](err); ok {
			asked = refusal.retryAfter
		}
		if ctx.Err() != nil {
			return ended(ctx, last)
		}
		last = err
		r, renewed := errors.AsType[renewal](err)
		if now := time.Now(); renewed || now.Before(since) {
			since = now
		}
		switch late := time.Since(since) >= c.Patience; {
		case r.endless:
		case late && !spared && time.Since(began)-frozenAfter > c.timeout():
			spared = true // that failure says nothing about the producer
		case late, asked > c.Patience:
			return fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
		c.wait(err)
		delay := max(pause, asked)
		if sleep.For(ctx, delay+rand.N(delay/4)) != nil { // at random, so that clients do not return together
			return ended(ctx, last)
		}
	}
}

// ended returns why ctx has ended. A deadline alone would not say what took so long, so it gets the last failure, if any.
func ended(ctx context.Context, last error) error {
	if last == nil || !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return context.Cause(ctx)
	}
	return &timeoutError{context.Cause(ctx), "the last request failed: " + last.Error()}
}

func (c *Client) wait(cause error) {
	if c.Waiting != nil {
		c.Waiting(cause)
	}
}
