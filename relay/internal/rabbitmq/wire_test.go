package rabbitmq

import (
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/testport"
)

// wire is the network between the relays and their broker.
type wire struct {
	opened, open atomic.Int64

	mu       sync.Mutex
	passages []*passage
}

// passage is one connection over a wire.
type passage struct {
	near, far net.Conn
	frozen    atomic.Bool
}

// useWire leads the connections of the rig's relays over a new wire to an address.
func (r *rig) useWire(address string) (_ *wire, ownAddress string) {
	listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", testport.Free(r, 1)[0]))
	require.NoError(r, err)
	w := new(wire)
	r.Cleanup(func() {
		_ = listener.Close()
		w.cut()
	})
	go func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			go w.serve(near, address)
		}
	}()
	r.useURL(strings.Replace(r.host.URL, r.server.Address, listener.Addr().String(), 1))
	return w, listener.Addr().String()
}

func (w *wire) serve(near net.Conn, address string) {
	defer near.Close()
	far, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer far.Close()
	p := &passage{near: near, far: far}
	w.mu.Lock()
	w.passages = append(w.passages, p)
	w.mu.Unlock()
	w.opened.Add(1)
	w.open.Add(1)
	defer w.open.Add(-1)
	go func() {
		if p.forward(far, near); !p.frozen.Load() {
			_ = near.Close()
		}
	}()
	p.forward(near, far)
}

// forward drops what it reads while the passage is frozen.
func (p *passage) forward(from, to net.Conn) {
	for buffer := make([]byte, 64<<10); ; {
		n, err := from.Read(buffer)
		if err == nil && !p.frozen.Load() {
			_, err = to.Write(buffer[:n])
		}
		if err != nil {
			return
		}
	}
}

// cut ends the present connections.
func (w *wire) cut() { w.each(func(p *passage) { _ = p.near.Close() }) }

// freeze makes the present connections silent.
func (w *wire) freeze() { w.each(func(p *passage) { p.frozen.Store(true) }) }

func (w *wire) each(change func(*passage)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range w.passages {
		change(p)
	}
}
