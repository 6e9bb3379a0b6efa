package httpapi

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/workpull/operator/internal/joboption"
)

const (
	// A submission is combined with others only while busyRequests are under way. It waits until one of
	// them ends, and for at most combineWait.
	busyRequests = 2
	combineWait  = 2 * time.Millisecond
	// maxCombinedLine is the size of the largest line that is combined. A larger job gains little.
	maxCombinedLine = 8 << 10
	// refusedPause is how long nothing is combined after a combined batch was refused for good, as by a gateway.
	refusedPause = time.Minute
)

// errSendAlone means that a job was not accepted in a combined batch, and that a request of its own gets the exact answer.
var errSendAlone = errors.New("the job needs a request of its own")

// Combiner sends the concurrent submissions of one Client as batches, if the producer offers that.
// A nil Combiner combines nothing.
type Combiner struct {
	mu          sync.Mutex
	offered     bool
	pausedUntil time.Time
	underWay    int       // requests
	next        *combined // nil if no submission waits
}

// combined is one request for several submissions.
type combined struct {
	client *Client
	lines  []Line
	bytes  int
	timer  *time.Timer

	answered chan struct{} // the fields below are final when it is closed
	outcomes []Outcome
	err      error
}

// noteOffer reads from the answer to an accepted job whether the producer takes combined batches.
func (c *Combiner) noteOffer(answer http.Header) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.offered = answer.Get(joboption.CombineHeader) != ""
}

// submit sends a job with others while the client is busy, and otherwise calls alone.
func (c *Combiner) submit(ctx context.Context, client *Client, s Submission, alone func() (Receipt, error)) (Receipt, error) {
	if c == nil || len(s.Body) > maxCombinedLine || ctx.Err() != nil {
		return alone()
	}
	if c.beginAlone() {
		defer c.end()
		return alone()
	}
	text, err := s.Line()
	if err != nil || len(text) > maxCombinedLine {
		return alone()
	}
	request, index := c.add(client, Line{s.ID, text})
	select {
	case <-request.answered:
	case <-ctx.Done():
		return Receipt{}, context.Cause(ctx)
	}
	receipt, err := request.receipt(index)
	if errors.Is(err, errSendAlone) {
		return alone()
	}
	return receipt, err
}

// beginAlone reports whether a submission gets a request of its own, and counts that request.
func (c *Combiner) beginAlone() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.offered && c.underWay >= busyRequests && time.Now().After(c.pausedUntil) {
		return false
	}
	c.underWay++
	return true
}

// add puts a line into the next request, and returns its place there.
func (c *Combiner) add(client *Client, line Line) (*combined, int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.next != nil && (len(c.next.lines) == joboption.CombinedLines || c.next.bytes+len(line.Text) >= joboption.CombinedBytes) {
		c.sendNext()
	}
	if c.next == nil {
		request := &combined{client: client, answered: make(chan struct{})}
		request.timer = time.AfterFunc(combineWait, func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			if c.next == request {
				c.sendNext()
			}
		})
		c.next = request
	}
	c.next.lines, c.next.bytes = append(c.next.lines, line), c.next.bytes+len(line.Text)+1
	return c.next, len(c.next.lines) - 1
}

// end notes that a request is over.
func (c *Combiner) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.underWay--; c.next != nil && c.underWay < busyRequests {
		c.sendNext()
	}
}

// sendNext starts the next request. The caller holds the lock.
func (c *Combiner) sendNext() {
	request := c.next
	request.timer.Stop()
	c.next = nil
	c.underWay++
	go func() {
		defer c.end()
		defer close(request.answered)
		all := make([]int, len(request.lines))
		for i := range all {
			all[i] = i
		}
		// No caller's context may end the request of the others. The client's time-out ends it.
		request.outcomes, request.err = request.client.sendBatch(context.Background(), request.lines, all, http.Header{joboption.CombineHeader: {"true"}})
		if isFinal(request.err) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.pausedUntil = time.Now().Add(refusedPause)
		}
	}()
}

// receipt returns the answer to a line. Its error is errSendAlone, unless the job may have been accepted.
func (r *combined) receipt(index int) (Receipt, error) {
	err := r.err
	if index < len(r.outcomes) {
		outcome := &r.outcomes[index]
		if outcome.Problem == "" {
			return outcome.Receipt, nil
		}
		err = &outcome.Refusal
	}
	refusal, refused := errors.AsType[*Refusal](err)
	if refused && isFinal(err) && refusal.Status < http.StatusInternalServerError || errors.Is(err, ErrTooOld) || !mayBeAccepted(err) {
		return Receipt{}, errSendAlone
	}
	return Receipt{}, err
}
