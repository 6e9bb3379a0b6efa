//go:build unix

package dev

import (
	"os"
	"syscall"
)

// tryLock fails with EWOULDBLOCK if another process has locked the file.
func tryLock(file *os.File) error {
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}
