package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// Outcome is the producer's last answer to one line of a batch.
type Outcome struct {
	// Refusal has the status of every answer. Its Problem is empty if the job is accepted.
	Refusal
	// Index is the line's place among those of SubmitBatch.
	Index int `json:"-"`
	// Known is set if the id had a job before SubmitBatch. It is not set if an earlier request may have made that job.
	Known    bool     `json:"known"`
	Warnings []string `json:"warnings"`
}

// SubmitBatch submits lines of POST /v1/batch, and tells decided after each request which are accepted
// or refused for good. It waits for room in the backlog, and sends only the other lines again. Each
// line must have an id, because a request without an answer is repeated.
//
// When ctx ends, the request in progress still gets its answer.
// The options apply to each line that does not have them.
func (c *Client) SubmitBatch(ctx context.Context, lines [][]byte, options job.Options, decided func([]Outcome) error) error {
	open := make([]int, len(lines))
	for i := range open {
		open[i] = i
	}
	inDoubt := make([]bool, len(lines))
	for len(open) > 0 {
		err := c.Retry(ctx, func() error {
			if ctx.Err() != nil {
				return Final{context.Cause(ctx)}
			}
			outcomes, err := c.sendBatch(context.WithoutCancel(ctx), lines, open, options)
			for _, i := range open[len(outcomes):] {
				inDoubt[i] = true
			}
			var final []Outcome
			var again []int
			for _, o := range outcomes {
				if o.Known = o.Known && !inDoubt[o.Index]; o.Temporary() {
					inDoubt[o.Index] = inDoubt[o.Index] || o.Status != http.StatusTooManyRequests
					again, err = append(again, o.Index), cmp.Or[error](err, &o.Refusal)
				} else {
					final = append(final, o)
				}
			}
			if open = append(again, open[len(outcomes):]...); len(final) == 0 {
				return err
			}
			if err := decided(final); err != nil {
				return Final{err}
			}
			return nil // progress renews the patience
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// sendBatch makes one request with the open lines. It returns the outcomes of the lines that the
// producer has read, and an error unless those are all.
func (c *Client) sendBatch(ctx context.Context, lines [][]byte, open []int, options job.Options) ([]Outcome, error) {
	var body []byte
	for _, i := range open {
		body = append(append(body, lines[i]...), '\n')
	}
	header := http.Header{}
	for _, option := range joboption.All() {
		if text := option.Text(options); text != "" {
			header.Set(option.Header, text)
		}
	}
	answer, err := c.send(ctx, http.MethodPost, "/v1/batch", header, body)
	if err != nil {
		return nil, err
	}
	if !strings.HasPrefix(answer.Header.Get("Content-Type"), "application/x-ndjson") {
		if err := answer.Err(); err != nil {
			return nil, err
		}
		return nil, Final{errors.New(answer.foreign())}
	}
	var outcomes []Outcome
	for text := range bytes.Lines(answer.Body) {
		var line struct {
			Outcome
			Line       int `json:"line"`
			UnreadFrom int `json:"unreadFrom"`
		}
		switch n := len(outcomes); {
		case json.Unmarshal(text, &line) != nil:
			return nil, fmt.Errorf("line %d of the answer is not JSON", n+1)
		case line.Line == n+1 && n < len(open):
			line.Index, line.retryAfter = open[n], answer.retryAfter()
			outcomes = append(outcomes, line.Outcome)
		case line.Line != 0 || n == 0 || line.UnreadFrom == 0 && n < len(open):
			return nil, Final{errors.New(answer.foreign())}
		case line.UnreadFrom > 0: // the last outcome stands for the rest, as after a slow upload
			return outcomes[:n-1], errors.New(outcomes[n-1].Problem)
		default:
			return outcomes, nil
		}
	}
	return nil, errors.New("the answer is incomplete")
}
