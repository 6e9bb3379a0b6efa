package node

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// A link is the TCP connection that every worker process holds open to the
// producer. Its end is the report that the process ended, at once where the
// kernel says so, and after five silent seconds where the node is gone. The
// report starts a probe and decides nothing by itself, so a link that breaks for
// another reason costs nothing. All that passes over it is a greeting, the
// answer to the question whether the worker's pod is being deleted (Pods.Deleted),
// and the request to restart.

// keepAlive finds a dead peer after 2 s + 3 × 1 s.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: 2 * time.Second, Interval: time.Second, Count: 3}

const (
	// greetTimeout bounds the greeting and its answer.
	greetTimeout = 5 * time.Second
	// greetBytes is the size of the longest greeting.
	greetBytes = 4 << 10
	// linkBackoff is the first pause between two attempts to connect, doubled
	// up to linkBackoffMax.
	linkBackoff    = 100 * time.Millisecond
	linkBackoffMax = 2 * time.Second
	// quietAttempts is the number of failed attempts at which a worker warns, after about
	// 5 s. A producer that starts together with its workers is away for a moment.
	quietAttempts = 7
)

// Hello is what a worker process says of itself.
type Hello struct {
	// System is the name of its actor system, which is the producer's too.
	System string `json:"system"`
	// Host and Port are the address of its remoting.
	Host string `json:"host"`
	Port int    `json:"port"`
	// Process begins the identity of each of its worker endpoints.
	Process string `json:"process"`
	// Pod is the name of its pod, and Revision that of the pod's template.
	Pod      string `json:"pod"`
	Revision string `json:"revision,omitempty"`
	// AskDeleted asks whether the pod is being deleted. The answer is a line of
	// JSON that follows the one to the greeting. Earlier producers give none.
	AskDeleted bool `json:"askDeleted,omitempty"`
}

// PodUID is the UID of its pod, which begins the identity of a process.
func (h Hello) PodUID() string {
	uid, _, _ := strings.Cut(h.Process, "/")
	return uid
}

// notice is a line that the producer sends after the greeting. It has one of the fields.
type notice struct {
	// Deleted is the answer to Hello.AskDeleted.
	Deleted *bool `json:"deleted,omitempty"`
	// RestartWithin is the argument of Link.Restart.
	RestartWithin time.Duration `json:"restartWithin,omitempty"`
}

// refusal is the producer's answer to a worker of another actor system, a line of
// JSON in place of "ok". Before it existed the producer closed the connection
// without an answer.
type refusal struct {
	// System is the name of the producer's actor system.
	System string `json:"system"`
}

// Link is a worker's end of its link.
type Link struct {
	// Hello is the greeting.
	Hello Hello
	// Find returns the producer's host; it is asked before each attempt.
	Find func(ctx context.Context) (string, error)
	// Port of the producer's end.
	Port int
	// Logger tells when the link comes and goes.
	Logger *slog.Logger
	// OtherProducer returns the error to log when the producer at host is of
	// another actor system than Hello. Nil: the error names both systems.
	OtherProducer func(host, system string) error
	// Deleted is called, once at most, when the producer says that the worker's
	// pod is being deleted. Nil: the producer is not asked.
	Deleted func()
	// Restart is called when the producer asks for a restart, with the time that running jobs may need. It may be nil.
	Restart func(within time.Duration)
	// TLS is that of the worker's Node.
	TLS *TLS

	host     atomic.Pointer[string] // of the producer, while the link is open
	failure  atomic.Pointer[error]
	answered bool // whether the pod is being deleted; only Run uses it
}

// Run holds the link open until ctx ends.
func (l *Link) Run(ctx context.Context) {
	pause := linkBackoff
	defer l.host.Store(nil)
	named := false // whether the log names the other producer that was reached
	for failures := 0; ctx.Err() == nil; {
		err := l.hold(ctx)
		if ctx.Err() != nil {
			return
		}
		l.failure.Store(&err)
		if l.host.Swap(nil) != nil {
			failures, pause, named = 0, linkBackoff, false
		}
		failures++
		other := errors.As(err, new(otherProducerError))
		if warn := failures == quietAttempts || failures%30 == 0 || other && !named; warn || failures == 1 {
			named = named || other
			level := slog.LevelInfo
			if warn {
				level = slog.LevelWarn
			}
			l.Logger.Log(ctx, level, "not connected to the producer; retrying", "attempts", failures, "error", err)
		}
		timer := time.NewTimer(pause)
		select {
		case <-ctx.Done():
			timer.Stop()
		case <-timer.C:
		}
		pause = min(2*pause, linkBackoffMax)
	}
}

// hold returns when the link has ended or cannot be made.
func (l *Link) hold(ctx context.Context) error {
	dialing, cancel := context.WithTimeout(ctx, greetTimeout)
	defer cancel()
	host, err := l.Find(dialing)
	if err != nil {
		return fmt.Errorf("find the producer: %w", err)
	}
	connection, err := l.TLS.dial(dialing, &net.Dialer{KeepAliveConfig: keepAlive}, net.JoinHostPort(host, strconv.Itoa(l.Port)))
	if err != nil {
		return err
	}
	defer connection.Close()
	defer context.AfterFunc(ctx, func() { _ = connection.Close() })()
	answers := bufio.NewReaderSize(connection, greetBytes)
	other, err := l.greet(connection, answers)
	if err != nil {
		return fmt.Errorf("handshake with the producer at %s: %w", host, err)
	}
	if other != "" {
		return otherProducerError{l.otherProducer(host, other)}
	}
	l.host.Store(&host)
	l.Logger.Info("connected to the producer", "host", host)
	return errors.Join(errors.New("connection closed"), l.attend(answers))
}

// attend reads what the producer says until the link ends.
func (l *Link) attend(answers *bufio.Reader) error {
	for {
		line, err := answers.ReadSlice('\n')
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && !errors.Is(err, bufio.ErrBufferFull):
			return err
		}
		var n notice
		switch {
		case json.Unmarshal(line, &n) != nil: // a later producer may say more
		case n.RestartWithin > 0 && l.Restart != nil:
			l.Restart(n.RestartWithin)
		case n.Deleted != nil && l.Deleted != nil && !l.answered:
			if l.answered = true; *n.Deleted {
				l.Deleted()
			}
		}
	}
}

// otherProducerError says that the link reached a producer of another actor system.
type otherProducerError struct{ error }

func (l *Link) otherProducer(host, system string) error {
	if l.OtherProducer != nil {
		return l.OtherProducer(host, system)
	}
	return fmt.Errorf("the producer at %s belongs to actor system %q, but this worker belongs to %q", host, system, l.Hello.System)
}

// greet returns the name of the producer's actor system when it is another one.
func (l *Link) greet(connection net.Conn, answers *bufio.Reader) (other string, err error) {
	if err := connection.SetDeadline(time.Now().Add(greetTimeout)); err != nil {
		return "", err
	}
	hello := l.Hello
	hello.AskDeleted = l.Deleted != nil && !l.answered
	line, err := json.Marshal(hello)
	if err != nil {
		return "", err
	}
	if _, err := connection.Write(append(line, '\n')); err != nil {
		return "", err
	}
	answer, err := answers.ReadSlice('\n')
	if err != nil {
		return "", err
	}
	if string(answer) == "ok\n" {
		return "", connection.SetDeadline(time.Time{})
	}
	var r refusal
	if json.Unmarshal(answer, &r) == nil && r.System != "" {
		return r.System, nil
	}
	return "", fmt.Errorf("unexpected reply %q", answer)
}

// Failure returns why the link last ended or could not be made, or nil if it never did.
func (l *Link) Failure() error {
	if err := l.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// Up tells whether the link is open.
func (l *Link) Up() bool { return l.host.Load() != nil }

// Host is the producer's address while the link is open, and "" otherwise.
func (l *Link) Host() string {
	if host := l.host.Load(); host != nil {
		return *host
	}
	return ""
}
