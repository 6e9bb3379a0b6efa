package pebble

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// isHeld reports whether the error of a lock means that the lock is held. Pebble first opens the
// lock's file, which can fail with the same EACCES. A lock of this process gives no errno.
func isHeld(err error) bool {
	if _, opening := errors.AsType[*fs.PathError](err); opening {
		return false
	}
	errno, fromKernel := errors.AsType[syscall.Errno](err)
	return !fromKernel || errno == syscall.EAGAIN || errno == syscall.EACCES
}

// accessError says in one line why this process cannot use the volume, and what to change.
// It replaces the text of its cause, because kubectl shows only the beginning.
type accessError struct {
	text  string
	cause error
}

func (e *accessError) Error() string { return e.text }
func (e *accessError) Unwrap() error { return e.cause }

// explain returns an accessError for the errors that last until the pod or the volume of the store
// in dir is changed. It returns other errors as they are.
func explain(dir string, err error) error {
	if err == nil {
		return nil
	}
	path, info := culprit(dir, err)
	user := fmt.Sprint("user ", os.Geteuid())
	var text string
	switch {
	case errors.Is(err, syscall.EROFS):
		text = fmt.Sprintf("%s is on a read-only volume, so %s cannot write to it: mount the volume writable, or check the disk for errors", path, user)
	case errors.Is(err, syscall.ENOSPC):
		text = fmt.Sprintf("the volume of %s is full: enlarge it, or delete files there that are not the queue's", dir)
	case errors.Is(err, fs.ErrPermission):
		text = fmt.Sprintf("%s has no permission for %s%s: run as its owner, or set fsGroup and fsGroupChangePolicy: Always in the pod's securityContext",
			user, path, ownership(info))
	case info != nil && !info.IsDir() && (errors.Is(err, syscall.ENOTDIR) || errors.Is(err, fs.ErrExist)):
		text = fmt.Sprintf("%s is not a directory, so %s cannot keep the queue there: remove it, or mount a volume in its place", path, user)
	case errors.Is(err, syscall.ENOLCK):
		text = fmt.Sprintf("the file system of %s has no file locks, so %s cannot lock the queue: use a block volume", path, user)
	default:
		return err
	}
	return &accessError{text, err}
}

// culprit returns the path that an error is about, or its nearest parent that can be seen.
// The FileInfo is nil if there is none.
func culprit(path string, err error) (string, fs.FileInfo) {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		path = e.Path
	} else if e, ok := errors.AsType[*os.LinkError](err); ok {
		path = filepath.Dir(e.New)
	}
	for at := path; at != filepath.Dir(at); at = filepath.Dir(at) {
		if info, err := os.Stat(at); err == nil {
			return at, info
		}
		if info, err := os.Lstat(at); err == nil { // a link to nothing
			return at, info
		}
	}
	return path, nil
}
