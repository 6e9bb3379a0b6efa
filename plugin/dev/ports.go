package dev

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"time"
)

// loopback is the only address that processes listen on. macOS has no other loopback address by default.
const loopback = "127.0.0.1"

// Ports come from below the range that Linux and macOS use for outgoing connections. Otherwise a connection could take
// a port before its process has started.
const firstPort, portCount = 20_000, 10_000

// ports has the ports that are assigned to a process, whether it listens yet or not. The value is the
// port's claim, or nil if the user chose the port.
type ports map[int]net.PacketConn

// portSet has the ports of one process, by environment variable.
type portSet map[string]int

// take assigns a free port to each variable.
func (p ports) take(variables ...string) (portSet, error) {
	set := portSet{}
	var err error
	for i, start := 0, 2*rand.IntN(portCount/2); i < portCount; i += 2 {
		port := firstPort + (start+i)%portCount
		if err = p.claim(port); err != nil {
			continue
		}
		if set[variables[len(set)]] = port; len(set) == len(variables) {
			return set, nil
		}
	}
	p.release(set)
	return nil, fmt.Errorf("find a free port from %d to %d: %w", firstPort, firstPort+portCount-1, err)
}

// claim reserves an even port, and holds the next UDP port. That keeps other runs of local mode away
// while the process does not listen.
func (p ports) claim(port int) error {
	held, err := net.ListenPacket("udp", address(port+1))
	if err != nil {
		return err
	}
	if err := p.reserve(port); err != nil {
		_ = held.Close()
		return err
	}
	p[port] = held
	return nil
}

// reserve assigns a port if it is free for TCP and UDP.
func (p ports) reserve(port int) error {
	if _, assigned := p[port]; assigned || answers(port) {
		return fmt.Errorf("port %d is in use", port)
	}
	stream, err := net.Listen("tcp", address(port))
	if err != nil {
		return err
	}
	defer stream.Close()
	packets, err := net.ListenPacket("udp", address(port))
	if err != nil {
		return err
	}
	p[port] = nil
	return packets.Close()
}

// answers reports whether a server has the port. On macOS, listening on loopback succeeds although another program
// listens on all addresses.
func answers(port int) bool {
	connection, err := net.DialTimeout("tcp", address(port), 100*time.Millisecond)
	if err == nil {
		_ = connection.Close()
	}
	return err == nil
}

func (p ports) release(set portSet) {
	for _, port := range set {
		if held := p[port]; held != nil {
			_ = held.Close()
		}
		delete(p, port)
	}
}

func (s portSet) environment() map[string]string {
	env := map[string]string{}
	for name, port := range s {
		env[name] = strconv.Itoa(port)
	}
	return env
}

func address(port int) string { return net.JoinHostPort(loopback, strconv.Itoa(port)) }
