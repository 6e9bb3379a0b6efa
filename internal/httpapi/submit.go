package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

var tagHeader = joboption.Tag().Header

// Receipt is the answer for an accepted job.
type Receipt struct {
	ID    string    `json:"id"`
	State job.State `json:"state"`
	// Known is set if the id had a job before the call. It is not set if an earlier request of the call may have made that job.
	Known    bool     `json:"known"`
	Warnings []string `json:"warnings"`
	// Replaced is the id of the waiting job with the same unique key that the job has replaced.
	Replaced string `json:"replaced"`
	// Kept is the id of an earlier unfinished job with that key that the job has not replaced.
	Kept string `json:"kept"`
	// SameBody is nil unless the producer has compared the body with that of a known id.
	SameBody *bool `json:"sameBody"`
}

// Submission is one job, as POST /v1/jobs takes it.
type Submission struct {
	ID     string
	Header http.Header
	Body   []byte
	// Line returns the same job as a line of a batch. Only a Client with a Combiner needs it.
	Line func() ([]byte, error)

	tagged    bool
	workerJob string // see submitter
}

// Submit submits one job. It is no batch of one, because a producer serves only a few batches at a time.
// Only its first request can be a combined one.
func (c *Client) Submit(ctx context.Context, s Submission) (r Receipt, err error) {
	inDoubt, combiner := false, c.Combiner
	if tag := strings.TrimSpace(s.Header.Get(tagHeader)); tag != "" {
		s.tagged, s.workerJob = true, submitter(ctx, tag)
		if s.Header = withWorkerJob(s.Header, s.workerJob); s.workerJob != "" && s.workerJob != joboption.NoWorkerJob {
			combiner = nil // the name would apply to the jobs of other callers
		}
	}
	alone := func(mayExist bool) (Receipt, error) {
		if inDoubt = inDoubt || mayExist; inDoubt || len(s.Body) >= slowTransfer {
			return c.submitAlone(ctx, s)
		}
		return c.firstTry().submitAlone(ctx, s)
	}
	err = c.Retry(ctx, func() (err error) {
		r, err = combiner.submit(ctx, c, s, alone)
		inDoubt, combiner = inDoubt || err != nil && mayBeAccepted(err), nil
		return err
	})
	if err != nil && !Refused(err, http.StatusConflict) {
		return Receipt{ID: s.ID}, err
	}
	r.ID, r.Known = s.ID, r.Known && !inDoubt
	return r, err
}

func (c *Client) submitAlone(ctx context.Context, s Submission) (r Receipt, err error) {
	answer, err := c.send(ctx, http.MethodPost, "/v1/jobs?id="+url.QueryEscape(s.ID), s.Header, s.Body)
	if err == nil {
		err = answer.Decode(&r)
	}
	if Refused(err, http.StatusConflict) {
		_ = json.Unmarshal(answer.Body, &r) // a producer's refusal is JSON
	}
	if err == nil && (r.ID != s.ID || r.State == "") {
		err = answer.notOfProducer()
	}
	if err == nil {
		c.Combiner.noteOffer(answer.Header)
	}
	return r, err
}

// mayBeAccepted reports whether a job can exist although its submission got this error.
func mayBeAccepted(err error) bool {
	if refusal, ok := errors.AsType[*Refusal](err); ok && !refusal.Temporary() {
		return refusal.Status >= http.StatusInternalServerError
	}
	return !Refused(err, http.StatusTooManyRequests)
}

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
