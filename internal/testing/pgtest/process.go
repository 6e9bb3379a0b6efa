package pgtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
)

// stillThere is what a server says that finds the memory block of a killed one in
// use: the kernel has not taken the last process of that one apart yet.
const stillThere = "pre-existing shared memory block"

// pause between two looks at what reports no end of its own.
const pause = 10 * time.Millisecond

// Start starts a server that ended, and returns once it takes queries. It
// recovers first, where it was killed.
func (s *Server) Start() error {
	for deadline := time.Now().Add(await.Patience); ; time.Sleep(pause) {
		before := len(s.Log())
		err := s.start()
		if err == nil || !strings.Contains(s.Log()[before:], stillThere) || time.Now().After(deadline) {
			return err
		}
	}
}

func (s *Server) start() error {
	cmd := exec.Command(filepath.Join(s.programs, "postgres"), "-D", s.data(), "-p", strconv.Itoa(s.Port))
	cmd.Dir = s.folder
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.owner}
	p, err := testchild.StartServer(cmd, s.log(), syscall.SIGQUIT) // after SIGKILL, it could not end its own processes
	if err != nil {
		return err
	}
	s.process = p
	return s.ready()
}

func (s *Server) log() string { return filepath.Join(s.folder, "log") }

// Log is what the server wrote so far.
func (s *Server) Log() string {
	text, err := os.ReadFile(s.log())
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// ready waits until the server takes queries.
func (s *Server) ready() error {
	ctx, cancel := context.WithTimeout(context.Background(), await.Patience)
	defer cancel()
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for {
		conn, err := pgx.Connect(ctx, s.SocketURL("postgres"))
		if err == nil {
			return conn.Close(ctx)
		}
		select {
		case <-tick.C:
		case <-s.process.Ended():
			return fmt.Errorf("the server ended:\n%s", s.Log())
		case <-ctx.Done():
			return fmt.Errorf("the server takes no queries: %w\n%s", err, s.Log())
		}
	}
}

// Ended is closed once the server has ended, of itself or not.
func (s *Server) Ended() <-chan struct{} { return s.process.Ended() }

// Stop ends the server in order, once all clients are cut off.
func (s *Server) Stop() error { return s.process.End(syscall.SIGINT) }

// Kill ends the server and all of its processes on the spot, as a loss of power
// does but for what the kernel holds of its files. It returns once none of them
// has any memory left.
func (s *Server) Kill() error {
	select {
	case <-s.process.Ended():
		return nil
	default:
	}
	block, err := s.block()
	if err != nil {
		return err
	}
	children, err := s.children()
	if err != nil {
		return err
	}
	if err := s.process.End(syscall.SIGKILL); err != nil {
		return err
	}
	for _, pid := range children {
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("kill process %d: %w", pid, err)
		}
	}
	for deadline := time.Now().Add(await.Patience); ; time.Sleep(pause) {
		switch n, err := attached(block); {
		case err != nil:
			return err
		case n == 0:
			return nil
		case time.Now().After(deadline):
			return fmt.Errorf("%d processes of a killed server do not end", n)
		}
	}
}

// block identifies the server's block of System V shared memory. Every process of
// the server has it, and a server does not start while another has it.
func (s *Server) block() (id string, err error) {
	text, err := os.ReadFile(filepath.Join(s.data(), "postmaster.pid"))
	if err != nil {
		return "", fmt.Errorf("find the processes of the server: %w", err)
	}
	// The seventh line is the key and the identifier.
	lines := strings.Split(string(text), "\n")
	if len(lines) < 7 || len(strings.Fields(lines[6])) != 2 {
		return "", fmt.Errorf("find the processes of the server: postmaster.pid is\n%s", text)
	}
	return strings.Fields(lines[6])[1], nil
}

// attached counts the processes that have a block of shared memory.
func attached(block string) (int, error) {
	text, err := os.ReadFile("/proc/sysvipc/shm")
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		// key, identifier, permissions, size, creator, last process, processes
		if fields := strings.Fields(line); len(fields) > 6 && fields[1] == block {
			return strconv.Atoi(fields[6])
		}
	}
	return 0, nil
}

// Signal sends a signal to the server's first process.
func (s *Server) Signal(signal syscall.Signal) error { return syscall.Kill(s.process.PID(), signal) }

// children of the server's first process, as far as they are there now.
func (s *Server) children() ([]int, error) {
	lists, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", s.process.PID()))
	if err != nil {
		return nil, err
	}
	var pids []int
	for _, list := range lists {
		text, err := os.ReadFile(list)
		if err != nil {
			continue // a thread that is gone
		}
		for _, field := range strings.Fields(string(text)) {
			pid, err := strconv.Atoi(field)
			if err != nil {
				return nil, err
			}
			pids = append(pids, pid)
		}
	}
	return pids, nil
}

// remove ends the server and removes what it wrote.
func (s *Server) remove(report func(string, ...any)) {
	if s == nil {
		return
	}
	if err := s.process.End(syscall.SIGQUIT); err != nil {
		report("%v", err)
	}
	if err := os.RemoveAll(s.folder); err != nil {
		report("%v", err)
	}
}
