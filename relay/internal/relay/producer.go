package relay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/joboption"
)

// SubmitTimeout bounds one call of Submit. A source must keep its messages from other relays for longer.
const SubmitTimeout = 45 * time.Second

// ErrFull is the error of Submit if the producer had no room for a message.
var ErrFull = errors.New("the producer has no room")

// Producer is what a source submits to. Only one goroutine may use it.
type Producer struct {
	api     *httpapi.Client
	batches *httpapi.Client // api with the source's default name, or nil
	named   bool            // the user has named the source
	monitor *monitor
	used    atomic.Bool // a batch was sent since the last check
}

// Identify gives the source its default name, which is that of its queue or table. The place tells apart sources
// with one name, and must be the same for all relays of a source. A source calls Identify before it submits.
func (p *Producer) Identify(name, place string) {
	if !p.named {
		p.batches = new(*p.api)
		p.batches.Header = p.api.Header.Clone()
		p.batches.Header.Set(joboption.SourceHeader, joboption.SourceAt(name, place))
	}
}

// Repeated counts a message as a repetition, and returns its outcome. A source calls it for a message that it need not submit.
func (p *Producer) Repeated(id string) Outcome {
	p.monitor.repeated(id)
	return Outcome{Verdict: Remove}
}

// Refused counts a message as set aside, and returns its outcome. A source calls it for a message that it cannot submit.
func (p *Producer) Refused(reason string) Outcome {
	p.monitor.refused()
	return Outcome{SetAside, reason}
}

// Awaiting tells the relay that the source waits for its server, until it calls Working. The time in Submit does not count.
// If the wait is long, the relay reports the error late as its failure.
func (p *Producer) Awaiting(late error) { p.monitor.await(late) }

// Working tells the relay that the source has passed on all messages that it could. A source calls it regularly.
func (p *Producer) Working() { p.monitor.working() }

// Submit submits messages in their order, and returns an outcome for each. It does not wait for room in the backlog.
// The error is nil unless a message must be kept. It is ErrFull if the first such message has found no room.
//
// Submit continues when ctx ends, so that a relay which stops can still remove the messages that became jobs.
func (p *Producer) Submit(ctx context.Context, messages []Message) ([]Outcome, error) {
	ctx, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), SubmitTimeout, fmt.Errorf("no answer within %s", SubmitTimeout))
	defer cancel()
	outcomes := make([]Outcome, len(messages))
	var r request
	for i := range messages {
		line, err := messages[i].line()
		if err != nil {
			outcomes[i] = p.Refused(err.Error())
			continue
		}
		p.monitor.warn(&messages[i])
		line.MayBeRenamed = true
		if !httpapi.FitsBatch(len(r.lines)+1, r.bytes+len(line.Text)) {
			if err := p.send(ctx, r); err != nil {
				return outcomes, err
			}
			r = request{}
		}
		r.lines, r.outcomes, r.bytes = append(r.lines, line), append(r.outcomes, &outcomes[i]), r.bytes+len(line.Text)
	}
	return outcomes, p.send(ctx, r)
}

// request has the lines of one batch, and the places for their outcomes.
type request struct {
	lines    []httpapi.Line
	outcomes []*Outcome
	bytes    int
}

// send sets the outcome of each line that the producer decides. A refusal of the whole request, as for a wrong token,
// says nothing about its messages. So it sets none aside.
func (p *Producer) send(ctx context.Context, r request) error {
	if len(r.lines) == 0 {
		return nil
	}
	p.used.Store(true)
	resume := p.monitor.interrupt(fmt.Errorf("the producer at %s has not answered a batch for %s", p.api.URL, patience))
	defer resume()
	api := p.monitor.backlog.announcing(cmp.Or(p.batches, p.api), len(r.lines))
	err := api.SubmitBatch(ctx, httpapi.Batch{Lines: r.lines, Decided: func(answers []httpapi.Outcome) error {
		p.monitor.backlog.decided(len(answers))
		for i := range answers {
			*r.outcomes[answers[i].Index] = p.outcomeOf(&answers[i])
		}
		return nil
	}})
	refusal, refused := errors.AsType[*httpapi.Refusal](err)
	switch {
	case err == nil:
		return nil
	case httpapi.Refused(err, http.StatusTooManyRequests):
		p.monitor.full(refusal.Problem)
		p.monitor.backlog.full()
		return ErrFull
	case refused && refusal.Status == http.StatusRequestEntityTooLarge:
		return p.sendHalves(ctx, r, refusal)
	}
	return fmt.Errorf("submit to %s: %w", p.api.URL, err)
}

// sendHalves handles a request that is too large for a proxy. It sets aside only a message that is too large alone.
func (p *Producer) sendHalves(ctx context.Context, r request, refusal error) error {
	if len(r.lines) == 1 {
		*r.outcomes[0] = p.Refused(refusal.Error())
		return nil
	}
	half := len(r.lines) / 2
	if err := p.send(ctx, request{lines: r.lines[:half], outcomes: r.outcomes[:half]}); err != nil {
		return err
	}
	return p.send(ctx, request{lines: r.lines[half:], outcomes: r.outcomes[half:]})
}

// outcomeOf lets a message be removed only if it has created a job, or is shown to repeat a job that runs or has run.
func (p *Producer) outcomeOf(answer *httpapi.Outcome) Outcome {
	switch {
	case strings.HasPrefix(answer.Problem, "the line is longer"): // the producer's advice is about files and curl
		return p.Refused("the message is too large; wanted a body of at most the Producer's maxJobBytes")
	case answer.IDTaken && answer.SameBody != nil && !*answer.SameBody:
		return p.Refused("the id belongs to a job with another body, kind or routing key; wanted an id that no other message of this source has")
	case answer.Problem != "":
		return p.Refused(answer.Error())
	}
	if p.monitor.warned(answer); answer.Known {
		return p.Repeated(answer.ID)
	}
	p.monitor.created()
	return Outcome{Verdict: Remove}
}
