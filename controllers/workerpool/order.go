package workerpool

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/internal/apply"
)

// readOrder reads which workers leave, and how many a pool with autoscaling is to have. The decision is
// made from what this reconciler saw last. What a cache shows that lags behind our own pod writes is
// left out.
func (r *Reconciler) readOrder(s *state) {
	if r.Producers == nil || len(s.invalid) > 0 {
		return
	}
	s.asks = true
	key := client.ObjectKeyFromObject(s.pool)
	order, decided := r.Producers.Order(key, s.pool.UID)
	if !decided {
		order.Leaving = s.report.Retired // by the operator before this one
	}
	s.order = order
	if s.settled {
		s.order, decided = r.Producers.Observe(key, s.nextView(s.lastDesired(decided)))
	}
	if s.pool.Spec.Autoscaling != nil {
		s.decided, s.undecided = decided, !decided
	} else {
		s.undecided = s.settled && !decided
	}
}

// lastDesired is the number of workers that there should be by what is known before the next decision.
func (s *state) lastDesired(decided bool) int {
	switch last := s.pool.Status.LastDecision; {
	case s.pool.Spec.Autoscaling == nil:
		return int(s.desired())
	case decided:
		return int(s.order.Decision.Desired)
	case last != nil:
		return int(last.Desired)
	default:
		return int(*s.pool.Spec.Replicas)
	}
}

// desired is the number of workers that there should be.
func (s *state) desired() int32 {
	if s.decided {
		return s.order.Decision.Desired
	}
	if s.pool.Spec.Suspend {
		return 0
	}
	return s.replicas()
}

// replicas is spec.replicas, and at least the one worker that tries a template.
func (s *state) replicas() int32 {
	if s.needsTrialWorker() {
		return max(*s.pool.Spec.Replicas, 1)
	}
	return *s.pool.Spec.Replicas
}

// writeReplicas writes a new number of workers to spec.replicas, as an autoscaler does. It does
// not correct what somebody else wrote there: two controllers would write in turns for ever.
func (r *Reconciler) writeReplicas(ctx context.Context, s state, book *ledger, out *outcome) error {
	desired, before := s.order.Decision.Desired, s.pool.Status.LastDecision
	if !s.decided {
		return nil
	}
	if _, refused := book.refused[scaleWrite]; desired == *s.pool.Spec.Replicas || before != nil && before.Desired == desired && !refused {
		out.recorded = true
		return nil
	}
	// The version makes sure that nothing else changes, so that this is the next generation.
	patch := fmt.Appendf(nil, `{"metadata":{"resourceVersion":%q},"spec":{"replicas":%d}}`, s.pool.ResourceVersion, desired)
	err := r.try(book, scaleWrite, func() error {
		return scaleWrite.wrap(r.Client.SubResource("scale").Patch(ctx, s.pool.DeepCopy(), client.RawPatch(types.MergePatchType, patch)))
	})
	switch {
	case err == nil:
		s.pool.Generation++
		out.scaled = true
	case apply.Overtaken(err):
		return nil // the cache is about to show another version
	case !apply.Refused(err):
		return err
	}
	out.recorded = true
	return nil
}
