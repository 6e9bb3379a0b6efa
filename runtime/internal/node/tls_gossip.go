package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/workpull/operator/internal/podenv"
)

// The first byte of a gossip connection says what follows.
const (
	gossipStream  = 's' // memberlist's own protocol
	gossipPackets = 'p' // see readPacket
)

// gossipTransport carries gossip over TLS. It replaces GoAkt's, which makes a handshake for each packet, holds up all gossip
// for a silent address, and prints a line for each refused client.
type gossipTransport struct {
	tls      *TLS
	listener net.Listener
	packets  chan *memberlist.Packet
	streams  chan net.Conn
	closed   chan struct{} // when no connection is accepted any more

	mu      sync.Mutex
	queues  map[string]chan []byte // by address; nil after Shutdown
	senders sync.WaitGroup
}

// takeOverGossip changes the settings of a member that has not joined yet. It also restores the timing of plain gossip, because
// with TLS, GoAkt notices a lost member five times later.
func (t *TLS) takeOverGossip(c *memberlist.Config) error {
	if c.Transport != nil {
		_ = c.Transport.Shutdown()
	}
	address := net.JoinHostPort(c.BindAddr, strconv.Itoa(c.BindPort))
	listener, err := net.Listen("tcp", address)
	// A child process that is being started holds the old socket for a moment.
	for end := time.Now().Add(bootstrapTimeout); errors.Is(err, syscall.EADDRINUSE) && time.Now().Before(end); {
		time.Sleep(acceptPause)
		listener, err = net.Listen("tcp", address)
	}
	if err != nil {
		return fmt.Errorf("listen on the gossip port: %w", err)
	}
	g := &gossipTransport{
		tls: t, listener: listener, packets: make(chan *memberlist.Packet), streams: make(chan net.Conn),
		queues: map[string]chan []byte{}, closed: make(chan struct{}),
	}
	go g.accept()
	plain := memberlist.DefaultLANConfig()
	c.Transport, c.UDPBufferSize = g, maxPacketBytes/2
	c.ProbeInterval, c.ProbeTimeout, c.DisableTcpPings = plain.ProbeInterval, plain.ProbeTimeout, plain.DisableTcpPings
	return nil
}

func (g *gossipTransport) accept() {
	defer close(g.closed)
	for {
		switch connection, err := g.listener.Accept(); {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil: // a shortage, which the remoting server logs
			time.Sleep(acceptPause)
		default:
			go func() {
				if !g.receive(connection) {
					_ = connection.Close()
				}
			}()
		}
	}
}

// receive reports whether memberlist has taken the connection.
func (g *gossipTransport) receive(connection net.Conn) bool {
	connection, err := g.tls.accept(podenv.GossipPortName, connection)
	if err != nil || connection.SetDeadline(time.Now().Add(2*packetsLifetime)) != nil {
		return false
	}
	var kind [1]byte
	if _, err := io.ReadFull(connection, kind[:]); err != nil {
		return false
	}
	if kind[0] == gossipStream {
		return deliver(g.streams, connection, g.closed) // memberlist sets its own deadline
	}
	for more := kind[0] == gossipPackets; more; {
		packet := readPacket(connection)
		more = packet != nil && deliver(g.packets, packet, g.closed)
	}
	return false
}

func deliver[T any](to chan<- T, value T, closed <-chan struct{}) bool {
	select {
	case to <- value:
		return true
	case <-closed:
		return false
	}
}

// open connects, and says what follows.
func (g *gossipTransport) open(address string, timeout time.Duration, kind byte) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	connection, err := g.tls.dial(ctx, &net.Dialer{}, address)
	if err != nil {
		return nil, err
	}
	if _, err := connection.Write([]byte{kind}); err != nil {
		_ = connection.Close()
		return nil, err
	}
	return connection, nil
}

// DialTimeout implements memberlist.Transport.
func (g *gossipTransport) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	return g.open(address, timeout, gossipStream)
}

// FinalAdvertiseAddr implements memberlist.Transport.
func (g *gossipTransport) FinalAdvertiseAddr(ip string, port int) (net.IP, int, error) {
	return net.ParseIP(ip).To4(), port, nil
}

// PacketCh implements memberlist.Transport.
func (g *gossipTransport) PacketCh() <-chan *memberlist.Packet { return g.packets }

// StreamCh implements memberlist.Transport.
func (g *gossipTransport) StreamCh() <-chan net.Conn { return g.streams }

// Shutdown implements memberlist.Transport.
func (g *gossipTransport) Shutdown() error {
	g.sendLastPackets()
	return g.listener.Close()
}
