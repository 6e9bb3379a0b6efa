package page

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"unicode/utf8"

	"github.com/workpull/operator/internal/client"
	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
)

const (
	// listedJobs and listedReasons bound the rows of a table.
	listedJobs, listedReasons = 50, 20
	// shownText and shownBinary bound the bytes of a body that are shown. The download has all.
	shownText, shownBinary = 64 << 10, 512
)

type tabs struct {
	*query
	Summary summary
}

func (s *server) tabs(ctx context.Context, q *query) (any, error) {
	p, err := s.watches.producer(ctx, q.Producer)
	if err != nil {
		return tabs{query: q}, nil // the list has the error
	}
	return tabs{q, p.summary()}, nil
}

// answering returns a Producer, unless its last reading has failed. A request to it could take a minute to fail.
func (s *server) answering(ctx context.Context, q *query) (*reading, error) {
	p, err := s.watches.producer(ctx, q.Producer)
	if err != nil {
		return nil, err
	}
	return p, p.err
}

type reasons struct {
	*query
	Groups job.Reasons
	Total  int
}

func (s *server) countReasons(ctx context.Context, q *query) (reasons, error) {
	r := reasons{query: q}
	p, err := s.answering(ctx, q)
	if err != nil {
		return r, err
	}
	r.Groups, err = p.Reasons(ctx, q.Filter, listedReasons, func(int) {})
	r.Total = r.Groups.Total()
	return r, err
}

func (s *server) reasons(ctx context.Context, q *query) (any, error) {
	if _, err := s.answering(ctx, q); err != nil {
		return reasons{query: q}, nil // the list has the same error
	}
	r, err := s.countReasons(ctx, q)
	if err != nil && !hasNoLists(err) {
		return nil, fmt.Errorf("the reasons cannot be counted: %w", err)
	}
	return r, nil
}

// hasNoLists reports whether an error comes from an intake, or from a producer of an earlier release.
func hasNoLists(err error) bool {
	return errors.Is(err, client.ErrTooOld) || client.Refused(err, http.StatusForbidden)
}

type list struct {
	*query
	job.Page
	// Exact is the job whose id is the searched text, if the list does not have it.
	Exact *job.Info
	// Problem is why there is no list, although there is Exact.
	Problem string
}

func (s *server) list(ctx context.Context, q *query) (any, error) {
	p, err := s.answering(ctx, q)
	if err != nil {
		return nil, err
	}
	l := list{query: q}
	l.Page, err = fullPage(ctx, &p.Client, q.Filter)
	if q.Prefix != "" && q.After == "" && !slices.ContainsFunc(l.Jobs, func(j job.Info) bool { return j.ID == q.Prefix }) {
		if j, err := p.Get(ctx, q.Prefix); err == nil { // it is finished, or in another state
			l.Exact = &j
		}
	}
	if hasNoLists(err) {
		l.Problem, err = err.Error(), nil
	}
	return l, err
}

// fullPage continues a search until it has enough jobs, because a page of the producer can be empty.
func fullPage(ctx context.Context, c *client.Client, f job.Filter) (all job.Page, err error) {
	for more := true; more; more = all.Next != "" && len(all.Jobs) < listedJobs {
		f.Limit = listedJobs - len(all.Jobs)
		page, err := c.List(ctx, f)
		if err != nil {
			return job.Page{}, err
		}
		all.Jobs, all.Next, f.After = append(all.Jobs, page.Jobs...), page.Next, page.Next
	}
	return all, nil
}

type jobView struct {
	Producer string
	job.Info
	Description, MaxAttempts string
}

func (s *server) job(ctx context.Context, q *query) (any, error) {
	p, err := s.answering(ctx, q)
	if err != nil {
		return nil, err
	}
	v := jobView{Producer: p.Name}
	if v.Info, err = p.Get(ctx, q.ID); err != nil {
		return nil, ifUnknown(err)
	}
	if p.status != nil {
		v.MaxAttempts = p.status.Settings[podenv.MaxAttempts]
	}
	v.Description = display.Job(&v.Info, v.MaxAttempts)
	slices.Reverse(v.Failures)
	return v, nil
}

type body struct {
	*query
	Text, Kind string
	Bytes      int
	Cut        bool
}

func (s *server) payload(ctx context.Context, q *query) ([]byte, error) {
	p, err := s.answering(ctx, q)
	if err != nil {
		return nil, err
	}
	payload, err := p.Body(ctx, q.ID)
	if client.Refused(err, http.StatusGone) {
		return nil, errors.New("the job has ended, and its body is not kept")
	}
	return payload, ifUnknown(err)
}

// ifUnknown replaces the producer's answer for an unknown id, which is written for the authors of clients.
func ifUnknown(err error) error {
	if client.Refused(err, http.StatusNotFound) {
		return errors.New("the producer does not know this job. It was never accepted, or it has ended and is no longer remembered")
	}
	return err
}

func (s *server) body(ctx context.Context, q *query) (any, error) {
	payload, err := s.payload(ctx, q)
	b := bodyOf(payload)
	b.query = q
	return b, err
}

func bodyOf(payload []byte) body {
	if !utf8.Valid(payload) || bytes.IndexByte(payload, 0) >= 0 {
		return body{Kind: "Binary", Bytes: len(payload), Text: hex.Dump(payload[:min(len(payload), shownBinary)]), Cut: len(payload) > shownBinary}
	}
	b, text := body{Kind: "Text", Bytes: len(payload)}, payload
	// Indentation grows with the square of the depth, so only small bodies get it.
	if indented := new(bytes.Buffer); len(payload) <= shownText && bytes.Count(payload, []byte("["))+bytes.Count(payload, []byte("{")) <= 500 &&
		json.Indent(indented, payload, "", "  ") == nil {
		b.Kind, text = "JSON", indented.Bytes()
	}
	b.Text, b.Cut = string(text[:min(len(text), shownText)]), len(text) > shownText
	return b
}

// download serves the exact bytes of a body. A browser saves them, and does not run them.
func (s *server) download(w http.ResponseWriter, r *http.Request) {
	q, err := parse(r.URL.RawQuery)
	var payload []byte
	if err == nil {
		payload, err = s.payload(r.Context(), q)
	}
	if err != nil {
		s.refuse(w, http.StatusNotFound, q, err)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", `attachment; filename="body"`)
	_, _ = w.Write(payload) // the browser is gone, or gets it
}
