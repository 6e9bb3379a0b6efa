package agent

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"k8s.io/utils/clock"
)

const (
	// maxHeaderBytes bounds the header of a handler's response.
	maxHeaderBytes = 1 << 20
	// maxDirectBytes is the size of a request that the sockets' buffers take, whether or not the server reads.
	maxDirectBytes = 16 << 10
	// keepFor is how long a connection gets further jobs after its first answer. Usual servers close an idle one
	// after 2 s or more. Jobs do not extend the time, because a server may serve one connection at a time.
	keepFor = time.Second
	// restTimeout bounds the wait for a part of a body that the agent can do without.
	restTimeout = time.Second
	// maxExcluded bounds the ids of jobs that get no kept connection.
	maxExcluded = 1024
)

// connection is a connection to the handler. One job uses it at a time.
type connection struct {
	*net.TCPConn
	request   bytes.Buffer
	writing   atomic.Bool // a large request is not yet written in full
	responses *responseReader
	expiry    clock.Timer // nil until the connection is kept
	expired   bool        // guarded by keptConnections.mu
}

func newConnection(c *net.TCPConn) *connection {
	return &connection{TCPConn: c, responses: newResponseReader(c)}
}

// write sends c.request and the body. The handler may answer without reading them, so write does not wait
// for it, and only the response decides.
func (c *connection) write(body []byte) {
	if c.request.Len()+len(body) <= maxDirectBytes {
		c.request.Write(body)
		_, _ = c.Write(c.request.Bytes())
		return
	}
	c.writing.Store(true)
	go func() {
		_, err := (&net.Buffers{c.request.Bytes(), body}).WriteTo(c.TCPConn)
		c.writing.Store(err != nil)
	}()
}

// awaitReason waits for the end of a body, or for enough of it to fill a reason. The rest then has restTimeout.
func (c *connection) awaitReason(body io.Reader) io.ReadCloser {
	buffered := bufio.NewReader(body)
	_, _ = buffered.Peek(maxReasonBytes) // the status decides, even if the body breaks off
	_ = c.SetReadDeadline(time.Now().Add(restTimeout))
	return io.NopCloser(buffered)
}

// quiet reports whether the server has neither closed the connection nor sent anything after its last response.
func (c *connection) quiet() bool {
	raw, err := c.SyscallConn()
	if err != nil || c.responses.buffered.Buffered() > 0 {
		return false
	}
	_ = raw.Control(func(fd uintptr) { _, err = syscall.Read(int(fd), make([]byte, 1)) }) // the socket does not block
	return errors.Is(err, syscall.EAGAIN)
}

func (c *connection) wasKept() bool { return c.expiry != nil }

func (c *connection) close() {
	if c.wasKept() {
		c.expiry.Stop()
	}
	_ = c.Close()
}

// keptConnections holds the connections that wait for a job.
type keptConnections struct {
	clock clock.WithDelayedExecution

	mu       sync.Mutex
	idle     []*connection
	excluded map[string]bool // by job id
}

// take returns an open connection for a job, or nil.
func (k *keptConnections) take(id string) *connection {
	for {
		c := k.pop(id)
		if c == nil || c.quiet() {
			return c
		}
		c.close()
	}
}

func (k *keptConnections) pop(id string) *connection {
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.idle) == 0 || k.excluded[id] {
		return nil
	}
	c := k.idle[len(k.idle)-1]
	k.idle = slices.Delete(k.idle, len(k.idle)-1, len(k.idle))
	return c
}

// put keeps a connection, or closes it if its time is over.
func (k *keptConnections) put(c *connection) {
	if !c.wasKept() {
		c.expiry = k.clock.AfterFunc(keepFor, func() { k.expire(c) })
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if c.expired {
		_ = c.Close()
		return
	}
	k.idle = append(k.idle, c)
}

func (k *keptConnections) expire(c *connection) {
	k.mu.Lock()
	defer k.mu.Unlock()
	c.expired = true
	if i := slices.Index(k.idle, c); i >= 0 {
		k.idle = slices.Delete(k.idle, i, i+1)
		_ = c.Close()
	}
}

// exclude gives a job no kept connection from now on.
func (k *keptConnections) exclude(id string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.excluded == nil || len(k.excluded) == maxExcluded {
		k.excluded = map[string]bool{}
	}
	k.excluded[id] = true
}

// responseReader reads the responses of one connection.
type responseReader struct {
	limited  io.LimitedReader
	buffered *bufio.Reader
}

func newResponseReader(from io.Reader) *responseReader {
	r := &responseReader{limited: io.LimitedReader{R: from}}
	r.buffered = bufio.NewReader(&r.limited)
	return r
}

// succeeds waits for the start of the next response, and reports whether that is a 2xx.
func (r *responseReader) succeeds() bool {
	const start = len("HTTP/1.1 2")
	r.limited.N = maxHeaderBytes
	next, err := r.buffered.Peek(start) // next meets a lasting error again
	return err == nil && next[start-1] == '2'
}

// next returns the next final response, and passes the informational ones to informed, which may be nil.
func (r *responseReader) next(informed func(*http.Response)) (*http.Response, error) {
	r.limited.N = maxHeaderBytes
	for {
		switch next, err := r.buffered.Peek(1); {
		case errors.Is(err, io.EOF): // ReadResponse reports it
		case err != nil:
			return nil, err
		case next[0] == '\r', next[0] == '\n':
			_, _ = r.buffered.Discard(1) // a server's surplus line break after its last response
			continue
		}
		response, err := http.ReadResponse(r.buffered, nil)
		switch {
		case r.limited.N == 0:
			return nil, fmt.Errorf("the header is larger than %d bytes", maxHeaderBytes)
		case err != nil:
			return nil, err
		case response.StatusCode >= http.StatusOK:
			r.limited.N = math.MaxInt64
			return response, nil
		}
		if informed == nil {
			continue
		}
		if informed(response); len(response.Header[progressHeader])+len(response.Header[logHeader]) > 0 {
			r.limited.N = maxHeaderBytes // a long job may send any number of reports
		}
	}
}
