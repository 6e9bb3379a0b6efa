package node

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	olric "github.com/tochemey/olric/config"
)

// waitForNoLostMember changes the settings of a registry that has not joined yet. Its coordinator
// asks one member after the other before it routes around a lost one, and by default each question
// to a silent address takes 100 s (docs/decisions/001-attached-workers-and-olric.md).
func waitForNoLostMember(c *olric.Config, t *TLS) {
	connect := func(_, address string, timeout time.Duration) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(context.Background(), handshakeTrips*timeout)
		defer cancel()
		return t.dial(ctx, &net.Dialer{Timeout: timeout}, address)
	}
	c.Client.Dialer = (&memberDialer{timeout: reachTimeout, connect: connect}).dial
	// A lost node leaves its connections open, and each would have to time out.
	c.Client.IdleTimeout = time.Second
	c.Client.MaxRetries = 1
	// Gossip takes many silent members for a fault of its own, and by default becomes 6 to 8 times as slow.
	c.MemberlistConfig.SuspicionMaxTimeoutMult = 2
	c.MemberlistConfig.AwarenessMaxMultiplier = 1
}

// redialTimeout bounds the wait for an address whose last dial failed. It covers a round trip in a data center.
const redialTimeout = 10 * time.Millisecond

// handshakeTrips is how many times as long as a plain dial one with TLS may take.
const handshakeTrips = 6

// memberDialer connects the registry to other members, and waits for a silent address only once.
type memberDialer struct {
	timeout time.Duration
	connect func(network, address string, timeout time.Duration) (net.Conn, error)
	lost    sync.Map // has the addresses whose last dial failed
}

// dial returns no error, because the registry's client repeats a failed dial five times, with pauses.
// The connection fails at its first use instead.
func (d *memberDialer) dial(_ context.Context, network, address string) (net.Conn, error) {
	timeout := d.timeout
	if _, lost := d.lost.Load(address); lost {
		timeout = redialTimeout
		go func() { // finds a member that is back, but far away
			if connection, err := d.connect(network, address, d.timeout); err == nil {
				d.lost.Delete(address)
				_ = connection.Close()
			}
		}()
	}
	connection, err := d.connect(network, address, timeout)
	if err != nil {
		d.lost.Store(address, nil)
		pipe, _ := net.Pipe()
		// Only the text: the client repeats a command after a dial's error, and Olric panics on a wrapped one.
		return failed{pipe, errors.New("registry member is unreachable: " + err.Error())}, nil
	}
	d.lost.Delete(address)
	return connection, nil
}

// failed is a connection that was not made.
type failed struct {
	net.Conn
	err error
}

func (f failed) Write([]byte) (int, error) { return 0, f.err }
