package control

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/workpull/operator/internal/testing/await"
)

// checkpointPool is a pool with a queue of 7 jobs. It knows the token "known".
type checkpointPool struct {
	pool
	removed chan struct{}
}

func (p *checkpointPool) Checkpoint(_ context.Context, token string) (int, func(), error) {
	if token != "known" {
		return 0, nil, errors.New("unknown token")
	}
	return 7, func() { close(p.removed) }, nil
}

func TestACheckpointLastsUntilItsCallerIsGone(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		p := &checkpointPool{removed: make(chan struct{})}
		n.serve(t, p)
		client := n.dial(t)
		for token, want := range map[string]codes.Code{"": codes.InvalidArgument, strings.Repeat("x", 65): codes.InvalidArgument, "other": codes.FailedPrecondition} {
			_, err := client.Checkpoint(t.Context(), token)
			require.Equal(t, want, status.Code(err), token)
		}

		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		jobs, err := client.Checkpoint(ctx, "known")
		require.NoError(t, err)
		require.Equal(t, 7, jobs)
		select {
		case <-p.removed:
			t.Fatal("the checkpoint was removed during the call")
		default:
		}
		cancel()
		await.Value(t, "the checkpoint is removed", p.removed)
	})
}
