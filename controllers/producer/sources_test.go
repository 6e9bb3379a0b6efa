package producer

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestSourcesInReadyAndDegraded(t *testing.T) {
	source := func(name string, state v1alpha1.SourceState, age time.Duration) v1alpha1.SourceStatus {
		return v1alpha1.SourceStatus{Name: name, State: state, Message: "cause", LastTransitionTime: metav1.NewTime(t0.Add(-age))}
	}
	type all = []v1alpha1.SourceStatus
	starting := source("a", v1alpha1.SourceStarting, time.Hour)
	failed, failing := source("b", v1alpha1.SourceFailing, 29*time.Second), source("c", v1alpha1.SourceFailing, 30*time.Second)
	rollout := func(s *state) { s.workload.rolledOut = false }
	for name, c := range map[string]struct {
		sources         all
		change          func(*state)
		ready, degraded string
		again           time.Duration
	}{
		"no fault": {
			sources: all{source("a", v1alpha1.SourceWorking, 0), source("b", v1alpha1.SourceProducerFull, time.Hour), source("c", v1alpha1.SourceUnknown, time.Hour)},
			ready:   "True Ready", degraded: "False",
		},
		"starting":             {sources: all{starting}, ready: "False SourceStarting source a: cause", degraded: "False"},
		"within the grace":     {sources: all{starting, failed}, ready: "False SourceFailing source b: cause", degraded: "False", again: time.Second},
		"after the grace":      {sources: all{failed, failing}, ready: "False SourceFailing source c", degraded: "True SourceFailing source c: cause", again: time.Second},
		"a rollout":            {sources: all{starting, failed}, change: rollout, ready: "False Deploying", degraded: "False", again: time.Second},
		"a fault in a rollout": {sources: all{failing}, change: rollout, ready: "False SourceFailing", degraded: "True SourceFailing"},
		"no producer":          {sources: all{failing}, change: func(s *state) { s.pods = nil }, ready: "False PodNotReady", degraded: "False"},
		"the producer's fault": {
			sources: all{failing}, change: func(s *state) { s.workload.stuck = "stuck" }, ready: "False ChildFailed", degraded: "True ChildFailed",
		},
		"the producer is back": {
			sources: all{failing}, change: func(s *state) { s.producer.Status.Conditions[0].LastTransitionTime.Time = t0.Add(-10 * time.Second) },
			ready: "False SourceFailing", degraded: "False", again: 20 * time.Second,
		},
	} {
		s := testState(deployed)
		s.producer.Status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue, LastTransitionTime: metav1.NewTime(t0.Add(-time.Hour))},
		}
		if c.change != nil {
			c.change(&s)
		}
		own := makeStatus(s, outcome{}).Conditions
		r, d := withSources(&s, c.sources, *meta.FindStatusCondition(own, v1alpha1.ConditionReady), *meta.FindStatusCondition(own, v1alpha1.ConditionDegraded))
		require.Regexp(t, "^"+c.ready, fmt.Sprintf("%s %s %s", r.Status, r.Reason, r.Message), name)
		require.Regexp(t, "^"+c.degraded, fmt.Sprintf("%s %s %s", d.Status, d.Reason, d.Message), name)
		require.Equal(t, c.again, next(s, outcome{}, 0, sourceGraceEnds(&s, c.sources)...), name)
	}
}

func TestOnlyAChangedStateOfASourceIsWrittenAtOnce(t *testing.T) {
	status := func(state v1alpha1.SourceState, message string, waiting int64) v1alpha1.ProducerStatus {
		return v1alpha1.ProducerStatus{
			Sources:    []v1alpha1.SourceStatus{{Name: "orders", State: state, Message: message, Waiting: &waiting}},
			Conditions: []metav1.Condition{{Type: v1alpha1.ConditionReady, Reason: v1alpha1.ReasonSourceFailing, Message: message}},
		}
	}
	before := status(v1alpha1.SourceFailing, "a", 1)
	require.True(t, mayWait(before, status(v1alpha1.SourceFailing, "b", 2), outcome{}))
	require.False(t, mayWait(before, status(v1alpha1.SourceWorking, "a", 1), outcome{}))
	require.Equal(t, status(v1alpha1.SourceFailing, "a", 1), before)
}
