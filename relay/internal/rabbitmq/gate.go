package rabbitmq

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"math"
	"net"
	"sync"
	"sync/atomic"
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
// above the size largest from the library, and offers it as a stream. It also removes the headers that the library cannot read.
type gate struct {
	net.Conn
	in      *bufio.Reader
	largest int64

	// Only the goroutine that calls Read uses these.
	header []byte  // the unread rest of the present frame, if that is a header frame
	open   int64   // the number of unread bytes of any other frame
	tag    uint64  // of the last message; the broker numbers the messages of a channel from 1
	hidden *stream // the body that follows the present frame

	wake   chan struct{}
	closed chan struct{}
	once   sync.Once

	frameSize atomic.Int64

	mu       sync.Mutex
	stop     chan struct{}        // is closed while the gate does not read
	admitted map[uint64]admission // by tag
	bytes    int64
	draining bool
}

type admission struct {
	bytes  int64
	stream *stream // nil unless the body is hidden
	flaw   error
}

func newGate(socket net.Conn, largest int64) *gate {
	return &gate{
		Conn: socket, in: bufio.NewReaderSize(socket, 32<<10), largest: largest,
		wake: make(chan struct{}, 1), closed: make(chan struct{}), stop: make(chan struct{}), admitted: map[uint64]admission{},
	}
}

// setFrameSize must be called before the first message arrives.
func (g *gate) setFrameSize(bytes int) { g.frameSize.Store(int64(bytes)) }

// Read returns bytes of one frame only, so that the library has all earlier messages before the gate stops.
func (g *gate) Read(p []byte) (int, error) {
	if g.open == 0 && len(g.header) == 0 {
		if err := g.nextFrame(); err != nil {
			return 0, err
		}
	}
	if len(g.header) > 0 {
		n := copy(p, g.header)
		g.header = g.header[n:]
		return n, nil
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
	if frame[0] != headerFrame || g.frameSize.Load() == 0 { // the library refuses a header before the handshake
		g.open = frameLength(frame)
		return nil
	}
	h, err := readHeader(g.in, int(g.frameSize.Load()))
	if err == nil {
		err = g.admit(h.frame, h.flaw())
	}
	if err == nil {
		g.header = h.frame
	}
	return err
}

// admit waits until there is room for the message of a header frame.
func (g *gate) admit(header []byte, flaw error) error {
	size := bodySize(header)
	a := admission{bytes: headerWeight * int64(len(header)), flaw: flaw}
	if size <= g.largest {
		a.bytes += size
	} else {
		a.flaw = cmp.Or(flaw, broker.TooLarge(size, g.largest))
	}
	return g.await(func() bool {
		if g.bytes > 0 && g.bytes+a.bytes > gateBytes && !g.draining {
			return false
		}
		if size > g.largest || g.draining {
			setBodySize(header, 0)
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

// await waits for a condition, which it calls while it holds the lock.
func (g *gate) await(condition func() bool) error {
	met := func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return condition()
	}
	if met() {
		return nil
	}
	close(g.stop)
	defer g.change(func() { g.stop = make(chan struct{}) })
	for timeout := time.Tick(longestStop); !met(); {
		select {
		case <-g.wake:
		case <-g.closed:
			return net.ErrClosed
		case <-timeout:
			if g.hidden == nil || !g.hidden.begun.Load() { // otherwise the stream is reading
				return errStopped
			}
		}
	}
	return nil
}

// stopped returns a channel that is closed as soon as the gate has stopped reading.
func (g *gate) stopped() <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.stop
}

// admissionOf returns what the gate knows of a message. Its stream may be read until the message is released.
func (g *gate) admissionOf(tag uint64) admission {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.admitted[tag]
}

// release frees the room of settled messages. It returns the lowest tag that is still unsettled, or math.MaxUint64 if none is.
func (g *gate) release(tags ...uint64) (oldest uint64) {
	g.change(func() {
		for _, tag := range tags {
			g.bytes -= g.admitted[tag].bytes
			delete(g.admitted, tag)
		}
		oldest = math.MaxUint64
		for tag := range g.admitted {
			oldest = min(oldest, tag)
		}
	})
	return oldest
}

// drain discards all further bodies, so that the library can read the broker's answer when it closes the connection.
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
