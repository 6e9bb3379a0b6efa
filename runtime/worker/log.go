package worker

import (
	"context"
	"io"
	"log"
	"log/slog"
	"slices"
	"sync"

	"github.com/workpull/operator/runtime/internal/attempt"
)

// Log returns a writer for the output of the job of a handler's context. If the attempt fails, the last 4 KiB stay in the
// producer's history, with secrets masked. The writer prints nothing, and has no effect after the handler has returned.
//
// A handler needs it only for output that does not pass through [LogHandler], such as that of a command.
func Log(ctx context.Context) io.Writer {
	if c, ok := attempt.Of(ctx); ok {
		return c.Log
	}
	return io.Discard
}

// LogHandler returns a handler that passes each record on to next. A record that is logged with a job's context gets the
// attributes job and attempt, and also goes to that job's [Log]. [Run] does this for the default logger of package slog.
func LogHandler(next slog.Handler) slog.Handler {
	if _, wrapped := next.(*logHandler); wrapped {
		return next
	}
	return &logHandler{Handler: next}
}

type logHandler struct {
	slog.Handler
	// steps repeat the calls of WithAttrs and WithGroup for a job's log.
	steps []func(slog.Handler) slog.Handler
}

func (h *logHandler) Handle(ctx context.Context, r slog.Record) error {
	c, ok := attempt.Of(ctx)
	if !ok || !c.Log.Open() {
		return h.Handler.Handle(ctx, r)
	}
	var own slog.Handler = slog.NewTextHandler(c.Log, nil)
	for _, step := range h.steps {
		own = step(own)
	}
	_ = own.Handle(ctx, r) // the log takes everything
	r = r.Clone()
	r.AddAttrs(slog.String("job", c.Job.ID), slog.Int("attempt", c.Attempt))
	return h.Handler.Handle(ctx, r)
}

func (h *logHandler) with(step func(slog.Handler) slog.Handler) slog.Handler {
	return &logHandler{step(h.Handler), append(slices.Clip(h.steps), step)}
}

func (h *logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return h.with(func(next slog.Handler) slog.Handler { return next.WithAttrs(attrs) })
}

func (h *logHandler) WithGroup(name string) slog.Handler {
	return h.with(func(next slog.Handler) slog.Handler { return next.WithGroup(name) })
}

var defaultLogger sync.Mutex

// followDefaultLogger puts LogHandler before the handler of the default logger.
func followDefaultLogger() {
	defaultLogger.Lock()
	defer defaultLogger.Unlock()
	// SetDefault also leads package log into the new handler. The original one writes to that package, and would loop.
	defer log.SetFlags(log.Flags())
	defer log.SetOutput(log.Writer())
	slog.SetDefault(slog.New(LogHandler(slog.Default().Handler())))
}
