package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"syscall"
	"time"

	"github.com/hashicorp/memberlist"
	"golang.org/x/sync/semaphore"

	"github.com/workpull/operator/runtime/podenv"
)

// The first byte of a gossip connection says what follows.
const (
	gossipStream = 's' // memberlist's own protocol
	gossipPacket = 'p' // the sender's host:port, a line break, and one packet
)

const (
	// maxPackets bounds the packets that are being sent. Further ones are dropped, as UDP may do.
	maxPackets = 256
	// maxPacketBytes is the limit of UDP, which memberlist is made for.
	maxPacketBytes = 64 << 10
	// packetTimeout bounds the sending or receiving of a packet.
	packetTimeout = 2 * time.Second
	// lastPackets is how long a member that leaves waits for the packets that say so.
	lastPackets = 500 * time.Millisecond
)

// gossipTransport carries gossip over TLS, with a connection for each packet. It replaces GoAkt's, which holds up all gossip
// for 5 s with each packet to a silent address, and prints a line for each refused client.
type gossipTransport struct {
	tls      *TLS
	listener net.Listener
	packets  chan *memberlist.Packet
	streams  chan net.Conn
	sending  *semaphore.Weighted
	closed   chan struct{} // when no connection is accepted any more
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
		sending: semaphore.NewWeighted(maxPackets), closed: make(chan struct{}),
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
	if err != nil || connection.SetDeadline(time.Now().Add(packetTimeout)) != nil {
		return false
	}
	var kind [1]byte
	if _, err := io.ReadFull(connection, kind[:]); err != nil {
		return false
	}
	if kind[0] == gossipStream {
		return deliver(g.streams, connection, g.closed) // memberlist sets its own deadline
	}
	if packet := readPacket(connection); packet != nil && kind[0] == gossipPacket {
		deliver(g.packets, packet, g.closed)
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

// readPacket returns nil for a packet that is malformed or too large. Memberlist has a checksum for one that is cut short.
func readPacket(from io.Reader) *memberlist.Packet {
	data, err := io.ReadAll(io.LimitReader(from, maxPacketBytes+1))
	if err != nil || len(data) > maxPacketBytes {
		return nil
	}
	line, packet, _ := bytes.Cut(data, []byte("\n"))
	sender, err := netip.ParseAddrPort(string(line))
	if err != nil || len(packet) == 0 {
		return nil
	}
	return &memberlist.Packet{Buf: packet, From: net.TCPAddrFromAddrPort(sender), Timestamp: time.Now()}
}

// open connects, and sends the first bytes.
func (g *gossipTransport) open(address string, timeout time.Duration, first []byte) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	connection, err := g.tls.dial(ctx, &net.Dialer{}, address)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = connection.Close() })()
	if _, err := connection.Write(first); err != nil {
		_ = connection.Close()
		return nil, err
	}
	return connection, nil
}

// WriteTo implements memberlist.Transport. It does not wait, and gossip repeats what is lost.
func (g *gossipTransport) WriteTo(packet []byte, address string) (time.Time, error) {
	if g.sending.TryAcquire(1) {
		data := fmt.Appendf(nil, "%c%s\n%s", gossipPacket, g.listener.Addr(), packet)
		go func() {
			defer g.sending.Release(1)
			if connection, err := g.open(address, packetTimeout, data); err == nil {
				_ = connection.Close()
			}
		}()
	}
	return time.Now(), nil
}

// DialTimeout implements memberlist.Transport.
func (g *gossipTransport) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	return g.open(address, timeout, []byte{gossipStream})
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
	ctx, cancel := context.WithTimeout(context.Background(), lastPackets)
	defer cancel()
	_ = g.sending.Acquire(ctx, maxPackets)
	return g.listener.Close()
}
