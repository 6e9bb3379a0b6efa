package children

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func withPodAnnotations(annotations map[string]string) func(*v1alpha1.Producer) {
	return func(p *v1alpha1.Producer) {
		p.Spec.Template = &corev1.PodTemplateSpec{}
		p.Spec.Template.Annotations = annotations
	}
}

func withFSGroup(group int64) func(*v1alpha1.Producer) {
	return func(p *v1alpha1.Producer) {
		p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{SecurityContext: &corev1.PodSecurityContext{FSGroup: &group}}}
	}
}

func TestClusterAutoscalerEvictsProducersWhoseQueueSurvives(t *testing.T) {
	pinned := map[string]string{"cluster-autoscaler.kubernetes.io/safe-to-evict": "false"}
	allowed := map[string]string{"cluster-autoscaler.kubernetes.io/safe-to-evict": "true"}
	movable := map[string]string{"cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": "workpull-tmp"}
	image := func(p *v1alpha1.Producer) {
		p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "producer", Image: "own"}}}}
	}
	for name, test := range map[string]struct {
		producer *v1alpha1.Producer
		want     map[string]string
	}{
		"memory":                     {producer(), pinned},
		"memory, own image":          {producer(image), pinned},
		"ephemeral":                  {producer(ephemeral), pinned},
		"volume":                     {producer(onVolume()), movable},
		"postgres":                   {producer(inPostgres(1)), movable},
		"standbys":                   {producer(inPostgres(2)), movable},
		"postgres, own image":        {producer(inPostgres(1), image), map[string]string{}},
		"the user allows it":         {producer(withPodAnnotations(allowed)), allowed},
		"the user lists the volumes": {producer(withPodAnnotations(movable)), movable},
		"the user forbids it":        {producer(onVolume(), withPodAnnotations(pinned)), pinned},
	} {
		got := podTemplate(workload(t, test.producer).Config).Annotations
		maps.DeleteFunc(got, func(key, _ string) bool { return !strings.Contains(key, "evict") && key != doNotDisrupt })
		require.Equal(t, test.want, got, name)
	}
}

// The user may ask for the value that has become the default since the pods were made.
func TestDefaultsThatThePodsLackHideNoChange(t *testing.T) {
	const fsGroup = "spec.template.spec.securityContext.fsGroup"
	plain := producer(ephemeral)
	for name, test := range map[string]struct {
		then, now *v1alpha1.Producer
		group     FSGroup
		want      []string
	}{
		"no change":          {plain, plain, 0, nil},
		"no change or group": {plain, plain, NoFSGroup, nil},
		"an annotation": {plain, producer(ephemeral, withPodAnnotations(map[string]string{safeToEvict: "false"})), 0,
			[]string{"spec.template.metadata.annotations"}},
		"the group that the pods have": {plain, producer(ephemeral, withFSGroup(65532)), 0, nil},
		"a group for pods without one": {plain, producer(ephemeral, withFSGroup(65532)), NoFSGroup, []string{fsGroup}},
		"the user's group is removed":  {producer(ephemeral, withFSGroup(65532)), plain, NoFSGroup, []string{fsGroup}},
	} {
		template, err := applyTemplate(producerPod(test.then, stock, test.group))
		require.NoError(t, err)
		others, _, err := (&Rendering{Spec: test.then.Spec, Template: template}).Changes(test.now)
		require.NoError(t, err)
		require.Equal(t, test.want, others, name)
	}
}
