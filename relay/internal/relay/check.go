package relay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/internal/sleep"
)

const (
	// checkTimeout bounds a request that submits nothing.
	checkTimeout = 10 * time.Second
	// checkInterval is the time between two checks of the producer while the relay has nothing to submit.
	checkInterval = 5 * time.Second
)

// check sends an empty batch, and returns an error unless the producer would take a message.
func (p *Producer) check(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, checkTimeout, fmt.Errorf("no answer within %s", checkTimeout))
	defer cancel()
	answer, err := p.api.Send(ctx, http.MethodPost, "/v1/batch", nil)
	if err != nil || answer.Status == http.StatusNoContent {
		return err
	}
	return cmp.Or(answer.Err(), errors.New("a server that is no producer answered "+answer.Excerpt()))
}

// watch returns an error when ctx ends, or when the producer would no longer take a message. Without it, an idle relay
// would find that out only with the next message.
func (p *Producer) watch(ctx context.Context) error {
	for {
		if err := sleep.For(ctx, checkInterval); err != nil {
			return err
		}
		if p.used.Swap(false) {
			continue
		}
		if err := p.check(ctx); err != nil {
			return err
		}
	}
}
