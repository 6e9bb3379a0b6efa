package dev

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// lockDataDir creates the data folder, and keeps other runs out of it until the returned file is closed.
func lockDataDir(dir string) (*os.File, error) {
	if err := createDataDir(dir); err != nil {
		return nil, fmt.Errorf("create the --data-dir folder: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(dir, ".lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("--data-dir must be a writable folder: %w", err)
	}
	if err := tryLock(lock, true); err != nil {
		_ = lock.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, fmt.Errorf("%s is in use by another kubectl workpull dev: stop it, or choose another --data-dir", dir)
		}
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	return lock, nil
}

// checkDataDir returns an error if the lock is no longer in the data folder. A producer would otherwise
// start a second queue in its place, or fail with errors about its files.
func checkDataDir(dir string, lock os.FileInfo) error {
	if now, _ := os.Stat(filepath.Join(dir, lock.Name())); !os.SameFile(lock, now) {
		return fmt.Errorf("the folder %s, which has the queue, was removed or moved while local mode was running: start it again", dir)
	}
	return nil
}

// createDataDir hides a new folder from Git. An existing folder may hold the user's files, and is left as it is.
func createDataDir(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, ".gitignore"), []byte("*\n"), 0o600)
}
