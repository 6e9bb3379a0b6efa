package control

import (
	"context"
	"net"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/workpull/operator/internal/testing/await"
)

// The name of a headless Service gets another address when the producer's pod is
// replaced. gRPC's own resolver would keep the old one for 30 s.
func TestANameIsResolvedByEachAttemptToConnect(t *testing.T) {
	for target, want := range map[string]string{
		"localhost:9004":                "localhost:9004",
		"[::1]:9004":                    "[::1]:9004",
		"[::1%lo]:9004":                 "[::1%lo]:9004",
		"passthrough:///[::1]:9004":     "[::1]:9004",
		"passthrough:///localhost:9004": "localhost:9004",
		"dns:///127.0.0.1:9004":         "127.0.0.1:9004",
		"unix:control":                  "unix:control",
	} {
		t.Run(target, func(t *testing.T) {
			dialed := make(chan string, 1)
			client, err := Dial(target, grpc.WithTransportCredentials(insecure.NewCredentials()),
				grpc.WithContextDialer(func(_ context.Context, address string) (net.Conn, error) {
					select {
					case dialed <- address:
					default:
					}
					return nil, syscall.ECONNREFUSED
				}))
			require.NoError(t, err)
			defer client.Close()
			client.connection.Connect()
			require.Equal(t, want, await.Value(t, "the client connects", dialed))
		})
	}
}
