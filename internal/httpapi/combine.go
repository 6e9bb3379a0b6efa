package httpapi

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"slices"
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
	// failurePause is how long nothing is combined after a whole batch has failed, as at a gateway without its route.
	failurePause = time.Minute
)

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
	open   []int // the lines whose callers still wait
	bytes  int
	timer  *time.Timer
	// All lines with a tag have the same workerJob.
	tagged    bool
	workerJob string

	answered chan struct{} // the fields below are final when it is closed
	outcomes []Outcome
	err      error
}

// noteOffer reads from a successful answer whether the producer takes combined batches.
func (c *Combiner) noteOffer(answer http.Header) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.offered = answer.Get(joboption.CombineHeader) != ""
}

// submit sends a job with others while the client is busy. It calls alone otherwise, and also if the batch has not
// accepted the job, because only a request of its own gets the exact answer.
func (c *Combiner) submit(ctx context.Context, client *Client, s Submission, alone func(inDoubt bool) (Receipt, error)) (Receipt, error) {
	if c == nil || len(s.Body) > maxCombinedLine || ctx.Err() != nil || httptrace.ContextClientTrace(ctx) != nil {
		return alone(false)
	}
	if c.beginAlone() {
		defer c.end()
		return alone(false)
	}
	text, err := s.Line()
	if err != nil || len(text) > maxCombinedLine {
		return alone(false)
	}
	request, index := c.add(client, &s, Line{ID: s.ID, Text: text})
	select {
	case <-request.answered:
	case <-ctx.Done():
		c.withdraw(request, index)
		return Receipt{}, context.Cause(ctx)
	}
	receipt, err := request.receipt(index)
	if err != nil {
		return alone(mayBeAccepted(err))
	}
	return receipt, nil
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
func (c *Combiner) add(client *Client, s *Submission, line Line) (*combined, int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.next != nil && (len(c.next.lines) == joboption.CombinedLines || c.next.bytes+len(line.Text) >= joboption.CombinedBytes ||
		s.tagged && c.next.tagged && s.workerJob != c.next.workerJob) {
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
	next, index := c.next, len(c.next.lines)
	if s.tagged {
		next.tagged, next.workerJob = true, s.workerJob
	}
	next.lines, next.open, next.bytes = append(next.lines, line), append(next.open, index), next.bytes+len(line.Text)+1
	return next, index
}

// withdraw takes a line out of a request that has not begun.
func (c *Combiner) withdraw(request *combined, index int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.next == request {
		request.open = slices.DeleteFunc(request.open, func(i int) bool { return i == index })
	}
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
	if len(request.open) > 0 {
		c.underWay++
		go c.send(request)
	}
}

// send makes a request. No caller's context may end it for the others, so only the client's time-out does.
func (c *Combiner) send(r *combined) {
	defer c.end()
	defer close(r.answered)
	var answer *Answer
	header := withWorkerJob(http.Header{joboption.CombineHeader: {"true"}}, r.workerJob)
	answer, r.err = r.client.firstTry().sendLines(context.Background(), r.lines, r.open, header)
	if r.err == nil {
		r.outcomes, r.err = answer.outcomes(r.lines, r.open)
	}
	switch {
	case r.err == nil:
		c.noteOffer(answer.Header)
	case !Refused(r.err, http.StatusTooManyRequests):
		c.mu.Lock()
		defer c.mu.Unlock()
		c.pausedUntil = time.Now().Add(failurePause)
	}
}

// receipt returns the answer to a line.
func (r *combined) receipt(index int) (Receipt, error) {
	at, found := slices.BinarySearchFunc(r.outcomes, index, func(o Outcome, index int) int { return o.Index - index })
	switch {
	case !found:
		return Receipt{}, r.err
	case r.outcomes[at].Problem != "":
		return Receipt{}, &r.outcomes[at].Refusal
	}
	return r.outcomes[at].Receipt, nil
}
