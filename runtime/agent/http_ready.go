package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

const (
	// readyTimeout bounds one request for the ready path.
	readyTimeout = 10 * time.Second
	// readyFor is how long a 2xx of the ready path counts. A server can restart between two jobs, and load again.
	readyFor = time.Second
)

// checkReady returns nil if the pool has no ready path, or that answers with 2xx.
func (p *poster) checkReady(ctx context.Context) error {
	if at := p.readyAt.Load(); p.settings.ReadyPath == "" || at != nil && p.clock.Since(*at) < readyFor {
		return nil
	}
	if err := p.getReadyPath(ctx); err != nil {
		return fmt.Errorf("the handler's readyPath %.100s does not answer 2xx: %w", p.settings.ReadyPath, err)
	}
	p.readyAt.Store(new(p.clock.Now()))
	return nil
}

func (p *poster) getReadyPath(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	c, err := p.server.dial(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Now()) })()
	_, _ = io.WriteString(c, p.requestStart(http.MethodGet, p.settings.ReadyPath, false)+"\r\n") // only the response decides

	response, err := newResponseReader(c).next() //nolint:bodyclose // the connection is closed instead
	if err != nil {
		return fmt.Errorf("%.200s", err.Error()) // it may quote a whole line of the response
	}
	// The body of a 2xx is read too, because servers log a connection that closes before its end.
	if refused := readRefusal(response); !succeeded(response) {
		return errors.New(refused.reason(refused.adviceOnGuards(p.settings.ReadyPath, p.host())))
	}
	return nil
}
