package trust

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

// Files of a Folder.
const (
	IdentityFile = "identity.pem"
	CAFile       = "ca.pem"
)

const (
	// rereadAfter is the least time between two reads of the files.
	rereadAfter = time.Second
	// maxFileBytes is the size of the largest Secret.
	maxFileBytes = 1 << 20
)

// Folder has keys in files that may be replaced. It reads them when they are needed, so it does nothing at rest.
type Folder struct {
	path   string
	logger *slog.Logger
	clock  clock.PassiveClock

	mu                    sync.Mutex
	read                  time.Time
	keys                  *Keys  // the last good ones
	identity, authorities []byte // what keys was parsed from
	broken                bool   // the last read failed
}

// Open reads a folder for the first time.
func Open(path string, logger *slog.Logger, c clock.PassiveClock) (*Folder, error) {
	f := &Folder{path: path, logger: logger, clock: c}
	if err := f.load(); err != nil {
		return nil, err
	}
	return f, nil
}

// Keys returns the last good keys, for Config. It never fails.
func (f *Folder) Keys() (*Keys, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.clock.Since(f.read) < rereadAfter {
		return f.keys, nil
	}
	err := f.load()
	if err != nil && !f.broken {
		f.logger.Warn("cannot read the TLS keys; keeping the last good ones", "folder", f.path, "error", err)
	}
	f.broken = err != nil
	return f.keys, nil
}

func (f *Folder) load() error {
	f.read = f.clock.Now()
	identity, err := readFile(filepath.Join(f.path, IdentityFile))
	if err != nil {
		return err
	}
	authorities, err := readFile(filepath.Join(f.path, CAFile))
	if err != nil {
		return err
	}
	if f.keys != nil && bytes.Equal(identity, f.identity) && bytes.Equal(authorities, f.authorities) {
		return nil
	}
	keys, err := Parse(identity, authorities)
	if err != nil {
		return err
	}
	switch err := keys.verify(keys.own.Leaf, []Role{Producer, Worker}); {
	case errors.Is(err, errUnknownCA):
		return fmt.Errorf("%s must have the CA %q, which signed %s", CAFile, keys.own.Leaf.Issuer.CommonName, IdentityFile)
	case err != nil:
		return fmt.Errorf("check %s: %w", IdentityFile, err)
	}
	f.keys, f.identity, f.authorities = keys, identity, authorities
	f.logger.Info("loaded the TLS keys", "role", keys.own.Leaf.Subject.CommonName, "ca", keys.own.Leaf.Issuer.CommonName)
	return nil
}

func readFile(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > maxFileBytes) {
		return nil, fmt.Errorf("%s must be a regular file of at most 1 MiB", path)
	}
	return os.ReadFile(path)
}
