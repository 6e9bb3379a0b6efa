package submit

import (
	"crypto/rand"
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

// temporaryFile returns a file that disappears when it is closed, so that no end of the process leaves payloads behind.
// Windows cannot remove a file while it is open.
func temporaryFile() (*os.File, error) {
	path := filepath.Join(os.TempDir(), "workpull-"+rand.Text())
	return os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL|windows.O_FILE_FLAG_DELETE_ON_CLOSE, 0o600)
}
