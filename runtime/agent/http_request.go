package agent

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"strconv"
	"time"

	"github.com/workpull/operator/runtime/worker"
)

const (
	// maxHeaderBytes bounds the header of a handler's response.
	maxHeaderBytes = 1 << 20
	// crashPause is how long a slot waits after a run without a response. A dying process may close its
	// connections before its port, and the slot's next job would spend an attempt in the listen queue.
	crashPause = 250 * time.Millisecond
	// refusedPause is the shortest time for which the agent takes no jobs after a failed connection attempt.
	refusedPause = time.Second
)

// poster sends jobs to the handler, each on a connection of its own. It does not use http.Transport,
// which may drop a response that arrives before the whole body of the request is written.
type poster struct {
	server *server
	url    string
}

func newPoster(s *server, path string) *poster {
	return &poster{server: s, url: "http://localhost:" + strconv.Itoa(s.port) + path}
}

// post is a worker.Handler. The end of ctx closes only the agent's side of the connection. The job has
// stopped when the server answers or closes its side. That answer does not confirm the job, because
// many servers send 200 when a route returns early.
func (p *poster) post(ctx context.Context, job *worker.Job) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.url, bytes.NewReader(job.Body))
	if err != nil {
		return fmt.Errorf("build the request: %w", err)
	}
	request.Header, request.Close = headerOf(job, worker.DeliveryOf(ctx)), true
	request.Header.Set("User-Agent", "workpull")
	connection, err := p.server.dial(ctx)
	if err != nil && ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return fmt.Errorf("%w; %w", err, worker.Unavailable(refusedPause))
	}
	defer connection.Close()
	defer context.AfterFunc(ctx, func() { _ = connection.CloseWrite() })()
	err = roundTrip(ctx, connection, request)
	return cmp.Or(ctx.Err(), err)
}

// roundTrip sends the request, and returns the outcome of the response.
func roundTrip(ctx context.Context, connection io.ReadWriter, request *http.Request) error {
	// The handler may answer without reading the body, so only the response decides.
	go func() { _ = request.Write(connection) }()
	response, err := readResponse(connection, request) //nolint:bodyclose // closing the body would read all of it; the connection is closed instead
	if err != nil {
		select {
		case <-ctx.Done():
		case <-time.After(crashPause):
		}
		// The error may quote a whole line of the response.
		return worker.Unanswered(fmt.Errorf("the handler sent no HTTP response (it may have crashed, have a full listen queue, or expect TLS): %.200s", err.Error()))
	}
	return outcomeOf(ctx, response)
}

// readResponse returns the final response, and skips informational ones.
func readResponse(connection io.Reader, request *http.Request) (*http.Response, error) {
	limited := &io.LimitedReader{R: connection, N: maxHeaderBytes}
	reader := bufio.NewReader(limited)
	for {
		response, err := http.ReadResponse(reader, request)
		switch {
		case limited.N == 0:
			return nil, fmt.Errorf("the header is larger than %d bytes", maxHeaderBytes)
		case err != nil:
			return nil, err
		case response.StatusCode >= http.StatusOK:
			limited.N = math.MaxInt64
			return response, nil
		}
	}
}
