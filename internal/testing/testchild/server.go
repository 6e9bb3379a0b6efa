package testchild

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/workpull/operator/internal/testing/await"
)

// Server is the process of a server, which writes its output to a file.
type Server struct {
	cmd   *exec.Cmd
	log   string
	ended chan struct{}
}

// StartServer starts a command and appends its output to the file log. If this process ends first, the server gets the signal.
func StartServer(cmd *exec.Cmd, log string, signal syscall.Signal) (*Server, error) {
	file, err := os.OpenFile(log, os.O_APPEND|os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	cmd.Stdout, cmd.Stderr = file, file
	SignalWithParent(cmd, signal)
	s, started := &Server{cmd: cmd, log: log, ended: make(chan struct{})}, make(chan error)
	go func() {
		// The signal comes when the thread that started the server ends.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		err := cmd.Start()
		started <- err
		if err == nil {
			_ = cmd.Wait() // the log says why it ended
			close(s.ended)
		}
	}()
	if err := <-started; err != nil {
		return nil, err
	}
	return s, nil
}

// PID returns the id of the process.
func (s *Server) PID() int { return s.cmd.Process.Pid }

// Ended is closed when the process has ended.
func (s *Server) Ended() <-chan struct{} { return s.ended }

// Log returns the content of the log file.
func (s *Server) Log() string {
	text, err := os.ReadFile(s.log)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// AwaitListening returns when the address accepts connections. It fails the test if the server ends before that.
func (s *Server) AwaitListening(t testing.TB, address string) {
	t.Helper()
	await.Until(t, s.cmd.Path+" listens", func() error {
		select {
		case <-s.ended:
			t.Fatalf("%s has ended:\n%s", s.cmd.Path, s.Log())
		default:
		}
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}

// End sends a signal and waits until the process has ended. It does nothing if s is nil or has ended.
func (s *Server) End(signal syscall.Signal) error {
	if s == nil {
		return nil
	}
	_ = s.cmd.Process.Signal(signal) // it may have ended
	select {
	case <-s.ended:
		return nil
	case <-time.After(await.Patience):
		return fmt.Errorf("%s does not end:\n%s", s.cmd.Path, s.Log())
	}
}
