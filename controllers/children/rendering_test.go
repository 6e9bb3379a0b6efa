package children

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// annotated is the live workload of a Producer, as far as its annotations go.
func annotated(t *testing.T, p *v1alpha1.Producer) *appsv1.Deployment {
	t.Helper()
	r := &Rendering{Spec: p.Spec, Template: podTemplate(workload(t, p).Config)}
	text, err := r.Annotation()
	require.NoError(t, err)
	live := &appsv1.Deployment{}
	live.Annotations = map[string]string{RenderedAnnotation: text}
	return live
}

// A field that came with a later version has its default in a spec that lacks it.
func TestRenderingOfAnOlderSpecHasTheDefaultsOfLaterFields(t *testing.T) {
	p := producer()
	live := annotated(t, p)
	text := live.Annotations[RenderedAnnotation]
	older := strings.Replace(text, `"maxAttempts":25,`, "", 1)
	require.NotEqual(t, text, older)
	live.Annotations[RenderedAnnotation] = older
	r := RenderingOf(live)
	others, settings, err := r.Changes(p)
	require.NoError(t, err)
	require.Empty(t, others)
	require.Empty(t, settings)
	require.Empty(t, r.MissingSettings(p, &corev1.Pod{}), "a variable that came later is missing in older pods")

	p.Spec.Delivery.MaxAttempts = 3
	p.Spec.Template = &corev1.PodTemplateSpec{}
	p.Spec.Template.Annotations = map[string]string{"upgraded": "2"}
	others, settings, err = r.Changes(p)
	require.NoError(t, err)
	require.Equal(t, []string{"spec.template.metadata.annotations"}, others)
	require.Equal(t, []string{"spec.delivery.maxAttempts"}, settings)
}

// A template that is too large for an annotation does without.
func TestRenderingThatIsTooLargeIsNotWritten(t *testing.T) {
	p := producer(func(p *v1alpha1.Producer) {
		p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: "producer", Env: []corev1.EnvVar{{Name: "LARGE", Value: strings.Repeat("x", 100<<10)}},
		}}}}
	})
	require.Empty(t, annotated(t, p).Annotations[RenderedAnnotation])
	require.Nil(t, RenderingOf(annotated(t, p)))
}
