package httpserver

import (
	"net"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

func TestTheKernelEndsConnectionsOfVanishedClients(t *testing.T) {
	s, dial := serveTCP(t)
	dial()
	var accepted *net.TCPConn
	await.True(t, "the connection is accepted", func() bool {
		idle := &s.idle
		idle.mu.Lock()
		defer idle.mu.Unlock()
		for connection := range idle.places {
			accepted, _ = connection.(*net.TCPConn)
		}
		return accepted != nil
	})
	raw, err := accepted.SyscallConn()
	require.NoError(t, err)
	option := func(level, name int) (value int) {
		require.NoError(t, raw.Control(func(fd uintptr) { value, err = syscall.GetsockoptInt(int(fd), level, name) }))
		require.NoError(t, err)
		return value
	}
	require.Equal(t, 1, option(syscall.SOL_SOCKET, syscall.SO_KEEPALIVE))
	probes := option(syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL) * option(syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT)
	require.Equal(t, 150, option(syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE)+probes, "seconds")
}
