package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
)

func replicas(n int32) func(*v1alpha1.WorkerPoolSpec) {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Replicas = &n }
}

func TestSilentProducerCostsNoJobOfAFixedPool(t *testing.T) {
	for name, change := range map[string]func(*v1alpha1.WorkerPoolSpec){
		"fewer":     replicas(1),
		"none":      replicas(0),
		"suspended": func(spec *v1alpha1.WorkerPoolSpec) { spec.Suspend = true },
		"rollout":   func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = 2 },
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.addPool(mail, nil, replicas(2))
				w.submit(2, 6*time.Minute)
				w.run(time.Minute)
				w.silent = true
				w.run(10 * time.Second)
				w.change(mail, change)
				w.run(2 * time.Minute)
				w.restartOperator()
				w.run(2 * time.Minute)
				require.Empty(w.t, w.deleted)

				w.silent = false
				w.run(3 * time.Minute)
				require.NotEmpty(w.t, w.deleted)
				require.EqualValues(w.t, 2, w.done)
				require.Zero(w.t, w.repeats)
			})
		})
	}
}

// A worker that nobody can ask about leaves in the end, and still has drain.timeout for its job.
func TestFixedPoolOfADeletedProducerEmptiesInTheEnd(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.submit(1, 2*scaling.KeptWhileSilent)
		w.run(time.Minute)
		w.remove()
		w.change(mail, replicas(0))
		w.run(scaling.KeptWhileSilent + time.Minute)
		require.Len(w.t, w.deleted, 1)
		require.Equal(w.t, v1alpha1.DefaultDrainTimeout+v1alpha1.GraceBeyondDrain, w.deleted[0].grace)
	})
}

func TestEmptyWorkerGetsAShortGracePeriodUnlessTheUserChoseOne(t *testing.T) {
	for want, edit := range map[time.Duration]func(*v1alpha1.WorkerPoolSpec){
		35 * time.Second:  func(*v1alpha1.WorkerPoolSpec) {},
		90 * time.Second:  func(spec *v1alpha1.WorkerPoolSpec) { spec.Template.Spec.TerminationGracePeriodSeconds = new(int64(90)) },
		605 * time.Second: func(spec *v1alpha1.WorkerPoolSpec) { spec.Drain.Timeout = &metav1.Duration{Duration: 10 * time.Minute} },
	} {
		play(t, 10, func(w *world) {
			w.addPool(mail, nil, edit)
			w.run(10 * time.Second)
			w.change(mail, replicas(0))
			w.run(10 * time.Second)
			require.Len(w.t, w.deleted, 1)
			require.Equal(w.t, want, w.deleted[0].grace)
		})
	}
}

func TestOnlyIdleWorkersMayBeEvicted(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, replicas(3))
		w.run(2 * time.Minute)
		require.Len(w.t, w.workers(mail, (*pod).evictable), 3)
		w.submit(2, time.Minute)
		w.run(5 * time.Second)
		require.Len(w.t, w.workers(mail, (*pod).evictable), 1)
		w.run(3 * time.Minute)
		require.Len(w.t, w.workers(mail, (*pod).evictable), 3)
	})
}

// Each wave of jobs comes when the workers have been idle for just over a minute.
func TestLargePoolIsAnnotatedAtABoundedRate(t *testing.T) {
	const size, watched = 200, 4 * time.Minute
	play(t, size, func(w *world) {
		w.addPool(mail, nil, replicas(size))
		w.setLoad(load{"waves", size, 3 * time.Second, 70 * time.Second})
		w.run(watched)
		require.LessOrEqual(w.t, w.marks, 4*int(watched.Seconds()))
	})
}
