package agent

import (
	"errors"
	"io"
	"os"
	"syscall"
	"time"
)

// stdoutCopy keeps the start of a job's standard output, and discards the rest.
type stdoutCopy struct {
	pipe *os.File
	done chan struct{} // closed when kept and err are valid
	kept []byte
	err  error
}

// openStdout returns the standard output for a command, which the caller must close.
func openStdout(limit int) (*os.File, *stdoutCopy, error) {
	pipe, childOut, err := os.Pipe()
	if err != nil {
		return nil, nil, err
	}
	c := &stdoutCopy{pipe: pipe, done: make(chan struct{})}
	go func() {
		defer pipe.Close()
		c.kept, c.err = readWithin(c, limit)
		close(c.done)
		c.discard()
	}()
	return childOut, c, nil
}

// Read reads the pipe. After the deadline that take sets, an empty pipe counts as its end.
func (c *stdoutCopy) Read(into []byte) (n int, err error) {
	if n, err = c.pipe.Read(into); !errors.Is(err, os.ErrDeadlineExceeded) {
		return n, err
	}
	raw, err := c.pipe.SyscallConn()
	if err != nil {
		return 0, err
	}
	if closed := raw.Control(func(fd uintptr) { n, err = syscall.Read(int(fd), into) }); closed != nil {
		return 0, closed
	}
	if n == 0 || errors.Is(err, syscall.EAGAIN) {
		return 0, io.EOF
	}
	return max(0, n), err
}

// discard reads until the last writer has closed the pipe. A daemon would otherwise block, or get SIGPIPE.
func (c *stdoutCopy) discard() {
	for {
		if _, err := io.Copy(io.Discard, c.pipe); !errors.Is(err, os.ErrDeadlineExceeded) {
			return
		}
		_ = c.pipe.SetReadDeadline(time.Time{}) // the pipe is open
	}
}

// take returns what was written so far, up to one byte above the limit. It does not wait for the
// end of the output, because a daemon may keep that open.
func (c *stdoutCopy) take() ([]byte, error) {
	_ = c.pipe.SetReadDeadline(time.Now()) // it fails if the output has ended
	<-c.done
	kept := c.kept
	c.kept = nil // discard runs for as long as a daemon does
	return kept, c.err
}
