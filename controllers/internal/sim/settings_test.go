package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

func TestChangedSettingsRollOut(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, between(2, 4))
		w.run(time.Minute)
		for _, change := range []func(*v1alpha1.WorkerPoolSpec){
			func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = 8 },
			func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.FlowControlWindow = 3 },
			func(spec *v1alpha1.WorkerPoolSpec) { spec.Weight = 3 },
			func(spec *v1alpha1.WorkerPoolSpec) { spec.Drain.Timeout = &metav1.Duration{Duration: 2 * time.Hour} },
		} {
			before := w.workers(mail, anyPod)
			w.reconfigure(mail, change)
			w.run(3 * time.Minute)
			w.requireReady("True Ready")
			require.Len(w.t, w.workers(mail, func(p *pod) bool { return !slices.Contains(before, p) }), 2)
			require.Len(w.t, w.workers(mail, anyPod), 2)
		}
	})
}

func TestPoolGoesBackFromSettingsThatFail(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, replicas(2))
		w.run(time.Minute)
		w.mostSlots = 4
		w.change(mail, func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = 8 })
		w.run(5 * time.Minute)
		require.Equal(w.t, v1alpha1.TemplateFailed, w.pool(mail).Status.Template.State)

		w.restartOperator()
		w.sicken(w.readyWorkers()[0], evicted)
		w.run(time.Minute)
		require.Len(w.t, w.readyWorkers(), 2, "the replacement has the last good settings")

		w.change(mail, func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = 4 })
		w.run(3 * time.Minute)
		w.requireReady("True Ready")
		require.Len(w.t, w.workers(mail, func(p *pod) bool { return p.slots == 4 }), 2)
	})
}

func TestDrainTimeoutFollowsTheTimeoutOfJobs(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		for _, step := range []struct{ jobTimeout, want time.Duration }{{time.Minute, time.Hour}, {3 * time.Hour, 3 * time.Hour}} {
			changed := w.live[v1alpha1.ProducerKind][producerName].(*v1alpha1.Producer).DeepCopy()
			changed.Spec.Delivery.JobTimeout = &metav1.Duration{Duration: step.jobTimeout}
			w.write(changed, true)
			w.run(time.Minute)
			require.Len(w.t, w.workers(mail, anyPod), 1)
			require.Equal(w.t, step.want.String(), w.readyWorkers()[0].env(podenv.DrainTimeout))
		}
		require.Len(w.t, w.created, 2)
	})
}
