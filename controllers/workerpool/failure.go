package workerpool

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
)

// failure is a class of pods that are replaced, in words.
type failure struct {
	reason    string
	one, many string // what the pod does, or the pods do
	class     class
}

// failures are in the order in which they are reported.
var failures = []failure{
	{v1alpha1.ReasonCrashLoopBackOff, "keeps crashing and will be replaced after a backoff",
		"keep crashing and will be replaced after a backoff", crashing},
	{v1alpha1.ReasonPodFailed, "has terminated and will be replaced", "have terminated and will be replaced", finished},
	{v1alpha1.ReasonStartupDeadlineExceeded, "was not ready within spec.startupDeadlineSeconds and will be replaced after a backoff",
		"were not ready within spec.startupDeadlineSeconds and will be replaced after a backoff", overdue},
}

func replicaFailure(s state, status v1alpha1.WorkerPoolStatus, out outcome) metav1.Condition {
	c := podFailure(s, status)
	if out.refusal == nil {
		return c
	}
	// A full quota refuses the surge pod throughout a rollout, so the failure of another pod is reported first.
	fails := c.Status == metav1.ConditionTrue && c.Reason != v1alpha1.ReasonSidecarFailed && c.Reason != v1alpha1.ReasonNodeLost
	if !fails || !s.rollingOut() || !out.refusal.quotaUsedUp() {
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, out.refusal.reason, out.refusal.message
	}
	return c
}

// podFailure is the condition ReplicaFailure for the pods that exist.
func podFailure(s state, status v1alpha1.WorkerPoolStatus) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionReplicaFailure, Status: metav1.ConditionTrue}
	for _, f := range failures {
		if pods := podsThat(s.workers, func(w worker) bool { return w.class == f.class }); len(pods) > 0 {
			c.Reason, c.Message = f.reason, naming(pods, f.one, f.many)+s.detailOfAny(pods)
			return c
		}
	}
	last := lastFailure(s, status)
	for _, look := range []func(state) (reason, message string){heldBack, notSetUp, unschedulable, sidecars} {
		c.Reason, c.Message = look(s)
		if c.Reason != "" && (last == nil || c.Reason != v1alpha1.ReasonContainerStartFailed) { // it will crash again
			return c
		}
	}
	if last != nil {
		c.Reason, c.Message = last.Reason, last.Message
		return c
	}
	if c.Reason, c.Message = lostNode(s); c.Reason != "" {
		return c
	}
	c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonNoFailure, "no pod failures detected"
	return c
}

// lastFailure returns why pods were replaced, until their successors are ready. These may fail in
// the same way, so the cause stays in the status while they start.
func lastFailure(s state, status v1alpha1.WorkerPoolStatus) *metav1.Condition {
	last := meta.FindStatusCondition(s.pool.Status.Conditions, v1alpha1.ConditionReplicaFailure)
	_, updated := s.working()
	if last == nil || last.Status != metav1.ConditionTrue || s.replace.failures == 0 || updated >= int(status.DesiredReplicas) {
		return nil
	}
	if !slices.ContainsFunc(failures, func(f failure) bool { return f.reason == last.Reason }) {
		return nil
	}
	return last
}

// heldBack: the kubelet cannot start the worker, and the cause is in the pod's status.
func heldBack(s state) (reason, message string) {
	pods := podsThat(s.workers, func(w worker) bool { return w.class == starting && w.obstacle != nil && w.obstacle.Blocks })
	if len(pods) == 0 {
		return "", ""
	}
	return pods[0].obstacle.Reason, naming(pods, "cannot start", "cannot start") + detail(pods[0])
}

// notSetUp: the kubelet cannot set up a pod, and the cause is in an event only.
func notSetUp(s state) (reason, message string) {
	if s.setup.Text == "" || s.setup.Pod.Spec.NodeName == "" {
		return "", ""
	}
	return v1alpha1.ReasonPodStartFailed, fmt.Sprintf("pod %s cannot start: %s", s.setup.Pod.Name, s.setup.Text)
}

func unschedulable(s state) (reason, message string) {
	pods := podsThat(s.workers, func(w worker) bool { return w.class == unscheduled && podstate.Unschedulable(w.pod) })
	if len(pods) == 0 && s.setup.Text != "" { // the scheduler is waiting for a volume
		return v1alpha1.ReasonUnschedulable, fmt.Sprintf("pod %s cannot be scheduled: %s", s.setup.Pod.Name, s.setup.Text)
	}
	if len(pods) == 0 {
		return "", ""
	}
	message = naming(pods, "cannot be scheduled", "cannot be scheduled")
	if c := podstate.Condition(pods[0].pod, corev1.PodScheduled); c.Message != "" {
		message += ": " + podstate.Plain(c.Message)
	}
	if s.setup.Text != "" {
		message = strings.TrimSuffix(message, ".") + "; " + s.setup.Text
	}
	return v1alpha1.ReasonUnschedulable, message
}

// sidecars: the workers run, and a container beside them does not, or has crashed a moment ago.
func sidecars(s state) (reason, message string) {
	pods := podsThat(s.workers, func(w worker) bool { return w.present() && w.obstacle != nil && !w.obstacle.Blocks })
	if len(pods) == 0 {
		last := meta.FindStatusCondition(s.pool.Status.Conditions, v1alpha1.ConditionReplicaFailure)
		if last != nil && last.Reason == v1alpha1.ReasonSidecarFailed &&
			slices.ContainsFunc(s.workers, func(w worker) bool { return s.before(w.steadyAt()) }) {
			return last.Reason, last.Message
		}
		return "", ""
	}
	return v1alpha1.ReasonSidecarFailed, naming(pods, "has a running worker, but another container is failing",
		"have running workers, but another container is failing") + detail(pods[0])
}

// lostNode is reported last: the pods have been replaced, and the failures of their successors
// matter more.
func lostNode(s state) (reason, message string) {
	pods := podsThat(s.workers, func(w worker) bool { return w.class == lost })
	if len(pods) == 0 {
		return "", ""
	}
	return v1alpha1.ReasonNodeLost, naming(pods, "is on an unreachable node and has been replaced",
		"are on unreachable nodes and have been replaced")
}

func podsThat(workers []worker, is func(worker) bool) []worker {
	var out []worker
	for _, w := range workers {
		if is(w) {
			out = append(out, w)
		}
	}
	return out
}

// naming says what the pods of workers do: one of them, or many.
func naming(workers []worker, one, many string) string {
	names := make([]string, 0, len(workers))
	for _, w := range workers {
		names = append(names, w.pod.Name)
	}
	if len(names) == 1 {
		return listed(names) + " " + one
	}
	return listed(names) + " " + many
}

// listed returns "pod a" or "pods a, b". It names up to three pods, because the note of an event holds 1,024 bytes.
func listed(names []string) string {
	if len(names) == 1 {
		return "pod " + names[0]
	}
	shown := names[:min(3, len(names))]
	if more := len(names) - len(shown); more > 0 {
		return fmt.Sprintf("pods %s and %d more", strings.Join(shown, ", "), more)
	}
	return "pods " + strings.Join(shown, ", ")
}

// detailOfAny prefers the cause that one of the pods gave for not being ready.
func (s *state) detailOfAny(workers []worker) string {
	for _, w := range workers {
		if cause := s.unready.Of(w.pod); cause != "" && w.class == overdue {
			return ": " + cause
		}
	}
	return detail(workers[0])
}

// detail is what the cluster says about one of the pods. It holds nothing that
// changes from look to look, such as a count of restarts.
func detail(w worker) string {
	if w.obstacle != nil {
		return fmt.Sprintf(": container %s: %s", w.obstacle.Container, w.obstacle.Message)
	}
	if w.pod.Status.Reason != "" {
		return fmt.Sprintf(": %s: %s", w.pod.Status.Reason, w.pod.Status.Message)
	}
	if text := handlerHint(w.pod); text != "" {
		return ": " + text
	}
	return ""
}
