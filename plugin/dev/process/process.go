// Package process runs a command as a container runtime would: its child processes end with it, and all of them end
// with this program. It uses only what Linux and macOS have in common.
//
// This package is the operator's own, and is not meant for other programs.
package process

import (
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"
)

// guardScript kills its process group when its stdin closes, which happens however this program ends.
const guardScript = `trap '' HUP INT TERM; echo; read line; kill -s KILL 0`

// Command is a program to run.
type Command struct {
	Args []string // begins with the program
	Env  []string // as NAME=value
}

// Group is a running command with its child processes. It is a process group of its own, so Ctrl-C does not reach it.
type Group struct {
	// guard leads the group. The group's ID cannot be reused until the guard has been waited for.
	guard *exec.Cmd
	first *os.Process // that of the command; it may have left the group
	done  chan struct{}
	exit  string // set before done is closed

	mu            sync.Mutex
	killed        chan struct{}
	allTerminated bool // SIGTERM went to the whole group
}

// Start starts a command. It calls output from one goroutine, for each line of stdout and stderr.
func Start(c Command, output func(line string)) (*Group, error) {
	guard, err := startGuard()
	if err != nil {
		return nil, fmt.Errorf("start /bin/sh: %w", err)
	}
	g := &Group{guard: guard, done: make(chan struct{}), killed: make(chan struct{})}
	reader, writer, err := os.Pipe()
	if err != nil {
		g.release()
		return nil, err
	}
	defer writer.Close()
	command := exec.Command(c.Args[0], c.Args[1:]...)
	command.Env, command.Stdout, command.Stderr = c.Env, writer, writer
	// The end of the output shows that all processes have ended. The extra copy covers those that redirect theirs.
	command.ExtraFiles = []*os.File{writer}
	command.SysProcAttr = inGroup(guard.Process.Pid)
	if err := command.Start(); err != nil {
		_ = reader.Close()
		g.release()
		return nil, err
	}
	g.first = command.Process
	go g.wait(command, reader, output)
	return g, nil
}

// startGuard returns when the guard ignores SIGTERM.
func startGuard() (*exec.Cmd, error) {
	guard := exec.Command("/bin/sh", "-c", guardScript)
	guard.Env = []string{} // Bash would take TMOUT as a time limit for read
	guard.SysProcAttr = inGroup(0)
	if _, err := guard.StdinPipe(); err != nil { // stays open until Wait
		return nil, err
	}
	started, err := guard.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := guard.Start(); err != nil {
		return nil, err
	}
	if _, err := started.Read(make([]byte, 1)); err != nil {
		_ = guard.Wait()
		return nil, err
	}
	return guard, nil
}

func (g *Group) wait(command *exec.Cmd, reader *os.File, output func(string)) {
	defer close(g.done)
	defer reader.Close()
	outputEnded, pipe := make(chan struct{}), &pipe{file: reader}
	go func() {
		defer close(outputEnded)
		readLines(pipe, output)
	}()
	_ = command.Wait() // ProcessState has the result
	g.exit = command.ProcessState.String()

	g.mu.Lock()
	childrenMayDrain := g.allTerminated
	g.mu.Unlock()
	if childrenMayDrain { // a shell or `go run` dies of SIGTERM at once
		select {
		case <-outputEnded:
		case <-g.killed:
		}
	}
	g.release()
	pipe.end()
	<-outputEnded
}

func (g *Group) release() {
	g.Kill()
	_ = g.guard.Wait() // it was killed
}

// Has reports whether a process belongs to the group.
func (g *Group) Has(pid int) bool {
	group, err := groupOf(pid)
	return pid > 0 && err == nil && group == g.guard.Process.Pid
}

// Terminate sends SIGTERM to the main process only, so that its children can finish their work. If the group has no
// process with that ID, all its processes get the signal.
func (g *Group) Terminate(mainPID int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case closed(g.killed):
	case g.Has(mainPID):
		_ = kill(mainPID, syscall.SIGTERM) // it may just have ended
	default:
		g.allTerminated = true
		_ = kill(-g.guard.Process.Pid, syscall.SIGTERM)
	}
}

// Kill sends SIGKILL to all processes.
func (g *Group) Kill() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !closed(g.killed) {
		close(g.killed)
		_ = kill(-g.guard.Process.Pid, syscall.SIGKILL) // they may all have ended
		if g.first != nil {
			_ = g.first.Kill()
		}
	}
}

// Stop sends SIGTERM to all processes, kills them after the grace period, and returns when they have ended.
func (g *Group) Stop(grace time.Duration) {
	g.Terminate(0)
	defer time.AfterFunc(grace, g.Kill).Stop()
	<-g.done
}

// Ended reports whether all processes have ended and their output was read. It also returns how the command ended,
// such as "exit status 1".
func (g *Group) Ended() (exit string, ended bool) {
	if !closed(g.done) {
		return "", false
	}
	return g.exit, true
}

func closed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
