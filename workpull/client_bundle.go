package workpull

import (
	"context"
	"fmt"

	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/workpull/internal/bundle"
)

// tellAll sends envelopes to one system in one request. The error is bundle.ErrRefused if they have to be sent one by one.
func (c client) tellAll(ctx context.Context, envelopes []goaktcompat.Envelope) error {
	first := envelopes[0]
	if len(envelopes) == 1 {
		return c.tell(ctx, first.From, first.To, first.Messages...)
	}
	if goaktcompat.MayPropagateContext(c.remoting) { // only GoAkt's own calls carry the propagator's headers
		return bundle.ErrRefused
	}
	release, err := c.connect(ctx, first.To)
	if err != nil {
		return err
	}
	defer release()
	request, err := goaktcompat.TellRequest(envelopes)
	if err != nil {
		return fmt.Errorf("%w: %w", bundle.ErrRefused, err)
	}
	response, err := c.remoting.NetClient(first.To.Host(), first.To.Port()).SendProto(withoutDeadline{ctx}, request)
	if err == nil && !goaktcompat.TellSucceeded(response) {
		return bundle.ErrRefused
	}
	return err
}
