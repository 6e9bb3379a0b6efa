package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// Receipt is the answer for an accepted job.
type Receipt struct {
	ID    string    `json:"id"`
	State job.State `json:"state"`
	// Known is set if the id had a job before the call. It is not set if an earlier request of the call may have made that job.
	Known    bool     `json:"known"`
	Warnings []string `json:"warnings"`
}

// Submit submits one job. It is no batch of one, because a producer serves only a few batches at a time.
func (c *Client) Submit(ctx context.Context, id string, header http.Header, body []byte) (r Receipt, err error) {
	inDoubt := false
	err = c.Retry(ctx, func() error {
		answer, err := c.send(ctx, http.MethodPost, "/v1/jobs?id="+url.QueryEscape(id), header, body)
		if err == nil {
			err = answer.Decode(&r)
		}
		if err != nil {
			inDoubt = inDoubt || mayBeAccepted(err)
		} else if r.ID != id || r.State == "" {
			err = answer.notOfProducer()
		}
		return err
	})
	if err != nil {
		return Receipt{ID: id}, err
	}
	r.Known = r.Known && !inDoubt
	return r, nil
}

// mayBeAccepted reports whether a job can exist although its submission got this temporary error.
func mayBeAccepted(err error) bool { return !Refused(err, http.StatusTooManyRequests) }

// OptionHeader returns the headers for options.
func OptionHeader(options job.Options) http.Header {
	header := http.Header{}
	for _, option := range joboption.All() {
		if text := option.Text(options); text != "" {
			header.Set(option.Header, text)
		}
	}
	return header
}

// CheckOptions returns nil only for a producer that obeys the headers of options. A release that
// ignores them has no OpenAPI document, and gives ErrTooOld.
func (c *Client) CheckOptions(ctx context.Context) error {
	answer, err := c.get(ctx, "/v1/openapi.json", 0)
	var document struct{ OpenAPI string }
	if err == nil && (answer.Decode(&document) != nil || document.OpenAPI == "") {
		err = answer.notOfProducer()
	}
	if err != nil {
		return fmt.Errorf("a job with options needs /v1/openapi.json: %w", err)
	}
	return nil
}
