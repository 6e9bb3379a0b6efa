package workpull

import (
	"context"
	"crypto/tls"
	"errors"
	"sync"
	"time"

	"github.com/tochemey/goakt/v3/address"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/workpull/internal/bundle"
	"github.com/workpull/operator/workpull/internal/connpool"
	"github.com/workpull/operator/workpull/internal/outbox"
	"github.com/workpull/operator/workpull/internal/stall"
)

// sharedTimeout bounds a handshake, and the wait for an answer whose caller has given up.
const sharedTimeout = 5 * time.Second

// wrapperBytes bounds what a request adds to a message and its addresses: a type URL and the headers of fields.
const wrapperBytes = 80

// sharedClient makes the calls of all endpoints to one other system, and bundles their messages. With a TLS connection for each,
// the handshakes after a producer's restart would take longer than the workers' leases (docs/decisions/031-mutual-tls.md).
type sharedClient struct {
	node      *node
	host      string
	directory *address.Address
	uplink    *outbox.Uplink // of the workers that send there
	asks      *bundle.Sender[*question]
	pool      *connpool.Pool[client]
	tells     *bundle.Sender[goaktcompat.Envelope]
	plain     func() bool // reports that the connections have no TLS
	users     int         // guarded by node.mu
}

// clientOf returns the client of the system at an address, which must be closed once.
func (n *node) clientOf(to *address.Address) *sharedClient {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.shared[to.HostPort()]
	if s == nil {
		s = &sharedClient{node: n, host: to.HostPort(), directory: n.directoryAt(to.Host(), to.Port()), uplink: outbox.NewUplink()}
		s.pool = connpool.New(func() (client, time.Duration, error) { return n.connectedClient(to) }, client.close)
		s.tells, s.asks, s.plain = bundle.New(s.tellAll), bundle.New(s.askAll), sync.OnceValue(n.isPlain)
		n.shared[s.host] = s
	}
	s.users++
	return s
}

func (n *node) isPlain() bool {
	c := n.client()
	defer c.close()
	return c.remoting.TLSConfig() == nil
}

// take lends a client. A new plain one connects in its call, and waits for no other, because it costs no handshake.
func (s *sharedClient) take(ctx context.Context) (client, error) {
	if s.plain() {
		return s.pool.TakeOr(s.node.client), nil
	}
	return s.pool.Take(ctx)
}

// connectedClient returns a client whose connection has made its handshake, and the round trip.
func (n *node) connectedClient(to *address.Address) (c client, roundTrip time.Duration, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), sharedTimeout)
	defer cancel()
	c = n.client()
	connections := c.remoting.NetClient(to.Host(), to.Port())
	connection, err := connections.Get(ctx)
	if err == nil {
		if secured, ok := connection.(*tls.Conn); ok { // compression hides it, and leaves the handshake to the first call
			err = secured.HandshakeContext(ctx)
		}
		roundTrip = stall.TCP{Conn: connection}.RoundTrip()
		connections.Put(connection)
	}
	if err != nil {
		c.close()
		return c, 0, err
	}
	return c, roundTrip, nil
}

// close takes effect later, so that a registration's connection is still there for its answer or its next attempt.
func (s *sharedClient) close() {
	time.AfterFunc(sharedTimeout, func() {
		s.node.mu.Lock()
		defer s.node.mu.Unlock()
		if s.users--; s.users > 0 {
			return
		}
		if s.node.shared[s.host] == s {
			delete(s.node.shared, s.host)
		}
		s.pool.Close()
	})
}

// tell returns when the messages are in the mailbox of the actor. They may arrive twice.
func (s *sharedClient) tell(ctx context.Context, e goaktcompat.Envelope) error {
	bytes := 0
	for _, m := range e.Messages {
		bytes += wrapperBytes + len(e.From.String()) + len(e.To.String()) + proto.Size(m)
	}
	return s.tells.Send(ctx, e, bytes)
}

func (s *sharedClient) tellAll(ctx context.Context, envelopes func() []goaktcompat.Envelope) error {
	c, err := s.take(ctx)
	if err != nil {
		return err
	}
	err = c.tellAll(ctx, envelopes())
	s.finish(c, err)
	return err
}

// question is one to the other system's directory.
type question struct {
	proto.Message
	answer *anypb.Any
}

// ask returns the directory's answer. It lets the call go on when ctx ends, because to interrupt it would cost the
// connection. The message must be harmless to repeat.
func (s *sharedClient) ask(ctx context.Context, m proto.Message) (*anypb.Any, error) {
	q, done := &question{Message: m}, make(chan error, 1)
	go func() {
		call, cancel := context.WithTimeout(context.WithoutCancel(ctx), sharedTimeout)
		defer cancel()
		done <- s.asks.Send(call, q, wrapperBytes+len(s.node.self().String())+len(s.directory.String())+proto.Size(m))
	}()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case err := <-done:
		return q.answer, err
	}
}

func (s *sharedClient) askAll(ctx context.Context, questions func() []*question) error {
	for again := true; ; again = false {
		c, err := s.take(ctx)
		if err != nil {
			return err
		}
		asked := questions()
		messages := make([]proto.Message, len(asked))
		for i, q := range asked {
			messages[i] = q.Message
		}
		answers, err := c.ask(ctx, s.node.self(), s.directory, sharedTimeout, messages...)
		s.finish(c, err)
		for i, answer := range answers {
			asked[i].answer = answer
		}
		if !again || !isBroken(err) || ctx.Err() != nil { // the first connection may be to an earlier process at that address
			return err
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
func isBroken(err error) bool {
	return err != nil && !isGone(err) && !errors.Is(err, bundle.ErrRefused)
}
