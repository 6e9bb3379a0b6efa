package workerpool

import (
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/podenv"
)

// nextView returns the view for the next decision, and updates the memory of the rollout.
func (s *state) nextView(desired int) elastic.Pool {
	r := s.rollOut(s.workers, desired)
	view := viewOf(s, r)
	s.memory.remember(s, view.Workers, r.leave, desired)
	return view
}

// viewOf returns the pool as decisions are made from it. The state has the last order.
func viewOf(s *state, rollout rollout) elastic.Pool {
	spec := &s.pool.Spec
	next, _ := s.templateOfNewPods(s.fallsBack())
	pool := elastic.Pool{
		UID: s.pool.UID, Producer: spec.ProducerRef.Name, ProducerGone: !s.producer, Canaries: s.canaries(),
		Pool: scaling.Pool{Name: s.pool.Name, Slots: int(next.Spec.Worker.Concurrency), Replicas: spec.Replicas,
			Weight: spec.Weight, Autoscaling: s.autoscaling, Suspend: spec.Suspend, TriesTemplate: s.needsTrialWorker(),
			StartTime: s.starts.mean, StartOnNode: s.starts.onNode, RoomWantedBy: s.ceding.to, WarmAtMost: s.ceding.keeps,
			Refused: s.refusal != nil && s.refusal.lastGood == s.fallsBack()},
	}
	if pool.TriesTemplate {
		pool.Replicas = new(s.replicas())
	}
	if spec.Autoscaling != nil {
		pool.Replicas = nil // the default of the schema, or written by somebody else
		if last := s.pool.Status.LastDecision; last != nil {
			pool.Replicas = &last.Desired
			pool.LastIdleTimeout, pool.LastWarm = seconds(last.IdleTimeoutSeconds), int(last.WarmReplicas)
		}
	}
	pool.Workers = slices.Grow(pool.Workers, len(s.workers))
	for _, w := range s.workers {
		pool.Workers = append(pool.Workers, scaling.Worker{
			Name: string(w.pod.UID), Phase: s.expectedPhase(w), Since: s.phaseSince(w), Slots: slotsIn(w.pod),
			Leaving: rollout.leave[w.pod.UID] != stays || s.yield.leaves(w.pod.UID), Outdated: s.replaces(w), Disrupted: w.node != nodes.Usable,
			Node: w.pod.Spec.NodeName, Neighbors: s.yield.neighbors[w.pod.Spec.NodeName],
			Extra: rollout.extra[w.pod.UID] && !s.budget.Owes, // a surge gives way to another pool
		})
		if w.present() && s.reached(failsOwnProbeFrom(w.pod)) {
			pool.Unready = append(pool.Unready, w.pod.UID)
		}
	}
	return pool
}

func seconds(n int32) time.Duration { return time.Duration(n) * time.Second }

// phases are the classes as decisions know them.
var phases = map[class]scaling.Phase{
	terminating: scaling.Terminating, lost: scaling.Lost, finished: scaling.Failing, crashing: scaling.Failing, overdue: scaling.Failing,
	unscheduled: scaling.Unscheduled, starting: scaling.Starting, unready: scaling.NotReady, ready: scaling.Ready,
}

// phase is what a decision takes the pod for.
func (w worker) phase() scaling.Phase {
	if w.blocked || w.class == starting && crashedEarly(w.pod) {
		return scaling.Failing
	}
	return phases[w.class]
}

// crashedEarly reports whether the worker ended within a minute of its last start. One that crashes
// again and again runs for a moment each time.
func crashedEarly(pod *corev1.Pod) bool {
	return anyMain(pod, func(s *corev1.ContainerStatus) bool {
		if s == nil || s.LastTerminationState.Terminated == nil {
			return false
		}
		last := s.LastTerminationState.Terminated
		return last.FinishedAt.Sub(last.StartedAt.Time) < steadyAfter
	})
}

// since is when the worker came into its phase, as well as its pod tells.
func (w worker) since(producerSince time.Time) time.Time {
	switch w.phase() {
	case scaling.Starting:
		return startBegan(w.pod, producerSince)
	case scaling.Unscheduled:
		return w.pod.CreationTimestamp.Time
	default:
		if c := podstate.Condition(w.pod, corev1.PodReady); c != nil {
			return c.LastTransitionTime.Time
		}
		return w.pod.CreationTimestamp.Time
	}
}

// slotsIn returns how many jobs a pod does at once.
func slotsIn(pod *corev1.Pod) int {
	if n, err := strconv.Atoi(envOf(pod, v1alpha1.WorkerContainer, podenv.Concurrency)); err == nil {
		return n
	}
	return 1
}
