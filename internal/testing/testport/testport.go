// Package testport finds ports for tests that have to name a port before they
// listen on it.
//
// The kernel's own choice (port 0) is no good for that: it takes ports from the
// range that it also gives to outgoing connections, and one of these may have
// the port by the time the test listens. The ports here lie below that range,
// and each process has a block of its own, as long as it lives.
package testport

import (
	"fmt"
	"maps"
	"net"
	"os"
	"strconv"
	"sync"
	"syscall"
	"testing"

	"github.com/workpull/operator/internal/testing/await"
)

// Blocks of ports below the range of local mode, which begins at 20000, and so below the kernel's.
const (
	first  = 10_000
	block  = 256
	blocks = 39
)

var (
	mu     sync.Mutex
	next   int
	owners = map[int]testing.TB{} // by port, until the test ends
	held   net.Listener           // on the first port of this process's block, which keeps other processes away
)

// Free returns n ports of 127.0.0.1 that no process uses, neither for TCP nor for
// UDP. A process gets each of its ports again only after all others. No other test
// gets them before t ends, because t may listen much later.
func Free(t testing.TB, n int) []int {
	t.Helper()
	mu.Lock()
	defer mu.Unlock()
	if held == nil {
		finishForks()
		var err error
		if held, err = takeBlock(os.Getpid()); err != nil {
			t.Fatalf("find free ports: %v", err)
		}
	}
	base := held.Addr().(*net.TCPAddr).Port + 1
	var ports []int
	t.Cleanup(func() {
		mu.Lock()
		defer mu.Unlock()
		maps.DeleteFunc(owners, func(_ int, owner testing.TB) bool { return owner == t })
	})
	for tried := 0; len(ports) < n; tried++ {
		if tried == block-1 {
			t.Fatalf("find a free port: none of the %d from %d on is", block-1, base)
		}
		port := base + next%(block-1)
		next++
		if (owners[port] == nil || owners[port] == t) && free("127.0.0.1", port) == nil {
			ports, owners[port] = append(ports, port), t
		}
	}
	return ports
}

// AwaitClosed waits until these ports of a host are free. Call it between a server's stop and its restart. A
// process that another test is starting has copies of all sockets until it executes its program, so a port can outlive its Close.
func AwaitClosed(t testing.TB, host string, ports ...int) {
	t.Helper()
	for _, port := range ports {
		await.Until(t, fmt.Sprintf("port %d is closed", port), func() error { return free(host, port) })
	}
}

// takeBlock takes the first block from the start-th on whose first port is free,
// by listening on that port.
func takeBlock(start int) (l net.Listener, err error) {
	for i := range blocks {
		port := first + (start+i)%blocks*block
		if l, err = net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port))); err == nil {
			return l, nil
		}
	}
	return nil, fmt.Errorf("all %d blocks are taken: %w", blocks, err)
}

// finishForks waits for the one fork that Go makes without syscall.ForkLock: the first use of
// a process tries whether the kernel has pidfds.
func finishForks() {
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		_ = self.Release()
	}
}

// free keeps the port in use for a moment. No process may be forked meanwhile: it would
// have the sockets too, until it executes its program.
func free(host string, port int) error {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	address := net.JoinHostPort(host, strconv.Itoa(port))
	l, err := net.Listen("tcp", address)
	if err != nil {
		return fmt.Errorf("try %s: %w", address, err)
	}
	defer func() { _ = l.Close() }()
	p, err := net.ListenPacket("udp", address)
	if err != nil {
		return fmt.Errorf("try %s: %w", address, err)
	}
	return p.Close()
}
