package workerpool

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/room"
)

// class is what a pod is worth to its pool. The order is that of scale-down:
// the classes that are missed least come first.
type class int

const (
	// terminating pods are being deleted: no capacity, but the name is taken.
	terminating class = iota
	// lost pods are on a node that does not report: no capacity, replaced at
	// once in another slot, and left alone until the node is back or gone.
	lost
	// finished pods ended (failed, evicted, succeeded): no capacity.
	finished
	// crashing pods have a worker that crashes again and again.
	crashing
	// overdue pods were scheduled and missed the start-up deadline.
	overdue
	// unscheduled pods have no node yet.
	unscheduled
	// starting pods were not ready yet since their container started.
	starting
	// unready pods were ready and are not now. They may be running jobs: the
	// producer may be the one that is away.
	unready
	// ready pods are registered with the producer.
	ready
)

func (c class) String() string {
	return [...]string{"terminating", "lost", "finished", "crashing", "overdue", "unscheduled", "starting", "unready", "ready"}[c]
}

// worker is a pod of the pool as the plan sees it.
type worker struct {
	pod      *corev1.Pod
	slot     int
	class    class
	node     nodes.State
	outdated bool               // made from another revision than the current one: in a paused rollout, the newer pods
	foreign  bool               // made for another namespace, pool or Producer
	obstacle *podstate.Obstacle // why a container of it does not run, or nil
	lack     room.Lack          // what other pods keep from it
	claim    *room.Claim        // what it lacks on the nodes, or nil
	tooLarge bool               // for each node that admits it
	blocked  bool               // it is starting, and the kubelet cannot start its worker
	due      time.Time          // when a pod that is starting is overdue; zero for never
}

// present pods count towards the desired figure: they work, will work, or wait
// for their replacement.
func (w worker) present() bool { return w.class >= finished }

// broken pods do no work and have to be replaced.
func (w worker) broken() bool {
	return w.class == finished || w.class == crashing || w.class == overdue
}

// serving pods have been ready since their container started.
func (w worker) serving() bool { return w.class >= unready }

// neverStarted pods have never run a worker, so they have no job.
func (w worker) neverStarted() bool {
	return w.class == unscheduled || w.class == starting && anyMain(w.pod, func(s *corev1.ContainerStatus) bool {
		return s == nil || s.State.Waiting != nil && s.RestartCount == 0 && s.LastTerminationState.Terminated == nil
	})
}

// steadyAfter is how long a container beside the worker has to run after a crash until it counts
// as running. One that crashes again and again runs for a moment each time.
const steadyAfter = time.Minute

// steadyAt returns when the containers beside the worker count as running again, or a past time.
func (w worker) steadyAt() time.Time {
	var started time.Time
	main := mainContainers(w.pod)
	for _, statuses := range [][]corev1.ContainerStatus{w.pod.Status.InitContainerStatuses, w.pod.Status.ContainerStatuses} {
		for i := range statuses {
			s := &statuses[i]
			if !slices.Contains(main, s.Name) && s.RestartCount > 0 && s.State.Running != nil && s.State.Running.StartedAt.After(started) {
				started = s.State.Running.StartedAt.Time
			}
		}
	}
	return started.Add(steadyAfter)
}

// classify returns the class of a pod. Only the main containers decide: when a sidecar
// crashes, the worker goes on with its jobs.
func (s *state) classify(w *worker) class {
	pod := w.pod
	switch {
	case pod.DeletionTimestamp != nil:
		return terminating
	case podstate.Ended(pod):
		return finished
	case podstate.NodeLost(pod), w.node == nodes.Unreachable && !podstate.Ready(pod):
		return lost
	case w.obstacle != nil && w.obstacle.Blocks && w.obstacle.Reason == v1alpha1.ReasonCrashLoopBackOff:
		return crashing
	case mainReady(pod):
		return ready
	case pod.Spec.NodeName == "":
		return unscheduled
	case wasReady(pod):
		return unready
	case s.reached(w.due):
		return overdue
	default:
		return starting
	}
}

// startBegan is when the start began that a pod is in: when it got its node, or when its
// worker ended and was started again. A worker that waits for its producer begins to count
// when that is there.
func startBegan(pod *corev1.Pod, producerSince time.Time) time.Time {
	began := pod.CreationTimestamp.Time
	if c := podstate.Condition(pod, corev1.PodScheduled); c != nil && c.Status == corev1.ConditionTrue {
		began = c.LastTransitionTime.Time
	}
	later := func(t time.Time) {
		if t.After(began) {
			began = t
		}
	}
	for _, name := range mainContainers(pod) {
		s := podstate.Container(pod, name)
		if s == nil {
			continue
		}
		for _, state := range []corev1.ContainerState{s.State, s.LastTerminationState} {
			if state.Terminated != nil { // the kubelet starts it again
				later(state.Terminated.FinishedAt.Time)
			}
		}
		if s.RestartCount > 0 && s.State.Running != nil {
			later(s.State.Running.StartedAt.Time)
		}
	}
	later(producerSince)
	return began
}

// wasReady reports whether the main containers have been ready since they
// started: Ready turned False after the start, not before it.
func wasReady(pod *corev1.Pod) bool {
	c := podstate.Condition(pod, corev1.PodReady)
	if c == nil || c.Status == corev1.ConditionTrue {
		return false
	}
	return allMain(pod, func(s *corev1.ContainerStatus) bool {
		return s != nil && s.State.Running != nil && c.LastTransitionTime.After(s.State.Running.StartedAt.Time)
	})
}

// readySince is when the pod became ready last. A worker that came back from a
// lost node became ready last of all, so it is the first surplus one to go.
func readySince(pod *corev1.Pod) time.Time {
	if c := podstate.Condition(pod, corev1.PodReady); c != nil && c.Status == corev1.ConditionTrue {
		return c.LastTransitionTime.Time
	}
	return pod.CreationTimestamp.Time
}

// leavesBefore orders workers for scale-down: least missed class first, then
// those on a cordoned or ending node, then those of an older template, then the newest, then the highest slot.
func leavesBefore(a, b worker) int {
	if c := cmp.Compare(a.class, b.class); c != 0 {
		return c
	}
	if c := cmp.Compare(b.node, a.node); c != 0 {
		return c
	}
	if a.outdated != b.outdated {
		if a.outdated {
			return -1
		}
		return 1
	}
	if c := readySince(b.pod).Compare(readySince(a.pod)); c != 0 {
		return c
	}
	return cmp.Compare(b.slot, a.slot)
}

// slotOf reads the slot from a pod's name, or -1.
func slotOf(pool, pod string) int {
	digits, ok := strings.CutPrefix(pod, pool+"-")
	if !ok {
		return -1
	}
	slot, err := strconv.Atoi(digits)
	if err != nil || slot < 0 || strconv.Itoa(slot) != digits {
		return -1
	}
	return slot
}
