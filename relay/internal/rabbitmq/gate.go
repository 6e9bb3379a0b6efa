package rabbitmq

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/workpull/operator/relay/internal/broker"
)

const (
	// gateBytes bounds the memory of the received messages, unless there is only one.
	gateBytes = 2 * broker.WindowBytes
	// headerWeight is how much memory a byte of a header is assumed to take, once it is decoded.
	headerWeight = 8
	// longestStop bounds the time in which the gate does not read, and so would not notice the loss of its connection.
	// The broker itself gives up after 30 s by default.
	longestStop = time.Minute
)

var errStopped = fmt.Errorf("the relay has had no room for further messages for %s", longestStop)

// gate is the socket of a consumer. RabbitMQ limits a consumer's messages only by their number, and the library reads
// each one whole. The gate stops reading while the unsettled messages have gateBytes. It hides the body of a message
// above the size largest from the library, and offers it as a stream.
type gate struct {
	net.Conn
	in      *bufio.Reader
	largest int64

	// These belong to the library's reader.
	open   int64   // bytes of the present frame that it has not read
	tag    uint64  // of the last message; the broker numbers the messages of a channel from 1
	hidden *stream // the body that follows the present frame

	wake   chan struct{}
	closed chan struct{}
	once   sync.Once

	mu       sync.Mutex
	admitted map[uint64]admission // by tag
	bytes    int64
	draining bool
}

type admission struct {
	bytes  int64
	stream *stream // nil unless the body is hidden
}

func newGate(socket net.Conn, largest int64) *gate {
	return &gate{
		Conn: socket, in: bufio.NewReaderSize(socket, 32<<10), largest: largest,
		wake: make(chan struct{}, 1), closed: make(chan struct{}), admitted: map[uint64]admission{},
	}
}

// Read returns bytes of one frame only, so that the library has all earlier messages before the gate stops.
func (g *gate) Read(p []byte) (int, error) {
	if g.open == 0 {
		if err := g.nextFrame(); err != nil {
			return 0, err
		}
	}
	n, err := g.in.Read(p[:min(int64(len(p)), g.open)])
	g.open -= int64(n)
	return n, err
}

// Write fails if the broker does not read. The gate may not be reading either, and would then miss the silence.
func (g *gate) Write(p []byte) (int, error) {
	if err := g.SetWriteDeadline(time.Now().Add(silence)); err != nil {
		return 0, err
	}
	return g.Conn.Write(p)
}

func (g *gate) Close() error {
	g.once.Do(func() { close(g.closed) })
	return g.Conn.Close()
}

func (g *gate) nextFrame() error {
	if g.hidden != nil {
		if err := g.skipHidden(); err != nil {
			return err
		}
	}
	frame, err := g.in.Peek(frameStart)
	if err != nil {
		return err
	}
	if g.open = frameLength(frame); frame[0] != headerFrame || g.open < sizeEnd {
		return nil
	}
	if frame, err = g.in.Peek(sizeEnd); err != nil {
		return err
	}
	return g.admit(frame)
}

// admit waits until there is room for the message of a header frame.
func (g *gate) admit(header []byte) error {
	size := bodySize(header)
	a := admission{bytes: headerWeight * g.open}
	if size <= g.largest {
		a.bytes += size
	}
	return g.await(func() bool {
		if g.bytes > 0 && g.bytes+a.bytes > gateBytes && !g.draining {
			return false
		}
		if size > g.largest || g.draining {
			setBodySize(header, 0) // in the buffer, from which the library will read it
			g.hidden = &stream{in: g.in, size: size, left: size}
			a.stream = g.hidden
		}
		g.tag++
		g.admitted[g.tag], g.bytes = a, g.bytes+a.bytes
		return true
	})
}

// skipHidden waits until the message with the hidden body is settled, and discards what is left of that body.
func (g *gate) skipHidden() error {
	err := g.await(func() bool {
		_, unsettled := g.admitted[g.tag]
		return !unsettled || g.draining
	})
	if err == nil {
		_, err = io.Copy(io.Discard, g.hidden)
		g.hidden = nil
	}
	return err
}

// await waits for a condition, which it calls with the lock.
func (g *gate) await(condition func() bool) error {
	var timeout <-chan time.Time
	for {
		g.mu.Lock()
		met := condition()
		g.mu.Unlock()
		if met {
			return nil
		}
		if timeout == nil {
			timeout = time.After(longestStop)
		}
		select {
		case <-g.wake:
		case <-g.closed:
			return net.ErrClosed
		case <-timeout:
			if g.hidden == nil || !g.hidden.begun.Load() { // otherwise the stream is reading
				return errStopped
			}
			timeout = nil
		}
	}
}

// streamOf returns the hidden body of a message, or nil. It may be read until the message is released.
func (g *gate) streamOf(tag uint64) *stream {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.admitted[tag].stream
}

// release frees the room of a settled message.
func (g *gate) release(tag uint64) {
	g.change(func() {
		g.bytes -= g.admitted[tag].bytes
		delete(g.admitted, tag)
	})
}

// drain discards all further bodies, so that the library reaches the broker's answer to its farewell.
func (g *gate) drain() { g.change(func() { g.draining = true }) }

func (g *gate) change(apply func()) {
	g.mu.Lock()
	apply()
	g.mu.Unlock()
	select {
	case g.wake <- struct{}{}:
	default:
	}
}

// unsettled counts the messages that have passed the gate and are not released.
func (g *gate) unsettled() int64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return int64(len(g.admitted))
}
