package agent

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"
)

const (
	// probationTime is how long a program has to import the package, once another server has got its first job.
	probationTime = 10 * time.Second
	// bodyDelay is how long a job's body is held back from a server on probation.
	bodyDelay = 250 * time.Millisecond
	// probationPoll is the time between two looks for the claim of serve, while a confirmation is held.
	probationPoll = 250 * time.Millisecond
)

// probation covers the time before a program can make its serveClaim. A health server that starts earlier answers 2xx
// to everything, and does not wait for the body. So a server is on probation from its first job, until it has waited
// for a body or probationTime has passed.
type probation struct {
	mu      sync.Mutex
	passed  bool
	suspect bool      // a 2xx has come early; a busy health server can be late with another
	until   time.Time // zero before the first job
}

// left returns how long the probation lasts at most, and begins it if necessary. It is over if that is not positive.
func (p *probation) left(now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.passed {
		return 0
	}
	if p.until.IsZero() {
		p.until = now.Add(probationTime)
	}
	return p.until.Sub(now)
}

// trusts notes whether a 2xx has come before its job's body, and reports whether it counts at once.
func (p *probation) trusts(early bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.suspect = p.suspect || early
	p.passed = !p.suspect
	return p.passed
}

// restart gives the server's next process a probation of its own.
func (p *probation) restart() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.until = time.Time{}
}

// onProbation reports whether the server may still turn out not to be the handler. A pool that names a route has a
// plain HTTP handler, because serve needs none.
func (p *poster) onProbation() bool {
	return p.settings.ServeFile != "" && p.settings.Path == "/" && !p.server.isServe() && p.probation.left(p.clock.Now()) > 0
}

// writeOnProbation sends a job whose body comes late, and reports whether a 2xx has begun before it.
func (p *poster) writeOnProbation(ctx context.Context, c *connection, body []byte) (early bool) {
	select { // a program that is still loading answers nothing within bodyDelay
	case <-*p.server.accepting.Load():
	case <-ctx.Done():
	case <-p.clock.After(p.probation.left(p.clock.Now())):
	}
	_ = c.SetDeadline(time.Now().Add(p.bodyDelay))
	_, _ = c.request.WriteTo(c.TCPConn) // write sends what remains
	early = c.responses.succeeds()
	_ = c.SetDeadline(time.Time{})
	c.write(body)
	return early
}

// checkSender returns an error if a response is not from the program's handler.
func (p *poster) checkSender(response *http.Response) error {
	if p.server.claim.made() && !offersConnection(response) {
		return unavailable(errNotServe)
	}
	return nil
}

// holdConfirmation waits for the end of the probation, and returns the outcome of a job that a suspect has answered.
// It outlasts ctx, as the wait for an answer does.
func (p *poster) holdConfirmation(ctx context.Context, ignoredBody bool) error {
	ctx = context.WithoutCancel(ctx)
	p.holdWarning.Do(func() {
		p.logger.Warn("the server has answered a job at once, as one for health checks would; its first jobs count as done only if the program does not turn out to use serve meanwhile",
			"wait", probationTime.String(), "remedy", "read the request's body before answering, or give the route a path in spec.worker.handler.http.path")
	})
	for !p.server.claim.made() {
		left := p.probation.left(p.clock.Now())
		if left <= 0 {
			return nil
		}
		// A handler may exit after a job on purpose, and cannot read a body that the job lacks.
		if ignoredBody && !p.settings.ConfirmOnClose && p.server.refuses(ctx) {
			p.probation.restart()
			return unavailable(errors.New("the server answered before it had the job's body, as one for health checks does, and then ended; a handler must read the body first"))
		}
		p.pause(ctx, min(left, probationPoll))
	}
	return unavailable(errNotServe)
}
