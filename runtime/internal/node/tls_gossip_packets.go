package node

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"
)

const (
	// maxPackets bounds the packets that wait for one member. Further ones are dropped, as UDP may do.
	maxPackets = 64
	// maxPacketBytes is the limit of UDP, which memberlist is made for.
	maxPacketBytes = math.MaxUint16
	// packetsLifetime is how long a connection carries packets. It bounds the delay of TCP's retries after a network cut.
	packetsLifetime = 30 * time.Second
	// lastPackets is how long a member that leaves waits for the packets that say so.
	lastPackets = 500 * time.Millisecond
)

// readPacket reads a length of two bytes, the sender's host:port, a line break, and memberlist's bytes. It returns nil for anything else.
func readPacket(from io.Reader) *memberlist.Packet {
	var length uint16
	if binary.Read(from, binary.BigEndian, &length) != nil {
		return nil
	}
	data := make([]byte, length)
	if _, err := io.ReadFull(from, data); err != nil {
		return nil
	}
	line, packet, _ := bytes.Cut(data, []byte("\n"))
	sender, err := netip.ParseAddrPort(string(line))
	if err != nil || len(packet) == 0 {
		return nil
	}
	return &memberlist.Packet{Buf: packet, From: net.TCPAddrFromAddrPort(sender), Timestamp: time.Now()}
}

// WriteTo implements memberlist.Transport. It does not wait, and gossip repeats what is lost.
func (g *gossipTransport) WriteTo(packet []byte, address string) (time.Time, error) {
	data := fmt.Appendf(make([]byte, 2), "%s\n%s", g.listener.Addr(), packet)
	if len(data)-2 > maxPacketBytes {
		return time.Now(), fmt.Errorf("a gossip packet has %d bytes, wanted at most %d", len(data)-2, maxPacketBytes)
	}
	binary.BigEndian.PutUint16(data, uint16(len(data)-2))
	g.mu.Lock()
	defer g.mu.Unlock()
	queue := g.queues[address]
	if queue == nil && g.queues != nil {
		queue = make(chan []byte, maxPackets)
		g.queues[address] = queue
		g.senders.Go(func() { g.send(address, queue) })
	}
	select {
	case queue <- data:
	default:
	}
	return time.Now(), nil
}

// send writes the packets of a queue to one connection.
func (g *gossipTransport) send(address string, queue chan []byte) {
	retire := func() { // the next packet gets a new connection
		g.mu.Lock()
		defer g.mu.Unlock()
		if g.queues[address] == queue {
			delete(g.queues, address)
			close(queue)
		}
	}
	defer retire()
	connection, err := g.open(address, handshakeTimeout, gossipPackets)
	if err != nil {
		return
	}
	defer connection.Close()
	_ = connection.SetReadDeadline(time.Now().Add(packetsLifetime))
	_ = connection.SetWriteDeadline(time.Now().Add(2 * packetsLifetime))
	go func() {
		_, _ = io.Copy(io.Discard, connection) // ends with the member's process, or with the lifetime
		retire()
	}()
	for data := range queue {
		if _, err := connection.Write(data); err != nil {
			return
		}
	}
}

// sendLastPackets takes no more packets, and waits a moment for those that are queued.
func (g *gossipTransport) sendLastPackets() {
	g.mu.Lock()
	for _, queue := range g.queues {
		close(queue)
	}
	g.queues = nil
	g.mu.Unlock()
	sent := make(chan struct{})
	go func() {
		g.senders.Wait()
		close(sent)
	}()
	select {
	case <-sent:
	case <-time.After(lastPackets):
	}
}
