package stock

import (
	"bytes"
	"context"
	"io"
	"os"
	"time"

	"golang.org/x/term"
)

// A terminal answers statusRequest with statusReport. Neither shows on the screen.
const (
	statusRequest = "\x1b[5n"
	statusReport  = "\x1b[0n"
)

// top asks for a status report every statusInterval, and ends when the last report is older than
// statusTimeout.
const (
	statusInterval = 10 * time.Second
	statusTimeout  = time.Minute
)

// untilQuit returns a context that ends when the user quits, or closes the terminal. Restore gives
// the terminal back. Where the standard input is no terminal, the context is the given one.
func untilQuit(ctx context.Context) (quit context.Context, restore func()) {
	input := int(os.Stdin.Fd())
	before, err := term.MakeRaw(input)
	if err != nil {
		return ctx, func() {}
	}
	quit, stop := readKeys(ctx, os.Stdin)
	return quit, func() {
		stop()
		_ = term.Restore(input, before) // the terminal may be gone
	}
}

// readKeys returns a context that ends with q, with Ctrl-C, or when status reports stop coming.
// Kubernetes does not end a process of `kubectl exec` whose terminal was closed. Each would keep memory
// of the producer's container and one of the places for watchers.
func readKeys(ctx context.Context, keyboard io.Reader) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		var timeout *time.Timer // nil before the first report: some terminals send none
		for keys := make([]byte, 256); ; {
			n, err := keyboard.Read(keys)
			switch {
			case err != nil, bytes.ContainsAny(keys[:n], "q\x03"):
				return
			case !bytes.Contains(keys[:n], []byte(statusReport)):
			case timeout == nil:
				timeout = time.AfterFunc(statusTimeout, cancel)
				defer timeout.Stop()
			default:
				timeout.Reset(statusTimeout)
			}
		}
	}()
	return ctx, cancel
}
