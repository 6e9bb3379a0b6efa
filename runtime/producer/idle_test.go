package producer

import (
	"bufio"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"
)

// pipes is a listener for virtual time. A nil connection makes Accept fail for a moment.
type pipes struct {
	connections chan net.Conn
	close       func()
}

func (l *pipes) Accept() (net.Conn, error) {
	switch connection, open := <-l.connections; {
	case !open:
		return nil, net.ErrClosed
	case connection == nil:
		return nil, &net.OpError{Op: "accept", Err: syscall.EMFILE}
	default:
		return connection, nil
	}
}

func (l *pipes) Close() error   { l.close(); return nil }
func (l *pipes) Addr() net.Addr { return &net.TCPAddr{} }

func (l *pipes) dial() net.Conn {
	client, server := net.Pipe()
	l.connections <- server
	synctest.Wait()
	return client
}

// inVirtualTime runs a test with the intake's server, which reads each body and answers 200.
func inVirtualTime(t *testing.T, test func(t *testing.T, p *process, l *pipes)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		p, l := serveOnPipes(nil)
		defer p.endIntake()
		test(t, p, l)
	})
}

func serveOnPipes(secure *https) (*process, *pipes) {
	l := &pipes{connections: make(chan net.Conn)}
	l.close = sync.OnceFunc(func() { close(l.connections) })
	p := &process{
		settings: &Settings{}, https: secure,
		listener: l, logger: slog.New(slog.DiscardHandler), clock: clock.RealClock{},
		intake: &intake{connections: newConnections(8)}, served: make(chan error, 1),
	}
	p.serveIntake(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.ReadAll(r.Body); err != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	return p, l
}

// postSlowly sends a request whose body comes after a pause.
func postSlowly(t *testing.T, connection net.Conn, pause time.Duration) {
	t.Helper()
	_, err := io.WriteString(connection, "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n")
	require.NoError(t, err)
	time.Sleep(pause)
	_, err = io.WriteString(connection, "x")
	require.NoError(t, err)
	response, err := http.ReadResponse(bufio.NewReader(connection), nil)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, http.StatusOK, response.StatusCode)
}

// slowToClose is a connection whose Close waits until its channel is read, as that of TLS waits for the peer.
type slowToClose struct {
	net.Conn
	closing chan struct{}
}

func (c slowToClose) Close() error { c.closing <- struct{}{}; return nil }

func TestClosingASurplusConnectionDelaysNoOther(t *testing.T) {
	synctest.Test(t, func(*testing.T) {
		var idle idleConnections
		oldest := slowToClose{closing: make(chan struct{})}
		idle.note(oldest, true)
		time.Sleep(crowdedIdleTimeout)
		for range maxIdle {
			idle.note(&net.TCPConn{}, true)
		}
		<-oldest.closing // synctest reports a deadlock if note waits for Close, or never calls it
	})
}

// untilClosed returns the time until the server closes a connection.
func untilClosed(connection net.Conn) time.Duration {
	begun := time.Now()
	_, _ = io.Copy(io.Discard, connection)
	return time.Since(begun)
}

func TestIdleConnectionsOutlastThoseOfLoadBalancers(t *testing.T) {
	const longest = 4000 * time.Second
	inVirtualTime(t, func(t *testing.T, _ *process, l *pipes) {
		connection := l.dial()
		for range 2 { // before the first request, and between two
			time.Sleep(longest + time.Minute)
			postSlowly(t, connection, readTimeout-time.Second)
		}
		require.Equal(t, idleTimeout, untilClosed(connection))
		require.Equal(t, idleTimeout, untilClosed(l.dial()))
	})
}

func TestHeadersHaveTheirTimeFromTheFirstByte(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, _ *process, l *pipes) {
		connection := l.dial()
		time.Sleep(time.Hour)
		_, err := io.WriteString(connection, "P")
		require.NoError(t, err)
		require.Equal(t, readHeaderTimeout, untilClosed(connection))
	})
}

func TestUnusedConnectionsDoNotDelayTheStop(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, p *process, l *pipes) {
		connection := l.dial()
		time.Sleep(time.Minute)
		begun := time.Now()
		p.endIntake()
		require.Zero(t, time.Since(begun)+untilClosed(connection))
	})
}

func TestTheIntakeOutlivesAFailedAccept(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, _ *process, l *pipes) {
		l.connections <- nil
		postSlowly(t, l.dial(), 0)
	})
}

func TestLeakedConnectionsDoNotPileUp(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, _ *process, l *pipes) {
		unused, used, kept := l.dial(), l.dial(), l.dial()
		postSlowly(t, used, 0)
		synctest.Wait()
		for range maxIdle {
			l.dial()
		}
		postSlowly(t, kept, 0) // no connection is closed while it is young
		synctest.Wait()
		time.Sleep(crowdedIdleTimeout)
		l.dial()
		l.dial()
		require.Zero(t, untilClosed(unused)+untilClosed(used))
		postSlowly(t, kept, 0)
	})
}
