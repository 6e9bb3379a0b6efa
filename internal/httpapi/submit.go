package httpapi

import (
	"context"
	"errors"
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
			err = Final{errors.New(answer.foreign())}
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

// CheckOptions returns ErrTooOld for a producer that would ignore the headers of options. Such a release has no
// OpenAPI document. Any other refusal passes, because a gateway may forward only some paths.
func (c *Client) CheckOptions(ctx context.Context) error {
	_, err := c.get(ctx, "/v1/openapi.json", 0)
	if refusal, ok := errors.AsType[*Refusal](err); ok && !refusal.Temporary() {
		return nil
	}
	return err
}
