package node

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/goaktcompat"
)

// failing is a server that fails with one error after the other.
type failing []error

func (f *failing) Serve() (err error) {
	err, *f = (*f)[0], (*f)[1:]
	return err
}

func TestAFatalErrorOfGoAktIsLeftForTheKubelet(t *testing.T) {
	full := fmt.Errorf("remote server failed: %w", &net.OpError{Op: "accept", Err: syscall.EMFILE})
	for _, c := range []struct {
		name   string
		server goaktcompat.Server
		write  func(bridge)
		want   string
	}{
		{"an error", nil, func(b bridge) { b.Fatal(errors.New("one\ntwo")) }, "the actor system failed: one; two"},
		{"a text", nil, func(b bridge) { b.Fatal("no", 1) }, "the actor system failed: no 1"},
		{"a format", nil, func(b bridge) { b.Fatalf("no %d", 1) }, "the actor system failed: no 1"},
		{"an actor's own shortage", &failing{nil}, func(b bridge) { b.Fatal(syscall.EMFILE) }, "the actor system failed: too many open files"},
		{"a shortage, and the server is unknown", nil, func(b bridge) { b.Fatal(full) },
			"The process has no free file descriptor. Open fewer files and connections, or raise the container's limit (ulimit -n) " +
				"(remote server failed: accept: too many open files)"},
		{"another error after a shortage", &failing{syscall.ENFILE, syscall.EINVAL}, func(b bridge) { b.Fatal(full) },
			"the actor system failed: invalid argument"},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "termination-log")
			require.NoError(t, os.WriteFile(path, []byte("what an earlier process left there, at greater length"), 0o600))
			var log record
			b := newBridge(log.logger(slog.LevelInfo), "workpull-test", Producer, clock.RealClock{})
			b.fatals = newFatals(b.to, path)
			defer b.fatals.close()
			code := 0
			b.fatals.exit = func(c int) { code = c }
			b.fatals.guard(c.server)
			c.write(b)
			require.Equal(t, 1, code)
			require.Len(t, log.lines("level=ERROR"), 1)
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			require.Equal(t, c.want, string(text))
		})
	}
}
