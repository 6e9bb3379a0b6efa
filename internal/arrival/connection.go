package arrival

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math"
	"net"
	"os"
	"time"

	"github.com/workpull/operator/internal/goaktcompat"
)

const (
	// headBytes is how much of a request is read before it has room. That part names its sender and its first message.
	headBytes = 4 << 10
	// lateType is in the type URL of a late outcome.
	lateType = "/workpull.wire.v1.Late"
	// firstBufferBytes is Linux's receive buffer for a new connection. It grows to megabytes as large requests are read.
	firstBufferBytes = 128 << 10
	// While others wait, a request loses its room if it sends nothing for stallTime, and for as long again as it has
	// been sending, up to maxEarned. TCP pauses for seconds on a crowded link.
	stallTime, maxEarned = 4 * time.Second, 12 * time.Second
	// longestRead bounds a request that trickles.
	longestRead = 20 * time.Minute
)

var errNoRoom = errors.New("the producer has no memory for more results at a time")

// connection withholds the length of a large request from GoAkt until the request has room. One goroutine uses it, and
// closes it after any error.
type connection struct {
	net.Conn
	gate *Gate

	length   [goaktcompat.FrameLengthBytes]byte
	ahead    []byte   // read from Conn, and not yet passed on
	left     int      // the bytes of the current request that are still in Conn
	admitted *request // the current request, if it holds room
	grown    bool     // a large request was read, so the kernel's buffer may have grown
}

// Read implements net.Conn.
func (c *connection) Read(p []byte) (n int, err error) {
	if len(c.ahead) == 0 && c.left == 0 {
		if err := c.begin(); err != nil {
			return 0, err
		}
	}
	if len(c.ahead) > 0 {
		n = copy(p, c.ahead)
		c.ahead = c.ahead[n:]
		return n, nil
	}
	if p = p[:min(len(p), c.left)]; c.admitted == nil {
		n, err = c.Conn.Read(p)
	} else {
		n, err = c.readAdmitted(p)
	}
	c.left -= n
	return n, err
}

// Write implements net.Conn. GoAkt answers when a request's messages are in their mailboxes.
func (c *connection) Write(p []byte) (int, error) {
	c.end()
	return c.Conn.Write(p)
}

// Close implements net.Conn.
func (c *connection) Close() error {
	c.end()
	return c.Conn.Close()
}

func (c *connection) end() {
	if c.admitted != nil {
		go c.gate.release(c.admitted)
		c.admitted = nil
	}
}

// begin returns when the next request may be read.
func (c *connection) begin() error {
	c.end()
	if _, err := io.ReadFull(c.Conn, c.length[:]); err != nil {
		return err
	}
	size, valid := goaktcompat.FrameLength(c.length)
	if !valid {
		return errors.New("the request has an invalid length")
	}
	if size <= smallBytes {
		c.ahead, c.left = c.length[:], size-len(c.length)
		return nil
	}
	c.ahead, c.left = make([]byte, headBytes), size-headBytes
	if _, err := io.ReadFull(c.Conn, c.ahead[copy(c.ahead, c.length[:]):]); err != nil {
		return err
	}
	r := c.gate.newRequest(Sender{Host: goaktcompat.FrameSender(c.ahead), Late: bytes.Contains(c.ahead, []byte(lateType))}, size)
	if c.gate.Brake.MayDelay(size) || !r.room.free.TryAcquire(r.weight) {
		if err := c.await(r); err != nil {
			return err
		}
	}
	r.began, c.admitted, c.grown = time.Now(), r, true
	return nil
}

// await waits for a request's room. Meanwhile the kernel buffers the request and charges that to the container, so
// those bytes have a limit too.
func (c *connection) await(r *request) error {
	g := c.gate
	g.countWaiting(r, 1)
	defer g.countWaiting(r, -1)
	wait, unread, limit := patience, min(c.left, firstBufferBytes), g.maxUnread/g.Brake.Squeeze()
	if c.grown { // the other half is for the new connections, with which the refused senders return
		unread, limit = c.left, limit/2
	}
	if r.Late {
		wait, limit = latePatience, math.MaxInt
	}
	ctx, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	if !r.room.free.TryAcquire(r.weight) {
		if !g.addUnread(unread, limit) {
			if !c.grown {
				c.discard(ctx, r)
			}
			return errNoRoom
		}
		defer g.removeUnread(unread)
		if err := r.room.free.Acquire(ctx, r.weight); err != nil {
			return err
		}
	}
	err := g.Brake.Await(ctx, c.left)
	if err != nil {
		r.room.free.Release(r.weight)
	}
	return err
}

// discard throws a request away, and then waits for its turn. A sender that was refused at once would return at once.
func (c *connection) discard(ctx context.Context, r *request) {
	deadline, _ := ctx.Deadline()
	_ = c.SetReadDeadline(deadline) // it fails only if the read does too
	if _, err := io.CopyN(io.Discard, c.Conn, int64(c.left)); err == nil && r.room.free.Acquire(ctx, r.weight) == nil {
		r.room.free.Release(r.weight)
	}
}

// readAdmitted reads a part of a request that holds room. It fails if the request stalls while others wait. GoAkt sets
// its own deadline again before the next request.
func (c *connection) readAdmitted(p []byte) (int, error) {
	r := c.admitted
	for wait := stallTime + min(maxEarned, time.Since(r.began)); time.Since(r.began) < longestRead; wait = stallTime {
		_ = c.SetReadDeadline(time.Now().Add(wait)) // it fails only if the read does too
		if n, err := c.Conn.Read(p); n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) || r.room.waiting.Load() > 0 {
			return n, err
		}
	}
	return 0, os.ErrDeadlineExceeded
}
