// Package client submits jobs to a producer and fetches their results. It repeats requests while the
// producer is unavailable, without creating a job twice. It links only the standard library and this module.
//
// docs/reference/clients.md has the rules, which the clients for Python and TypeScript share.
package client

import (
	"cmp"
	"container/list"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

const defaultRetryFor = 2 * time.Minute

var sharedTransport = sync.OnceValue(func() http.RoundTripper { return httpapi.NewTransport(nil) })

// Config has the settings of a Client. Each is optional.
type Config struct {
	// RetryFor is how long a failing request is repeated. Zero means 2 minutes, and a negative time means
	// not at all. Keep it well below the Producer's deduplication window, or a job can run twice.
	RetryFor time.Duration
	// RequestTimeout is how long one request may wait for its answer. Zero means 1 minute.
	RequestTimeout time.Duration
	// Header is sent with every request, such as a gateway's Authorization.
	Header http.Header
	// Transport sends the requests. The default uses the system's certificates, and HTTP_PROXY.
	// With a Transport, each call of Submit has its own request, so that the Transport sees its context.
	Transport http.RoundTripper
	// Token is an API key or a ServiceAccount token. It excludes TokenFile and an Authorization header.
	Token string
	// TokenFile is the path of a file with the token. It is read for each request, so the token can be rotated.
	TokenFile string
	// CAFile is the path of a PEM file with the CAs to trust in place of the system's. New reads it once.
	// It needs a URL with https://, and excludes Transport.
	CAFile string
}

// Client calls one producer. It is safe for concurrent use.
//
// A call fails with a [*RefusedError], with [ErrUnavailable], or with the cause of its context's end. Test for
// these with package errors, because a time-out also names its job. Any other error means an invalid
// argument or token file, a path that the producer does not have, or a server that is no producer.
type Client struct {
	api   httpapi.Client
	turns *turns
}

// New returns a client for the producer at a URL such as http://jobs. It sends no request.
func New(address string, config Config) (*Client, error) {
	address = strings.TrimRight(strings.TrimSpace(address), "/")
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil || strings.ContainsAny(address, "?#") {
		// The error does not quote the URL, which may have a password.
		return nil, errors.New("the producer's URL is invalid; wanted one such as http://jobs, without a user, a query or a fragment")
	}
	if config.RequestTimeout < 0 {
		return nil, fmt.Errorf("the RequestTimeout is %s; wanted a positive time, or 0 for the default", config.RequestTimeout)
	}
	header := http.Header{}
	for name, values := range config.Header {
		for _, value := range values {
			if err := checkHeader(name, value); err != nil {
				return nil, err
			}
			header.Add(name, value)
		}
	}
	for _, name := range []string{"Connection", "Content-Length", "Content-Type", "Transfer-Encoding"} {
		if header[name] != nil {
			return nil, fmt.Errorf("the client itself sets the header %s", name)
		}
	}
	token, err := config.token(header)
	if err != nil {
		return nil, err
	}
	transport, err := config.transport(u.Scheme)
	if err != nil {
		return nil, err
	}
	c := &Client{turns: &turns{byKey: map[string]*list.List{}}, api: httpapi.Client{
		URL: address, Transport: transport, Header: header, Token: token,
		RequestTimeout: config.RequestTimeout, Patience: cmp.Or(config.RetryFor, defaultRetryFor),
	}}
	if config.Transport == nil {
		c.api.Combiner = new(httpapi.Combiner)
	}
	return c, nil
}

// token returns nil for a client without a token. The header has canonical names.
func (c Config) token(header http.Header) (httpapi.Token, error) {
	switch {
	case c.Token == "" && c.TokenFile == "":
		return nil, nil
	case c.Token != "" && c.TokenFile != "", header["Authorization"] != nil:
		return nil, errors.New("a Token, a TokenFile and an Authorization header exclude each other")
	case c.TokenFile != "":
		return httpapi.FileToken(c.TokenFile), nil
	}
	return httpapi.FixedToken(c.Token)
}

func (c Config) transport(scheme string) (http.RoundTripper, error) {
	if c.CAFile == "" {
		return cmp.Or(c.Transport, sharedTransport()), nil
	}
	if c.Transport != nil || scheme != "https" {
		return nil, errors.New("a CAFile needs a URL with https://, and no Transport")
	}
	roots, err := httpapi.ReadCA(c.CAFile)
	if err != nil {
		return nil, err
	}
	return httpapi.NewTransport(&tls.Config{RootCAs: roots}), nil
}

// Get returns a job. An unknown id is refused with the status 404.
func (c *Client) Get(ctx context.Context, id string) (job.Info, error) {
	if err := checkID(id); err != nil {
		return job.Info{}, err
	}
	j, err := c.api.Get(ctx, id)
	return j, publicError(withUnknownState(ctx, err, id))
}

// Result waits for a job's end, as long as ctx lasts, and returns what its handler returned. The body is
// empty if that was nothing. A job that is dead, dropped or replaced, or whose result is not kept, is refused with the status 410.
// At the deadline of ctx, the error has the job's state, and its latest failure, its progress or why it waits.
func (c *Client) Result(ctx context.Context, id string) (job.Result, error) {
	if err := checkID(id); err != nil {
		return job.Result{}, err
	}
	result, err := c.api.AwaitResult(ctx, id, func(job.Info) {})
	return result, publicError(err)
}

// Cancel cancels a job, and returns its state afterwards: job.Dropped, or job.Running until its handler
// stops. A confirmed job is refused with the status 409.
func (c *Client) Cancel(ctx context.Context, id string) (job.State, error) {
	if err := checkID(id); err != nil {
		return "", err
	}
	j, err := c.api.Change(ctx, httpapi.Cancel, id)
	return j.State, publicError(withUnknownState(ctx, err, id))
}

// Reschedule gives a scheduled job another run-at time, and returns the job. A time in the past means now.
// A job in another state is refused with the status 409.
func (c *Client) Reschedule(ctx context.Context, id string, runAt time.Time) (job.Info, error) {
	if err := checkID(id); err != nil {
		return job.Info{}, err
	}
	if runAt.IsZero() {
		return job.Info{}, errors.New("the run-at time is zero; wanted the job's new time")
	}
	j, err := c.api.Reschedule(ctx, id, runAt)
	return j, publicError(withUnknownState(ctx, err, id))
}

// Status returns the producer's counts, its lanes with their kinds, and its workers.
func (c *Client) Status(ctx context.Context) (job.Status, error) {
	status, err := c.api.Status(ctx)
	return status, publicError(err)
}
