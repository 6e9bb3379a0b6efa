package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"
	"time"
)

const (
	// sameSignal is the time within which two signals count as one. Wrappers such as timeout and npm pass on a signal
	// that this process has received already.
	sameSignal = 200 * time.Millisecond
	// exitInterrupted is the status that shells give a program after Ctrl-C.
	exitInterrupted = 130
)

var errInterrupted = errors.New("interrupted")

// untilSignal returns a context that ends with errInterrupted at the first signal to stop.
// A second one ends the process at once. In local mode,
// the workers and producers are killed with it.
func untilSignal(parent context.Context) context.Context {
	// With a handler, a write to a closed stdout fails instead of ending the process. Ctrl-C also ends a `| tee`.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // by nohup
		signal.Notify(signals, syscall.SIGHUP)
	}
	ctx, cancel := context.WithCancelCause(parent)
	go func() {
		<-signals
		first := time.Now()
		cancel(errInterrupted)
		for s := range signals {
			if s != syscall.SIGHUP && time.Since(first) >= sameSignal {
				os.Exit(exitInterrupted)
			}
		}
	}()
	return ctx
}
