package control

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/runtime/control/controlpb"
)

// Comparison has the tallies that one session has counted, in the order of their sets.
type Comparison struct {
	Session uint64
	Tallies []canary.Tally
}

type canariesServer struct {
	controlpb.UnimplementedCanariesServer
	source Source
}

// Compare implements controlpb.CanariesServer.
func (s canariesServer) Compare(ctx context.Context, r *controlpb.CompareRequest) (*controlpb.CompareResponse, error) {
	sets := make([]canary.Set, len(r.GetSets()))
	for i, set := range r.GetSets() {
		sets[i] = canary.Set{
			Name: set.GetName(), Canaries: set.GetCanaries(), LastGood: set.GetLastGood(), Against: set.GetAgainst(), Returned: set.GetReturned(),
			Provisional: set.GetProvisional(), Final: set.GetFinal(), Patience: time.Duration(set.GetPatienceSeconds()) * time.Second,
			Successor: set.GetSuccessor(),
		}
		for _, uid := range slices.Concat(set.GetCanaries(), set.GetLastGood()) {
			if err := checkUID("sets", uid); err != nil {
				return nil, err
			}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	found, err := s.source.Compare(ctx, sets)
	if err != nil {
		return nil, refusal(err)
	}
	answer := &controlpb.CompareResponse{Session: found.Session}
	for _, t := range found.Tallies {
		answer.Tallies = append(answer.Tallies, &controlpb.CanaryTally{
			Counts: []uint64{t.Confirmed, t.Failed}, LongestFailureMs: uint32(min(t.LongestFailure.Milliseconds(), math.MaxUint32)), Reason: t.Reason,
			Unexplained: t.Unexplained,
			Stage:       uint32(t.Stage), Kind: t.Kind, Jobs: uint32(t.Jobs), Excused: t.Excused, Hangs: t.Hangs, Kills: t.Kills,
		})
	}
	return answer, nil
}

// Compare names the pods of new templates and of the last good ones, in place of those named before. It returns a
// tally for each set. A new session starts without any.
func (c *Client) Compare(ctx context.Context, sets []canary.Set) (Comparison, error) {
	request := &controlpb.CompareRequest{}
	for _, set := range sets {
		request.Sets = append(request.Sets, &controlpb.CanarySet{
			Name: set.Name, Canaries: set.Canaries, LastGood: set.LastGood, Against: set.Against, Returned: set.Returned,
			Provisional: set.Provisional, Final: set.Final, PatienceSeconds: uint32(set.Patience.Seconds()), Successor: set.Successor,
		})
	}
	answer, err := call(ctx, controlpb.NewCanariesClient(c.connection).Compare, request)
	if err != nil {
		return Comparison{}, c.failed("compare templates", err)
	}
	if n := len(answer.GetTallies()); n != len(sets) {
		return Comparison{}, fmt.Errorf("compare templates: got %d tallies, wanted %d", n, len(sets))
	}
	found := Comparison{Session: answer.GetSession()}
	for _, sent := range answer.GetTallies() {
		var counts [2]uint64
		copy(counts[:], sent.GetCounts())
		found.Tallies = append(found.Tallies, canary.Tally{
			Confirmed: counts[0], Failed: counts[1], LongestFailure: time.Duration(sent.GetLongestFailureMs()) * time.Millisecond, Reason: sent.GetReason(),
			Unexplained: sent.GetUnexplained(),
			Finding: canary.Finding{
				Stage: canary.Stage(sent.GetStage()), Kind: sent.GetKind(), Jobs: int(sent.GetJobs()),
				Excused: sent.GetExcused(), Hangs: sent.GetHangs(), Kills: sent.GetKills(),
			},
		})
	}
	return found, nil
}

// RetryFailed implements controlpb.CanariesServer.
func (s canariesServer) RetryFailed(ctx context.Context, _ *controlpb.RetryFailedRequest) (*controlpb.RetryFailedResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	if err := s.source.RetryFailed(ctx); err != nil {
		return nil, refusal(err)
	}
	return &controlpb.RetryFailedResponse{}, nil
}

// RetryFailed ends the wait of every job that has failed and has an attempt left. Snoozed, scheduled and dead jobs do not change.
func (c *Client) RetryFailed(ctx context.Context) error {
	if _, err := call(ctx, controlpb.NewCanariesClient(c.connection).RetryFailed, &controlpb.RetryFailedRequest{}); err != nil {
		return c.failed("retry failed jobs", err)
	}
	return nil
}
