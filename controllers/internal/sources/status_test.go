package sources

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/relaystatus"
)

var t0 = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func at(seconds int) metav1.Time { return metav1.NewTime(t0.Add(time.Duration(seconds) * time.Second)) }

func running(since int) corev1.ContainerState {
	return corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: at(since)}}
}

func waiting(reason string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
}

func ended(from, to int) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 2, Message: "panic", StartedAt: at(from), FinishedAt: at(to)}}
}

func podWith(state corev1.ContainerState) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "p", UID: "p"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: v1alpha1.RelayContainer, Image: "relay:1"}}},
		Status:     corev1.PodStatus{PodIP: "127.0.0.1", ContainerStatuses: []corev1.ContainerStatus{{Name: v1alpha1.RelayContainer, State: state}}},
	}
}

func restarted(times int32, last, state corev1.ContainerState) *corev1.Pod {
	pod := podWith(state)
	pod.Status.ContainerStatuses[0].RestartCount, pod.Status.ContainerStatuses[0].LastTerminationState = times, last
	return pod
}

func says(state relaystatus.State, message string) answer {
	return answer{report: &relaystatus.Report{State: state, Message: message}}
}

func statusOf(r relay, before []v1alpha1.SourceStatus, refused map[string]error, now metav1.Time) []v1alpha1.SourceStatus {
	r.source, r.name = "orders", "d"
	return (&Relays{all: []relay{r}}).Status(before, refused, now.Time)
}

func TestStateOfASource(t *testing.T) {
	up, works := podWith(running(0)), says(relaystatus.Working, "")
	withCondition := func(c corev1.PodCondition) *corev1.Pod {
		return &corev1.Pod{ObjectMeta: up.ObjectMeta, Status: corev1.PodStatus{Conditions: []corev1.PodCondition{c}}}
	}
	overQuota := func(generation int64) *appsv1.Deployment {
		return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Generation: generation}, Status: appsv1.DeploymentStatus{
			ObservedGeneration: 1, Conditions: []appsv1.DeploymentCondition{{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue, Message: "quota"}},
		}}
	}
	noNode := withCondition(corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "no cpu"})
	for name, c := range map[string]struct {
		relay   relay
		refused string
		want    string
	}{
		"no pod":               {want: "^Starting: Deployment d has no pod"},
		"no node":              {relay: relay{pod: noNode}, want: "^Starting: pod p cannot be scheduled: no cpu$"},
		"no container":         {relay: relay{pod: podWith(waiting("ContainerCreating"))}, want: "^Starting: pod p is starting$"},
		"no answer yet":        {relay: relay{pod: up}, want: "^Starting: pod p is connecting$"},
		"the first attempt":    {relay: relay{pod: up, answer: says(relaystatus.Starting, "")}, want: "^Starting: pod p is connecting$"},
		"at work":              {relay: relay{pod: up, answer: works}, want: "^Working: $"},
		"a full backlog":       {relay: relay{pod: up, answer: says(relaystatus.ProducerFull, "full")}, want: "^ProducerFull: full$"},
		"a fault":              {relay: relay{pod: up, answer: says(relaystatus.Failing, "no\n\x1b[2Jtable")}, want: `^Failing: no \[2Jtable$`},
		"a later relay":        {relay: relay{pod: up, answer: says("Paused", "by you")}, want: "^Unknown: by you$"},
		"silence":              {relay: relay{pod: up, answer: answer{silent: true}}, want: "^Unknown: pod p does not answer the operator on port 8081"},
		"no image":             {relay: relay{pod: podWith(waiting("ErrImagePull"))}, want: "^Failing: pod p cannot start: container relay: image relay:1"},
		"no Secret":            {relay: relay{pod: podWith(waiting("ContainerCreating")), setup: "not found"}, want: "^Failing: pod p cannot start: not found$"},
		"a lost node":          {relay: relay{pod: withCondition(corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionUnknown})}, want: "^Failing: .*unreachable"},
		"a refused pod":        {relay: relay{deployment: overQuota(1)}, want: "^Failing: cannot create a pod: quota$"},
		"an earlier refusal":   {relay: relay{deployment: overQuota(2)}, want: "^Starting"},
		"a refused second pod": {relay: relay{deployment: overQuota(1), pod: up, answer: works}, want: "^Working"},
		"a refused Deployment": {refused: "d", want: "^Failing: denied$"},
		"a refused account":    {relay: relay{account: "a"}, refused: "a", want: "^Failing: denied$"},
		"another's refusal":    {relay: relay{pod: up, answer: works}, refused: "a", want: "^Working"},
		"no Deployment":        {relay: relay{withheld: "taken"}, want: "^Failing: taken$"},

		"a crash after a long run": {relay: relay{pod: restarted(5, ended(-600, -1), running(0)), answer: works}, want: "^Working"},
		"a single crash":           {relay: relay{pod: restarted(1, ended(-2, -1), running(0)), answer: works}, want: "^Working"},
	} {
		refused := map[string]error{}
		if c.refused != "" {
			refused[c.refused] = errors.New("denied")
		}
		got := statusOf(c.relay, nil, refused, at(1))[0]
		require.Regexp(t, c.want, string(got.State)+": "+got.Message, name)
	}
}

// A relay that runs out of memory at its first batch may report that it works before each crash.
func TestCrashLoopIsOneFault(t *testing.T) {
	works := says(relaystatus.Working, "")
	status := statusOf(relay{pod: restarted(1, ended(0, 2), ended(3, 5))}, nil, nil, at(5))
	want := []v1alpha1.SourceStatus{{
		Name: "orders", State: v1alpha1.SourceFailing, Message: "pod p keeps crashing: container relay: exit code 2: panic", LastTransitionTime: at(5),
	}}
	require.Equal(t, want, status)
	cured := relay{pod: restarted(3, ended(15, 17), running(40)), answer: works}
	for _, step := range []struct {
		second int
		relay  relay
	}{
		{6, relay{pod: restarted(1, ended(3, 5), waiting("CrashLoopBackOff"))}},
		{15, relay{pod: restarted(2, ended(3, 5), running(15))}},
		{16, relay{pod: restarted(2, ended(3, 5), running(15)), answer: works}},
		{39, relay{pod: restarted(2, ended(3, 5), ended(15, 17))}},
		{69, cured},
	} {
		status = statusOf(step.relay, status, nil, at(step.second))
		require.Equal(t, want, status, "second %d", step.second)
	}
	require.Contains(t, (&Relays{all: []relay{cured}}).Again(), at(70).Time)
	require.Equal(t, v1alpha1.SourceWorking, statusOf(cured, status, nil, at(70))[0].State)
}

func TestStatusOutlastsARestartOfTheOperator(t *testing.T) {
	for _, state := range []v1alpha1.SourceState{v1alpha1.SourceWorking, v1alpha1.SourceProducerFull, v1alpha1.SourceFailing, v1alpha1.SourceUnknown} {
		stored := []v1alpha1.SourceStatus{{Name: "orders", State: state, Message: "cause", LastTransitionTime: at(1), Waiting: new(int64(3))}}
		require.Equal(t, stored, statusOf(relay{pod: podWith(running(0))}, stored, nil, at(100)))
	}
}
