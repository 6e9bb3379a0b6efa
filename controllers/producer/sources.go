package producer

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/sources"
)

// sourceGrace is how long a source may fail before the Producer is Degraded. It covers a Secret that is applied after the
// Producer, the update of the callers, and the failover of a database.
const sourceGrace = 30 * time.Second

// observeRelays reads the relays of the Producer's sources. With an invalid spec, they stay as they are.
func (r *Reconciler) observeRelays(ctx context.Context, s *state) error {
	p := s.producer
	if len(s.invalid) > 0 {
		r.relays.Forget(client.ObjectKeyFromObject(p))
		return nil
	}
	pullSecrets, err := r.pullSecrets(ctx, p.Namespace, children.RelayAccountName(p.Name))
	if err != nil {
		return err
	}
	observer := sources.Observer{Cached: r.Client, Live: r.Live, Answers: &r.answers, Image: r.RelayImage, PullSecrets: pullSecrets, Memory: &r.relays}
	s.relays, err = observer.Observe(ctx, p, s.now)
	return err
}

// withSources adjusts the conditions Ready and Degraded for the states of the sources. The producer's own faults come first,
// because each of them makes the relays fail too.
func withSources(s *state, all []v1alpha1.SourceStatus, ready, degraded metav1.Condition) (metav1.Condition, metav1.Condition) {
	if degraded.Status == metav1.ConditionTrue || s.activePod() == "" {
		return ready, degraded
	}
	in := func(state v1alpha1.SourceState) int {
		return slices.IndexFunc(all, func(source v1alpha1.SourceStatus) bool { return source.State == state })
	}
	blame := func(c *metav1.Condition, status metav1.ConditionStatus, reason string, i int) {
		c.Status, c.Reason, c.Message = status, reason, fmt.Sprintf("source %s: %s", all[i].Name, all[i].Message)
	}
	due := slices.IndexFunc(all, func(source v1alpha1.SourceStatus) bool {
		return source.State == v1alpha1.SourceFailing && !s.now.Before(sourceGraceEnd(s, &source))
	})
	switch {
	case due >= 0:
		blame(&degraded, metav1.ConditionTrue, v1alpha1.ReasonSourceFailing, due)
		blame(&ready, metav1.ConditionFalse, v1alpha1.ReasonSourceFailing, due)
	case ready.Status != metav1.ConditionTrue:
	case in(v1alpha1.SourceFailing) >= 0:
		blame(&ready, metav1.ConditionFalse, v1alpha1.ReasonSourceFailing, in(v1alpha1.SourceFailing))
	case in(v1alpha1.SourceStarting) >= 0:
		blame(&ready, metav1.ConditionFalse, v1alpha1.ReasonSourceStarting, in(v1alpha1.SourceStarting))
	}
	return ready, degraded
}

// sourceGraceEnd returns when a failing source makes the Producer Degraded. The time in which the producer was down does not count.
func sourceGraceEnd(s *state, source *v1alpha1.SourceStatus) time.Time {
	since := s.now
	if c := meta.FindStatusCondition(s.producer.Status.Conditions, v1alpha1.ConditionAvailable); c != nil && c.Status == metav1.ConditionTrue {
		since = c.LastTransitionTime.Time
	}
	if source.LastTransitionTime.After(since) {
		since = source.LastTransitionTime.Time
	}
	return since.Add(sourceGrace)
}

// sourceGraceEnds returns the end of the grace for each failing source.
func sourceGraceEnds(s *state, all []v1alpha1.SourceStatus) (ends []time.Time) {
	for i := range all {
		if all[i].State == v1alpha1.SourceFailing && s.activePod() != "" {
			ends = append(ends, sourceGraceEnd(s, &all[i]))
		}
	}
	return ends
}

// sameSourceStates reports whether the sources differ at most in their counts and messages.
func sameSourceStates(before, after []v1alpha1.SourceStatus) bool {
	return slices.EqualFunc(before, after, func(a, b v1alpha1.SourceStatus) bool { return a.Name == b.Name && a.State == b.State })
}
