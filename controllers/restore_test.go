package controllers_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
)

// A restore leaves objects without owners. It changes their namespace and maybe their labels, from which a worker takes its names.
func TestRestoredWorkerIsReplacedIfItWasMadeForAnother(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ namespace, pool, producer, label string }{
		"the same":         {"", "pool", "jobs", "jobs"},
		"namespace":        {"original", "pool", "jobs", "jobs"},
		"pool":             {"", "copy", "jobs", "jobs"},
		"Producer":         {"", "pool", "copy", "copy"},
		"only producerRef": {"", "pool", "copy", "jobs"},
	} {
		ns := namespace(t)
		if c.namespace == "" {
			c.namespace = ns
		}
		pool, pod := &v1alpha1.WorkerPool{}, &corev1.Pod{}
		readReleased(t, "pool", ns, "", pool)
		readReleased(t, "worker", c.namespace, "", pod)
		pool.Name, pool.Spec.ProducerRef.Name = c.pool, c.producer
		pod.Namespace, pod.Name, pod.OwnerReferences = ns, c.pool+"-0", nil
		pod.Labels[v1alpha1.LabelPool], pod.Labels[v1alpha1.LabelProducer] = c.pool, c.label
		create(t, newProducer(ns, c.producer), pool, pod)
		report(t, pod, runs(true))
		reconcile(t, poolReconciler(api, stopped()), pool)
		after := podsOf(t.Context(), t, ns, c.pool)[pod.Name]
		assert.Equal(t, c.producer == c.label, after != nil && after.DeletionTimestamp == nil, name)
	}
}

func TestRestoredProducerGetsPodsThatItsWorkersCanJoin(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	var restored appsv1.Deployment
	readReleased(t, "memory", "original", "", &restored)
	p := newProducer(ns, "jobs")
	create(t, p)
	restored.Namespace, restored.OwnerReferences = ns, nil
	restored.Annotations = map[string]string{children.RenderedAnnotation: encoded(t, map[string]any{"spec": p.Spec, "template": restored.Spec.Template})}
	create(t, &restored)
	_, err := producerReconciler(api, stopped()).Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(p)})
	require.NoError(t, err)

	read(t, ns, restored.Name, &restored)
	require.NotContains(t, encoded(t, []any{restored.Annotations, restored.Spec}), "original")
	position := func(name string) int {
		return slices.IndexFunc(restored.Spec.Template.Spec.Containers[0].Env, func(e corev1.EnvVar) bool { return e.Name == name })
	}
	require.Less(t, position(podenv.PodNamespace), position(podenv.System), "the kubelet expands only earlier variables")
}

func encoded(t *testing.T, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	require.NoError(t, err)
	return string(text)
}
