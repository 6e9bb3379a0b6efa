package relay

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
)

// SubmitTimeout bounds one call of Submit. A source must keep its messages from other relays for longer.
const SubmitTimeout = 45 * time.Second

// checkTimeout bounds the request for the producer's status.
const checkTimeout = 10 * time.Second

// ErrFull is the error of Submit if the producer had no room for a message.
var ErrFull = errors.New("the producer has no room")

// Address says how to reach a producer.
type Address struct {
	URL string
	// TokenFile has an API key or a ServiceAccount token, and CAFile has the CAs to trust. Both are optional, and can
	// change while the relay runs.
	TokenFile, CAFile string
}

// client returns a client that sends each request once. It sends nothing yet.
func (a Address) client() (*httpapi.Client, error) {
	address := strings.TrimRight(strings.TrimSpace(a.URL), "/")
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil || strings.ContainsAny(address, "?#") {
		// The error does not quote the URL, which may have a password.
		return nil, errors.New("the producer's URL is invalid; wanted one such as http://127.0.0.1:8080, without a user, a query or a fragment")
	}
	// While a batch waits for room, the source could pass on no message of another group or priority.
	c := &httpapi.Client{URL: address, Header: http.Header{"Prefer": {"wait=0"}, joboption.DurableHeader: {"true"}}}
	if a.TokenFile != "" {
		c.Token = httpapi.FileToken(a.TokenFile)
		if _, err := c.Token(); err != nil {
			return nil, err
		}
	}
	var config *tls.Config
	if a.CAFile != "" {
		if u.Scheme != "https" {
			return nil, errors.New("the producer's URL begins with http://; wanted https:// with a CA file")
		}
		config = new(tls.Config)
		if config.RootCAs, err = httpapi.ReadCA(a.CAFile); err != nil {
			return nil, err
		}
	}
	c.Transport = httpapi.NewTransport(config)
	return c, nil
}

// Producer is what a source submits to. Only one goroutine may use it.
type Producer struct {
	api     *httpapi.Client
	monitor *monitor
}

// check returns an error if the producer cannot be reached, or if it would lose its jobs in a restart. A producer refuses
// batches for that too, but earlier releases do not.
func (p *Producer) check(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	answer, err := p.api.Send(ctx, http.MethodGet, "/v1/status", nil)
	if err != nil {
		return err
	}
	var status job.Status
	_ = json.Unmarshal(answer.Body, &status) // an answer without a queue is handled below
	switch refusal := answer.Err(); {
	case status.Queue == podenv.QueueMemory:
		return errors.New("its queue is in memory, so a restart would lose jobs that have left their source; wanted an embedded or PostgreSQL queue in spec.queue")
	case status.Queue != "", httpapi.Refused(refusal, http.StatusForbidden): // the role Submit may not read the status
		return nil
	case refusal != nil:
		return refusal
	}
	return errors.New("a server that is no producer answered " + answer.Excerpt())
}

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
			outcomes[i] = Outcome{SetAside, err.Error()}
			continue
		}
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
	err := p.api.SubmitBatch(ctx, httpapi.Batch{Lines: r.lines, Decided: func(answers []httpapi.Outcome) error {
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
		return ErrFull
	case refused && refusal.Status == http.StatusRequestEntityTooLarge:
		return p.sendHalves(ctx, r, refusal)
	}
	return fmt.Errorf("submit to %s: %w", p.api.URL, err)
}

// sendHalves handles a request that is too large for a proxy. It sets aside only a message that is too large alone.
func (p *Producer) sendHalves(ctx context.Context, r request, refusal error) error {
	if len(r.lines) == 1 {
		*r.outcomes[0] = Outcome{SetAside, refusal.Error()}
		return nil
	}
	half := len(r.lines) / 2
	if err := p.send(ctx, request{lines: r.lines[:half], outcomes: r.outcomes[:half]}); err != nil {
		return err
	}
	return p.send(ctx, request{lines: r.lines[half:], outcomes: r.outcomes[half:]})
}

func (p *Producer) outcomeOf(answer *httpapi.Outcome) Outcome {
	if strings.HasPrefix(answer.Problem, "the line is longer") { // the producer's advice is about files and curl
		return Outcome{SetAside, "the message is too large; wanted a body of at most the Producer's maxJobBytes"}
	}
	// 409 says that the id has a job already, which is dead or dropped.
	if answer.Problem != "" && answer.Status != http.StatusConflict {
		return Outcome{SetAside, answer.Error()}
	}
	p.monitor.accepted(answer)
	return Outcome{Verdict: Remove}
}
