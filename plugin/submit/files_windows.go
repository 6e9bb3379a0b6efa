package submit

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

// replacesOpenFiles is true if a rename can replace a file that is open.
const replacesOpenFiles = false

// temporaryFile returns a file that disappears when it is closed, so that no end of the process leaves payloads behind.
// Windows cannot remove a file while it is open.
func temporaryFile() (*os.File, error) {
	path := filepath.Join(os.TempDir(), "workpull-"+rand.Text())
	return os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL|windows.O_FILE_FLAG_DELETE_ON_CLOSE, 0o600)
}

// lockedByOther locks a file until it is closed, or reports that another process has. The lock is on a byte far
// beyond the end, because it keeps readers out.
func lockedByOther(file *os.File) bool {
	const flags = windows.LOCKFILE_EXCLUSIVE_LOCK | windows.LOCKFILE_FAIL_IMMEDIATELY
	err := windows.LockFileEx(windows.Handle(file.Fd()), flags, 0, 1, 0, &windows.Overlapped{OffsetHigh: 1 << 30})
	return errors.Is(err, windows.ERROR_LOCK_VIOLATION)
}
