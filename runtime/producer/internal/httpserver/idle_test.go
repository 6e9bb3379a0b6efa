package httpserver

import (
	"bufio"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/producer/internal/httpserver/pipetest"
)

// inVirtualTime runs a test with a server that reads each body and answers 200.
func inVirtualTime(t *testing.T, test func(t *testing.T, stop func(), l *pipetest.Listener)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		l := pipetest.NewListener()
		_, stop := serve(l, nil)
		defer stop()
		test(t, stop, l)
	})
}

func serve(l net.Listener, secure *HTTPS) (s *Server, stop func()) {
	s = New(8, slog.New(slog.DiscardHandler))
	port := s.AddPort(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.ReadAll(r.Body); err != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
	}), secure)
	var serving sync.WaitGroup
	serving.Go(func() { _ = port.Serve(l) })
	return s, func() {
		_ = l.Close()
		serving.Wait()
		s.Shutdown(clock.RealClock{})
	}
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
	inVirtualTime(t, func(t *testing.T, _ func(), l *pipetest.Listener) {
		connection := l.Dial()
		for range 2 { // before the first request, and between two
			time.Sleep(longest + time.Minute)
			postSlowly(t, connection, ReadTimeout-time.Second)
		}
		require.Equal(t, idleTimeout, untilClosed(connection))
		require.Equal(t, idleTimeout, untilClosed(l.Dial()))
	})
}

func TestHeadersHaveTheirTimeFromTheFirstByte(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, _ func(), l *pipetest.Listener) {
		connection := l.Dial()
		time.Sleep(time.Hour)
		_, err := io.WriteString(connection, "P")
		require.NoError(t, err)
		require.Equal(t, readHeaderTimeout, untilClosed(connection))
	})
}

func TestUnusedConnectionsDoNotDelayTheStop(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, stop func(), l *pipetest.Listener) {
		connection := l.Dial()
		time.Sleep(time.Minute)
		begun := time.Now()
		stop()
		require.Zero(t, time.Since(begun)+untilClosed(connection))
	})
}

func TestTheIntakeOutlivesAFailedAccept(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, _ func(), l *pipetest.Listener) {
		l.FailOnce()
		postSlowly(t, l.Dial(), 0)
	})
}

func TestLeakedConnectionsDoNotPileUp(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, _ func(), l *pipetest.Listener) {
		unused, used, kept := l.Dial(), l.Dial(), l.Dial()
		postSlowly(t, used, 0)
		synctest.Wait()
		for range maxIdle {
			l.Dial()
		}
		postSlowly(t, kept, 0) // no connection is closed while it is young
		synctest.Wait()
		time.Sleep(crowdedIdleTimeout)
		l.Dial()
		l.Dial()
		require.Zero(t, untilClosed(unused)+untilClosed(used))
		postSlowly(t, kept, 0)
	})
}
