package page

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/jobid"
)

// jobCopy is the form that submits a job like an earlier one.
type jobCopy struct {
	frame
	Like httpapi.Copy
	// NewID is the same if the form is sent twice, so that it makes one job.
	NewID, Text string
}

// Editable reports whether a text field can hold the body.
func (c jobCopy) Editable() bool { return display.IsText(c.Like.Body) && len(c.Like.Body) <= shownText }

func loadCopy(ctx context.Context, p *reading, q *query) (any, error) {
	like, err := p.Like(ctx, q.ID)
	return jobCopy{frame: frame{query: q}, Like: like, NewID: strings.ToLower(jobid.New(time.Now())), Text: string(like.Body)}, ifUnknown(err)
}

// body returns the edited body. A browser sends each line break as CRLF.
func (c jobCopy) body() ([]byte, error) {
	plain := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace
	before, text := string(c.Like.Body), c.Text
	switch {
	case !c.Editable() || plain(text) == plain(before):
		return c.Like.Body, nil
	case !strings.Contains(before, "\r\n"):
		text = plain(text)
	}
	if err := json.Unmarshal([]byte(text), new(json.RawMessage)); err != nil && strings.Contains(c.Like.ContentType, "json") && json.Valid(c.Like.Body) {
		return nil, fmt.Errorf("nothing was submitted, because the body is no longer JSON: %w", err)
	}
	return []byte(text), nil
}

// submitCopy submits the form, and sends the browser to the new job. After a refusal, it shows the form again.
func (s *server) submitCopy(w http.ResponseWriter, r *http.Request) {
	p, q, ok := s.beginChange(w, r, "copy")
	if !ok {
		return
	}
	c := jobCopy{frame: frame{query: q, Site: s.site.String()}, NewID: r.PostFormValue("new"), Text: r.PostFormValue("body")}
	var err error
	if c.Like, err = p.Like(s.ctx, q.ID); err == nil && c.NewID == "" {
		err = errors.New("the form has no id for the new job")
	}
	if err != nil {
		s.refuse(w, http.StatusConflict, q, ifUnknown(err))
		return
	}
	header := httpapi.OptionHeader(c.Like.Options)
	for name, value := range c.Like.Header {
		header.Set("Workpull-Header-"+name, value)
	}
	if c.Like.ContentType != "" {
		header.Set("Content-Type", c.Like.ContentType)
	}
	body, err := c.body()
	if err == nil {
		_, err = p.Submit(s.ctx, httpapi.Submission{ID: c.NewID, Header: header, Body: body})
	}
	if err != nil {
		c.Problem = err.Error()
		render(w, http.StatusConflict, "copy-again-document", c)
		return
	}
	seeOther(w, link("job", "producer", q.Producer, "id", c.NewID))
}
