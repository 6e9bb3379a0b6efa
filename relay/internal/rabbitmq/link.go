package rabbitmq

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	heartbeat = 10 * time.Second
	// silence is the time without a byte after which a connection counts as lost.
	silence = 3 * heartbeat
	// answerTimeout bounds the opening of a connection, a look at a queue, a change of the limit, and a renewal.
	answerTimeout = 10 * time.Second
)

var (
	errBroken   = errors.New("the connection has failed")
	errNoAnswer = fmt.Errorf("no answer within %s", answerTimeout)
)

func withAnswerTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, answerTimeout, errNoAnswer)
}

// link is a connection with one channel. It ends with the first error of either.
type link struct {
	connection *amqp.Connection
	channel    *amqp.Channel
	socket     net.Conn
	// life has the cause of the link's end.
	life   context.Context
	cancel context.CancelCauseFunc
}

// end closes the socket. Only the first cause counts.
func (l *link) end(cause error) {
	// The library reports each failure of its socket as "Exception (501)", as if the broker had said that.
	if failure, is := errors.AsType[*amqp.Error](cause); is && failure.Code == amqp.FrameError && !failure.Server {
		cause = fmt.Errorf("%w: %s", errBroken, failure.Reason)
	}
	l.cancel(cause)
}

// dial connects. The role shows in the broker's list of connections. The library uses the socket that wrap returns.
func dial(ctx context.Context, address func() (*Address, error), role string, wrap func(net.Conn) net.Conn) (*link, error) {
	a, err := address()
	if err != nil {
		return nil, err
	}
	ctx, cancel := withAnswerTimeout(ctx)
	defer cancel()
	socket, err := dialSocket(ctx, a)
	if err != nil {
		return nil, fmt.Errorf("connect to the broker at %s: %w", a.hostPort(), explainHandshake(err, a))
	}
	watched := &watchedSocket{Conn: socket}
	l := &link{socket: wrap(watched)}
	l.life, l.cancel = context.WithCancelCause(context.WithoutCancel(ctx))
	context.AfterFunc(l.life, func() { _ = l.socket.Close() }) // this ends each call of the library
	if err := l.do(ctx, func() error { return l.open(a, role) }); err != nil {
		if failure := watched.failure.Load(); failure != nil && (errors.Is(err, amqp.ErrClosed) || errors.Is(err, net.ErrClosed)) { // the library has lost the cause
			err = fmt.Errorf("%w: %w", errBroken, *failure)
		}
		return nil, fmt.Errorf("connect to the broker at %s: %w", a.hostPort(), explainHandshake(err, a))
	}
	return l, nil
}

func dialSocket(ctx context.Context, a *Address) (net.Conn, error) {
	config, err := a.tlsConfig()
	if err != nil {
		return nil, err
	}
	if config == nil {
		return new(net.Dialer).DialContext(ctx, "tcp", a.hostPort())
	}
	return (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", a.hostPort())
}

func (l *link) open(a *Address, role string) (err error) {
	properties := amqp.NewConnectionProperties()
	properties.SetClientConnectionName("workpull-relay " + role)
	l.connection, err = amqp.DialConfig(a.plainURL(), amqp.Config{
		Vhost: a.uri.Vhost, Heartbeat: heartbeat, Properties: properties,
		Dial: func(string, string) (net.Conn, error) { return l.socket, nil },
	})
	if err != nil {
		return err
	}
	if l.channel, err = l.connection.Channel(); err != nil {
		return err
	}
	closed := l.channel.NotifyClose(make(chan *amqp.Error, 1))
	go func() {
		if err := <-closed; err != nil {
			l.end(err)
		}
		l.end(net.ErrClosed)
	}()
	return nil
}

func explainHandshake(err error, a *Address) error {
	refused := isRefusal(err, amqp.AccessRefused) || isRefusal(err, amqp.NotAllowed)
	switch {
	case refused && slices.ContainsFunc(a.uri.AuthMechanism, func(name string) bool { return strings.EqualFold(name, "external") }):
		return fmt.Errorf("%w; check that the broker allows EXTERNAL, and that the certificate names a user of the virtual host %q", err, a.uri.Vhost)
	case refused:
		return fmt.Errorf("%w; check the URL's user, password and virtual host, which is %q", err, a.uri.Vhost)
	case strings.Contains(err.Error(), "remote error: tls:"): // the library keeps only the text
		return fmt.Errorf("%w; if the broker wants a client certificate, name one that it trusts in the URL's certfile and keyfile", err)
	case errors.Is(err, errBroken), errors.As(err, new(tls.RecordHeaderError)):
		return fmt.Errorf("%w; wanted the AMQP port of a running broker, usually 5672 with amqp:// or 5671 with amqps://", err)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w; name the CA's file in the URL's parameter cacertfile", err)
	}
	return err
}

func (l *link) alive() bool { return l != nil && l.life.Err() == nil }

// do calls the library, which knows no contexts. The link ends if ctx ends in that time, or if the call fails.
func (l *link) do(ctx context.Context, call func() error) error {
	defer context.AfterFunc(ctx, func() { l.end(context.Cause(ctx)) })()
	err := call()
	if err == nil {
		return nil
	}
	if errors.Is(err, amqp.ErrClosed) { // the cause is on its way
		select {
		case <-l.life.Done():
		case <-time.After(time.Second):
		}
	}
	l.end(err)
	return context.Cause(l.life)
}

// close returns when the broker has processed all that was sent, or when ctx ends.
func (l *link) close(ctx context.Context) error {
	if !l.alive() {
		return nil
	}
	defer l.end(net.ErrClosed)
	return l.do(ctx, l.connection.Close)
}

// isVersion3 reports whether the broker is RabbitMQ 3.
func (l *link) isVersion3() bool {
	version, _ := l.connection.Properties["version"].(string)
	return strings.HasPrefix(version, "3.")
}

// inspect returns a queue's counts, or nil if the queue is missing. They leave out the messages that consumers have received.
func (l *link) inspect(ctx context.Context, queue string) (found *amqp.Queue, _ error) {
	ctx, cancel := withAnswerTimeout(ctx)
	defer cancel()
	err := l.do(ctx, func() error {
		channel, err := l.connection.Channel() // the broker closes it if the queue is missing
		if err != nil {
			return err
		}
		q, err := channel.QueueDeclarePassive(queue, false, false, false, false, nil)
		if err == nil {
			found = &q
			return channel.Close()
		}
		if isRefusal(err, amqp.NotFound) {
			return nil
		}
		return err
	})
	if errors.Is(err, errNoAnswer) { // RabbitMQ waits for the node of a classic queue
		err = fmt.Errorf("%w; check that the queue's node is running", err)
	}
	if err != nil {
		return nil, fmt.Errorf("look for the queue %q: %w", queue, err)
	}
	return found, nil
}

func isRefusal(err error, code int) bool {
	refusal, refused := errors.AsType[*amqp.Error](err)
	return refused && refusal.Code == code
}

// watchedSocket fails if the broker is silent during a read. It ignores the library's deadline, which would also count
// the time in which the relay does not read.
type watchedSocket struct {
	net.Conn
	failure atomic.Pointer[error] // of the first read that has failed
}

func (s *watchedSocket) Read(p []byte) (int, error) {
	if err := s.Conn.SetReadDeadline(time.Now().Add(silence)); err != nil {
		return 0, err
	}
	n, err := s.Conn.Read(p)
	if err != nil {
		s.failure.CompareAndSwap(nil, new(err))
	}
	return n, err
}

func (*watchedSocket) SetReadDeadline(time.Time) error { return nil }

func (*watchedSocket) SetDeadline(time.Time) error { return nil }
