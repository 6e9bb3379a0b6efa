package workerpool

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/await"
)

// eventSink receives the actions and notes that client-go writes to the API server.
type eventSink struct {
	events.EventSink
	notes chan string
}

func (s eventSink) Create(_ context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	s.notes <- e.Action + ": " + e.Note
	return e, nil
}

func (s eventSink) Patch(_ context.Context, e *eventsv1.Event, _ []byte) (*eventsv1.Event, error) {
	s.notes <- "again: " + e.Note
	return e, nil
}

func TestEventsOfAnUnchangedPoolAreMergedOnlyWithRepeats(t *testing.T) {
	synctest.Test(t, eventsAreMergedOnlyWithRepeats)
}

func eventsAreMergedOnlyWithRepeats(t *testing.T) {
	scheme := runtime.NewScheme()
	require.NoError(t, v1alpha1.AddToScheme(scheme))
	sink := eventSink{notes: make(chan string, 10)}
	broadcaster := events.NewBroadcaster(sink)
	require.NoError(t, broadcaster.StartRecordingToSinkWithContext(t.Context()))
	t.Cleanup(broadcaster.Shutdown)
	synctest.Wait() // the broadcaster begins with a refresh in the background, which would write a repeat once more
	r := &Reconciler{Recorder: broadcaster.NewRecorder(scheme, "test")}
	s := testState(testPool(3), testPod(0), testPod(1), testPod(2))
	const unmarked = "failed to update the eviction annotations of a worker pod: "

	for _, step := range []struct {
		out        outcome
		conditions []metav1.Condition
		want       []string
	}{
		{out: outcome{deleted: []departure{{s.workers[0], becauseBroken}, {s.workers[1], becauseSurplus}}},
			want: []string{"Delete: deleted pod pool-0 (failed)", "Delete: deleted pod pool-1 (no longer needed)"}},
		{out: outcome{deleted: []departure{{s.workers[2], becauseBroken}}}, want: []string{"Delete: deleted pod pool-2 (failed)"}},
		{out: outcome{created: []string{"pool-3"}}, want: []string{"Create: created pod pool-3"}},
		{out: outcome{created: []string{"pool-4"}}, want: []string{"Create: created pod pool-4"}},
		{out: outcome{markErr: errors.New("timeout")}, want: []string{"Annotate: " + unmarked + "timeout"}},
		{out: outcome{markErr: errors.New("forbidden")}, want: []string{"Annotate: " + unmarked + "forbidden"}},
		{out: outcome{markErr: errors.New("forbidden")}, want: []string{"again: " + unmarked + "forbidden"}},
		{conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionReplicaFailure, Status: metav1.ConditionTrue, Reason: "Same", Message: "first"},
			{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue, Reason: "Same", Message: "second"},
		}, want: []string{"Reconcile: first", "Reconcile: second"}},
	} {
		r.announce(s, v1alpha1.WorkerPoolStatus{Conditions: step.conditions}, step.out, &ledger{})
		synctest.Wait()
		got := make([]string, len(sink.notes))
		for i := range got {
			got[i] = <-sink.notes
		}
		require.ElementsMatch(t, step.want, got)
	}
}

func TestScaledEventCountsFromTheFixedNumber(t *testing.T) {
	recorder := events.NewFakeRecorder(5)
	r, book := &Reconciler{Recorder: recorder}, &ledger{announced: new(int32(3))}
	r.announce(testState(testPool(1)), v1alpha1.WorkerPoolStatus{}, outcome{}, book)
	s := ordered(4)
	s.pool.Status.DesiredReplicas = 1
	r.announce(s, v1alpha1.WorkerPoolStatus{LastDecision: &s.order.Decision}, outcome{recorded: true}, book)
	require.Contains(t, await.Value(t, "an event", recorder.Events), "from 1 to 4")
}

func TestATemplateThatThePodsDoNotFollowGetsOneWarning(t *testing.T) {
	for name, test := range map[string]struct{ spec, want string }{
		"replaced labels": {`template: {metadata: {labels: {app.kubernetes.io/name: shop, app.kubernetes.io/component: mail}}}`,
			"get app.kubernetes.io/component=worker, app.kubernetes.io/name=workpull in place"},
		"kept labels":      {`template: {metadata: {labels: {app: shop, app.kubernetes.io/component: worker}}}`, ""},
		"account":          {`template: {spec: {serviceAccountName: shop}}`, "automountServiceAccountToken: true"},
		"deprecated field": {`template: {spec: {serviceAccount: shop}}`, "automountServiceAccountToken: true"},
		"token declined":   {`template: {spec: {serviceAccountName: shop, automountServiceAccountToken: false}}`, ""},
		"token projected":  {`template: {spec: {serviceAccountName: shop, volumes: [{name: a, projected: {sources: [{serviceAccountToken: {path: token}}]}}]}}`, ""},
		"member":           {`{worker: {membership: Member}, template: {spec: {serviceAccountName: shop}}}`, ""},
	} {
		recorder, s := events.NewFakeRecorder(5), testState(testPool(1))
		require.NoError(t, yaml.Unmarshal([]byte(test.spec), &s.pool.Spec))
		for generation := range int64(2) {
			after := v1alpha1.WorkerPoolStatus{ObservedGeneration: generation + 1}
			(&Reconciler{Recorder: recorder}).announce(s, after, outcome{revised: generation == 0}, &ledger{})
			s.pool.Status = after
		}
		if test.want != "" {
			require.Contains(t, await.Value(t, "a warning", recorder.Events), test.want, name)
		}
		require.Empty(t, recorder.Events, name)
	}
}
