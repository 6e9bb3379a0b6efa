package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/workpull/operator/job"
)

// A batch has at most batchLines jobs, and more than batchBytes only if it has one job. A cut leaves
// the jobs of one request in doubt, and each queue remembers that many ids. nginx passes 1 MiB by default.
const (
	batchLines = 1000
	batchBytes = 512 << 10
)

// FitsBatch reports whether one batch may have so many lines, with so many bytes together.
func FitsBatch(lines, size int) bool {
	return lines == 1 || lines <= batchLines && size+lines <= batchBytes
}

// Line is a line of POST /v1/batch. Its text must have the id, because a request without an answer is repeated.
type Line struct {
	ID   string
	Text []byte
	// MayBeRenamed is set for the line of a source, whose job gets another id if its own is taken.
	MayBeRenamed bool
	// UniqueKey, Tag and After repeat those options of the text, so that SubmitBatch can keep the order that they need.
	UniqueKey, Tag, After string
}

// Batch is the work of SubmitBatch.
type Batch struct {
	Lines []Line
	// Options apply to each line that does not have them.
	Options job.Options
	// Decided is told after each request which lines are accepted or refused for good.
	Decided func([]Outcome) error
	// WaitForRoom keeps a full backlog from using up the patience.
	WaitForRoom bool
	// FinishRequest lets the request in progress get its answer when the context ends.
	FinishRequest bool
	// RefusedTags gets the tags of the lines that have not become jobs. The batches of one submission share it.
	RefusedTags map[string]bool
}

// Outcome is the producer's last answer to one line of a batch.
type Outcome struct {
	// Refusal has the status of every answer. Its Problem is empty if the job is accepted.
	Refusal
	Receipt
	// Index is the line's place in the Batch.
	Index int `json:"-"`
}

// answers reports whether the outcome is a receipt for the line's job, or a refusal.
func (o *Outcome) answers(line Line) bool {
	if o.Status < http.StatusMultipleChoices {
		return (o.ID == line.ID || line.MayBeRenamed && strings.Contains(o.ID, "@")) && o.State != ""
	}
	return o.Problem != ""
}

// SubmitBatch submits lines. A line is sent only when the earlier ones with its unique key, or with the tag that it waits
// for, are decided. Otherwise their repetition could come after it. It is not sent at all if one with that tag is refused.
func (c *Client) SubmitBatch(ctx context.Context, b Batch) error {
	if b.RefusedTags == nil {
		b.RefusedTags = map[string]bool{}
	}
	inDoubt := make([]bool, len(b.Lines))
	for first := 0; first < len(b.Lines); {
		open, withheld, end := b.nextRequest(first)
		err := b.decide(withheld)
		if err == nil && len(open) > 0 {
			err = c.submitLines(ctx, &b, open, inDoubt)
		}
		if err != nil {
			for i := first; i < len(b.Lines); i++ {
				b.noteRefused(i)
			}
			return err
		}
		first = end
	}
	return nil
}

// submitLines submits the open lines, and sends only the undecided ones again. Each decision renews the patience.
func (c *Client) submitLines(ctx context.Context, b *Batch, open []int, inDoubt []bool) error {
	requestCtx := ctx
	if b.FinishRequest {
		requestCtx = context.WithoutCancel(ctx)
	}
	return c.Retry(ctx, func() error {
		if ctx.Err() != nil {
			return Final{context.Cause(ctx)}
		}
		outcomes, err := c.sendBatch(requestCtx, b, open)
		for _, i := range open[len(outcomes):] {
			inDoubt[i] = inDoubt[i] || mayBeAccepted(err)
		}
		final := make([]Outcome, 0, len(outcomes))
		var again []int
		for _, o := range outcomes {
			if o.Known = o.Known && !inDoubt[o.Index]; o.Temporary() {
				inDoubt[o.Index] = inDoubt[o.Index] || mayBeAccepted(&o.Refusal)
				again, err = append(again, o.Index), cmp.Or[error](err, &o.Refusal)
			} else {
				final = append(final, o)
			}
		}
		open = append(again, open[len(outcomes):]...)
		if err := b.decide(final); err != nil {
			return err
		}
		if endless := b.WaitForRoom && Refused(err, http.StatusTooManyRequests); endless || err != nil && len(final) > 0 {
			return renewal{err, endless}
		}
		return err
	})
}

// sendBatch makes one request with the open lines. It returns the outcomes of the lines that the
// producer has read, and an error unless those are all.
func (c *Client) sendBatch(ctx context.Context, b *Batch, open []int) ([]Outcome, error) {
	var tags []string
	for _, i := range open {
		if _, tag, _ := b.order(i); tag != "" {
			tags = append(tags, tag)
		}
	}
	answer, err := c.sendLines(ctx, b.Lines, open, withWorkerJob(OptionHeader(b.Options), submitter(ctx, tags...)))
	if err != nil {
		return nil, err
	}
	return answer.outcomes(b.Lines, open)
}

func (c *Client) sendLines(ctx context.Context, lines []Line, open []int, header http.Header) (*Answer, error) {
	size := len(open)
	for _, i := range open {
		size += len(lines[i].Text)
	}
	body := make([]byte, 0, size)
	for _, i := range open {
		body = append(append(body, lines[i].Text...), '\n')
	}
	return c.send(ctx, http.MethodPost, "/v1/batch", header, body)
}

// outcomes reads the answer to the open lines of a batch.
func (a *Answer) outcomes(lines []Line, open []int) ([]Outcome, error) {
	if !strings.HasPrefix(a.Header.Get("Content-Type"), "application/x-ndjson") {
		if err := a.Err(); err != nil {
			return nil, err
		}
		return nil, a.notOfProducer()
	}
	outcomes := make([]Outcome, 0, len(open))
	for text := range bytes.Lines(a.Body) {
		var line struct {
			Outcome
			Line       int `json:"line"`
			UnreadFrom int `json:"unreadFrom"`
		}
		switch n := len(outcomes); {
		case json.Unmarshal(text, &line) != nil:
			return nil, fmt.Errorf("line %d of the answer is not JSON", n+1)
		case line.Line == n+1 && n < len(open) && line.answers(lines[open[n]]):
			line.Index, line.retryAfter = open[n], a.retryAfter()
			if line.Problem != "" {
				line.Job = jobIn(text)
			}
			outcomes = append(outcomes, line.Outcome)
		case line.Line != 0 || n == 0 || line.UnreadFrom == 0 && n < len(open):
			return nil, a.notOfProducer()
		case line.UnreadFrom > 0: // the last outcome stands for the rest, as after a slow upload
			return outcomes[:n-1], errors.New(outcomes[n-1].Problem)
		default:
			return outcomes, nil
		}
	}
	return nil, errors.New("the answer is incomplete")
}
