//go:build unix

package process

import "syscall"

// inGroup puts a new process into a process group. With 0, the process leads a new group.
func inGroup(group int) *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true, Pgid: group} }

func groupOf(pid int) (int, error) { return syscall.Getpgid(pid) }

func kill(pid int, signal syscall.Signal) error { return syscall.Kill(pid, signal) }
