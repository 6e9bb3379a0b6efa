package control

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// podPool is a pool that can retire whole pods.
type podPool struct {
	pool
	order []string
}

func (p *podPool) RetirePods(_ context.Context, uids []string) ([]PodRetirement, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.order = append(p.order, uids...)
	answer := make([]PodRetirement, len(uids))
	for i, uid := range uids {
		answer[i] = PodRetirement{PodUID: uid, Workers: 2, Held: i, Session: 77}
	}
	return answer, p.err
}

func (p *podPool) ReleasePods(_ context.Context, uids []string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.order = append(p.order, "release "+strings.Join(uids, " "))
	return p.err
}

func TestRetirePods(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		ctx := t.Context()
		p := &podPool{}
		n.serve(t, p)
		client := n.dial(t)

		retired, err := client.RetirePods(ctx, "b", "a")
		require.NoError(t, err)
		require.Equal(t, []PodRetirement{
			{PodUID: "b", Workers: 2, Held: 0, Session: 77},
			{PodUID: "a", Workers: 2, Held: 1, Session: 77},
		}, retired)
		require.NoError(t, client.ReleasePods(ctx, "a", "b"))
		require.Equal(t, []string{"b", "a", "release a b"}, p.order)

		for _, uid := range []string{"", "uid/boot", "\xff", strings.Repeat("x", 257)} {
			_, err := client.RetirePods(ctx, uid)
			require.Error(t, err, uid)
			require.Error(t, client.ReleasePods(ctx, uid), uid)
		}
		require.Len(t, p.order, 3)
		retired, err = client.RetirePods(ctx, make([]string, 0)...)
		require.NoError(t, err)
		require.Empty(t, retired)

		p.set(false, func(p *pool) { p.err = errors.New("gone fishing") })
		_, err = client.RetirePods(ctx, "a")
		require.Equal(t, codes.Unavailable, status.Code(err))
		require.ErrorContains(t, err, "gone fishing")
	})
}
