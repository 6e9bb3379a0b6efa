package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"
)

// readyTimeout bounds one request for the ready path.
const readyTimeout = 10 * time.Second

// dialReady returns a new connection for a job. It checks the ready path first, because a server can restart
// between two jobs, and load again.
func (p *poster) dialReady(ctx context.Context) (*net.TCPConn, error) {
	if err := p.checkReady(ctx); err != nil {
		return nil, err
	}
	return p.server.dial(ctx)
}

// checkReady returns nil if the pool has no ready path, or that answers with 2xx.
func (p *poster) checkReady(ctx context.Context) error {
	if p.settings.ReadyPath == "" {
		return nil
	}
	if err := p.getReadyPath(ctx); err != nil {
		return fmt.Errorf("the handler's readyPath %.100s does not answer 2xx: %w", p.settings.ReadyPath, err)
	}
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

	response, err := newResponseReader(c).next(nil) //nolint:bodyclose // the connection is closed instead
	if err != nil {
		return fmt.Errorf("%.200s", err.Error()) // it may quote a whole line of the response
	}
	if !succeeded(response) {
		refused := readRefusal(response)
		return errors.New(refused.reason(refused.adviceOnGuards(p.settings.ReadyPath, p.host())))
	}
	// Servers log a connection that closes before the end of the body.
	_ = c.SetReadDeadline(time.Now().Add(restTimeout))
	_, _ = io.Copy(io.Discard, response.Body)
	return nil
}
