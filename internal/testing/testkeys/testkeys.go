// Package testkeys puts TLS keys into folders, as the kubelet does.
package testkeys

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/trust"
)

// Rings returns the first keys of a Producer, and those after each further step.
func Rings(t testing.TB, owner string, steps int) []trust.Ring {
	t.Helper()
	ring, err := trust.NewRing(owner, time.Now())
	require.NoError(t, err)
	rings := []trust.Ring{ring}
	for range steps {
		ring, err = ring.Step(owner, time.Now())
		require.NoError(t, err)
		rings = append(rings, ring)
	}
	return rings
}

// Write replaces the files of a folder, and returns the folder.
func Write(t testing.TB, folder string, identity, authorities []byte) string {
	t.Helper()
	Replace(t, folder, trust.CAFile, authorities)
	Replace(t, folder, trust.IdentityFile, identity)
	return folder
}

// Replace writes a file in one step, and returns its path.
func Replace(t testing.TB, folder, name string, data []byte) string {
	t.Helper()
	path := filepath.Join(folder, name)
	require.NoError(t, os.WriteFile(path+".new", data, 0o600))
	require.NoError(t, os.Rename(path+".new", path))
	return path
}
