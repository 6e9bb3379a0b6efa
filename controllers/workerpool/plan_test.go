package workerpool

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
)

func TestClassify(t *testing.T) {
	gated := func(pod *corev1.Pod) {
		isLost(pod)
		pod.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: "example.com/gate"}}
	}
	tests := map[string]struct {
		pod  *corev1.Pod
		want class
	}{
		"no node yet":                       {testPod(0, isUnscheduled), unscheduled},
		"no node for an hour":               {testPod(0, isUnscheduled, isOld), unscheduled},
		"on a node":                         {testPod(0, onNode), starting},
		"runs, never ready":                 {testPod(0, isStarting), starting},
		"never ready for an hour":           {testPod(0, isStarting, isOld), overdue},
		"ready":                             {testPod(0, isReady), ready},
		"ready for an hour":                 {testPod(0, isReady, isOld), ready},
		"was ready, producer is away":       {testPod(0, isUnready), unready},
		"was ready long ago":                {testPod(0, isUnready, isOld), unready},
		"crashes":                           {testPod(0, isCrashing), crashing},
		"evicted":                           {testPod(0, isFailed), finished},
		"succeeded":                         {testPod(0, func(p *corev1.Pod) { p.Status.Phase = corev1.PodSucceeded }), finished},
		"being deleted":                     {testPod(0, isTerminating), terminating},
		"node does not report":              {testPod(0, isLost), lost},
		"node lost, Ready unknown":          {testPod(0, running, func(p *corev1.Pod) { set(p, corev1.PodReady, corev1.ConditionUnknown, t0) }), lost},
		"held back by a gate, node is fine": {testPod(0, gated), unready},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(1), tt.pod)
			require.Equal(t, tt.want.String(), s.workers[0].class.String())
		})
	}
}

// A worker may take startupDeadlineSeconds (600 here) to start. What passes before it could
// start is not counted: the wait for a node, an earlier life of its container, a time
// without a producer.
func TestStartupDeadline(t *testing.T) {
	scheduled := func(ago time.Duration) func(*corev1.Pod) {
		return func(p *corev1.Pod) { set(p, corev1.PodScheduled, corev1.ConditionTrue, t0.Add(-ago)) }
	}
	restarted := func(ago time.Duration) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Status.Conditions[0].LastTransitionTime = metav1.NewTime(t0.Add(-time.Hour))
			p.Status.ContainerStatuses[0].RestartCount = 1
			p.Status.ContainerStatuses[0].State.Running.StartedAt = metav1.NewTime(t0.Add(-ago))
		}
	}
	// A worker that ran for long has ended, and the kubelet has not started it again yet.
	ended := func(p *corev1.Pod) {
		p.Status.ContainerStatuses[0].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			ExitCode: 137, Reason: "OOMKilled", FinishedAt: metav1.NewTime(t0.Add(-time.Second))}}
	}
	waits := func(p *corev1.Pod) {
		ended(p)
		s := &p.Status.ContainerStatuses[0]
		s.State, s.LastTerminationState = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}, s.State
	}
	available := func(ago time.Duration) func(*state) {
		return func(s *state) { s.producerSince = t0.Add(-ago) }
	}
	away := func(s *state) { s.producerWaits, s.producerSince = "the producer has no ready pod", time.Time{} }
	tests := map[string]struct {
		pod    *corev1.Pod
		change func(*state)
		want   class
		due    time.Duration // after t0
	}{
		"just below":                 {testPod(0, isStarting, isOld, scheduled(599*time.Second)), nil, starting, time.Second},
		"reached":                    {testPod(0, isStarting, isOld, scheduled(600*time.Second)), nil, overdue, 0},
		"starts again":               {testPod(0, isStarting, isOld, scheduled(time.Hour), restarted(time.Minute)), nil, starting, 9 * time.Minute},
		"started again long ago":     {testPod(0, isStarting, isOld, scheduled(time.Hour), restarted(11*time.Minute)), nil, overdue, -time.Minute},
		"has just ended":             {testPod(0, isStarting, isOld, scheduled(time.Hour), ended), nil, starting, 599 * time.Second},
		"is being made again":        {testPod(0, isStarting, isOld, scheduled(time.Hour), waits), nil, starting, 599 * time.Second},
		"the producer is away":       {testPod(0, isStarting, isOld, scheduled(time.Hour)), away, starting, 0},
		"the producer has come back": {testPod(0, isStarting, isOld, scheduled(time.Hour)), available(time.Second), starting, 599 * time.Second},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(1), tt.pod)
			if tt.change != nil {
				tt.change(&s)
				s.workers = workersOf(&s, []*corev1.Pod{tt.pod})
			}
			require.Equal(t, tt.want.String(), s.workers[0].class.String())
			if s.producerWaits == "" {
				require.Equal(t, tt.due, s.workers[0].due.Sub(t0))
			}
			if tt.want == starting {
				require.Equal(t, s.workers[0].due, wakeOf(s))
			}
		})
	}
}

// A container beside the worker may crash, or never start: the pod works, and keeps its jobs.
func TestOnlyTheWorkersContainerDecides(t *testing.T) {
	beside := func(init bool, state corev1.ContainerState) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Status.Conditions = nil
			set(p, corev1.PodReady, corev1.ConditionFalse, t0.Add(-time.Second))
			set(p, corev1.ContainersReady, corev1.ConditionFalse, t0.Add(-time.Second))
			s := corev1.ContainerStatus{Name: "shipper", State: state, LastTerminationState: corev1.ContainerState{
				Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"}}}
			if init {
				p.Status.InitContainerStatuses = []corev1.ContainerStatus{s}
			} else {
				p.Status.ContainerStatuses = append([]corev1.ContainerStatus{s}, p.Status.ContainerStatuses...)
			}
		}
	}
	waits := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	for name, pod := range map[string]*corev1.Pod{
		"crashes":                    testPod(0, isReady, isOld, beside(false, waits("CrashLoopBackOff"))),
		"a sidecar of the new kind":  testPod(0, isReady, isOld, beside(true, waits("CrashLoopBackOff"))),
		"has no image":               testPod(0, isReady, isOld, beside(false, waits("ImagePullBackOff"))),
		"ended":                      testPod(0, isReady, isOld, beside(false, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})),
		"runs and is not ready":      testPod(0, isReady, isOld, beside(false, corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})),
		"crashes from the beginning": testPod(0, isReady, beside(false, waits("RunContainerError"))),
	} {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(1), pod)
			require.Equal(t, ready.String(), s.workers[0].class.String())
			require.Equal(t, plan{}, makePlan(s))
			require.Equal(t, int32(1), makeStatus(s, outcome{}).ReadyReplicas)
		})
	}
	blocked := testPod(0, isStarting, beside(true, waits("CrashLoopBackOff")))
	blocked.Status.ContainerStatuses[0].State = waits("PodInitializing")
	require.Equal(t, crashing.String(), testState(testPool(1), blocked).workers[0].class.String(), "the worker cannot start")
}

// want is a plan in short: pods to delete with the reason, slots to create.
func short(p plan) (deleted []string, created []int) {
	for _, d := range p.delete {
		deleted = append(deleted, fmt.Sprintf("%d %s", d.slot, d.why))
	}
	return deleted, p.create
}

func TestPlan(t *testing.T) {
	emptied := func(slot int) func(*state) {
		return func(s *state) {
			s.asks, s.report.Pods, s.order.Delete = true, map[types.UID]elastic.Activity{}, uids(slot)
		}
	}
	backoffUntil := func(d time.Duration) func(*state) {
		return func(s *state) { s.replace = backoff{failures: 1, until: t0.Add(d)} }
	}
	tests := map[string]struct {
		replicas int32
		pods     []*corev1.Pod
		change   func(*state)
		deleted  []string
		created  []int
		wake     time.Duration // after t0
	}{
		"from nothing":  {replicas: 3, created: []int{0, 1, 2}},
		"nothing to do": {replicas: 2, pods: []*corev1.Pod{testPod(0, isReady), testPod(1, isReady)}},
		"lowest free slots first": {replicas: 4,
			pods: []*corev1.Pod{testPod(1, isReady), testPod(3, isReady)}, created: []int{0, 2}},
		"S8: nothing before the cache shows our own last write": {replicas: 3,
			pods: []*corev1.Pod{testPod(0, isFailed)}, change: func(s *state) { s.settled = false }},
		"S7: slow pods count": {replicas: 3,
			pods: []*corev1.Pod{testPod(0, isUnscheduled), testPod(1, onNode), testPod(2, isStarting)},
			wake: 9 * time.Minute},
		"S21: a terminating pod is no capacity and keeps its name": {replicas: 2,
			pods: []*corev1.Pod{testPod(0, isTerminating), testPod(1, isReady)}, created: []int{2}},
		"S19: a failed pod is deleted and replaced once": {replicas: 2,
			pods:    []*corev1.Pod{testPod(0, isFailed), testPod(1, isReady)},
			deleted: []string{"0 failed"}, created: []int{2}},
		"a failed pod waits for the backoff and is not multiplied": {replicas: 2,
			pods:   []*corev1.Pod{testPod(0, isFailed), testPod(1, isReady)},
			change: backoffUntil(20 * time.Second), wake: 20 * time.Second},
		"a crashing pod waits for the backoff and is not multiplied": {replicas: 2,
			pods:   []*corev1.Pod{testPod(0, isCrashing), testPod(1, isReady)},
			change: backoffUntil(20 * time.Second), wake: 20 * time.Second},
		"a crashing pod is replaced when the backoff is over": {replicas: 1,
			pods: []*corev1.Pod{testPod(0, isCrashing)}, change: backoffUntil(0),
			deleted: []string{"0 failed"}, created: []int{1}},
		"an overdue pod is replaced": {replicas: 1,
			pods:    []*corev1.Pod{testPod(0, isStarting, isOld)},
			deleted: []string{"0 failed"}, created: []int{1}},
		"a pod on a lost node is replaced in another slot and left alone": {replicas: 2,
			pods: []*corev1.Pod{testPod(0, isLost), testPod(1, isReady)}, created: []int{2}},
		"a pod that comes back from a lost node is the surplus": {replicas: 2,
			pods:    []*corev1.Pod{testPod(0, readySinceTime(-time.Second)), testPod(1, isReady), testPod(2, readySinceTime(-5*time.Second))},
			deleted: []string{"0 no longer needed"}},
		"S11: scale-down takes unscheduled, then starting, then ready ones, newest first": {replicas: 1,
			pods:    []*corev1.Pod{testPod(0, readySinceTime(-10*time.Second)), testPod(1, isStarting), testPod(2, isUnscheduled), testPod(3, readySinceTime(-30*time.Second))},
			deleted: []string{"0 no longer needed", "1 no longer needed", "2 no longer needed"}, wake: 9 * time.Minute},
		"S11: an unscheduled pod goes before a starting one": {replicas: 1,
			pods:    []*corev1.Pod{testPod(0, isUnscheduled), testPod(1, isStarting)},
			deleted: []string{"0 no longer needed"}, wake: 9 * time.Minute},
		"scale-down prefers pods that were never ready to unready ones, which may be busy": {replicas: 1,
			pods:    []*corev1.Pod{testPod(0, isUnready), testPod(1, isStarting)},
			deleted: []string{"1 no longer needed"}, wake: 9 * time.Minute},
		"to zero": {replicas: 0,
			pods: []*corev1.Pod{testPod(0, isReady), testPod(1, isTerminating)}, deleted: []string{"0 no longer needed"}},
		"without a producer none is made and those that are there stay": {replicas: 3,
			pods: []*corev1.Pod{testPod(0, isReady), testPod(1, isCrashing)}, change: func(s *state) { s.producer = false }},
		"without a producer the surplus still goes": {replicas: 1,
			pods: []*corev1.Pod{testPod(0, isReady), testPod(1, isStarting)}, change: func(s *state) { s.producer = false },
			deleted: []string{"1 no longer needed"}, wake: 9 * time.Minute},
		"an invalid spec changes nothing": {replicas: 3,
			change: func(s *state) { s.invalid = field.ErrorList{field.Required(field.NewPath("spec"), "x")} }},
		"S22: nothing is made in a namespace that terminates": {replicas: 3,
			change: func(s *state) { s.closing = true }},
		"S20: after a refusal creates wait": {replicas: 2, pods: []*corev1.Pod{testPod(0, isReady)},
			change: func(s *state) { s.refusal = &refusal{backoff: backoff{until: t0.Add(7 * time.Second)}} },
			wake:   7 * time.Second},
		"S20: and are tried again": {replicas: 2, pods: []*corev1.Pod{testPod(0, isReady)},
			change: func(s *state) { s.refusal = &refusal{backoff: backoff{until: t0}} }, created: []int{1}},
		"a slot whose name somebody else has is passed over": {replicas: 2,
			change: func(s *state) { s.blocked = map[int]bool{0: true} }, created: []int{1, 2}},
		"an update begins with a new worker": {replicas: 3,
			pods:    []*corev1.Pod{testPod(0, isReady, isOutdated), testPod(1, isReady, isOutdated), testPod(2, isReady, isOutdated)},
			created: []int{3}},
		"an update waits for the new worker": {replicas: 3,
			pods: []*corev1.Pod{testPod(0, isReady, isOutdated), testPod(1, isReady, isOutdated), testPod(2, isReady, isOutdated), testPod(3, isStarting)},
			wake: 9 * time.Minute},
		"an update goes on when the new worker is ready": {replicas: 2,
			pods:    []*corev1.Pod{testPod(0, isReady, isOutdated), testPod(1, isReady, isOutdated), testPod(2, isReady)},
			change:  emptied(1),
			deleted: []string{"1 outdated template"}, created: []int{3}, wake: ageStep + time.Second},
		"S16: outdated pods that run nothing are replaced at once": {replicas: 3,
			pods:    []*corev1.Pod{testPod(0, isCrashing, isOutdated), testPod(1, isStarting, isOutdated), testPod(2, isUnscheduled, isOutdated)},
			change:  func(s *state) { emptied(1)(s); backoffUntil(time.Minute)(s) },
			deleted: []string{"0 failed", "1 outdated template", "2 outdated template"}, created: []int{3, 4, 5}, wake: ageStep + time.Second},
		"an update while the producer is away keeps the workers": {replicas: 2,
			pods: []*corev1.Pod{testPod(0, isUnready, isOutdated), testPod(1, isUnready, isOutdated), testPod(2, isStarting)},
			wake: 9 * time.Minute},
		"an update that crashes keeps the workers": {replicas: 2,
			pods:   []*corev1.Pod{testPod(0, isReady, isOutdated), testPod(1, isReady, isOutdated), testPod(2, isCrashing)},
			change: backoffUntil(time.Minute), wake: time.Minute},
		"an update and a scale-down together take outdated ones": {replicas: 1,
			pods:    []*corev1.Pod{testPod(0, isReady, isOutdated), testPod(1, isReady)},
			change:  emptied(0),
			deleted: []string{"0 outdated template"}, wake: ageStep + time.Second},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(tt.replicas), tt.pods...)
			if tt.change != nil {
				tt.change(&s)
			}
			p := makePlan(s)
			deleted, created := short(p)
			require.Equal(t, tt.deleted, deleted)
			require.Equal(t, tt.created, created)
			if tt.wake == 0 {
				require.Zero(t, wakeOf(s))
			} else {
				require.Equal(t, t0.Add(tt.wake), wakeOf(s))
			}
		})
	}
}

func TestCreatesComeInBatches(t *testing.T) {
	p := makePlan(testState(testPool(1000)))
	require.Len(t, p.create, createBatch)
	require.Equal(t, 1000, p.missing)
}

func TestRevisionHistory(t *testing.T) {
	pool := testPool(1, func(w *v1alpha1.WorkerPool) { w.Spec.RevisionHistoryLimit = ptr.To[int32](1) })
	s := testState(pool, testPod(0, isReady, isOutdated))
	s.stored = stored(testRevision("a", 1), testRevision("b", 2), testRevision("before", 3), testRevision("c", 4), testRevision("now", 5))
	s.current = s.stored[4]
	p := makePlan(s)
	require.Equal(t, stored(s.stored[0], s.stored[1]), p.expired,
		"the oldest go; the current one and those in use stay")
	require.Nil(t, p.revision)

	s.current, s.specRevision = s.stored[1], "b"
	require.False(t, makePlan(s).renumber, "until the status has the rollback, a new operator needs the old number to see it")
	s.pool.Status.Template = &v1alpha1.TemplateStatus{Revision: "b"}
	p = makePlan(s)
	require.True(t, p.renumber, "a template that came back is the newest again")
}

func TestLedger(t *testing.T) {
	book := newLedgers().open(testPool(1))
	require.False(t, book.settle(nil), "a new process compares with the API server first")

	book.compare(pods(testPod(0, isReady), testPod(1, isTerminating)), t0)
	require.False(t, book.settle(nil))
	require.False(t, book.settle(pods(testPod(0, isReady), testPod(1, isReady))), "the deletion is not seen yet")
	require.True(t, book.settle(pods(testPod(0, isReady), testPod(1, isTerminating))))

	book.created["new"] = pending{pod: "pool-2", since: t0}
	require.False(t, book.settle(pods(testPod(0, isReady))))
	require.Empty(t, book.overdue(t0.Add(time.Second), expectationTimeout))
	require.Len(t, book.overdue(t0.Add(time.Minute), expectationTimeout), 1)
}

func TestLedgerForgetsPodsThatCameAndWent(t *testing.T) {
	books := newLedgers()
	pool := testPool(1)
	book := books.open(pool)
	book.compare(nil, t0)
	books.podGone(keyOf(pool), "brief") // the event may come before the create returns
	book.created["brief"] = pending{pod: "pool-0", since: t0}
	require.True(t, books.open(pool).settle(nil))
}

// The room of a pod that is gone is used at once.
func TestRefusedPodIsTriedAgainWhenAnotherIsGone(t *testing.T) {
	books, pool := newLedgers(), testPool(1)
	books.open(pool).refusal = &refusal{reason: v1alpha1.ReasonQuotaExceeded, backoff: backoff{failures: 5, until: t0.Add(time.Minute)}}
	books.podGone(keyOf(pool), "old")
	require.Equal(t, &refusal{reason: v1alpha1.ReasonQuotaExceeded}, books.open(pool).refusal)
}

func TestLedgerOfANamesakeIsFresh(t *testing.T) {
	books := newLedgers()
	books.open(testPool(1)).verified = true
	again := testPool(1, func(w *v1alpha1.WorkerPool) { w.UID = "other" })
	require.False(t, books.open(again).verified)
}

func TestBackoffDoublesUpToItsCapAndForgets(t *testing.T) {
	var b backoff
	var delays []time.Duration
	for now := t0; len(delays) < 7; now = b.until {
		b = b.fail(now, replaceBackoffFirst, replaceBackoffCap)
		delays = append(delays, b.until.Sub(now))
	}
	require.Equal(t, []time.Duration{10 * time.Second, 20 * time.Second, 40 * time.Second, 80 * time.Second,
		160 * time.Second, 300 * time.Second, 300 * time.Second}, delays)
	later := b.until.Add(replaceBackoffCap + time.Second)
	require.Equal(t, later.Add(replaceBackoffFirst), b.fail(later, replaceBackoffFirst, replaceBackoffCap).until)
}

func TestBackoffsStartAgainWhenTheirCauseMayBeCorrected(t *testing.T) {
	tests := map[string]struct {
		edit             func(*v1alpha1.WorkerPoolSpec)
		revision         string
		replace, refusal bool // start again
	}{
		"nothing":      {edit: func(*v1alpha1.WorkerPoolSpec) {}},
		"replicas":     {edit: func(s *v1alpha1.WorkerPoolSpec) { s.Replicas = ptr.To[int32](7) }},
		"template":     {edit: func(s *v1alpha1.WorkerPoolSpec) { s.Template.Spec.NodeName = "n" }, revision: "b", replace: true, refusal: true},
		"concurrency":  {edit: func(s *v1alpha1.WorkerPoolSpec) { s.Worker.Concurrency = 7 }, refusal: true},
		"grace period": {edit: func(s *v1alpha1.WorkerPoolSpec) { s.Drain.Timeout = &metav1.Duration{Duration: time.Minute} }, refusal: true},
		"probe":        {edit: func(s *v1alpha1.WorkerPoolSpec) { s.StartupDeadlineSeconds = ptr.To[int32](7) }, refusal: true},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			book := newLedgers().open(testPool(1))
			book.adopt(testPool(1), "a")
			book.replace, book.refusal = backoff{failures: 3, until: t0.Add(time.Hour)}, &refusal{}
			edited := testPool(1, func(w *v1alpha1.WorkerPool) { w.Generation++; tt.edit(&w.Spec) })
			book.adopt(edited, cmp.Or(tt.revision, "a"))
			require.Equal(t, tt.replace, book.replace == backoff{})
			require.Equal(t, tt.refusal, book.refusal == nil)
		})
	}
}

func TestSlotOf(t *testing.T) {
	for name, want := range map[string]int{"pool-0": 0, "pool-12": 12, "pool-01": -1, "pool-x": -1, "pool--1": -1, "other-1": -1} {
		require.Equal(t, want, slotOf("pool", name), name)
	}
}
