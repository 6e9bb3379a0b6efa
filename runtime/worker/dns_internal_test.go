package worker

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A slot has 500 ms for a look-up, and tries at each tick.
func TestSlotsShareOneLookUpOfASlowDNS(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var queries atomic.Int32
		s := &sharedLookup{query: func(ctx context.Context, network, _ string) ([]netip.Addr, error) {
			assert.Equal(t, "ip4", network)
			n := queries.Add(1)
			if n == 1 { // its packet is lost
				<-ctx.Done()
			}
			<-time.After(2600 * time.Millisecond)
			return []netip.Addr{netip.AddrFrom4([4]byte{10, 0, 0, byte(n)})}, ctx.Err()
		}}
		find := func() []string {
			for tick := time.Tick(resendInterval); ; <-tick {
				ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
				addresses, err := s.lookup(ctx, "jobs")
				cancel()
				if err == nil {
					return addresses
				}
				assert.ErrorAs(t, err, new(*net.DNSError))
			}
		}
		var slots sync.WaitGroup
		for range 100 {
			slots.Go(func() { assert.Equal(t, []string{"10.0.0.2"}, find()) })
		}
		slots.Wait()
		require.EqualValues(t, 4, queries.Load(), "one for each tick without an answer")

		<-time.After(resendInterval)
		require.Equal(t, []string{"10.0.0.5"}, find(), "an answer is kept for one tick")
		<-time.After(2 * dnsTimeout) // all queries end
	})
}
