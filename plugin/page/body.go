package page

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
)

// shownText and shownBinary bound the bytes of a body that are shown. The download has all.
const shownText, shownBinary = 64 << 10, 512

// body is the payload or the result of a job.
type body struct {
	payload    []byte
	Text, Kind string
	// Download is the address of the exact bytes. Only a result has a ContentType.
	Download, ContentType string
	Bytes                 int
	Cut                   bool
	// Absent says why the producer does not keep it.
	Absent string
}

// orAbsent shows a body or a result that is no longer kept as a normal state, and not as an error.
func orAbsent(load loader) loader {
	return func(ctx context.Context, p *reading, q *query) (any, error) {
		value, err := load(ctx, p, q)
		if refusal, ok := errors.AsType[*httpapi.Refusal](err); ok && httpapi.Refused(err, http.StatusGone) {
			return body{Absent: refusal.Problem}, nil
		}
		return value, err
	}
}

func loadBody(ctx context.Context, p *reading, q *query) (any, error) {
	payload, err := p.Body(ctx, q.ID)
	b := bodyOf(payload)
	b.Download, b.payload = q.Link("body"), payload
	return b, ifUnknown(err)
}

// header has the headers of a job, or why this user cannot see them.
type header struct {
	Values map[string]string
	Hidden error
}

func loadHeader(ctx context.Context, p *reading, q *query) (any, error) {
	values, err := p.JobHeader(ctx, q.ID)
	if errors.Is(err, httpapi.ErrHeaderHidden) {
		return header{Hidden: err}, nil
	}
	return header{Values: values}, err
}

func loadResult(ctx context.Context, p *reading, q *query) (any, error) {
	result, err := p.Result(ctx, q.ID)
	b := bodyOf(result.Body)
	b.Download, b.ContentType, b.payload = q.Link("result"), result.ContentType, result.Body
	return b, ifUnknown(err)
}

func bodyOf(payload []byte) body {
	if !display.IsText(payload) {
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

// download serves the exact bytes of a body or a result. A browser saves them, and does not run them.
func (s *server) download(name string, load loader) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		q, err := parse(r.URL.RawQuery)
		var value any
		if err == nil {
			value, err = s.asking(load)(r.Context(), q)
		}
		if err != nil {
			s.refuse(w, http.StatusNotFound, q, err)
			return
		}
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
		_, _ = w.Write(value.(body).payload) // the browser is gone, or gets it
	}
}
