package relay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
)

const (
	// checkTimeout bounds a request that submits nothing.
	checkTimeout = 10 * time.Second
	// checkInterval is the time between two checks of the producer while the relay has nothing to submit.
	checkInterval = 5 * time.Second
)

// check returns an error unless the producer would take a message.
func (p *Producer) check(ctx context.Context) error {
	durable, err := p.sendEmptyBatch(ctx)
	if err != nil || durable {
		return err
	}
	return p.checkQueue(ctx)
}

// sendEmptyBatch asks whether the producer would take a batch, and returns its refusal. A producer of an earlier release checks
// only the caller, and answers 400 for the empty body. durable is then false, because its kind of queue is unknown.
func (p *Producer) sendEmptyBatch(ctx context.Context) (durable bool, _ error) {
	answer, err := p.ask(ctx, http.MethodPost, "/v1/batch")
	if err != nil {
		return false, err
	}
	p.knowsSources.Store(answer.Header.Get(joboption.SourceHeader) != "")
	switch refusal := answer.Err(); {
	case answer.Status == http.StatusNoContent:
		return true, nil
	case httpapi.Refused(refusal, http.StatusBadRequest), httpapi.Refused(refusal, http.StatusTooManyRequests):
		return false, nil
	case refusal != nil:
		return false, refusal
	}
	return false, noProducer(answer)
}

// checkQueue returns an error if the status says that the producer would lose its jobs in a restart.
func (p *Producer) checkQueue(ctx context.Context) error {
	answer, err := p.ask(ctx, http.MethodGet, "/v1/status")
	if err != nil {
		return err
	}
	var status job.Status
	_ = json.Unmarshal(answer.Body, &status) // an answer without a queue is handled below
	switch refusal := answer.Err(); {
	case status.Queue == podenv.QueueMemory:
		return errors.New("its queue is in memory, so a restart would lose jobs that have left their source; wanted an embedded or PostgreSQL queue in spec.queue")
	case status.Queue != "", httpapi.Refused(refusal, http.StatusForbidden): // the role Submit may not read the status
		return nil
	case refusal != nil:
		return refusal
	}
	return noProducer(answer)
}

func noProducer(answer *httpapi.Answer) error {
	return errors.New("a server that is no producer answered " + answer.Excerpt())
}

func (p *Producer) ask(ctx context.Context, method, path string) (*httpapi.Answer, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, checkTimeout, fmt.Errorf("no answer within %s", checkTimeout))
	defer cancel()
	return p.api.Send(ctx, method, path, nil)
}

// watch returns an error when ctx ends, or when the producer would no longer take a message. Without it, an idle relay
// would find that out only with the next message.
func (p *Producer) watch(ctx context.Context) error {
	for {
		if err := httpapi.Sleep(ctx, checkInterval); err != nil {
			return err
		}
		if p.used.Swap(false) {
			continue
		}
		if _, err := p.sendEmptyBatch(ctx); err != nil {
			return err
		}
	}
}
