package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// revisionFor returns the current revision of a pool.
func revisionFor(t *testing.T, pool *v1alpha1.WorkerPool, all []*appsv1.ControllerRevision) (*appsv1.ControllerRevision, bool) {
	t.Helper()
	current, isNew, err := currentRevision(pool, all, blueprintsOf(pool, all))
	require.NoError(t, err)
	return current, isNew
}

func TestEachPartOfTheBlueprintMakesANewRevision(t *testing.T) {
	first, _ := revisionFor(t, testPool(1), nil)
	_, isNew := revisionFor(t, testPool(5), stored(first))
	require.False(t, isNew)
	for name, change := range map[string]func(*v1alpha1.WorkerPool){
		"image":       func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.Containers[0].Image = "other" },
		"membership":  func(w *v1alpha1.WorkerPool) { w.Spec.Worker.Membership = v1alpha1.MembershipMember },
		"handler":     func(w *v1alpha1.WorkerPool) { w.Spec.Worker.Handler = &v1alpha1.Handler{Pull: &v1alpha1.PullHandler{}} },
		"concurrency": func(w *v1alpha1.WorkerPool) { w.Spec.Worker.Concurrency = 7 },
		"window":      func(w *v1alpha1.WorkerPool) { w.Spec.Worker.FlowControlWindow = 8 },
		"weight":      func(w *v1alpha1.WorkerPool) { w.Spec.Weight = 1 },
		"drain":       func(w *v1alpha1.WorkerPool) { w.Spec.Drain.Timeout = &metav1.Duration{Duration: time.Minute} },
	} {
		changed := testPool(1, change)
		next, isNew := revisionFor(t, changed, stored(first))
		require.True(t, isNew, name)
		require.Equal(t, int64(2), next.Revision, name)
		b := blueprintsOf(changed, stored(first))[first.Labels[v1alpha1.LabelRevision]]
		require.Equal(t, testPool(1).Spec, b.applyTo(changed).Spec, "the pool can go back from another %s", name)
	}
}

func TestARevisionWithoutSettingsHasThoseOfTheSpec(t *testing.T) {
	// The template is as another version of the library may have written it.
	older := testRevision("older", 1)
	older.Data.Raw = []byte(`{"template":{"spec":{"containers":[{"image":"example","name":"worker","resources":{"limits":{"cpu":"1000m"}}}]},"metadata":{"creationTimestamp":null}},"membership":"Attached"}`)
	pool := testPool(1, func(w *v1alpha1.WorkerPool) {
		w.Spec.Template.Spec.Containers[0].Resources.Limits = corev1.ResourceList{corev1.ResourceCPU: quantity("1")}
		w.Spec.Worker.Concurrency = 4
	})
	current, _ := revisionFor(t, pool, stored(older))
	require.Equal(t, older, current, "no pod has to be replaced")
}
