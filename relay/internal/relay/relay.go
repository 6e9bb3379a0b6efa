// Package relay moves messages from a source into a producer. A source removes a message only after the producer has
// stored its job. After a crash the message comes again with the same id, and the producer recognizes it.
package relay

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/workpull/operator/internal/sleep"
)

// The pause after a failure doubles from firstRetry up to longestRetry.
const firstRetry, longestRetry = 100 * time.Millisecond, 2 * time.Second

// closeTimeout bounds Source.Close.
const closeTimeout = 5 * time.Second

// Source has the messages, such as a table or a broker's queue.
type Source interface {
	// Run connects, and submits messages until ctx ends or something fails. It is called again after a failure.
	Run(ctx context.Context, to *Producer) error
	// Count counts the messages, at a cost that does not grow beyond relaystatus.MaxCount of them. It is called from another
	// goroutine, also between two calls of Run. It may return some counts with an error.
	Count(ctx context.Context) (Counts, error)
	// Close makes a last attempt to remove the messages that have become jobs, if a failure has left some.
	Close(ctx context.Context) error
}

// Run relays messages until ctx ends. It returns an error only for an invalid address. All other failures can pass,
// so it logs them and tries again. It serves the routes of package relaystatus at health, unless that is nil.
func Run(ctx context.Context, from Source, to Address, health net.Listener, logger *slog.Logger) error {
	if _, err := to.client(); err != nil {
		return err
	}
	defer closeSource(ctx, from, logger)
	m := &monitor{logger: logger}
	if health != nil {
		defer serveHealth(health, m)()
	}
	defer m.backlog.keepCounting(ctx, from, health != nil, m.counted)()
	for pause := firstRetry; ; pause = min(2*pause, longestRetry) {
		err := connect(ctx, from, to, m)
		if ctx.Err() != nil {
			return nil
		}
		if m.healthy() {
			pause = firstRetry
		}
		m.failed(err)
		if sleep.For(ctx, pause) != nil {
			return nil
		}
	}
}

func closeSource(ctx context.Context, from Source, logger *slog.Logger) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	if err := from.Close(ctx); err != nil {
		logger.Error("messages that have become jobs stay in their source; they run again unless a relay removes them within the deduplication window", "error", err)
	}
}

// connect runs the source once. It takes no message from the source while the producer is away.
func connect(ctx context.Context, from Source, to Address, m *monitor) error {
	api, err := to.client()
	if err != nil {
		return err
	}
	defer (&http.Client{Transport: api.Transport}).CloseIdleConnections()
	p := &Producer{api: api, named: to.Name != "", monitor: m}
	if err := p.check(ctx); err != nil {
		return fmt.Errorf("the producer at %s: %w", api.URL, err)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() { cancel(fmt.Errorf("the producer at %s: %w", api.URL, p.watch(ctx))) })
	cancel(from.Run(ctx, p))
	watcher.Wait()
	m.await(nil)
	return context.Cause(ctx) // the error of the source or of the watch, whichever came first
}
