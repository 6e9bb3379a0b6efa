package node

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/internal/pace"
)

// LinkServer is the producer's end of all links.
type LinkServer struct {
	options  LinkOptions
	refusals *pace.Log // by the caller's actor system

	listener net.Listener
	group    sync.WaitGroup
	mu       sync.Mutex
	closed   bool
	open     map[net.Conn]Hello
	streams  map[net.Conn]net.Conn // of the greeted ones, with their TLS
	origins  origins               // of the open links
	pods     podsOfProcesses       // the same
}

// LinkOptions are those of a LinkServer.
type LinkOptions struct {
	// System is the name of the actor system that callers must be of.
	System string
	// Lost is called after the end of a greeted link, unless the server ended it.
	Lost func(Hello)
	// Deleted reports whether the pod of a worker that asks is being deleted. It
	// may take its time; ctx ends with the link. Nil: there is no answer.
	Deleted func(ctx context.Context, worker Hello) bool
	// Logger of refused links and of those that ended.
	Logger *slog.Logger
	// TLS is that of the producer's Node.
	TLS *TLS
}

// needsTLS is the answer to a worker that connects without TLS. Workers quote it when asked why they are not ready.
const needsTLS = "this producer requires mutual TLS: outside Kubernetes, set " + podenv.TLSDir + "\n"

// ServeLinks takes links on an address until Close.
func ServeLinks(address string, o LinkOptions) (*LinkServer, error) {
	return serveLinks(address, o, clock.RealClock{})
}

func serveLinks(address string, o LinkOptions, c clock.PassiveClock) (*LinkServer, error) {
	config := net.ListenConfig{KeepAliveConfig: keepAlive}
	listener, err := config.Listen(context.Background(), "tcp", address)
	if err != nil {
		return nil, ExplainPort(fmt.Errorf("listen for worker connections: %w", err))
	}
	l := &LinkServer{options: o, refusals: pace.New(c), listener: listener, open: map[net.Conn]Hello{}, streams: map[net.Conn]net.Conn{}, origins: origins{}, pods: podsOfProcesses{}}
	l.group.Go(l.accept)
	return l, nil
}

func (l *LinkServer) accept() {
	for {
		connection, err := l.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			// Out of file descriptors, most likely: others may close theirs.
			if unlogged, ok := l.refusals.Pass("failed to accept"); ok {
				l.options.Logger.Warn("failed to accept a worker connection", "error", err, "unlogged", unlogged)
			}
			time.Sleep(linkBackoff)
			continue
		}
		l.group.Go(func() { l.serve(connection) })
	}
}

func (l *LinkServer) serve(connection net.Conn) {
	defer connection.Close()
	if !l.enter(connection) {
		return
	}
	stream, err := l.options.TLS.accept(podenv.LinkPortName, connection)
	if err != nil {
		l.leave(connection)
		if errors.As(err, new(tls.RecordHeaderError)) {
			_, _ = io.WriteString(connection, needsTLS)
		}
		return
	}
	hello, err := l.greet(stream)
	if err != nil {
		l.leave(connection)
		if unlogged, ok := l.refusals.Pass(hello.System); ok {
			l.options.Logger.Warn("rejected a worker connection", "from", connection.RemoteAddr().String(), "pod", hello.Pod, "error", err, "unlogged", unlogged)
		}
		return
	}
	l.mu.Lock()
	l.open[connection], l.streams[connection] = hello, stream
	l.origins.count(hello, 1)
	l.pods.count(hello, 1)
	l.mu.Unlock()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if hello.AskDeleted && l.options.Deleted != nil {
		l.group.Go(func() { l.answer(ctx, stream, hello) })
	}
	_, _ = io.Copy(io.Discard, stream) // ends when the link does
	if l.leave(connection) {
		l.options.Logger.Info("worker disconnected", "pod", hello.Pod, "host", hello.Host, "port", hello.Port)
		l.options.Lost(hello)
		l.mu.Lock()
		defer l.mu.Unlock()
		l.pods.count(hello, -1) // only now, so that a run that is stored meanwhile still names its pod
	}
}

// answer tells a worker whether its pod is being deleted.
func (l *LinkServer) answer(ctx context.Context, connection net.Conn, hello Hello) {
	deleted := l.options.Deleted(ctx, hello)
	if ctx.Err() != nil {
		return
	}
	// It fails when the link has ended. The worker asks again by its next one.
	_ = json.NewEncoder(connection).Encode(notice{Deleted: &deleted})
}

// Restart asks a worker process to restart, if its link is open. It does not block.
func (l *LinkServer) Restart(process string, within time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for connection, hello := range l.open {
		if stream := l.streams[connection]; hello.Process == process && stream != nil && !l.closed {
			l.options.Logger.Warn("asked a worker to restart, because it fails every job and no other worker succeeds", "pod", hello.Pod)
			l.group.Go(func() { _ = json.NewEncoder(stream).Encode(notice{RestartWithin: within}) }) // it fails when the link has ended
		}
	}
}

func (l *LinkServer) greet(connection net.Conn) (Hello, error) {
	var hello Hello
	if err := connection.SetDeadline(time.Now().Add(greetTimeout)); err != nil {
		return hello, err
	}
	line, err := bufio.NewReader(io.LimitReader(connection, greetBytes)).ReadBytes('\n')
	if err != nil {
		return hello, fmt.Errorf("read the handshake: %w", err)
	}
	if err := json.Unmarshal(line, &hello); err != nil {
		return hello, fmt.Errorf("read the handshake: %w", err)
	}
	if hello.System != l.options.System {
		if hello.System != "" {
			// The refusal holds without the answer too.
			_ = json.NewEncoder(connection).Encode(refusal{System: l.options.System})
		}
		return hello, fmt.Errorf("the worker belongs to actor system %q, but this producer belongs to %q", hello.System, l.options.System)
	}
	if _, err := io.WriteString(connection, "ok\n"); err != nil {
		return hello, fmt.Errorf("reply to the handshake: %w", err)
	}
	return hello, connection.SetDeadline(time.Time{})
}

func (l *LinkServer) enter(connection net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	l.open[connection] = Hello{}
	return true
}

// leave forgets a connection; it reports whether the server still runs.
func (l *LinkServer) leave(connection net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.origins.count(l.open[connection], -1)
	delete(l.open, connection)
	delete(l.streams, connection)
	return !l.closed
}

// Pods maps the processes whose links are open to the names of their pods.
func (l *LinkServer) Pods() map[string]string {
	l.mu.Lock()
	defer l.mu.Unlock()
	pods := make(map[string]string, len(l.open))
	for _, hello := range l.open {
		if hello.Process != "" {
			pods[hello.Process] = hello.Pod
		}
	}
	return pods
}

// Addr is the host:port that it listens on.
func (l *LinkServer) Addr() string { return l.listener.Addr().String() }

// Close ends every link and reports none of them lost.
func (l *LinkServer) Close() {
	l.mu.Lock()
	l.closed = true
	for connection := range l.open {
		_ = connection.Close()
	}
	l.mu.Unlock()
	_ = l.listener.Close()
	l.group.Wait()
}
