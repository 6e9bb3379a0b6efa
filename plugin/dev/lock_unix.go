//go:build unix

package dev

import (
	"os"
	"syscall"
)

// tryLock fails with EWOULDBLOCK if another process has locked the file, unless neither lock is exclusive.
func tryLock(file *os.File, exclusive bool) error {
	kind := syscall.LOCK_SH
	if exclusive {
		kind = syscall.LOCK_EX
	}
	return syscall.Flock(int(file.Fd()), kind|syscall.LOCK_NB)
}
