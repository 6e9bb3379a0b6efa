package trust

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/reread"
)

// Files of a Folder.
const (
	IdentityFile = "identity.pem"
	CAFile       = "ca.pem"
)

// Folder has keys in files that may be replaced.
type Folder struct{ keys *reread.Value[*Keys] }

// Open reads a folder for the first time.
func Open(path string, logger *slog.Logger, c clock.PassiveClock) (*Folder, error) {
	keys, err := reread.Open("the TLS keys in "+path, func(read reread.ReadFile) (*Keys, error) { return load(path, read, logger) }, logger, c)
	if err != nil {
		return nil, err
	}
	return &Folder{keys}, nil
}

// Keys returns the last good keys, for Config. It never fails.
func (f *Folder) Keys() (*Keys, error) { return f.keys.Get(), nil }

func load(folder string, read reread.ReadFile, logger *slog.Logger) (*Keys, error) {
	identity, err := read(filepath.Join(folder, IdentityFile))
	if err != nil {
		return nil, err
	}
	authorities, err := read(filepath.Join(folder, CAFile))
	if err != nil {
		return nil, err
	}
	keys, err := Parse(identity, authorities)
	if err != nil {
		return nil, err
	}
	switch err := keys.verify(keys.own.Leaf, []Role{Producer, Worker}); {
	case errors.Is(err, errUnknownCA):
		return nil, fmt.Errorf("%s must have the CA %q, which signed %s", CAFile, keys.own.Leaf.Issuer.CommonName, IdentityFile)
	case err != nil:
		return nil, fmt.Errorf("check %s: %w", IdentityFile, err)
	}
	logger.Info("loaded the TLS keys", "role", keys.own.Leaf.Subject.CommonName, "ca", keys.own.Leaf.Issuer.CommonName)
	return keys, nil
}
