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
// a slot's deadline still works. A process asks at most once a tick, and the first answer counts,
// so a lost packet costs a tick and not the resolver's time-out.
type sharedLookup struct {
	query func(ctx context.Context, network, host string) ([]netip.Addr, error)

	mu     sync.Mutex
	latest *dnsAnswer
	asked  time.Time
}

// dnsAnswer may be read once done is closed.
type dnsAnswer struct {
	first     sync.Once
	done      chan struct{}
	addresses []string
	err       error
}

// lookup returns at least one IPv4 address, or an error.
func (s *sharedLookup) lookup(ctx context.Context, host string) ([]string, error) {
	s.mu.Lock()
	if s.latest == nil {
		s.latest, s.asked = &dnsAnswer{done: make(chan struct{})}, time.Time{}
	}
	a := s.latest
	select {
	case <-a.done:
	default:
		if time.Since(s.asked) >= resendInterval {
			s.asked = time.Now()
			go s.ask(context.WithoutCancel(ctx), host, a)
		}
	}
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
	found, err := s.query(ctx, "ip4", host) // GoAkt's remoting has no IPv6
	a.first.Do(func() {
		for _, address := range found {
			a.addresses = append(a.addresses, address.Unmap().String())
		}
		a.err = err
		close(a.done)
		time.AfterFunc(resendInterval, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.latest = nil
		})
	})
}
