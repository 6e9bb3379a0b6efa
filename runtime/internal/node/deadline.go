package node

import (
	"context"
	"net/http"

	"github.com/tochemey/goakt/v3/remote"
)

// ignoreDeadlines removes the caller's deadline from each request that the actor
// system serves. Programs of the first release send it as a wall time, so it may
// have passed by this machine's clock before the request arrives. A question
// still ends, because it also carries its time-out as a duration.
type ignoreDeadlines struct{}

var _ remote.ContextPropagator = ignoreDeadlines{}

func (ignoreDeadlines) Inject(context.Context, http.Header) error { return nil }

func (ignoreDeadlines) Extract(ctx context.Context, _ http.Header) (context.Context, error) {
	return context.WithoutCancel(ctx), nil
}
