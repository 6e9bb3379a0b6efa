package workpull

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/workpull/internal/core"
)

// CompareCanaries names the pods of new templates and of the last good ones, and returns what their jobs have shown so far.
// At a new template, the failures of last attempts and of a few other jobs are not charged until the last good one has
// failed the job too. Each call replaces the sets of the one before, and a new session starts without any.
//
// It serves the operator's rollouts, and is not meant for other programs. The sets must not change afterwards.
func CompareCanaries(ctx context.Context, producer *actor.PID, sets []canary.Set) (session uint64, _ []canary.Tally, _ error) {
	for _, set := range sets {
		if err := checkPods(slices.Concat(set.Canaries, set.LastGood)); err != nil {
			return 0, nil, fmt.Errorf("compare canaries: %w", err)
		}
	}
	var answer struct { // the order may be carried out after ctx has ended
		session uint64
		tallies []canary.Tally
	}
	err := order(ctx, producer, func(p *core.Producer, now time.Duration) {
		answer.session, answer.tallies = p.Session(), p.Compare(now, sets)
	})
	if err != nil {
		return 0, nil, fmt.Errorf("compare canaries: %w", err)
	}
	return answer.session, answer.tallies, nil
}
