package workpull

import (
	"context"
	"crypto/tls"
	"time"

	"github.com/tochemey/goakt/v3/address"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/workpull/operator/workpull/internal/connpool"
)

// sharedTimeout bounds a handshake, and the wait for an answer whose caller has given up.
const sharedTimeout = 5 * time.Second

// caller is a client or a sharedClient.
type caller interface {
	tell(ctx context.Context, from, to *address.Address, messages ...proto.Message) error
	ask(ctx context.Context, from, to *address.Address, question proto.Message, timeout time.Duration) (*anypb.Any, error)
	close()
}

// sharedClient makes the calls of all endpoints to one other system. With a TLS connection for each, the handshakes after
// a producer's restart would take longer than the workers' leases (docs/decisions/031-mutual-tls.md).
type sharedClient struct {
	node  *node
	host  string
	pool  *connpool.Pool[client]
	users int // guarded by node.mu
}

// callerOf returns a caller of the system at an address, which must be closed once. Plain connections are cheap, and are not shared.
func (n *node) callerOf(to *address.Address) caller {
	own := n.client()
	if own.remoting.TLSConfig() == nil {
		return own
	}
	own.close()
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.shared[to.HostPort()]
	if s == nil {
		s = &sharedClient{node: n, host: to.HostPort(), pool: connpool.New(func() (client, error) { return n.connectedClient(to) }, client.close)}
		n.shared[s.host] = s
	}
	s.users++
	return s
}

// connectedClient returns a client whose connection has made its handshake.
func (n *node) connectedClient(to *address.Address) (client, error) {
	ctx, cancel := context.WithTimeout(context.Background(), sharedTimeout)
	defer cancel()
	c := n.client()
	connections := c.remoting.NetClient(to.Host(), to.Port())
	connection, err := connections.Get(ctx)
	if err == nil {
		if secured, ok := connection.(*tls.Conn); ok { // compression hides it, and leaves the handshake to the first call
			err = secured.HandshakeContext(ctx)
		}
		connections.Put(connection)
	}
	if err != nil {
		c.close()
	}
	return c, err
}

// close takes effect later, so that a registration's connection is still there for its answer or its next attempt.
func (s *sharedClient) close() {
	time.AfterFunc(sharedTimeout, func() {
		s.node.mu.Lock()
		defer s.node.mu.Unlock()
		if s.users--; s.users == 0 {
			delete(s.node.shared, s.host)
			s.pool.Close()
		}
	})
}

func (s *sharedClient) tell(ctx context.Context, from, to *address.Address, messages ...proto.Message) error {
	c, err := s.pool.Take(ctx)
	if err != nil {
		return err
	}
	err = c.tell(ctx, from, to, messages...)
	s.finish(c, err)
	return err
}

// ask lets the call go on when ctx ends, because to interrupt it would cost the connection. The question must be harmless to repeat.
func (s *sharedClient) ask(ctx context.Context, from, to *address.Address, question proto.Message, _ time.Duration) (*anypb.Any, error) {
	for again := true; ; again = false {
		c, err := s.pool.Take(ctx)
		if err != nil {
			return nil, err
		}
		var answer *anypb.Any
		done := make(chan error, 1)
		go func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sharedTimeout)
			defer cancel()
			var err error
			answer, err = c.ask(ctx, from, to, question, sharedTimeout)
			s.finish(c, err)
			done <- err
		}()
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case err := <-done:
			if !again || !isBroken(err) { // the first connection may be to an earlier process at that address
				return answer, err
			}
		}
	}
}

func (s *sharedClient) finish(c client, err error) {
	if isBroken(err) {
		s.pool.Discard(c)
	} else {
		s.pool.Return(c)
	}
}

// isBroken reports whether an error may be about more than one actor. A system that has stopped keeps its connections open,
// and answers them with errors also after another has taken its port.
func isBroken(err error) bool { return err != nil && !isGone(err) }
