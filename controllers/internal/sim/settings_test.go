package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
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
			w.change(mail, change)
			w.run(3 * time.Minute)
			w.requireReady("True Ready")
			require.Len(w.t, w.workers(mail, func(p *pod) bool { return !slices.Contains(before, p) }), 2)
			require.Len(w.t, w.workers(mail, anyPod), 2)
		}
	})
}
