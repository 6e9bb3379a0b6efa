package workpull

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"
	"github.com/tochemey/goakt/v3/remote"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/workpull/operator/internal/hidden"
)

// dialTimeout bounds an attempt to connect to another actor system.
const dialTimeout = 2 * time.Second

// client calls actors of other systems, one call at a time. A call ends at its
// context's deadline, which the other system does not learn. GoAkt would send
// the deadline as a wall time, and a machine whose clock is ahead would refuse
// the call as late.
type client struct{ remoting remote.Remoting }

// client returns a client with connections of its own, because stopping any
// actor closes those of the system's client. The caller closes it.
func (n *node) client() client {
	n.mu.Lock()
	options := n.remote
	n.mu.Unlock()
	return client{remote.NewRemoting(slices.Concat(n.defaults, options)...)}
}

// clientDefaults gives a client the compression and TLS of the system's own, which GoAkt does not export. Locate may be
// called before any Spawn has passed WithRemotingOptions.
func clientDefaults(system actor.ActorSystem) []remote.RemotingOption {
	options := []remote.RemotingOption{remote.WithRemotingDialTimeout(dialTimeout)}
	if own, ok := hidden.Field(system, "remoting").(remote.Remoting); ok {
		options = append(options, remote.WithRemotingCompression(own.Compression()), remote.WithRemotingTLS(own.TLSConfig()))
	}
	return options
}

func (c client) close() { c.remoting.Close() }

// tell returns when the messages are in the mailbox of the actor.
func (c client) tell(ctx context.Context, from, to *address.Address, messages ...proto.Message) error {
	if err := c.connect(ctx, to); err != nil {
		return err
	}
	return c.remoting.RemoteBatchTell(withoutDeadline{ctx}, from, to, messages)
}

// ask returns the actor's answer. The other system waits for it for timeout, by its own clock.
func (c client) ask(ctx context.Context, from, to *address.Address, question proto.Message, timeout time.Duration) (*anypb.Any, error) {
	if err := c.connect(ctx, to); err != nil {
		return nil, err
	}
	return c.remoting.RemoteAsk(withoutDeadline{ctx}, from, to, question, timeout)
}

// connect sets the deadline of ctx on the connection that the next call takes
// from GoAkt's pool. Without a deadline, GoAkt waits for an answer forever.
func (c client) connect(ctx context.Context, to *address.Address) error {
	pool := c.remoting.NetClient(to.Host(), to.Port())
	connection, err := pool.Get(ctx)
	if err != nil {
		return err
	}
	// Put clears the deadline, so it comes first. It keeps the connection open:
	// the pool has room for the only one, and the client is not closed during a call.
	pool.Put(connection)
	deadline, _ := ctx.Deadline()
	if err := connection.SetDeadline(deadline); err != nil {
		return fmt.Errorf("set the deadline of the connection: %w", err)
	}
	return nil
}

// withoutDeadline ends with its context, but does not say when.
type withoutDeadline struct{ context.Context }

// Deadline implements context.Context.
func (withoutDeadline) Deadline() (time.Time, bool) { return time.Time{}, false }
