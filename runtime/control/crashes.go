package control

import (
	"context"
	"time"

	"github.com/workpull/operator/runtime/control/controlpb"
)

// maxCause is the length of the longest cause of a crash, in bytes.
const maxCause = 256

type crashesServer struct {
	controlpb.UnimplementedCrashesServer
	source Source
}

// ExplainCrash implements controlpb.CrashesServer.
func (s crashesServer) ExplainCrash(ctx context.Context, r *controlpb.ExplainCrashRequest) (*controlpb.ExplainCrashResponse, error) {
	if err := checkUID("pod_uid", r.GetPodUid()); err != nil {
		return nil, err
	}
	if err := checkText("cause", r.GetCause(), maxCause); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	ids, err := s.source.ExplainCrash(ctx, r.GetPodUid(), time.UnixMilli(r.GetAtUnixMs()), r.GetCause())
	if err != nil {
		return nil, refusal(err)
	}
	answer := &controlpb.ExplainCrashResponse{}
	for _, id := range ids {
		answer.JobIds = append(answer.JobIds, valid(id))
	}
	return answer, nil
}

// ExplainCrash says why a process in a pod ended at a time, and returns the ids of the jobs that it ran. The cause becomes
// the reason of the attempts that were counted for that end. It returns none until the producer has noticed the end.
func (c *Client) ExplainCrash(ctx context.Context, podUID string, at time.Time, cause string) ([]string, error) {
	request := &controlpb.ExplainCrashRequest{PodUid: podUID, AtUnixMs: at.UnixMilli(), Cause: cause}
	answer, err := call(ctx, controlpb.NewCrashesClient(c.connection).ExplainCrash, request)
	if err != nil {
		return nil, c.failed("explain a crash", err)
	}
	return answer.GetJobIds(), nil
}
