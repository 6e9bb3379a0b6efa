//go:build !linux

package agent

import (
	"os"
	"syscall"
)

func openListeners(int) []*os.File { return nil }

func hasExited(*os.File) bool { return true }

func isExiting(*os.File) bool { return true }

func exitStatus(*os.File) (syscall.WaitStatus, error) { return 0, errNoExitCode }
