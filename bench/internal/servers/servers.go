// Package servers starts the processes of a run, on the loopback interface.
package servers

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"
)

// Command returns a command that ends with this process. When the context ends, its children end too.
func Command(ctx context.Context, name string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, name, args...)
	c.Stderr, c.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
	return c
}

// Start starts a command of Command, and returns a function that kills it and its children.
func Start(c *exec.Cmd) (stop func(), err error) {
	if err := c.Start(); err != nil {
		return nil, err
	}
	return func() { _, _ = c.Cancel(), c.Wait() }, nil
}

// FreePort returns a port on which nothing listens.
func FreePort() (string, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return strconv.Itoa(listener.Addr().(*net.TCPAddr).Port), listener.Close()
}

// Await returns when a server listens at the address. It waits for at most a minute.
func Await(ctx context.Context, address string) error {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err == nil {
			return connection.Close()
		}
		if ctx.Err() != nil || time.Now().After(deadline) {
			return fmt.Errorf("wait for a server: %w", err)
		}
	}
}

// Redis starts a server with its log in a folder. appendfsync is "always" or "everysec".
func Redis(ctx context.Context, dir, appendfsync string) (port string, stop func(), err error) {
	if port, err = FreePort(); err != nil {
		return "", nil, err
	}
	stop, err = Start(Command(ctx, "redis-server", "--bind", "127.0.0.1", "--port", port, "--dir", dir,
		"--appendonly", "yes", "--appendfsync", appendfsync, "--save", ""))
	if err != nil {
		return "", nil, fmt.Errorf("start Redis: %w", err)
	}
	if err := Await(ctx, "127.0.0.1:"+port); err != nil {
		stop()
		return "", nil, fmt.Errorf("start Redis: %w", err)
	}
	return port, stop, nil
}
