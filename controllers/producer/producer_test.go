package producer

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/podevents"
)

var t0 = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func testState(change ...func(*state)) state {
	p := &v1alpha1.Producer{ObjectMeta: metav1.ObjectMeta{Name: "jobs", Namespace: "ns", Generation: 4}}
	p.Spec.Queue.Memory = &v1alpha1.MemoryQueue{}
	p.SetDefaults()
	s := state{now: t0, producer: p}
	for _, c := range change {
		c(&s)
	}
	return s
}

func deployed(s *state) {
	s.workload = &workload{rolledOut: true}
	s.pods = []corev1.Pod{testPod("jobs-producer-x", v1alpha1.RoleActive, true)}
}

// testPod is a pod of a producer whose UID is its name.
func testPod(name, role string, ready bool, change ...func(*corev1.Pod)) corev1.Pod {
	pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "ns", UID: types.UID(name), Labels: map[string]string{v1alpha1.LabelRole: role}}}
	value := corev1.ConditionFalse
	if ready {
		value = corev1.ConditionTrue
	}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: value}, {Type: corev1.ContainersReady, Status: value}}
	for _, c := range change {
		c(&pod)
	}
	return pod
}

func inPostgres(replicas int32) func(*state) {
	return func(s *state) {
		s.producer.Spec.Replicas = &replicas
		s.producer.Spec.Queue = v1alpha1.Queue{Postgres: &v1alpha1.PostgresQueue{URLSecretKeyRef: v1alpha1.SecretKeyRef{Name: "database", Key: "url"}}}
	}
}

func onVolume(size string) func(*state) {
	return func(s *state) {
		claim := &v1alpha1.VolumeClaimTemplate{}
		claim.Spec.Resources.Requests.Storage = resource.MustParse(size)
		s.producer.Spec.Queue = v1alpha1.Queue{Embedded: &v1alpha1.EmbeddedQueue{VolumeClaimTemplate: claim}}
	}
}

// The pod that holds the Lease is labelled first, so that the Service always
// has one; where none holds it the labels stay.
func TestPlanLabelsTheHolderOfTheLease(t *testing.T) {
	const a, b, c = "jobs-producer-a", "jobs-producer-b", "jobs-producer-c"
	leaving := func(p *corev1.Pod) { p.DeletionTimestamp = ptr.To(metav1.NewTime(t0)) }
	tests := map[string]struct {
		replicas int32
		holder   string
		want     []string
	}{
		"taken over":           {3, b + "_" + b, []string{b + " active", a + " standby"}},
		"as it is":             {3, a + "_" + a, []string{}},
		"nobody yet":           {3, "", []string{}},
		"a pod that is gone":   {3, "gone_gone", []string{}},
		"a namesake's UID":     {3, b + "_other", []string{}},
		"one pod, no election": {1, b + "_" + b, []string{}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := testState(inPostgres(tt.replicas))
			s.holder = tt.holder
			s.pods = []corev1.Pod{testPod(a, "active", true), testPod(b, "standby", true), testPod(c, "active", true, leaving)}
			got := []string{}
			for _, r := range makePlan(s).roles {
				got = append(got, r.pod.Name+" "+r.role)
			}
			require.Equal(t, tt.want, got)
		})
	}
}

// A StatefulSet cannot be given another size of its claim: it is made again.
func TestPlanEnlargesTheVolume(t *testing.T) {
	s := testState(onVolume("2Gi"))
	child, err := children.Workload(s.producer, children.StockImage{Name: "x"})
	require.NoError(t, err)
	live := func(size string) *appsv1.StatefulSet {
		claim := corev1.PersistentVolumeClaim{}
		claim.Labels = children.ProducerLabels("jobs")
		claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}
		set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: child.Name, UID: "set"}}
		set.Spec.VolumeClaimTemplates = []corev1.PersistentVolumeClaim{claim}
		return set
	}
	s.children = []apply.Observed{{Child: child, Live: live("1Gi")}}
	p := makePlan(s)
	require.Empty(t, p.apply, "it would be refused")
	require.Equal(t, "workpull-queue-jobs-producer-0", p.recreate.claim)
	require.Equal(t, "2Gi", p.recreate.size.String())
	require.Equal(t, types.UID("set"), p.recreate.uid)

	s.children = []apply.Observed{{Child: child, Live: live("2048Mi")}}
	p = makePlan(s)
	require.Nil(t, p.recreate, "the same size in other words")
	require.Len(t, p.apply, 1)

	s.children = []apply.Observed{{Child: child}}
	require.Nil(t, makePlan(s).recreate)
}

// A StatefulSet that is made again beside its pod has the template of that pod, whatever
// settings the program took up since, and whatever the present operator would render:
// another template would replace the pod.
func TestRecreatedStatefulSetKeepsThePodsTemplate(t *testing.T) {
	s := testState(onVolume("1Gi"))
	before, err := children.Workload(s.producer, children.StockImage{Name: "example.com/workpull:1"})
	require.NoError(t, err)
	began := testPod("jobs-producer-0", v1alpha1.RoleActive, true)
	began.Annotations = before.Config.(*appsv1ac.StatefulSetApplyConfiguration).Annotations
	s.pods = []corev1.Pod{began}

	onVolume("2Gi")(&s)
	s.producer.Spec.Delivery.MaxAttempts = 3
	r := &Reconciler{Image: children.StockImage{Name: "example.com/workpull:2"}}
	after, err := children.Workload(s.producer, r.Image)
	require.NoError(t, err)
	template := func(c children.Child) any { return c.Config.(*appsv1ac.StatefulSetApplyConfiguration).Spec.Template }
	require.NotEqual(t, template(before), template(after))
	s.children = []apply.Observed{{Child: after}}
	require.NoError(t, r.observeWorkload(&s))
	require.Equal(t, template(before), template(s.children[0].Child))
	require.Equal(t, "jobs-producer-0", makePlan(s).tune[0].pod.Name)
	require.Equal(t, []string{"spec.delivery.maxAttempts"}, makePlan(s).tune[0].fields)
}

func TestPlanAppliesWhatDiffersAndLeavesStrangersAlone(t *testing.T) {
	child := func(name string) apply.Observed {
		return apply.Observed{Child: children.Child{Kind: "Service", Name: name}}
	}
	missing, current, changed, foreign, leaving := child("missing"), child("current"), child("changed"), child("foreign"), child("leaving")
	current.Live, current.Current = &corev1.Service{}, true
	changed.Live = &corev1.Service{}
	foreign.Live, foreign.Foreign = &corev1.Service{}, true
	leaving.Live = &corev1.Service{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: ptr.To(metav1.NewTime(t0))}}

	s := testState()
	s.children = []apply.Observed{missing, current, changed, foreign, leaving}
	p := makePlan(s)
	names := []string{}
	for _, o := range p.apply {
		names = append(names, o.Name)
	}
	require.Equal(t, []string{"missing", "changed"}, names)
	require.Equal(t, []string{"Service foreign"}, p.conflicts)

	s.invalid = field.ErrorList{field.Required(field.NewPath("spec", "queue"), "set one")}
	require.Equal(t, plan{}, makePlan(s), "an invalid spec changes nothing")
}

func TestStatusConditions(t *testing.T) {
	says := func(t appsv1.DeploymentConditionType, status corev1.ConditionStatus, message string) func(*state) {
		return func(s *state) {
			w, _ := workloadOf(&appsv1.Deployment{Status: appsv1.DeploymentStatus{
				Conditions: []appsv1.DeploymentCondition{{Type: t, Status: status, Message: message}}}})
			s.workload = &w
		}
	}
	tests := map[string]struct {
		change  func(*state)
		out     outcome
		want    map[string]string
		message string // part of any condition's message
	}{
		"serves": {deployed, outcome{}, map[string]string{"Available": "True Ready", "Progressing": "False Stable", "Degraded": "False AsExpected", "Ready": "True Ready"}, ""},
		"rolling out": {both(deployed, func(s *state) { s.workload.rolledOut = false }), outcome{},
			map[string]string{"Available": "True Ready", "Ready": "False Deploying"}, ""},
		"new":      {func(*state) {}, outcome{applied: []string{"x"}}, map[string]string{"Available": "False PodNotReady", "Progressing": "True Deploying", "Degraded": "False AsExpected"}, ""},
		"changing": {deployed, outcome{applied: []string{"x"}}, map[string]string{"Available": "True Ready", "Progressing": "True Deploying"}, ""},
		"invalid": {func(s *state) {
			s.invalid = field.ErrorList{field.Required(field.NewPath("spec", "queue"), "set one")}
		}, outcome{}, map[string]string{"Degraded": "True InvalidSpec", "Progressing": "False Stable"}, "spec.queue"},
		"name taken": {func(*state) {}, outcome{conflicts: []string{"Service jobs"}}, map[string]string{"Degraded": "True NameConflict"}, "Service jobs already exists"},
		"refused":    {func(*state) {}, outcome{refused: []error{errors.New("no")}}, map[string]string{"Degraded": "True ChildFailed"}, "no"},
		"quota": {says(appsv1.DeploymentReplicaFailure, corev1.ConditionTrue, "exceeded quota"), outcome{},
			map[string]string{"Available": "False PodNotReady", "Degraded": "True QuotaExceeded", "Ready": "False QuotaExceeded"}, "exceeded quota"},
		"no account": {says(appsv1.DeploymentReplicaFailure, corev1.ConditionTrue, `pods "jobs-producer-1-" is forbidden: serviceaccount "x" not found`), outcome{},
			map[string]string{"Degraded": "True PodForbidden", "Ready": "False PodForbidden"}, `serviceaccount "x" not found`},
		"not ready": {with(testPod("x", "active", false, func(p *corev1.Pod) {
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "producer", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		})), outcome{}, map[string]string{"Available": "False PodNotReady", "Degraded": "False AsExpected"},
			"pod x is running but not ready yet; see kubectl logs x"},
		"only standbys": {both(inPostgres(2), with(testPod("x", "standby", true), testPod("y", "standby", true))), outcome{},
			map[string]string{"Available": "False PodNotReady"}, "no ready pod holds the Lease jobs-producer yet; if this lasts, allow the pods to reach the API server"},
		"pods on one node": {both(inPostgres(2), deployed, with(testPod("x", "active", true, on("n1")), testPod("y", "standby", true, on("n1")))), outcome{},
			map[string]string{"Ready": "True Ready"}, "all its pods are on node n1"},
		"pods on two nodes": {both(inPostgres(2), deployed, with(testPod("x", "active", true, on("n1")), testPod("y", "standby", true, on("n2")))), outcome{},
			map[string]string{"Ready": "True Ready"}, "the producer is accepting jobs\n"},
		"stuck": {says(appsv1.DeploymentProgressing, corev1.ConditionFalse, "deadline exceeded"), outcome{},
			map[string]string{"Degraded": "True ChildFailed"}, "deadline exceeded"},
		"no secret": {both(inPostgres(1), with(testPod("x", "active", false, waits("CreateContainerConfigError", `secret "database" not found`)))), outcome{},
			map[string]string{"Available": "False QueueSecretNotFound", "Degraded": "True QueueSecretNotFound"}, "refers to key url of Secret database"},
		"no key": {both(inPostgres(1), with(testPod("x", "active", false, waits("CreateContainerConfigError", `couldn't find key url in Secret ns/database`)))), outcome{},
			map[string]string{"Degraded": "True QueueSecretNotFound"}, "couldn't find key url"},
		"no other secret": {both(inPostgres(1), with(testPod("x", "active", false, waits("CreateContainerConfigError", `configmap "c" not found`)))), outcome{},
			map[string]string{"Available": "False ContainerConfigError", "Degraded": "True ContainerConfigError"}, "pod x cannot start: container producer: configmap"},
		"a name that begins like the Secret's": {both(inPostgres(1), with(testPod("x", "active", false, waits("CreateContainerConfigError", `configmap "database-settings" not found`)))), outcome{},
			map[string]string{"Degraded": "True ContainerConfigError"}, "pod x cannot start"},
		"no image": {with(testPod("x", "active", false, waits("ImagePullBackOff", ""))), outcome{},
			map[string]string{"Available": "False ImagePullFailed", "Degraded": "True ImagePullFailed", "Ready": "False ImagePullFailed"},
			"pod x cannot start: container producer: image example: ImagePullBackOff"},
		"crashes": {with(testPod("x", "active", false, waits("CrashLoopBackOff", "back-off 10s"), func(p *corev1.Pod) {
			p.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 2, Reason: "Error"}
		})), outcome{}, map[string]string{"Available": "False CrashLoopBackOff", "Degraded": "True CrashLoopBackOff"},
			"pod x keeps crashing: container producer: exit code 2 (Error)"},
		"a container beside it crashes": {with(testPod("x", "active", false, waits("CrashLoopBackOff", "back-off 10s"), func(p *corev1.Pod) {
			crashed := &p.Status.ContainerStatuses[0]
			crashed.Name = "shipper"
			crashed.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 2, Reason: "Error"}
			p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, corev1.ContainerStatus{
				Name: "producer", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}})
		})), outcome{}, map[string]string{"Available": "False CrashLoopBackOff", "Degraded": "True CrashLoopBackOff"},
			"pod x is not ready: container shipper: exit code 2 (Error)"},
		"a mount fails": {func(s *state) {
			s.pods = []corev1.Pod{testPod("x", "active", false)}
			s.pods[0].Spec.NodeName = "node"
			s.setup = podevents.Setup{Pod: &s.pods[0], Text: `configmap "c" not found`}
		}, outcome{}, map[string]string{"Degraded": "True PodStartFailed", "Ready": "False PodStartFailed"}, `pod x cannot start: configmap "c" not found`},
		"no node": {with(testPod("x", "active", false, unscheduled)), outcome{},
			map[string]string{"Available": "False Unschedulable", "Degraded": "False AsExpected"}, "unbound immediate PersistentVolumeClaims"},
		"no volume": {func(s *state) {
			s.pods = []corev1.Pod{testPod("x", "active", false, unscheduled)}
			s.setup = podevents.Setup{Pod: &s.pods[0], Text: "PersistentVolumeClaim c: no storage class is set"}
		}, outcome{}, map[string]string{"Available": "False Unschedulable", "Degraded": "True Unschedulable"},
			"pod x cannot be scheduled: PersistentVolumeClaim c: no storage class is set"},
		"node lost, volume": {both(onVolume("1Gi"), with(testPod("x", "active", false, silent))), outcome{},
			map[string]string{"Available": "False NodeLost", "Degraded": "True NodeLost"}, "kubectl taint nodes n1 node.kubernetes.io/out-of-service"},
		"node lost, leaving": {both(onVolume("1Gi"), with(testPod("x", "active", false, silent, func(p *corev1.Pod) { p.DeletionTimestamp = ptr.To(metav1.NewTime(t0)) }))), outcome{},
			map[string]string{"Available": "False NodeLost", "Degraded": "True NodeLost"}, "out-of-service"},
		"node lost, postgres": {both(inPostgres(1), with(testPod("x", "active", false, silent))), outcome{},
			map[string]string{"Available": "False NodeLost", "Degraded": "False AsExpected"}, "5 minutes"},
		"node lost, no node for the successor": {both(inPostgres(1), with(testPod("x", "active", false, silent), testPod("y", "active", false, unscheduled))), outcome{},
			map[string]string{"Available": "False Unschedulable"}, "pod y cannot be scheduled"},
		"node lost, taken over": {both(inPostgres(2), with(testPod("x", "standby", false, silent), testPod("y", "active", true))), outcome{},
			map[string]string{"Available": "True Ready", "Degraded": "False AsExpected"}, ""},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			status := makeStatus(testState(tt.change), tt.out)
			require.Equal(t, int64(4), status.ObservedGeneration)
			require.Equal(t, "http://jobs.ns.svc", status.Endpoint)
			meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionStalled) // only a fault adds it
			require.Len(t, status.Conditions, 5)
			messages := ""
			for _, c := range status.Conditions {
				messages += c.Message + "\n"
			}
			require.Contains(t, messages, tt.message)
			for conditionType, want := range tt.want {
				c := meta.FindStatusCondition(status.Conditions, conditionType)
				require.Equal(t, want, string(c.Status)+" "+c.Reason, conditionType)
			}
		})
	}
}

// A producer that crashes runs for a moment between two crashes. The cause stays in the status
// until its program has started.
func TestStatusNamesTheCrashUntilTheProgramHasStarted(t *testing.T) {
	container := corev1.ContainerStatus{Name: "producer", RestartCount: 3, Started: ptr.To(false)}
	end := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 2, Reason: "Error"}}
	status := func(before v1alpha1.ProducerStatus, now, last corev1.ContainerState) v1alpha1.ProducerStatus {
		container.State, container.LastTerminationState = now, last
		return makeStatus(testState(func(s *state) {
			s.producer.Status = before
			s.pods = []corev1.Pod{testPod("x", "active", false)}
			s.pods[0].Status.ContainerStatuses = []corev1.ContainerStatus{container}
		}), outcome{})
	}
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	crashes := status(v1alpha1.ProducerStatus{}, waiting, end)
	require.Equal(t, "CrashLoopBackOff", meta.FindStatusCondition(crashes.Conditions, "Degraded").Reason)
	require.Equal(t, crashes, status(crashes, running, end))
	require.Equal(t, crashes, status(crashes, end, end))
	container.Started = ptr.To(true)
	require.Equal(t, "AsExpected", meta.FindStatusCondition(status(crashes, running, end).Conditions, "Degraded").Reason)
}

func both(changes ...func(*state)) func(*state) {
	return func(s *state) {
		for _, c := range changes {
			c(s)
		}
	}
}

func with(pods ...corev1.Pod) func(*state) {
	return func(s *state) { s.pods = pods }
}

func on(node string) func(*corev1.Pod) {
	return func(p *corev1.Pod) { p.Spec.NodeName = node }
}

func waits(reason, message string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "producer", Image: "example", State: corev1.ContainerState{
			Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}}}
	}
}

func unscheduled(p *corev1.Pod) {
	p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionFalse,
		Reason: corev1.PodReasonUnschedulable, Message: "pod has unbound immediate PersistentVolumeClaims"})
}

// silent is a pod whose node does not report.
func silent(p *corev1.Pod) {
	p.Spec.NodeName = "n1"
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}, {Type: corev1.ContainersReady, Status: corev1.ConditionTrue}}
}

// A workload is rolled out when the live object says so of its last template.
func TestWorkloadIsRolledOut(t *testing.T) {
	for want, status := range map[bool]appsv1.StatefulSetStatus{
		true:  {ObservedGeneration: 2, Replicas: 1, UpdatedReplicas: 1, AvailableReplicas: 1},
		false: {ObservedGeneration: 1, Replicas: 1, UpdatedReplicas: 1, AvailableReplicas: 1},
	} {
		w, ok := workloadOf(&appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Generation: 2}, Status: status})
		require.True(t, ok)
		require.Equal(t, want, w.rolledOut)
	}
	two := &appsv1.Deployment{Spec: appsv1.DeploymentSpec{Replicas: ptr.To[int32](2)},
		Status: appsv1.DeploymentStatus{Replicas: 2, UpdatedReplicas: 2, AvailableReplicas: 1}}
	w, _ := workloadOf(two)
	require.False(t, w.rolledOut, "a standby is missing")
	_, ok := workloadOf(&corev1.Service{})
	require.False(t, ok)
}

// S23: what did not change is the same value, so that it is not written.
func TestStatusIsStable(t *testing.T) {
	s := testState(deployed)
	s.producer.Status = makeStatus(s, outcome{})
	require.Equal(t, "jobs-producer-x", s.producer.Status.ActivePod)
	s.now = s.now.Add(time.Hour)
	require.Equal(t, s.producer.Status, makeStatus(s, outcome{}))
}

func TestJobsThatWaitForRoomAreStuck(t *testing.T) {
	for message, lacks := range map[string]func(*state){
		"so only joins start; to see what takes the room": func(s *state) { s.jobs.Failures.ResultsDeferred = true },
		"so its jobs wait; to see what takes the room":    func(s *state) { s.jobs.Failures.TagHeld = true },
	} {
		s := testState(deployed)
		s.jobs.Counts = &v1alpha1.JobCounts{}
		lacks(&s)
		stuck := meta.FindStatusCondition(makeStatus(s, outcome{}).Conditions, v1alpha1.ConditionJobsStuck)
		require.Equal(t, metav1.ConditionTrue, stuck.Status)
		require.Equal(t, v1alpha1.ReasonNoRoomForResults, stuck.Reason)
		require.Contains(t, stuck.Message, message)
	}
}

func TestJobsFailingChangesNoOtherCondition(t *testing.T) {
	s := testState(deployed)
	others := makeStatus(s, outcome{}).Conditions
	s.jobs.Counts = &v1alpha1.JobCounts{}
	next := func() *metav1.Condition {
		s.producer.Status = makeStatus(s, outcome{})
		require.Subset(t, s.producer.Status.Conditions, others)
		return meta.FindStatusCondition(s.producer.Status.Conditions, v1alpha1.ConditionJobsFailing)
	}
	f := &s.jobs.Failures
	require.Equal(t, metav1.ConditionFalse, next().Status)
	f.Failing = true
	require.Equal(t, v1alpha1.ReasonNoJobSucceeds, next().Reason)
	require.Contains(t, next().Message, "none succeeds; to see why, run: kubectl workpull top ")
	f.Overdrawn = true
	require.True(t, mayWait(s.producer.Status, makeStatus(s, outcome{}), outcome{}))
	require.Contains(t, next().Message, "used up the producer's memory")
	f.Tripped = true
	require.Equal(t, v1alpha1.ReasonCircuitBreakerTripped, next().Reason)
	s.jobs = testState(deployed).jobs
	require.Equal(t, metav1.ConditionTrue, next().Status, "a new operator")
	s.jobs.Silent = true
	require.Nil(t, next())
}
