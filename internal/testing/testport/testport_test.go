package testport

import (
	"net"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFreePortsAreFreeAndDiffer(t *testing.T) {
	seen := map[int]bool{}
	for range 20 {
		for _, port := range Free(t, 3) {
			require.False(t, seen[port])
			seen[port] = true
			l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, l.Close()) })
		}
	}
}

// Two processes whose numbers lead to the same block have blocks of their own.
func TestABlockIsTakenOnce(t *testing.T) {
	const process = 4711
	taken := map[int]bool{}
	for range 3 {
		l, err := takeBlock(process)
		require.NoError(t, err)
		defer func() { require.NoError(t, l.Close()) }()
		port := l.Addr().(*net.TCPAddr).Port
		require.Zero(t, (port-first)%block)
		require.False(t, taken[port])
		taken[port] = true
	}
}

func TestNoOtherTestGetsAPortBeforeItsTestEnds(t *testing.T) {
	unused := Free(t, 1)[0]
	for range 3 {
		t.Run("another test", func(t *testing.T) { require.NotContains(t, Free(t, block/2), unused) })
	}
}
