package worker

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"time"
)

// dnsTimeout bounds one look-up, with all its search domains.
const dnsTimeout = 15 * time.Second

// sharedLookup resolves one name for all slots of a process. A look-up outlives the callers that
// give up, and its answer stays until each slot has had its next tick. So a DNS that is slower than
// a slot's deadline still works, and a process asks about once a second.
type sharedLookup struct {
	query func(ctx context.Context, network, host string) ([]netip.Addr, error)

	mu     sync.Mutex
	latest *dnsAnswer
}

// dnsAnswer may be read once done is closed.
type dnsAnswer struct {
	done      chan struct{}
	addresses []string
	err       error
}

// lookup returns at least one IPv4 address, or an error.
func (s *sharedLookup) lookup(ctx context.Context, host string) ([]string, error) {
	s.mu.Lock()
	if s.latest == nil {
		s.latest = &dnsAnswer{done: make(chan struct{})}
		go s.ask(context.WithoutCancel(ctx), host, s.latest)
	}
	a := s.latest
	s.mu.Unlock()
	select {
	case <-a.done:
		return a.addresses, a.err
	case <-ctx.Done():
		return nil, &net.DNSError{Name: host, Err: "no answer yet", IsTimeout: true, UnwrapErr: ctx.Err()}
	}
}

func (s *sharedLookup) ask(ctx context.Context, host string, a *dnsAnswer) {
	ctx, cancel := context.WithTimeout(ctx, dnsTimeout)
	defer cancel()
	var found []netip.Addr
	found, a.err = s.query(ctx, "ip4", host) // GoAkt's remoting has no IPv6
	for _, address := range found {
		a.addresses = append(a.addresses, address.Unmap().String())
	}
	close(a.done)
	time.AfterFunc(resendInterval, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.latest = nil
	})
}
