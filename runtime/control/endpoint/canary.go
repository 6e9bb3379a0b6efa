package endpoint

import (
	"context"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/workpull"
)

var _ control.CanarySource = (*Current)(nil)

// Compare implements control.CanarySource.
func (c *Current) Compare(ctx context.Context, sets []canary.Set) (control.Comparison, error) {
	return ask(c, func(e *Endpoint) (control.Comparison, error) { return e.Compare(ctx, sets) })
}

// Compare implements control.CanarySource.
func (e *Endpoint) Compare(ctx context.Context, sets []canary.Set) (control.Comparison, error) {
	session, tallies, err := workpull.CompareCanaries(ctx, e.producer, sets)
	return control.Comparison{Session: session, Tallies: tallies}, err
}

// RetryFailed implements control.CanarySource.
func (c *Current) RetryFailed(ctx context.Context) error {
	return order(c, func(e *Endpoint) error { return e.RetryFailed(ctx) })
}

// RetryFailed implements control.CanarySource.
func (e *Endpoint) RetryFailed(ctx context.Context) error {
	return workpull.RetryFailed(ctx, e.producer)
}
