package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheKubeletIsToldWhyTheProcessEnds(t *testing.T) {
	path := filepath.Join(t.TempDir(), "termination-log")
	leaveReason(path, errors.New("no"))
	require.NoFileExists(t, path, "only Kubernetes makes the file")

	require.NoError(t, os.WriteFile(path, []byte("what an earlier process left there"), 0o600))
	leaveReason(path, errors.Join(errors.New("first"), errors.New("second")))
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, "first; second", string(text))
}
