package submit

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
)

// hiddenBeside returns the path of a hidden file that belongs to another.
func hiddenBeside(path, extension string) string {
	return filepath.Join(filepath.Dir(path), "."+filepath.Base(path)+"."+extension)
}

// draft is the whole next version of a file, on the disk beside it.
type draft struct{ path, target string }

// writeDraft keeps the file's permissions, and follows a link. The draft's name is fixed, so that the next run
// removes what a killed one has left. The caller must therefore have the lock of the results.
func writeDraft(path string, write func(io.Writer) error) (draft, error) {
	target, _ := filepath.EvalSymlinks(path) // "" if the file does not exist
	d := draft{target: cmp.Or(target, path)}
	d.path = hiddenBeside(d.target, "draft")
	d.discard()
	file, err := os.OpenFile(d.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return d, err
	}
	if old, err := os.Stat(d.target); err == nil {
		_ = file.Chmod(old.Mode().Perm()) // some file systems have no permissions
	}
	buffer := bufio.NewWriterSize(file, 256<<10)
	if err = write(buffer); err == nil {
		err = cmp.Or(buffer.Flush(), file.Sync())
	}
	if err = errors.Join(err, file.Close()); err != nil {
		d.discard()
	}
	return d, err
}

// publish replaces the file at once, so that a reader sees either version whole.
func (d draft) publish() error {
	err := os.Rename(d.path, d.target)
	if err != nil {
		d.discard()
	}
	return err
}

func (d draft) discard() { _ = os.Remove(d.path) }
