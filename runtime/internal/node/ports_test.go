package node_test

import (
	"context"
	"fmt"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/internal/node"
)

func TestPortOfAnotherServerIsNamedAsWorkpulls(t *testing.T) {
	other, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer other.Close()
	port := other.Addr().(*net.TCPAddr).Port
	s := &node.Settings{System: "test", PodIP: "127.0.0.1", ListenIP: "127.0.0.1", HealthPort: port, RemotingPort: port}

	_, health := node.ServeHealth(s, node.NewRegistry(), func(context.Context) error { return nil }, quiet())
	_, links := node.ServeLinks(other.Addr().String(), node.LinkOptions{Logger: quiet()})
	_, remoting := node.Start(t.Context(), s, node.Options{Logger: quiet()})
	for _, err := range []error{health, links, remoting} {
		require.ErrorContains(t, err, "address already in use")
		require.Regexp(t, fmt.Sprintf("^port %d is in use, and Workpull needs it: give the other server another port", port), err.Error())
	}
}
