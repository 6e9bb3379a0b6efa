// Package await lets tests wait for what happens in real time: in another
// goroutine, a process or a server.
//
// There is one bound for all of them, Patience. It is far longer than anything
// takes, because a test's verdict must not depend on how busy the machine is. A
// wait that succeeds ends at once, so a long bound costs nothing.
package await

import (
	"context"
	"errors"
	"testing"
	"time"
)

// Patience is how long a test waits before it fails.
const Patience = 2 * time.Minute

// The pause between two calls of a condition is a tenth of the time waited, within these bounds.
// So a long wait leaves the processor to the work that it waits for.
const (
	shortestPause = 5 * time.Millisecond
	longestPause  = 100 * time.Millisecond
)

// Until calls condition until it returns nil. After Patience it fails the test
// with the condition's last error.
//
// The condition runs on the test's goroutine. A transient error, such as a
// refused connection, has to be returned: require would end the test.
func Until(t testing.TB, what string, condition func() error) {
	t.Helper()
	if err := until(time.Now().Add(Patience), condition); err != nil {
		t.Fatalf("%s: not within %s: %v", what, Patience, err)
	}
}

func until(deadline time.Time, condition func() error) error {
	for begun := time.Now(); ; {
		err := condition()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		time.Sleep(min(max(time.Since(begun)/10, shortestPause), longestPause))
	}
}

// True is Until for a condition that has no error to tell.
func True(t testing.TB, what string, condition func() bool) {
	t.Helper()
	Until(t, what, func() error {
		if !condition() {
			return errNotYet
		}
		return nil
	})
}

var errNotYet = errors.New("the condition is still false")

// Value returns the next value of a channel, or the zero value once the channel
// is closed. After Patience it fails the test.
func Value[T any](t testing.TB, what string, values <-chan T) T {
	t.Helper()
	timer := time.NewTimer(Patience)
	defer timer.Stop()
	select {
	case value := <-values:
		return value
	case <-timer.C:
		t.Fatalf("%s: not within %s", what, Patience)
		panic("unreachable")
	}
}

// Context returns a context that ends after Patience, or with the test.
func Context(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), Patience)
	t.Cleanup(cancel)
	return ctx
}
