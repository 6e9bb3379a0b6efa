// Package client calls the HTTP interface of a producer. It repeats requests while the producer is
// unavailable, and follows the pages of lists. It imports only job and the standard library.
package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

const (
	// requestTimeout is longer than the waits of a producer: 20 s for room, and 10 s for its queue.
	// A request gets another second for each slowTransfer bytes of its body, and so does an answer.
	requestTimeout = time.Minute
	slowTransfer   = 32 << 10
	// silence is how long a request without a body may be unanswered before the user is told.
	silence = 5 * time.Second
	// maxAnswer is more than a page of 1,000 jobs, and more than the largest body of a job.
	maxAnswer = 64 << 20
	// retryDelay is the pause before a request is repeated. Retry-After can lengthen it up to maxRetryDelay.
	retryDelay, maxRetryDelay = time.Second, 30 * time.Second
)

// Client calls one producer.
type Client struct {
	// URL is that of the intake or the admin port, without a final slash.
	URL string
	// Transport sends the requests. Its errors are temporary, unless they are a Final.
	Transport http.RoundTripper
	// Patience is how long a request is repeated while the producer is unavailable.
	Patience time.Duration
	// Waiting, if set, is told why a request is not answered yet. It must be safe for concurrent use.
	Waiting func(cause error)
}

// Final marks an error of the transport that would happen again.
type Final struct{ Err error }

func (f Final) Error() string { return f.Err.Error() }
func (f Final) Unwrap() error { return f.Err }

// ErrTooOld is the error for a route or a selection that the producer does not have.
var ErrTooOld = errors.New("the producer runs an earlier release, which cannot do this: upgrade it")

// ErrUnavailable begins the error of a request that has used up the patience.
var ErrUnavailable = errors.New("the producer is unavailable")

// Refusal is an answer with an error status.
type Refusal struct {
	Status  int    `json:"status"`
	Problem string `json:"error"`
	Wanted  string `json:"wanted,omitempty"`

	retryAfter time.Duration
	foreign    bool // it is not from a producer
}

func (r *Refusal) Error() string {
	if r.Wanted == "" || r.Temporary() { // the client itself repeats the request
		return r.Problem
	}
	return r.Problem + "; wanted " + r.Wanted
}

// Temporary reports whether the same request may succeed later. 502 and 504 come from a proxy.
func (r *Refusal) Temporary() bool {
	return r.Status == http.StatusTooManyRequests || r.Status >= http.StatusBadGateway && r.Status <= http.StatusGatewayTimeout
}

// Refused reports whether the producer itself has answered with this status.
func Refused(err error, status int) bool {
	refusal, ok := errors.AsType[*Refusal](err)
	return ok && refusal.Status == status && !refusal.foreign
}

// Answer is a response with its whole body.
type Answer struct {
	Status int
	Header http.Header
	Body   []byte
}

// Send makes one request. It returns an error only if there is no answer.
func (c *Client) Send(ctx context.Context, method, path string, body []byte) (*Answer, error) {
	return c.send(ctx, method, path, http.Header{}, body)
}

func (c *Client) send(ctx context.Context, method, path string, header http.Header, body []byte) (*Answer, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	startDeadline := func(bytes int64) *time.Timer {
		limit := requestTimeout + time.Duration(bytes/slowTransfer)*time.Second
		return time.AfterFunc(limit, func() { cancel(fmt.Errorf("no answer within %s", limit)) })
	}
	untilHeader := startDeadline(int64(len(body)))
	defer untilHeader.Stop()
	if body == nil {
		defer time.AfterFunc(silence, func() { c.wait(errors.New("no answer yet")) }).Stop()
	}
	request, err := http.NewRequestWithContext(ctx, method, c.URL+path, bytes.NewReader(body))
	if err != nil {
		return nil, Final{err}
	}
	request.Header = header
	// A redirect would turn a POST into a GET.
	web := http.Client{Transport: c.Transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := web.Do(request)
	if err != nil {
		if failed, ok := errors.AsType[*url.Error](err); ok {
			err = failed.Err // without the URL, which means nothing for a forwarded port
		}
		return nil, err
	}
	defer response.Body.Close()
	untilHeader.Stop()
	untilEnd := startDeadline(min(response.ContentLength, maxAnswer))
	defer untilEnd.Stop()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer+1))
	if err != nil {
		return nil, fmt.Errorf("read the answer: %w", err)
	}
	if len(text) > maxAnswer {
		return nil, Final{fmt.Errorf("the answer has more than %d bytes, so it is not from a producer", maxAnswer)}
	}
	return &Answer{Status: response.StatusCode, Header: response.Header, Body: text}, nil
}

// Err returns nil for a status of 2xx, and otherwise a *Refusal or ErrTooOld.
func (a *Answer) Err() error {
	if a.Status < http.StatusMultipleChoices {
		return nil
	}
	r := new(Refusal)
	if json.Unmarshal(a.Body, r) != nil || r.Problem == "" || r.Wanted == "" {
		r.Problem, r.Wanted, r.foreign = a.foreign(), "", true
	} else if a.Status == http.StatusMethodNotAllowed || a.Status == http.StatusNotFound && isUnknownPath(r.Problem) || r.Problem == unknownGroup {
		return Final{ErrTooOld}
	}
	r.Status, r.retryAfter = a.Status, a.retryAfter()
	return r
}

// unknownGroup is how a producer without groups refuses a selection by group.
const unknownGroup = `the query parameter "group" is unknown`

// isUnknownPath knows the words of v0.1.0 and of later releases.
func isUnknownPath(problem string) bool {
	return strings.HasPrefix(problem, "nothing is at ") || strings.HasPrefix(problem, "path ")
}

// foreign describes an answer of a proxy or of another server.
func (a *Answer) foreign() string {
	status := fmt.Sprintf("a server that is no producer answered %d %s", a.Status, http.StatusText(a.Status))
	if to := a.Header.Get("Location"); to != "" {
		return fmt.Sprintf("%s, and points to %.200q", status, to)
	}
	return fmt.Sprintf("%s: %.100q", status, bytes.Join(bytes.Fields(a.Body[:min(len(a.Body), 1<<10)]), []byte(" ")))
}

func (a *Answer) retryAfter() time.Duration {
	seconds, _ := strconv.ParseUint(a.Header.Get("Retry-After"), 10, 16)
	return min(time.Duration(seconds)*time.Second, maxRetryDelay)
}

// Decode reads the JSON of a successful answer, or returns the answer's error.
func (a *Answer) Decode(into any) error {
	if err := a.Err(); err != nil {
		return err
	}
	if json.Unmarshal(a.Body, into) != nil {
		return Final{errors.New(a.foreign())}
	}
	return nil
}

// Call repeats a request without a body until it has an answer to decode.
func (c *Client) Call(ctx context.Context, method, path string, into any) error {
	return c.Retry(ctx, func() error {
		answer, err := c.Send(ctx, method, path, nil)
		if err != nil {
			return err
		}
		return answer.Decode(into)
	})
}

// Retry calls try until it succeeds, fails for good, or has failed for Patience. A full backlog
// does not use up the patience.
func (c *Client) Retry(ctx context.Context, try func() error) error {
	for since := time.Now(); ; {
		err, delay := try(), retryDelay
		if _, final := errors.AsType[Final](err); err == nil || final {
			return err
		}
		if refusal, ok := errors.AsType[*Refusal](err); ok {
			if delay = max(delay, refusal.retryAfter); !refusal.Temporary() {
				return err
			}
		}
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case Refused(err, http.StatusTooManyRequests):
			since = time.Now()
		case time.Since(since) >= c.Patience:
			return fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
		c.wait(err)
		if err := Sleep(ctx, delay); err != nil {
			return err
		}
	}
}

func (c *Client) wait(cause error) {
	if c.Waiting != nil {
		c.Waiting(cause)
	}
}

// Sleep waits for a time, or returns why ctx has ended.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}
