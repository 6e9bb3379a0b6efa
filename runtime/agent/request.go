package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/workpull/operator/runtime/worker"
)

// maxHeaderBytes bounds the header of a handler's response.
const maxHeaderBytes = 1 << 20

// poster sends jobs to the handler.
type poster struct {
	url string
	// transport is used without an http.Client, so redirects are not followed.
	transport *http.Transport
}

func newPoster(s *server, path string) *poster {
	return &poster{
		url: "http://localhost:" + strconv.Itoa(s.port) + path,
		transport: &http.Transport{
			DialContext: s.dial,
			// A server may close an idle connection just as a job is sent on it, which would cost the job an attempt.
			DisableKeepAlives:      true,
			DisableCompression:     true,
			MaxResponseHeaderBytes: maxHeaderBytes,
		},
	}
}

// post is a worker.Handler. The end of ctx closes the connection.
func (p *poster) post(ctx context.Context, job *worker.Job) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.url, bytes.NewReader(job.Body))
	if err != nil {
		return fmt.Errorf("build the request: %w", err)
	}
	request.Header = headerOf(job, worker.DeliveryOf(ctx))
	response, err := p.transport.RoundTrip(request)
	if refused, ok := errors.AsType[*connectError](err); ok {
		return fmt.Errorf("%w; %w", refused, worker.Unavailable(0))
	}
	if err != nil {
		return fmt.Errorf("the handler sent no HTTP response, and may have crashed: %w", err)
	}
	defer response.Body.Close()
	return outcomeOf(response)
}

func headerOf(job *worker.Job, d worker.Delivery) http.Header {
	header := http.Header{
		"User-Agent":       {"workpull"},
		"Workpull-Id":      {job.ID},
		"Workpull-Attempt": {strconv.Itoa(job.Attempt)},
		"Workpull-Token":   {d.Token},
	}
	optional := func(name, value string) {
		if value != "" {
			header.Set(name, value)
		}
	}
	optional("Content-Type", job.ContentType)
	optional("Traceparent", d.TraceParent)
	optional("Tracestate", d.TraceState)
	// Without the prefix, a client could set Host or Authorization inside the pod.
	for name, value := range job.Header {
		header.Set("Workpull-Header-"+name, value)
	}
	return header
}
