//go:build e2e && linux

package link

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/workpull/operator/internal/testing/programs"
)

const producerIP, workerIP = "10.73.1.1", "10.73.2.1"

// namespace is a thread in a network namespace of its own. Its sockets and child processes are there too.
type namespace struct {
	t      *testing.T
	thread int
	calls  chan func()
}

func newNamespace(t *testing.T) *namespace {
	n, created := &namespace{t: t, calls: make(chan func())}, make(chan error)
	go func() {
		runtime.LockOSThread() // the thread ends with the goroutine
		n.thread = unix.Gettid()
		created <- unix.Unshare(unix.CLONE_NEWNET)
		for call := range n.calls {
			call()
		}
	}()
	t.Cleanup(func() { close(n.calls) })
	if err := <-created; err != nil {
		t.Skipf("create a network namespace: %v", err)
	}
	n.run("ip link set lo up")
	return n
}

func (n *namespace) do(call func() error) error {
	done := make(chan error)
	n.calls <- func() { done <- call() }
	return <-done
}

func (n *namespace) run(format string, values ...any) (output []byte) {
	words := strings.Fields(fmt.Sprintf(format, values...))
	command := exec.Command(words[0], words[1:]...)
	err := n.do(func() (err error) { output, err = command.CombinedOutput(); return err })
	require.NoError(n.t, err, "%s: %s", words, output)
	return output
}

func (n *namespace) dial(_ context.Context, network, address string) (c net.Conn, err error) {
	err = n.do(func() error { c, err = net.Dial(network, address); return err })
	return c, err
}

// tunnel creates a device, and returns the file of its packets.
func (n *namespace) tunnel(name string) *os.File {
	var fd int
	require.NoError(n.t, n.do(func() error {
		request, err := unix.NewIfreq(name)
		if err != nil {
			return err
		}
		request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		if fd, err = unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0); err != nil {
			return err
		}
		return unix.IoctlIfreq(fd, unix.TUNSETIFF, request)
	}))
	file := os.NewFile(uintptr(fd), name)
	n.t.Cleanup(func() { _ = file.Close() })
	n.run("ip link set %s txqueuelen 10000 up", name)
	return file
}

// delay copies packets late, until a file is closed. Many kernels lack netem.
func delay(from, to *os.File, by time.Duration) {
	type packet struct {
		bytes []byte
		due   time.Time
	}
	packets := make(chan packet, 1<<16)
	defer close(packets)
	go func() {
		for p := range packets {
			time.Sleep(time.Until(p.due))
			_, _ = to.Write(p.bytes) // a network may lose it
		}
	}()
	for {
		bytes := make([]byte, 1500)
		n, err := from.Read(bytes)
		if err != nil {
			return
		}
		packets <- packet{bytes[:n], time.Now().Add(by)}
	}
}

// link is what all workers share. Its router drops packets that would wait for more than 200 ms.
type link struct {
	megabits  int // in a second, in each direction
	roundTrip time.Duration
}

type network struct{ producer, router, workers *namespace }

func (l link) build(t *testing.T) network {
	programs.Need(t, programs.IP)
	n := network{newNamespace(t), newNamespace(t), newNamespace(t)}
	n.router.run("ip link add name up0 type veth peer name eth0 netns %d", n.producer.thread)
	if l.roundTrip == 0 {
		n.router.run("ip link add name down0 type veth peer name eth0 netns %d", n.workers.thread)
	} else {
		near, far := n.router.tunnel("down0"), n.workers.tunnel("eth0")
		go delay(near, far, l.roundTrip/2)
		go delay(far, near, l.roundTrip/2)
	}
	require.NoError(t, n.router.do(func() error { return os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0) }))
	for i, device := range []string{"up0", "down0"} {
		n.router.run("ip address add 10.73.%d.2/24 dev %s", i+1, device)
		n.router.run("ip link set %s up", device)
		n.router.run("tc qdisc add dev %s root tbf rate %dmbit burst 64kb latency 200ms", device, l.megabits)
		end := []*namespace{n.producer, n.workers}[i]
		end.run("ip address add 10.73.%d.1/24 dev eth0", i+1)
		end.run("ip link set eth0 gso_max_segs 1 up") // or the router would drop 64 kB at a time
		end.run("ip route add default via 10.73.%d.2 congctl %s", i+1, *congestion)
	}
	return n
}

// carried returns the bytes that the link has carried in its busier direction, with all headers.
func (n network) carried() (bytes int) {
	var queues []struct {
		Kind  string
		Bytes int
	}
	require.NoError(n.router.t, json.Unmarshal(n.router.run("tc -s -j qdisc"), &queues))
	for _, q := range queues {
		if q.Kind == "tbf" {
			bytes = max(bytes, q.Bytes)
		}
	}
	return bytes
}
