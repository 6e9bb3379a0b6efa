//go:build unix

package submit

import (
	"errors"
	"os"
	"syscall"
)

// replacesOpenFiles is true if a rename can replace a file that is open.
const replacesOpenFiles = true

// temporaryFile returns a file that disappears when it is closed, so that no end of the process leaves payloads behind.
func temporaryFile() (*os.File, error) {
	file, err := os.CreateTemp("", "workpull-")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// lockedByOther locks a file until it is closed, or reports that another process has. Some file systems have no locks.
func lockedByOther(file *os.File) bool {
	return errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
