package stock

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/testport"
)

// The kubelet runs an init container again when it has to recreate the pod's sandbox.
func TestInstallCopiesTheProgramEachTime(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	want, err := os.ReadFile(self)
	require.NoError(t, err)
	dir := t.TempDir()
	for range 2 {
		var errors bytes.Buffer
		require.Zero(t, run(t.Context(), []string{"install", dir}, nil, io.Discard, &errors), errors.String())
		got, err := os.ReadFile(filepath.Join(dir, "workpull"))
		require.NoError(t, err)
		require.True(t, bytes.Equal(want, got))
		info, err := os.Stat(filepath.Join(dir, "workpull"))
		require.NoError(t, err)
		require.Equal(t, os.FileMode(0o755), info.Mode())
	}
	require.ErrorIs(t, install(filepath.Join(dir, "absent", "workpull")), os.ErrNotExist)
}

func TestDrainedReturnsWithoutAnAgent(t *testing.T) {
	port := strconv.Itoa(testport.Free(t, 1)[0])
	require.Zero(t, run(t.Context(), []string{"drained", "--health-port", port}, nil, io.Discard, io.Discard))
	require.Equal(t, 1, run(t.Context(), []string{"drained", "--health-port", "0"}, nil, io.Discard, io.Discard))
}

func TestWorkerRefusesABadCommand(t *testing.T) {
	for _, c := range []struct {
		arguments []string
		status    int
		message   string
	}{
		{[]string{"worker", "--", "/no/such", "--help"}, 2, `workpull: the command "/no/such" does not exist`},
		{[]string{"worker", "--"}, 2, "workpull: the command is empty"},
		{[]string{"worker", "sh"}, 1, `workpull: unexpected argument "sh": put -- before the command`},
	} {
		var errors bytes.Buffer
		require.Equal(t, c.status, run(t.Context(), c.arguments, nil, io.Discard, &errors), c.arguments)
		require.Contains(t, errors.String(), c.message)
	}
}
