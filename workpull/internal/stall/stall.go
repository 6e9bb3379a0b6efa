// Package stall ends a call when its connection makes no progress. A deadline cannot do that for a large
// message, because the time that it takes depends on the link and on all others who use it.
package stall

import (
	"context"
	"os"
	"sync"
	"time"
)

const (
	// period is how often the progress is read.
	period = 100 * time.Millisecond
	// maxEarned bounds the patience that a call earns by making progress. A call that is slow shares a crowded
	// link, where TCP pauses for seconds after it has lost packets.
	maxEarned = 8 * time.Second
)

// Connection is that of a call.
type Connection interface {
	// Progress returns a number that changes whenever the other host has received more.
	Progress() uint64
	// Interrupt makes the call fail.
	Interrupt()
}

type watch struct {
	ctx      context.Context
	cancel   context.CancelCauseFunc
	patience time.Duration

	mu           sync.Mutex
	timer        *time.Timer // nil after the call
	connection   Connection
	progress     uint64
	began, moved time.Time
}

type key struct{}

// Watch returns the context of one call. It ends with the cause os.ErrDeadlineExceeded when the call has made no progress
// for the patience, and for as long again as it had made progress, up to 8 s. Call stop when the call has returned.
func Watch(parent context.Context, patience time.Duration) (ctx context.Context, stop func()) {
	now := time.Now()
	w := &watch{patience: patience, began: now, moved: now}
	w.ctx, w.cancel = context.WithCancelCause(parent)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(period, w.look)
	return context.WithValue(w.ctx, key{}, w), w.stop
}

// Follow names the connection of the call, if ctx is from Watch. It is interrupted soon after ctx has ended.
// Call release before another call may use the connection.
func Follow(ctx context.Context, connection Connection) (release func()) {
	w, watched := ctx.Value(key{}).(*watch)
	if !watched {
		return func() {}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.connection, w.progress = connection, connection.Progress()
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.connection = nil
	}
}

func (w *watch) look() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer == nil {
		return
	}
	if w.connection != nil {
		if progress := w.connection.Progress(); progress != w.progress {
			w.progress, w.moved = progress, time.Now()
		}
	}
	if time.Since(w.moved) >= w.patience+min(maxEarned, w.moved.Sub(w.began)) {
		w.cancel(os.ErrDeadlineExceeded)
	}
	if w.connection != nil && w.ctx.Err() != nil {
		w.connection.Interrupt()
	}
	w.timer.Reset(period)
}

func (w *watch) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer.Stop()
	w.timer = nil
	w.cancel(nil)
}
