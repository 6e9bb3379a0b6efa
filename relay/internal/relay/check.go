package relay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/internal/httpapi"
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
	if err := p.checkQueue(ctx); err != nil {
		return err
	}
	return p.checkAdmission(ctx)
}

// checkQueue returns an error if the producer would lose its jobs in a restart. A producer refuses batches for that too,
// but earlier releases do not.
func (p *Producer) checkQueue(ctx context.Context) error {
	answer, err := p.ask(ctx, http.MethodGet, "/v1/status", nil)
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
	return errors.New("a server that is no producer answered " + answer.Excerpt())
}

// checkAdmission submits a batch without a line. The producer calls it empty only after it has checked the caller's role,
// the kind of its queue, and that it accepts jobs.
func (p *Producer) checkAdmission(ctx context.Context) error {
	answer, err := p.ask(ctx, http.MethodPost, "/v1/batch", []byte("\n"))
	if err == nil {
		err = answer.Err()
	}
	if httpapi.Refused(err, http.StatusBadRequest) || httpapi.Refused(err, http.StatusTooManyRequests) {
		return nil
	}
	return err
}

func (p *Producer) ask(ctx context.Context, method, path string, body []byte) (*httpapi.Answer, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, checkTimeout, fmt.Errorf("no answer within %s", checkTimeout))
	defer cancel()
	return p.api.Send(ctx, method, path, body)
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
		if err := p.checkAdmission(ctx); err != nil {
			return err
		}
	}
}
