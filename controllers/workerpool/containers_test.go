package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// withHandler gives a pod the spec of a pool with that handler.
func withHandler(handler v1alpha1.Handler) func(*corev1.Pod) {
	return func(pod *corev1.Pod) {
		pool := testPool(1, func(w *v1alpha1.WorkerPool) { w.Spec.Worker.Concurrency, w.Spec.Worker.Handler = 8, &handler })
		pod.Spec = children.WorkerPod(pool, 0, "now").Spec
		onNode(pod)
	}
}

// withAgent gives a pod the spec of a pool with an HTTP handler. agentState sets the agent's status and the pod's conditions.
func withAgent(agentState func(*corev1.Pod)) func(*corev1.Pod) {
	return func(pod *corev1.Pod) {
		withHandler(v1alpha1.Handler{HTTP: &v1alpha1.HTTPHandler{Port: 3000}})(pod)
		agent := testPod(0, agentState).Status
		agent.ContainerStatuses[0].Name = v1alpha1.AgentContainer
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, agent.ContainerStatuses[0])
		pod.Status.Conditions = agent.Conditions
	}
}

func TestHandlerAndAgentBothDecideAPodsClass(t *testing.T) {
	restarted := func(pod *corev1.Pod) {
		isStarting(pod)
		s := &pod.Status.ContainerStatuses[0]
		s.RestartCount, s.State.Running.StartedAt = 1, metav1.NewTime(t0.Add(-5*time.Second))
	}
	const hint = "its handler does not listen on port 3000"
	const pullHint = "its handler does not ask for jobs at http://127.0.0.1:8082/v1/next"
	pull := withHandler(v1alpha1.Handler{Pull: &v1alpha1.PullHandler{}})
	exec := withHandler(v1alpha1.Handler{Exec: &v1alpha1.ExecHandler{Command: []string{"job"}}})
	noCommand := func(pod *corev1.Pod) {
		isCrashing(pod)
		pod.Status.ContainerStatuses[0].LastTerminationState.Terminated.Message = "job is not in PATH"
	}
	for name, c := range map[string]struct {
		pod     *corev1.Pod
		class   class
		message string // in the condition Ready
	}{
		"both are ready":          {testPod(0, isReady, withAgent(isReady)), ready, "all workers are ready"},
		"the port is not open":    {testPod(0, isReady, withAgent(isStarting)), starting, hint},
		"the port never opens":    {testPod(0, isOld, isReady, withAgent(isStarting)), overdue, hint},
		"the handler is away":     {testPod(0, isOld, isReady, withAgent(isUnready)), unready, hint},
		"its own probe fails":     {testPod(0, isStarting, withAgent(isStarting)), starting, "see kubectl logs pool-0"},
		"the handler restarted":   {testPod(0, isOld, restarted, withAgent(isUnready)), starting, "see kubectl logs pool-0"},
		"the agent restarted":     {testPod(0, isOld, isReady, withAgent(restarted)), starting, hint},
		"the handler keeps dying": {testPod(0, isCrashing, withAgent(isReady)), crashing, "container worker: exit code 2"},
		"the agent keeps dying":   {testPod(0, isReady, withAgent(isCrashing)), crashing, "container workpull-agent: exit code 2"},

		"pull: the loop never asks":  {testPod(0, isReady, withAgent(isStarting), pull), starting, pullHint},
		"pull: the loop has stopped": {testPod(0, isOld, isReady, withAgent(isUnready), pull), unready, pullHint},
		"exec: ready":                {testPod(0, isReady, exec), ready, "all workers are ready"},
		"exec: starting":             {testPod(0, isStarting, exec), starting, "see kubectl logs pool-0"},
		"exec: no command":           {testPod(0, noCommand, exec), crashing, "container worker: exit code 2: job is not in PATH"},
	} {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(1), c.pod)
			require.Equal(t, c.class.String(), s.workers[0].class.String())
			require.Contains(t, meta.FindStatusCondition(makeStatus(s, outcome{}).Conditions, v1alpha1.ConditionReady).Message, c.message)
			require.Equal(t, 8, slotsIn(c.pod))
		})
	}
}

// The agent takes no job before the handler runs, so the pod can be removed without asking the producer.
func TestPodWhoseHandlerNeverStartedHasNoJob(t *testing.T) {
	noImage := func(pod *corev1.Pod) {
		isStarting(pod)
		pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}
	}
	s := testState(testPool(2), testPod(0, noImage, withAgent(isStarting)), testPod(1, isReady, withAgent(isStarting)))
	require.Equal(t, []bool{true, false}, []bool{s.workers[0].neverStarted(), s.workers[1].neverStarted()})
}

// A pool without a handler may have a sidecar with the agent's name.
func TestSidecarWithTheAgentsNameDoesNotDecide(t *testing.T) {
	pod := testPod(0, isReady, withAgent(isCrashing))
	pod.Spec.InitContainers = nil
	require.Equal(t, ready, testState(testPool(1), pod).workers[0].class)
}

// A running exec handler may have a job although the pod has no status for an agent's container.
func TestStartingExecHandlerMayHaveAJob(t *testing.T) {
	exec := withHandler(v1alpha1.Handler{Exec: &v1alpha1.ExecHandler{Command: []string{"job"}}})
	require.False(t, testState(testPool(1), testPod(0, isStarting, exec)).workers[0].neverStarted())
}
