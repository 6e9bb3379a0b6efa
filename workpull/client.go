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

	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/workpull/internal/stall"
)

// dialTimeout bounds an attempt to connect to another actor system.
const dialTimeout = 2 * time.Second

// client calls actors of other systems, one call at a time. A call ends at its
// context's deadline or stall.Watch. The other system learns neither. GoAkt would send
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
	if own := goaktcompat.RemotingClient(system); own != nil {
		options = append(options, remote.WithRemotingCompression(own.Compression()), remote.WithRemotingTLS(own.TLSConfig()))
	}
	return options
}

func (c client) close() { c.remoting.Close() }

// tell returns when the messages are in the mailbox of the actor.
func (c client) tell(ctx context.Context, from, to *address.Address, messages ...proto.Message) error {
	release, err := c.connect(ctx, to)
	if err != nil {
		return err
	}
	defer release()
	return c.remoting.RemoteBatchTell(withoutDeadline{ctx}, from, to, messages)
}

// ask returns the actor's answer to each question. The other system waits for one for timeout, by its own clock.
func (c client) ask(ctx context.Context, from, to *address.Address, timeout time.Duration, questions ...proto.Message) ([]*anypb.Any, error) {
	release, err := c.connect(ctx, to)
	if err != nil {
		return nil, err
	}
	defer release()
	answers, err := c.remoting.RemoteBatchAsk(withoutDeadline{ctx}, from, to, questions, timeout)
	if err == nil && len(answers) != len(questions) {
		return nil, fmt.Errorf("got %d answers to %d questions", len(answers), len(questions))
	}
	return answers, err
}

// connect sets the deadline of ctx on the connection that the next call takes
// from GoAkt's pool. Without a deadline, GoAkt waits for an answer forever.
// Call release after the call.
func (c client) connect(ctx context.Context, to *address.Address) (release func(), err error) {
	pool := c.remoting.NetClient(to.Host(), to.Port())
	connection, err := pool.Get(ctx)
	if err != nil {
		return nil, err
	}
	// Put clears the deadline, so it comes first. It keeps the connection open:
	// the pool has room for the only one, and the client is not closed during a call.
	pool.Put(connection)
	deadline, _ := ctx.Deadline()
	if err := connection.SetDeadline(deadline); err != nil {
		return nil, fmt.Errorf("set the deadline of the connection: %w", err)
	}
	return stall.Follow(ctx, stall.TCP{Conn: connection}), nil
}

// withoutDeadline ends with its context, but does not say when.
type withoutDeadline struct{ context.Context }

// Deadline implements context.Context.
func (withoutDeadline) Deadline() (time.Time, bool) { return time.Time{}, false }
