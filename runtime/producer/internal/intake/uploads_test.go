package intake

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/brake"
	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/httpserver/pipetest"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

const (
	large = 400_000
	// The server closes an idle connection after evictAfter to make room, and looks for one at each evictPoll.
	evictAfter, evictPoll = time.Second, 100 * time.Millisecond
)

type answered struct {
	code   int
	header http.Header
	body   string
	last   bool // of its connection
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// uploading runs a test in virtual time, with an intake that has room for two large bodies, and for two more
// that wait. A request keeps its body until the test sends to store.
func uploading(t *testing.T, connections int, test func(t *testing.T, l *pipetest.Listener, store chan<- struct{})) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		l, store := pipetest.NewListener(), make(chan struct{})
		i, server := openIntake(budget.Budget{Connections: connections, Uploads: 2 * large, Unread: 4 * large, Pressure: 20}, job.Waiting, large)
		i.shedder.used = func() int { // each connection counts one
			open, _ := server.Connections()
			return open
		}
		defer serve(server, l, i.shedder.protect(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var reserved reservation
			defer reserved.release()
			payload, refused := i.submissions.read(w, r, job.Options{}, &reserved)
			if refused != nil {
				refused.write(w)
				return
			}
			if len(payload.GetBody()) > mediumUpload {
				<-store
			}
			answer(w, http.StatusAccepted, len(payload.GetBody()))
		})))()
		defer close(store)
		test(t, l, store)
	})
}

// sender is a client with one request.
type sender struct {
	sent    chan struct{} // closed when the server has read all that the client sends
	answers chan answered
}

// send announces a body of a length, or a chunked one for -1, and sends some bytes of it.
func send(connection net.Conn, length, bytes int) sender {
	s, body := sender{make(chan struct{}), make(chan answered, 1)}, strings.Repeat("x", bytes)
	request := fmt.Sprintf("Content-Length: %d\r\n\r\n%s", length, body)
	if length < 0 {
		request = fmt.Sprintf("Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n", bytes, body)
	}
	go func() {
		defer close(s.sent)
		_, _ = io.WriteString(connection, "POST / HTTP/1.1\r\nHost: x\r\n"+request)
	}()
	go func() {
		if response, err := http.ReadResponse(bufio.NewReader(connection), nil); err == nil {
			text, _ := io.ReadAll(response.Body)
			_ = response.Body.Close()
			s.answers <- answered{response.StatusCode, response.Header, strings.TrimSpace(string(text)), response.Close}
		}
	}()
	synctest.Wait()
	return s
}

func TestLargeBodiesWaitUnreadOrAreRefused(t *testing.T) {
	uploading(t, 100, func(t *testing.T, l *pipetest.Listener, store chan<- struct{}) {
		first, chunked := send(l.Dial(), large, large), send(l.Dial(), -1, large-1)
		third, fourth := send(l.Dial(), large, large), send(l.Dial(), large, large)
		require.True(t, isClosed(first.sent) && isClosed(chunked.sent))
		require.False(t, isClosed(third.sent) || isClosed(fourth.sent))

		began := time.Now()
		refused := <-send(l.Dial(), large, large).answers
		require.Equal(t, http.StatusServiceUnavailable, refused.code)
		require.Equal(t, "2", refused.header.Get("Retry-After"))
		require.Equal(t, fmt.Sprint(smallUpload), (<-send(l.Dial(), smallUpload, smallUpload).answers).body)
		require.Equal(t, "10", (<-send(l.Dial(), -1, 10).answers).body)
		require.Equal(t, "100000", (<-send(l.Dial(), 100_000, 100_000).answers).body)
		require.Equal(t, "100000", (<-send(l.Dial(), -1, 100_000).answers).body)
		require.Zero(t, time.Since(began))

		store <- struct{}{}
		synctest.Wait()
		require.Equal(t, fmt.Sprint(large), (<-first.answers).body)
		require.True(t, isClosed(third.sent))
		require.Contains(t, (<-fourth.answers).body, errBusy.Error())
		require.Equal(t, jobs.AcceptTimeout, time.Since(began))
	})
}

func TestAStalledBodyKeepsItsMemoryOnlyUntilOthersWait(t *testing.T) {
	uploading(t, 100, func(t *testing.T, l *pipetest.Listener, store chan<- struct{}) {
		for range 10 {
			send(l.Dial(), large, 0)
		}
		stalled := []sender{send(l.Dial(), large, large/2), send(l.Dial(), large, large/2)}
		time.Sleep(5*stallTime + time.Millisecond)
		require.Empty(t, stalled[0].answers)

		next := send(l.Dial(), large, large)
		store <- struct{}{}
		require.Equal(t, fmt.Sprint(large), (<-next.answers).body)
		select {
		case a := <-stalled[0].answers:
			require.Contains(t, a.body, errStalled.Error())
		case a := <-stalled[1].answers:
			require.Contains(t, a.body, errStalled.Error())
		}
	})
}

// The producer may be the slow one, and clients do not send a job again after a 400.
func TestABodyThatIsNotReadInTimeMayBeSentAgain(t *testing.T) {
	for _, length := range []int{100, large} {
		uploading(t, 100, func(t *testing.T, l *pipetest.Listener, _ chan<- struct{}) {
			began := time.Now()
			late := <-send(l.Dial(), length, length/2).answers
			require.Equal(t, http.StatusServiceUnavailable, late.code)
			require.Equal(t, httpserver.ReadTimeout, time.Since(began))
			require.Contains(t, late.body, "within 30s")
			require.NotEmpty(t, late.header.Get("Retry-After"))
			require.True(t, late.last)
		})
	}
}

func TestALongLineWaitsForItsTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		u := newUploads(budget.Budget{Uploads: 2 * large}, brake.New(0, func() int { return 1 })).lines
		other, err := u.reserve(t.Context(), large)
		require.NoError(t, err)
		lines := newLineReader(strings.NewReader("short\n"+strings.Repeat("x", large)+"\nshort\n"), -1, large, func(bytes int64) (reservation, error) {
			return u.reserve(context.Background(), bytes)
		})
		read := make(chan int, 3)
		go func() {
			for line, err := lines.next(); err == nil; line, err = lines.next() {
				read <- len(line.text)
			}
		}()
		synctest.Wait()
		require.Len(t, read, 1)
		other.release()
		synctest.Wait()
		require.Equal(t, []int{5, large, 5}, []int{<-read, <-read, <-read})
		require.True(t, u.free.TryAcquire(large))
	})
}

func TestANewClientWaitsAtTheLimitOfConnections(t *testing.T) {
	uploading(t, 2, func(t *testing.T, l *pipetest.Listener, store chan<- struct{}) {
		idle := l.Dial()
		require.False(t, (<-send(idle, 1, 1).answers).last)
		busy := send(l.Dial(), large, large)
		began := time.Now()
		require.True(t, (<-send(l.Dial(), 1, 1).answers).last, "a crowded producer closes its connections")
		require.InDelta(t, evictAfter, time.Since(began), float64(evictPoll))
		_, err := idle.Read(make([]byte, 1))
		require.ErrorIs(t, err, io.EOF)
		store <- struct{}{}
		require.Equal(t, http.StatusAccepted, (<-busy.answers).code)
	})
}

func TestManyClientsAreRefusedWhileTheyUseUpTheMemory(t *testing.T) {
	uploading(t, 100, func(t *testing.T, l *pipetest.Listener, _ chan<- struct{}) {
		require.False(t, (<-send(l.Dial(), 100_000, 100_000).answers).last)
		for range 17 {
			require.False(t, (<-send(l.Dial(), 1, 1).answers).last)
		}
		require.True(t, (<-send(l.Dial(), 100_000, 100_000).answers).last, "one of many clients does not keep its connection after a large body")
		l.Dial()
		time.Sleep(evictAfter)
		refused := <-send(l.Dial(), 1, 1).answers
		require.Equal(t, http.StatusServiceUnavailable, refused.code)
		require.True(t, refused.last)
		synctest.Wait()
		require.Equal(t, http.StatusAccepted, (<-send(l.Dial(), 1, 1).answers).code, "an idle connection has made room")
	})
}
