package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/pflag"
)

// waitLimit is the flag --timeout of a command that waits for jobs. Without it, the command stops at distant retries.
type waitLimit struct {
	flag    *pflag.Flag
	timeout time.Duration
}

func (w *waitLimit) addTo(flags *pflag.FlagSet) {
	flags.DurationVar(&w.timeout, "timeout", 0, "how long to wait, also for distant retries; 0 waits until the end")
	w.flag = flags.Lookup("timeout")
}

// check refuses the flag for a command that does not wait. Wanted names what would make it wait.
func (w *waitLimit) check(waits bool, wanted string) error {
	switch {
	case w.timeout < 0:
		return fmt.Errorf("--timeout is %s: want a duration such as 10m, or 0 to wait until the end", w.timeout)
	case w.flag.Changed && !waits:
		return fmt.Errorf("--timeout says how long the command waits: want %s", wanted)
	}
	return nil
}

// toTheEnd reports whether the command also waits for distant retries.
func (w *waitLimit) toTheEnd() bool { return w.flag.Changed }

// bound returns a context that ends when the time is over.
func (w *waitLimit) bound(ctx context.Context) (context.Context, context.CancelFunc) {
	if w.timeout == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, w.timeout, fmt.Errorf("the --timeout of %s is over", w.timeout))
}
