package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

func fourWorkers(spec *v1alpha1.WorkerPoolSpec) { spec.Replicas = new(int32(4)) }

func (w *world) logged(part string) []string {
	return slices.DeleteFunc(slices.Clone(w.log), func(line string) bool { return !strings.Contains(line, part) })
}

func TestWorkerThatFailsEveryJobIsNamedAndReplaced(t *testing.T) {
	for name, autoscaling := range map[string]*v1alpha1.Autoscaling{"fixed": nil, "at the maximum": between(4, 4), "below it": between(4, 9)} {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.addPool(mail, autoscaling, fourWorkers)
				w.run(time.Minute)
				w.setLoad(load{"light", 1, 2 * time.Second, 2 * time.Second})
				sick := w.readyWorkers()[0]
				w.sicken(sick, failsJobs)
				w.run(40 * time.Second)
				require.Empty(w.t, w.deleted, "it may recover in its first pauses")
				w.run(2 * time.Minute)

				events := w.logged(v1alpha1.EventWorkersPaused)
				require.Len(w.t, events, 1)
				require.Contains(w.t, events[0], "pod "+sick.Name+" on node "+sick.node.name)
				require.Len(w.t, w.logged("deleted pod "+sick.Name+" (failed jobs that other pods finished)"), 1)
				require.Len(w.t, w.created, 5)
				require.Len(w.t, w.readyWorkers(), 4)
				require.NotSame(w.t, sick.node, w.created[4].node)
			})
		})
	}
}

// The pod gets no further job, and so no further pause. The producer forgets its failures after ten minutes.
func TestPausedWorkerIsReplacedAtItsDeadline(t *testing.T) {
	for _, deadline := range []time.Duration{10 * time.Minute, 20 * time.Minute} {
		t.Run(deadline.String(), func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.addPool(mail, nil, fourWorkers, func(spec *v1alpha1.WorkerPoolSpec) { spec.StartupDeadlineSeconds = new(int32(deadline.Seconds())) })
				w.run(time.Minute)
				sick := w.readyWorkers()[0]
				w.sicken(sick, failsJobs)
				w.submit(9, time.Second)
				w.run(deadline - time.Minute)
				require.Equal(w.t, 1, sick.pauses)
				require.False(w.t, sick.gone)
				w.run(2 * time.Minute)
				require.True(w.t, sick.gone)
			})
		})
	}
}

func TestReplacementsThatFailJobsTooComeAfterABackoff(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, fourWorkers)
		w.addPool("wrong", nil, preferred, func(spec *v1alpha1.WorkerPoolSpec) { spec.Template.Spec.Containers[0].Image = string(failsJobs) })
		w.setLoad(steady)
		w.run(15 * time.Minute)
		start := time.Now()
		w.run(15 * time.Minute)
		require.Len(w.t, since(w.created, start, "wrong"), 3)
	})
}

func TestRolloutGoesOnAfterOneNewWorkerFailedJobs(t *testing.T) {
	play(t, 10, func(w *world) {
		w.startTime = 30 * time.Second
		w.addPool(mail, nil, fourWorkers)
		w.setLoad(steady)
		w.run(2 * time.Minute)
		w.deploy(mail, healthy)
		w.run(10 * time.Second)
		w.sicken(w.created[4].pod, failsJobs)
		w.run(6 * time.Minute)
		require.True(w.t, w.created[4].gone)
		w.requireReady("True Ready")
	})
}
