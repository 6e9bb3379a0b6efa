package workerpool

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/podevents"
)

func TestStatusCounts(t *testing.T) {
	s := testState(testPool(5),
		testPod(0, isReady), testPod(1, isReady, isOutdated), testPod(2, isStarting), testPod(3, isUnscheduled),
		testPod(4, isTerminating), testPod(5, isFailed), testPod(6, isCrashing), testPod(7, isLost), testPod(8, isUnready))
	got := makeStatus(s, outcome{})
	got.Conditions = nil
	require.Equal(t, v1alpha1.WorkerPoolStatus{
		ObservedGeneration: 1, Selector: "app.kubernetes.io/component=worker,workpull.dev/pool=pool",
		DesiredReplicas: 5, Replicas: 5, ReadyReplicas: 2, StartingReplicas: 2, TerminatingReplicas: 1,
		UpdatedReplicas: 6, FailedReplicas: 3, CurrentRevision: "now", LastGoodRevision: "now", RolloutBaseline: 2,
		Template: &v1alpha1.TemplateStatus{Revision: "now", State: v1alpha1.TemplateProven},
	}, got)
}

// What is not known is absent, and not 0.
func TestStatusCountsBusyAndIdlePods(t *testing.T) {
	said := elastic.Report{Complete: true, Pods: map[types.UID]elastic.Activity{
		testPod(0).UID: elastic.Busy, testPod(1).UID: elastic.Idle, testPod(2).UID: elastic.Idle, "another": elastic.Busy,
	}}
	started, silent := said, said
	started.Complete, silent.Silent = false, true
	for name, test := range map[string]struct {
		pods       []*corev1.Pod
		report     elastic.Report
		busy, idle *int32 // 7 was there before
	}{
		"each":                         {pods(testPod(0), testPod(1), testPod(2)), said, ptr.To[int32](1), ptr.To[int32](2)},
		"not registered":               {pods(testPod(0), testPod(3, isReady)), said, ptr.To[int32](1), ptr.To[int32](0)},
		"not registered yet":           {pods(testPod(0), testPod(3, isReady)), started, ptr.To[int32](7), ptr.To[int32](7)},
		"was registered, is not ready": {pods(testPod(0), testPod(3, isUnready)), started, ptr.To[int32](7), ptr.To[int32](7)},
		"all registered after a start": {pods(testPod(0, isReady), testPod(1, isReady), testPod(3)), started, ptr.To[int32](1), ptr.To[int32](1)},
		"terminating":                  {pods(testPod(0, isTerminating), testPod(1)), said, ptr.To[int32](0), ptr.To[int32](1)},
		"silence":                      {pods(testPod(0)), silent, nil, nil},
		"silence, no pod":              {nil, silent, ptr.To[int32](0), ptr.To[int32](0)},
		"before an answer":             {pods(testPod(0, isReady)), elastic.Report{}, ptr.To[int32](7), ptr.To[int32](7)},
		"before an answer, new pod":    {pods(testPod(0)), elastic.Report{}, ptr.To[int32](0), ptr.To[int32](0)},
	} {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(3), test.pods...)
			s.pool.Status.BusyReplicas, s.pool.Status.IdleReplicas = ptr.To[int32](7), ptr.To[int32](7)
			s.report = test.report
			got := makeStatus(s, outcome{})
			require.Equal(t, test.busy, got.BusyReplicas, "busy")
			require.Equal(t, test.idle, got.IdleReplicas, "idle")
		})
	}
}

// The counts of a new pool are absent until its producer answers, and not 0.
func TestNewPoolHasNoBusyCountBeforeAnAnswer(t *testing.T) {
	for _, workers := range [][]*corev1.Pod{nil, pods(testPod(0))} {
		got := makeStatus(testState(testPool(1), workers...), outcome{})
		require.Nil(t, got.BusyReplicas)
		require.Nil(t, got.IdleReplicas)
	}
	got := makeStatus(testState(testPool(0)), outcome{})
	require.Equal(t, ptr.To[int32](0), got.BusyReplicas, "a pool of size 0 has no busy worker")
}

// S18: an autoscaler that reads /scale must not see surge pods.
func TestStatusReplicasNeverExceedTheDesired(t *testing.T) {
	pods := []*corev1.Pod{testPod(0, isReady), testPod(1, isReady), testPod(2, isTerminating)}
	require.Equal(t, int32(2), makeStatus(testState(testPool(3), pods...), outcome{}).Replicas)
	require.Equal(t, int32(1), makeStatus(testState(testPool(1), pods...), outcome{}).Replicas)
}

func TestStatusConditions(t *testing.T) {
	noAccount := outcome{refusal: &refusal{reason: v1alpha1.ReasonPodForbidden, since: t0,
		message: `pods "pool-0" is forbidden: error looking up service account ns/default: serviceaccount "default" not found`}}
	refused := outcome{refusal: &refusal{reason: v1alpha1.ReasonQuotaExceeded, message: "exceeded quota: q"}}
	noProducer := func(s *state) { s.producer = false }
	autoscaled := func(s *state) {
		s.pool.Spec.Autoscaling, s.decided, s.order.Decision.Desired = &v1alpha1.Autoscaling{MaxReplicas: 3}, true, 1
		s.template.State = v1alpha1.TemplateProven
	}
	away := func(s *state) { s.producerWaits = "the producer has no ready pod" }
	tests := map[string]struct {
		replicas int32
		pods     []*corev1.Pod
		change   func(*state)
		out      outcome
		want     map[string]string // type → "status reason"
		message  [2]string         // type, part
	}{
		"all is well": {replicas: 1, pods: pods(testPod(0, isReady)), want: map[string]string{
			"Available": "True Ready", "Progressing": "False Stable", "ReplicaFailure": "False NoFailure", "Degraded": "False AsExpected", "Ready": "True Ready"}},
		"zero": {replicas: 0, want: map[string]string{"Available": "True ScaledToZero", "Progressing": "False Stable", "Ready": "True ScaledToZero"}},
		"jobs wait for a turn in the budget": {replicas: 0, change: func(s *state) {
			s.pool.Spec.Budget, s.budgeted, s.order.Decision.LimitedBy = &v1alpha1.BudgetReference{Name: "gpus"}, true, "Budget"
		}, want: map[string]string{"Ready": "True ScaledToZero"}, message: [2]string{"Ready", "until WorkerBudget gpus has a place for it"}},
		"starting": {replicas: 1, pods: pods(testPod(0, isStarting)), want: map[string]string{
			"Available": "False WorkersNotReady", "Progressing": "True Scaling", "Ready": "False Scaling"}},
		"starting from zero with autoscaling": {replicas: 1, pods: pods(testPod(0, isStarting)), change: autoscaled,
			want:    map[string]string{"Available": "False WorkersNotReady", "Ready": "True Scaling"},
			message: [2]string{"Ready", "ready workers: 0 of 1; the pool's minimum is 0"}},
		"a worker above the minimum is no longer ready": {replicas: 1, pods: pods(testPod(0, isUnready)), change: autoscaled,
			want: map[string]string{"Available": "False WorkersNotReady", "Ready": "True WorkersNotReady"}},
		"leaving": {replicas: 0, pods: pods(testPod(0, isTerminating)), want: map[string]string{"Progressing": "True Scaling", "Ready": "True ScaledToZero"}},
		"rolling out": {replicas: 1, pods: pods(testPod(0, isReady, isOutdated)), want: map[string]string{
			"Available": "True Ready", "Progressing": "True RollingOut", "Ready": "False RollingOut"}},
		"the producer is away": {replicas: 1, pods: pods(testPod(0, isStarting)), change: away,
			want:    map[string]string{"Available": "False WorkersNotReady", "Ready": "False ProducerNotReady", "Degraded": "False AsExpected"},
			message: [2]string{"Ready", "Producer jobs is not available: the producer has no ready pod"}},
		"a mount fails": {replicas: 1, pods: pods(testPod(0, onNode)),
			change:  func(s *state) { s.setup = podevents.Setup{Pod: s.workers[0].pod, Text: `secret "x" not found`} },
			want:    map[string]string{"ReplicaFailure": "True PodStartFailed", "Ready": "False PodStartFailed"},
			message: [2]string{"Degraded", `pod pool-0 cannot start: secret "x" not found`}},
		"a volume is not provisioned yet": {replicas: 1, pods: pods(testPod(0)),
			change: func(s *state) {
				s.setup = podevents.Setup{Pod: s.workers[0].pod, Text: "PersistentVolumeClaim models: rate exceeded"}
			},
			want:    map[string]string{"ReplicaFailure": "True Unschedulable", "Degraded": "False AsExpected"},
			message: [2]string{"Ready", "pod pool-0 cannot be scheduled: PersistentVolumeClaim models: rate exceeded"}},
		"a sidecar crashes": {replicas: 1, pods: pods(testPod(0, isReady, func(p *corev1.Pod) {
			p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, corev1.ContainerStatus{Name: "shipper",
				State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
				LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"}}})
		})), want: map[string]string{"ReplicaFailure": "True SidecarFailed", "Ready": "True Ready", "Available": "True Ready", "Degraded": "False AsExpected"},
			message: [2]string{"ReplicaFailure", "pod pool-0 has a running worker, but another container is failing: container shipper: exit code 1 (Error)"}},
		"S20: quota": {replicas: 2, pods: pods(testPod(0, isReady)), out: refused,
			want:    map[string]string{"ReplicaFailure": "True QuotaExceeded", "Available": "False WorkersNotReady"},
			message: [2]string{"ReplicaFailure", "exceeded quota"}},
		"crash": {replicas: 1, pods: pods(testPod(0, isCrashing)),
			want:    map[string]string{"ReplicaFailure": "True CrashLoopBackOff"},
			message: [2]string{"ReplicaFailure", "pod pool-0 keeps crashing and will be replaced after a backoff: container worker: exit code 2 (Error)"}},
		"evicted": {replicas: 1, pods: pods(testPod(0, isFailed)),
			want:    map[string]string{"ReplicaFailure": "True PodFailed"},
			message: [2]string{"ReplicaFailure", "Evicted: low on memory"}},
		"overdue": {replicas: 1, pods: pods(testPod(0, isStarting, isOld)),
			want: map[string]string{"ReplicaFailure": "True StartupDeadlineExceeded"}},
		"lost node": {replicas: 1, pods: pods(testPod(0, isLost)), want: map[string]string{"ReplicaFailure": "True NodeLost"}},
		"no room for a lost worker's successor": {replicas: 1, pods: pods(testPod(0, isLost), testPod(1, findsNoNode)),
			want: map[string]string{"ReplicaFailure": "True Unschedulable", "Ready": "False Unschedulable"}},
		"image": {replicas: 1, pods: pods(testPod(0, onNode, func(p *corev1.Pod) {
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "worker", Image: "example",
				State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: "not found"}}}}
		})), want: map[string]string{"ReplicaFailure": "True ImagePullFailed", "Degraded": "True ImagePullFailed", "Ready": "False ImagePullFailed"},
			message: [2]string{"ReplicaFailure", "pod pool-0 cannot start: container worker: image example: not found"}},
		"unschedulable": {replicas: 1, pods: pods(testPod(0, findsNoNode)), want: map[string]string{"ReplicaFailure": "True Unschedulable", "Degraded": "False AsExpected"},
			message: [2]string{"Ready", "pod pool-0 cannot be scheduled: 0/3 nodes are available"}},
		"producer not found": {replicas: 1, change: noProducer,
			want: map[string]string{"Degraded": "True ProducerNotFound"}, message: [2]string{"Degraded", "Producer jobs"}},
		"producer not there yet": {replicas: 1, change: func(s *state) {
			noProducer(s)
			s.producerWaits = "it does not exist yet"
			s.pool.CreationTimestamp = metav1.NewTime(t0.Add(-4 * time.Second))
		}, want: map[string]string{"Degraded": "False AsExpected", "Ready": "False ProducerNotReady"},
			message: [2]string{"Ready", "Producer jobs is not available: it does not exist yet"}},
		"account not there yet": {replicas: 1, out: noAccount,
			want: map[string]string{"ReplicaFailure": "False NoFailure", "Degraded": "False AsExpected", "Ready": "False PodForbidden"}},
		"account not found": {replicas: 1, out: noAccount, change: func(s *state) { s.now = t0.Add(30 * time.Second) },
			want: map[string]string{"Degraded": "True PodForbidden"}},
		"name taken": {replicas: 1, out: outcome{conflicts: []string{"Pod pool-0"}},
			want: map[string]string{"Degraded": "True NameConflict"}, message: [2]string{"Degraded", "Pod pool-0"}},
		"account refused": {replicas: 1, out: outcome{refused: []error{errors.New("no such verb")}},
			want: map[string]string{"Degraded": "True ChildFailed"}, message: [2]string{"Degraded", "no such verb"}},
		"invalid": {replicas: 1, change: func(s *state) {
			s.invalid = field.ErrorList{field.Invalid(field.NewPath("spec", "replicas"), -1, "must be between 0 and 1000")}
		}, want: map[string]string{"Degraded": "True InvalidSpec"}, message: [2]string{"Degraded", "spec.replicas"}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(tt.replicas), tt.pods...)
			if tt.change != nil {
				tt.change(&s)
			}
			status := makeStatus(s, tt.out)
			meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionStalled) // only a fault adds it
			require.Len(t, status.Conditions, 5)
			for conditionType, want := range tt.want {
				c := meta.FindStatusCondition(status.Conditions, conditionType)
				require.Equal(t, want, string(c.Status)+" "+c.Reason, conditionType)
				require.Equal(t, int64(1), c.ObservedGeneration)
			}
			if tt.message[0] != "" {
				require.Contains(t, meta.FindStatusCondition(status.Conditions, tt.message[0]).Message, tt.message[1])
			}
		})
	}
}

// A pod that crashes is replaced, and the next one is starting for a while. The cause stays
// where the user reads it until every worker is ready.
func TestStatusNamesTheLastFailureUntilItsSuccessorIsReady(t *testing.T) {
	s := testState(testPool(1), testPod(0, isCrashing))
	s.pool.Status = makeStatus(s, outcome{})
	next := func(change func(*state), pods ...*corev1.Pod) string {
		s := testState(s.pool, pods...)
		s.replace.failures = 1
		change(&s)
		c := meta.FindStatusCondition(makeStatus(s, outcome{}).Conditions, v1alpha1.ConditionReady)
		return c.Reason + ": " + c.Message
	}
	as := func(*state) {}
	require.Contains(t, next(as, testPod(0, isStarting)), "CrashLoopBackOff: pod pool-0 keeps crashing")
	require.Contains(t, next(as), "CrashLoopBackOff: pod pool-0 keeps crashing")
	require.Equal(t, "Ready: all workers are ready", next(as, testPod(0, isReady)))
	corrected := func(s *state) { s.replace, s.template.State = backoff{}, v1alpha1.TemplateTrying }
	require.Equal(t, "Scaling: pod pool-0 is running but not ready yet; see kubectl logs pool-0", next(corrected, testPod(0, isStarting)))
}

// A container beside the worker that crashes runs for a moment between two crashes. The pool
// names it until it has run for a minute.
func TestStatusNamesASidecarUntilItIsSteady(t *testing.T) {
	beside := func(now corev1.ContainerState) *corev1.Pod {
		return testPod(0, isReady, func(p *corev1.Pod) {
			p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, corev1.ContainerStatus{
				Name: "shipper", RestartCount: 3, State: now,
				LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"}}})
		})
	}
	since := func(ago time.Duration) corev1.ContainerState {
		return corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(t0.Add(-ago))}}
	}
	s := testState(testPool(1), beside(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}))
	s.pool.Status = makeStatus(s, outcome{})
	require.Equal(t, "SidecarFailed", meta.FindStatusCondition(s.pool.Status.Conditions, "ReplicaFailure").Reason)

	again := testState(s.pool, beside(since(59*time.Second)))
	require.Equal(t, s.pool.Status, makeStatus(again, outcome{}))
	require.Equal(t, t0.Add(time.Second), wakeOf(again))
	steady := testState(s.pool, beside(since(time.Minute)))
	require.Equal(t, "NoFailure", meta.FindStatusCondition(makeStatus(steady, outcome{}).Conditions, "ReplicaFailure").Reason)
	require.Equal(t, plan{}, makePlan(steady))
}

// S23: what did not change is the same value, so that it is not written.
func TestStatusIsStable(t *testing.T) {
	s := testState(testPool(1), testPod(0, isReady))
	s.pool.Status = makeStatus(s, outcome{})
	s.now = s.now.Add(time.Hour)
	require.Equal(t, s.pool.Status, makeStatus(s, outcome{}))
}

func TestOnlyCountsMayWait(t *testing.T) {
	before := makeStatus(testState(testPool(2), testPod(0, isStarting), testPod(1, isStarting)), outcome{})
	after := *before.DeepCopy()
	after.ReadyReplicas, after.StartingReplicas = 1, 1
	require.True(t, mayWait(before, after))
	// Of many pods that crash, each runs for a moment now and then.
	crashing := func(pods ...*corev1.Pod) v1alpha1.WorkerPoolStatus {
		return makeStatus(testState(testPool(2), pods...), outcome{})
	}
	require.True(t, mayWait(crashing(testPod(0, isCrashing), testPod(1, isCrashing)), crashing(testPod(0, isStarting), testPod(1, isCrashing))))
	after.DesiredReplicas = 3
	require.False(t, mayWait(before, after))
	after = *before.DeepCopy()
	meta.SetStatusCondition(&after.Conditions, metav1.Condition{Type: "Available", Status: metav1.ConditionTrue, Reason: "Ready"})
	require.False(t, mayWait(before, after))
}
