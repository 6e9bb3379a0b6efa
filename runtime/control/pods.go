package control

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/workpull/operator/runtime/control/controlpb"
)

// maxPods bounds how many pods one call may name.
const maxPods = 1000

// PodRetirement is what a controller knows of the workers in a pod that it was told to
// retire.
type PodRetirement struct {
	PodUID string
	// Workers is how many of the pod are registered. Another one may hold what an earlier
	// controller gave it.
	Workers int
	// Held is how many jobs the registered workers may hold.
	Held int
	// Session is that of the controller that answered. The next one may not know of the retirement.
	Session uint64
}

// RetirePods implements controlpb.ControlServer.
func (s *server) RetirePods(ctx context.Context, r *controlpb.RetirePodsRequest) (*controlpb.RetirePodsResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	if err := checkPods(r.GetPodUids()); err != nil {
		return nil, err
	}
	retired, err := s.source.RetirePods(ctx, r.GetPodUids())
	if err != nil {
		return nil, refusal(err)
	}
	answer := &controlpb.RetirePodsResponse{}
	for _, p := range retired {
		answer.Pods = append(answer.Pods, &controlpb.PodRetirement{
			PodUid: p.PodUID, Workers: new(uint64(p.Workers)), Held: new(uint64(p.Held)), Session: &p.Session,
		})
	}
	return answer, nil
}

// ReleasePods implements controlpb.ControlServer.
func (s *server) ReleasePods(ctx context.Context, r *controlpb.ReleasePodsRequest) (*controlpb.ReleasePodsResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	if err := checkPods(r.GetPodUids()); err != nil {
		return nil, err
	}
	if err := s.source.ReleasePods(ctx, r.GetPodUids()); err != nil {
		return nil, refusal(err)
	}
	return &controlpb.ReleasePodsResponse{}, nil
}

// WorkerGone implements controlpb.ControlServer.
func (s *server) WorkerGone(ctx context.Context, r *controlpb.WorkerGoneRequest) (*controlpb.WorkerGoneResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	if err := checkUID("pod_uid", r.GetPodUid()); err != nil {
		return nil, err
	}
	n, err := s.source.Gone(ctx, r.GetPodUid())
	if err != nil {
		return nil, refusal(err)
	}
	return &controlpb.WorkerGoneResponse{Workers: new(uint64(n))}, nil
}

func checkPods(uids []string) error {
	if n := len(uids); n == 0 || n > maxPods {
		return status.Errorf(codes.InvalidArgument, "pod_uids: there are %d, wanted 1 to %d", n, maxPods)
	}
	for _, uid := range uids {
		if err := checkUID("pod_uids", uid); err != nil {
			return err
		}
	}
	return nil
}

// WorkerGone reports the end of a worker's pod. It returns how many of its workers are registered, and are now probed.
func (c *Client) WorkerGone(ctx context.Context, podUID string) (int, error) {
	r, err := call(ctx, c.api.WorkerGone, &controlpb.WorkerGoneRequest{PodUid: podUID})
	if err != nil {
		return 0, c.failed("report that pod "+podUID+" is gone", err)
	}
	return int(r.GetWorkers()), nil
}

// RetirePods has the controller give nothing more to any worker in some pods, also to those
// that register later, until ReleasePods. What a worker runs it may finish, and what it has
// not started goes to others. It returns what the controller knows of each pod, in their
// order. After an error some may be retired: ask again, or release them.
func (c *Client) RetirePods(ctx context.Context, uids ...string) ([]PodRetirement, error) {
	answers := make([]PodRetirement, 0, len(uids))
	for part := range slices.Chunk(uids, maxPods) {
		r, err := call(ctx, c.api.RetirePods, &controlpb.RetirePodsRequest{PodUids: part})
		if err != nil {
			return nil, c.failed("retire pods", err)
		}
		if len(r.GetPods()) != len(part) {
			return nil, c.failed("retire pods", fmt.Errorf("the answer has %d of %d", len(r.GetPods()), len(part)))
		}
		for i, p := range r.GetPods() {
			if p.GetPodUid() != part[i] || p.Session == nil || p.Workers == nil || p.Held == nil {
				return nil, c.failed("retire pod "+part[i], fmt.Errorf("the answer is for %q, or lacks a number", p.GetPodUid()))
			}
			answers = append(answers, PodRetirement{
				PodUID: part[i], Workers: int(p.GetWorkers()), Held: int(p.GetHeld()), Session: p.GetSession(),
			})
		}
	}
	return answers, nil
}

// ReleasePods ends the retirement of pods and of each worker in them. After an error some
// may have ended: ask again.
func (c *Client) ReleasePods(ctx context.Context, uids ...string) error {
	for part := range slices.Chunk(uids, maxPods) {
		if _, err := call(ctx, c.api.ReleasePods, &controlpb.ReleasePodsRequest{PodUids: part}); err != nil {
			return c.failed("release pods", err)
		}
	}
	return nil
}
