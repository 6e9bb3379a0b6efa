// Package testchild ties the processes that a test starts to the test's own.
package testchild

import (
	"os/exec"
	"syscall"
)

// EndWithParent has the kernel kill the command's process when this one ends,
// however it ends. Otherwise the child of a test binary that was killed, or that
// ran into its time-out, keeps its ports and files for the tests that come after
// it. Call it before the command is started.
//
// Only Linux can do that; elsewhere it does nothing. The kernel goes by the thread
// that started the child. A thread of Go's ends before the process only where a
// goroutine locked it, which no test of ours does.
func EndWithParent(command *exec.Cmd) { endWithParent(command, syscall.SIGKILL) }

// SignalWithParent is EndWithParent with another signal, for a program that must end its own children.
func SignalWithParent(command *exec.Cmd, signal syscall.Signal) { endWithParent(command, signal) }
