package children

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestEvictionAnnotationsOfOthersStay(t *testing.T) {
	type annotations = map[string]string
	for name, test := range map[string]struct{ template, pod, want annotations }{
		"a pod of the first release": {want: annotations{safeToEvict: "true"}},
		"protected by the operator": {pod: annotations{evictableAnnotation: "false", safeToEvict: "false", doNotDisrupt: "true"},
			want: annotations{safeToEvict: "true"}},
		"protected by the template": {template: annotations{safeToEvict: "false"},
			pod: annotations{evictableAnnotation: "false", safeToEvict: "false", doNotDisrupt: "true"}, want: annotations{safeToEvict: "false"}},
		"protected by a person": {pod: annotations{safeToEvict: "false", doNotDisrupt: "true"},
			want: annotations{safeToEvict: "false", doNotDisrupt: "true"}},
	} {
		var pool v1alpha1.WorkerPool
		pool.Spec.Template.Annotations = test.template
		test.want[evictableAnnotation] = "true"
		require.Equal(t, test.want, EvictionAnnotations(&pool, test.pod, true), name)
	}
}

func TestNewTemplateDoesNotLeaveAnOlderPodUnprotected(t *testing.T) {
	var pool v1alpha1.WorkerPool
	older := EvictionAnnotations(&pool, nil, true)
	pool.Spec.Template.Annotations = autoscalerAnnotations["false"]
	require.Subset(t, EvictionAnnotations(&pool, older, false), pool.Spec.Template.Annotations)
}
