package control

import (
	"context"

	"github.com/workpull/operator/runtime/control/controlpb"
)

type readinessServer struct {
	controlpb.UnimplementedReadinessServer
	source Source
}

// SetUnready implements controlpb.ReadinessServer.
func (s readinessServer) SetUnready(ctx context.Context, r *controlpb.SetUnreadyRequest) (*controlpb.SetUnreadyResponse, error) {
	for _, uid := range r.GetPodUids() {
		if err := checkUID("pod_uids", uid); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	if err := s.source.SetUnready(ctx, r.GetPodUids()); err != nil {
		return nil, refusal(err)
	}
	return &controlpb.SetUnreadyResponse{}, nil
}

// SetUnready replaces the set of pods that get a job only when no other pod can take it. A new
// session starts with an empty set. Worker.Unready shows the set that is in force.
func (c *Client) SetUnready(ctx context.Context, uids ...string) error {
	if _, err := call(ctx, controlpb.NewReadinessClient(c.connection).SetUnready, &controlpb.SetUnreadyRequest{PodUids: uids}); err != nil {
		return c.failed("set the unready pods", err)
	}
	return nil
}
