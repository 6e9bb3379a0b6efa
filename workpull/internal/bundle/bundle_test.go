package bundle

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// host answers each request when the test says so. It begins with one open request.
type host struct {
	*testing.T
	sender   *Sender[string]
	requests chan request
	first    chan<- error
}

type request struct {
	items  []string
	answer chan error
}

func withBusyHost(t *testing.T, test func(h *host)) {
	synctest.Test(t, func(t *testing.T) {
		h := &host{T: t, requests: make(chan request, 10)}
		h.sender = New(func(ctx context.Context, items func() []string) error {
			r := request{items(), make(chan error)}
			h.requests <- r
			select {
			case err := <-r.answer:
				return err
			case <-ctx.Done():
				return ctx.Err()
			}
		})
		h.send("first", 1)
		h.first = h.expect("first")
		test(h)
	})
}

func (h *host) send(item string, bytes int) <-chan error {
	result := make(chan error, 1)
	go func() { result <- h.sender.Send(h.Context(), item, bytes) }()
	synctest.Wait()
	return result
}

// expect checks that one request has come, without letting time pass.
func (h *host) expect(items ...string) chan<- error {
	h.Helper()
	synctest.Wait()
	require.Len(h, h.requests, 1)
	r := <-h.requests
	require.Equal(h, items, r.items)
	return r.answer
}

func TestItemsShareTheNextRequestAndItsOutcome(t *testing.T) {
	for _, outcome := range []error{nil, io.EOF} {
		withBusyHost(t, func(h *host) {
			a, b := h.send("a", 1), h.send("b", 1)
			h.first <- io.ErrClosedPipe
			h.expect("a", "b") <- outcome
			require.Equal(h, []error{outcome, outcome}, []error{<-a, <-b})
			h.send("c", 1)
			h.expect("c")
		})
	}
}

func TestAStalledRequestDelaysLaterOnesOnlyBriefly(t *testing.T) {
	withBusyHost(t, func(h *host) {
		h.send("a", 1)
		time.Sleep(patience)
		h.expect("a") <- nil
		synctest.Wait()
		h.send("b", 1)
		h.expect("b")
	})
}

func TestABundleTakesItemsWhileItWaitsForAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		connected, sent := make(chan struct{}), make(chan []string)
		s := New(func(_ context.Context, items func() []string) error { <-connected; sent <- items(); return nil })
		for _, item := range []string{"a", "b"} {
			go func() { _ = s.Send(t.Context(), item, 1) }()
			time.Sleep(time.Second)
		}
		close(connected)
		require.Equal(t, []string{"a", "b"}, <-sent)
	})
}

func TestARefusedItemFailsNoOther(t *testing.T) {
	withBusyHost(t, func(h *host) {
		gone, alive := h.send("gone", 1), h.send("alive", 1)
		h.first <- nil
		h.expect("gone", "alive") <- ErrRefused
		for range 2 {
			r := <-h.requests
			require.Len(h, r.items, 1)
			r.answer <- map[string]error{"gone": io.EOF}[r.items[0]]
		}
		require.ErrorIs(h, <-gone, io.EOF)
		require.NoError(h, <-alive)
	})
}

func TestABundleIsBoundedAndHasNoLargeItem(t *testing.T) {
	withBusyHost(t, func(h *host) {
		for _, item := range []string{"a", "b", "c", "d", "e"} {
			h.send(item, largeBytes-1)
		}
		h.send("large", largeBytes)
		h.expect("large")
		h.first <- nil
		h.expect("a", "b", "c", "d") <- nil
		h.expect("e")
	})
}
