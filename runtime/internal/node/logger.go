package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	golog "log"
	"log/slog"
	"net"
	"strings"

	gerrors "github.com/tochemey/goakt/v3/errors"
	"github.com/tochemey/goakt/v3/log"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/internal/pace"
)

// NewLogger writes structured lines of JSON.
func NewLogger(w io.Writer, level slog.Level) *slog.Logger {
	return slog.New(slog.NewJSONHandler(w, &slog.HandlerOptions{Level: level}))
}

// bridge hands GoAkt's log lines to slog, one level lower than GoAkt has them
// where they tell of nothing but its own course: what GoAkt calls info is of
// use to somebody who debugs GoAkt.
type bridge struct {
	to     *slog.Logger
	system string // this actor system's name
	role   Role
	calls  *pace.Log // of other systems' processes
	fatals *fatals
}

var _ log.Logger = bridge{}

func newBridge(to *slog.Logger, system string, role Role, c clock.PassiveClock) bridge {
	return bridge{to: to, system: system, role: role, calls: pace.New(c)}
}

func (b bridge) write(level slog.Level, args []any) {
	b.line(level, strings.TrimSuffix(fmt.Sprintln(args...), "\n"))
}

func (b bridge) writef(level slog.Level, format string, args []any) {
	if b.to.Enabled(context.Background(), level) {
		b.line(level, fmt.Sprintf(format, args...))
	}
}

func (b bridge) line(level slog.Level, text string) {
	text = strings.TrimSpace(text)
	switch {
	case level == slog.LevelWarn && (isLookup(text) || b.role == Producer && text == lone):
		level = slog.LevelDebug
	case level == slog.LevelError:
		switch system := missingIn(text); {
		case system == b.system, text == stopping:
			level = slog.LevelDebug // messages are under way when an actor stops, and the sender is told
		case system != "":
			b.stray(system, text)
			return
		}
	}
	b.to.Log(context.Background(), level, text)
}

// isLookup recognizes what GoAkt says of a name that is free, each time that
// somebody asks.
func isLookup(text string) bool {
	return strings.HasPrefix(text, "Actor ") && strings.HasSuffix(text, " not found")
}

// lone is what Olric, GoAkt's registry, says every ten seconds while the cluster
// has one member. For a producer that is normal: attached workers are no members.
// The number of copies cannot follow the number of members, because it is fixed
// when a member starts, and with one copy the death of a member that joins later
// would lose names. Olric makes the second copy once there is a second member.
var lone = fmt.Sprintf("Desired replica count is %d and the cluster has 1 members currently", copies)

// stopping is what GoAkt says of a message for an actor that is stopping.
var stopping = gerrors.NewErrRemoteSendFailure(gerrors.ErrDead).Error()

// missingIn returns the actor system in GoAkt's report that somebody called an
// actor that is not here, and "" for any other text.
func missingIn(text string) string {
	address, ok := strings.CutPrefix(text, "(actor address=goakt://")
	if !ok || !strings.HasSuffix(text, ") address not found") {
		return ""
	}
	system, _, _ := strings.Cut(address, "@")
	return system
}

// stray logs a call from a process that belongs to another actor system. Each
// endpoint of a worker with a wrong producer name calls once a second.
func (b bridge) stray(system, text string) {
	if unlogged, ok := b.calls.Pass(system); ok {
		b.to.Warn("received a message for another producer's actor system: "+text, "unlogged", unlogged)
	}
}

func (b bridge) Debug(args ...any)                 { b.write(slog.LevelDebug, args) }
func (b bridge) Debugf(format string, args ...any) { b.writef(slog.LevelDebug, format, args) }
func (b bridge) Info(args ...any)                  { b.write(slog.LevelDebug, args) }
func (b bridge) Infof(format string, args ...any)  { b.writef(slog.LevelDebug, format, args) }
func (b bridge) Warn(args ...any)                  { b.write(slog.LevelWarn, args) }
func (b bridge) Warnf(format string, args ...any)  { b.writef(slog.LevelWarn, format, args) }
func (b bridge) Error(args ...any)                 { b.write(slog.LevelError, args) }
func (b bridge) Errorf(format string, args ...any) { b.writef(slog.LevelError, format, args) }

// Fatal ends the process, unless GoAkt's server failed because of a shortage.
func (b bridge) Fatal(args ...any) {
	err := errors.New(strings.TrimSpace(fmt.Sprintln(args...)))
	if len(args) == 1 {
		if cause, ok := args[0].(error); ok && isAccept(cause) {
			err = cause
		}
	}
	b.fatals.handle(err)
}

// isAccept reports whether GoAkt's listener failed. An actor of the user's may call Fatal
// with a shortage too, and expects the process to end.
func isAccept(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "accept" && strings.HasPrefix(err.Error(), "remote server failed")
}

// Fatalf ends the process, as log.Logger demands of it.
func (b bridge) Fatalf(format string, args ...any) { b.Fatal(fmt.Sprintf(format, args...)) }

// Panic panics, as log.Logger demands of it.
func (b bridge) Panic(args ...any) {
	b.write(slog.LevelError, args)
	panic(fmt.Sprint(args...))
}

// Panicf panics, as log.Logger demands of it.
func (b bridge) Panicf(format string, args ...any) {
	b.writef(slog.LevelError, format, args)
	panic(fmt.Sprintf(format, args...))
}

// LogLevel also sets the verbosity of the cluster's registry, so it never
// asks for more than is written.
func (b bridge) LogLevel() log.Level {
	switch ctx := context.Background(); {
	case b.to.Enabled(ctx, slog.LevelDebug):
		return log.InfoLevel
	case b.to.Enabled(ctx, slog.LevelWarn):
		return log.WarningLevel
	}
	return log.ErrorLevel
}

func (b bridge) LogOutput() []io.Writer   { return []io.Writer{writer{b}} }
func (b bridge) Flush() error             { return nil }
func (b bridge) StdLogger() *golog.Logger { return golog.New(writer{b}, "", 0) }

// writer takes lines from loggers of the standard library.
type writer struct{ b bridge }

func (w writer) Write(p []byte) (int, error) {
	w.b.line(slog.LevelDebug, string(p))
	return len(p), nil
}
