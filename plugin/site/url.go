package site

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/loopback"
	"github.com/workpull/operator/runtime/producer"
)

// OpenURL returns the site of the producer at an address: all of local mode, or that producer alone.
// It repeats its request with the patience of first. Only that address gets the token of first.
func OpenURL(ctx context.Context, address string, first httpapi.Client) (Site, error) {
	u, err := parseURL(address)
	if err != nil {
		return nil, err
	}
	if u.User != nil && first.Token != nil {
		return nil, errors.New("a user in --url and a token exclude each other")
	}
	first.URL = u.String()
	alone := &single{client: httpapi.Client{URL: first.URL, Transport: first.Transport, Token: first.Token}}
	var status *producer.Status
	var cause error
	err = first.Retry(ctx, func() error {
		ctx, cancel := context.WithTimeoutCause(ctx, lookupTimeout, fmt.Errorf("no answer within %s", lookupTimeout))
		defer cancel()
		var answer *httpapi.Answer
		if answer, cause = first.Send(ctx, http.MethodGet, statusPath, nil); cause == nil {
			status, cause = statusOf(answer)
		}
		if status != nil { // also of a producer that is starting
			return nil
		}
		return cause
	})
	switch {
	case first.Token != nil && httpapi.Refused(err, http.StatusForbidden): // the caller may still have the role Submit
		alone.forbidden = err
		return alone, nil
	case needsCredentialsOrHTTPS(err):
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("no producer answers at %s: %w", Redact(first.URL), cause)
	}
	// A producer elsewhere must not send the plug-in to a port of this machine.
	if to, err := url.Parse(status.LocalMode); err == nil && loopback.Is(to.Hostname()) && loopback.Is(u.Hostname()) {
		return Local(status.LocalMode), nil
	}
	alone.name = status.Producer
	return alone, nil
}

// needsCredentialsOrHTTPS reports whether an intake has refused a request for its status for one of these reasons.
func needsCredentialsOrHTTPS(err error) bool {
	return httpapi.Refused(err, http.StatusUnauthorized) || httpapi.Refused(err, http.StatusForbidden) || httpapi.Refused(err, http.StatusBadRequest)
}

// Redact removes the user and the password from an address, which need not be valid. A user can be a token.
func Redact(address string) string {
	at := strings.LastIndexByte(address, '@')
	if scheme, _, ok := strings.Cut(address[:at+1], "://"); ok && !strings.ContainsAny(scheme, ":@") {
		return scheme + "://" + address[at+1:]
	}
	return address[at+1:]
}

// parseURL also accepts what people paste: host:port, a port, and the URL of a route.
func parseURL(address string) (*url.URL, error) {
	text := strings.TrimSpace(address)
	if port := strings.TrimPrefix(text, ":"); port != "" && strings.Trim(port, "0123456789") == "" {
		text = "127.0.0.1:" + port
	}
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.RawQuery != "" || u.Fragment != "" {
		return nil, fmt.Errorf("--url is %.100q: want the URL of a producer, such as http://127.0.0.1:8080", Redact(address))
	}
	for _, suffix := range []string{"/", "/v1/jobs", "/v1/batch", statusPath} {
		u.Path, u.RawPath = strings.TrimSuffix(u.Path, suffix), strings.TrimSuffix(u.RawPath, suffix)
	}
	return u, nil
}

// single is one producer behind a URL.
type single struct {
	client httpapi.Client
	name   string
	// forbidden is set if the caller may not read the status. The name is then unknown, and Producer accepts any.
	forbidden error
}

func (s *single) String() string { return "at " + Redact(s.client.URL) }

func (s *single) named(name string) *Producer {
	return &Producer{Client: s.client, Name: name, Key: s.String() + " " + name}
}

func (s *single) Producers(context.Context) ([]*Producer, error) {
	if s.forbidden != nil {
		return nil, s.forbidden
	}
	return []*Producer{s.named(s.name)}, nil
}

func (s *single) Producer(ctx context.Context, name string) (*Producer, error) {
	if s.forbidden != nil {
		return s.named(name), nil
	}
	return find(ctx, s, name)
}

func (*single) Pools(context.Context) ([]Pool, error)       { return nil, ErrNoPools }
func (*single) Suspend(context.Context, string, bool) error { return ErrNoPools }

// PauseLane asks the producer itself, because this site has no manifest.
func (s *single) PauseLane(ctx context.Context, _, lane string, pause bool) (LaneChange, error) {
	return LaneChange{Changed: true}, s.client.PauseLane(ctx, lane, pause)
}

func (*single) WatchPods(context.Context) func(context.Context) ([]Pod, error) {
	return func(context.Context) ([]Pod, error) { return nil, ErrNoPools }
}

func (*single) Run(context.Context, string, []string, io.Reader, io.Writer, io.Writer) error {
	return ErrNoPools
}
