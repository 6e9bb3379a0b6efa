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
		sets[i] = canary.Set{Name: set.GetName(), Canaries: set.GetCanaries(), LastGood: set.GetLastGood(), Returned: set.GetReturned()}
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
	for i := range found.Tallies {
		t := &found.Tallies[i]
		sent := &controlpb.CanaryTally{LongestFailureMs: uint32(min(t.LongestFailure.Milliseconds(), math.MaxUint32)), Reason: t.Reason}
		for _, n := range t.Counts() {
			sent.Counts = append(sent.Counts, *n)
		}
		answer.Tallies = append(answer.Tallies, sent)
	}
	return answer, nil
}

// Compare names the pods of new templates and of the last good ones, in place of those named before. It returns a
// tally for each set. A new session starts without any.
func (c *Client) Compare(ctx context.Context, sets []canary.Set) (Comparison, error) {
	request := &controlpb.CompareRequest{}
	for _, set := range sets {
		request.Sets = append(request.Sets, &controlpb.CanarySet{Name: set.Name, Canaries: set.Canaries, LastGood: set.LastGood, Returned: set.Returned})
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
		t := canary.Tally{LongestFailure: time.Duration(sent.GetLongestFailureMs()) * time.Millisecond, Reason: sent.GetReason()}
		for i, n := range t.Counts() {
			if i < len(sent.GetCounts()) {
				*n = sent.GetCounts()[i]
			}
		}
		found.Tallies = append(found.Tallies, t)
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
