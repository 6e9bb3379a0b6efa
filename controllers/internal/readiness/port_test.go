package readiness

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

func TestPortIsOpenOnlyIfAProgramOfThePodAccepts(t *testing.T) {
	listen := func() (net.Listener, int32) {
		l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
		require.NoError(t, err)
		t.Cleanup(func() { _ = l.Close() })
		return l, int32(l.Addr().(*net.TCPAddr).Port)
	}
	pod := &corev1.Pod{Status: corev1.PodStatus{PodIP: "127.0.0.1"}}
	server, port := listen()
	proxy, other := listen()
	require.False(t, acceptsOnly(t.Context(), pod, port, other), "a mesh's proxy accepts at every port")
	require.NoError(t, proxy.Close())
	require.True(t, acceptsOnly(t.Context(), pod, port, other))
	require.False(t, acceptsOnly(t.Context(), &corev1.Pod{}, port, other), "the pod has no address")
	require.NoError(t, server.Close())
	require.False(t, acceptsOnly(t.Context(), pod, port, other))
}
