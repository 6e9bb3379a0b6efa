package controllers_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// A sidecar of the first release may listen on what is now the admin port. The variable that moves
// the port comes with the image that reads it.
func TestUpgradeReplacesNoProducerThatListsTheAdminPort(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	sidecar := corev1.Container{Name: "exporter", Image: "example.com/exporter:1", Ports: []corev1.ContainerPort{{ContainerPort: 8082, Protocol: corev1.ProtocolTCP}}}
	p := newProducer(ns, "jobs")
	p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{sidecar}}}
	create(t, p)
	workload := &unstructured.Unstructured{}
	readReleased(t, "memory", ns, p.UID, &workload.Object)
	workload.SetAnnotations(nil)
	pod := workload.Object["spec"].(map[string]any)["template"].(map[string]any)["spec"].(map[string]any)
	pod["containers"] = append(pod["containers"].([]any), sidecar)
	data, err := json.Marshal(workload)
	require.NoError(t, err)
	require.NoError(t, api.Patch(t.Context(), workload, client.RawPatch(types.ApplyPatchType, data), client.FieldOwner(children.FieldOwner)))
	p.Status.ObservedGeneration = p.Generation
	require.NoError(t, api.Status().Update(t.Context(), p))
	before, _ := templateOf(t, ns, &appsv1.Deployment{})

	first, stop := operatorOf(t, ns, "example.com/workpull:2") // adopts the template
	quiet(t, first)
	stop()
	second, _ := operatorOf(t, ns, "example.com/workpull:3") // reads it from the annotation
	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Intake.Service.Port = 81 })
	waitForCondition(t, p, "Degraded", "False AsExpected")
	quiet(t, second)
	after, _ := templateOf(t, ns, &appsv1.Deployment{})
	require.Equal(t, before, after)

	require.NoError(t, api.Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(upgradeOnPurpose))))
	eventually(t, "the upgraded producer has another admin port", func(c *complaints) {
		template, _ := templateOf(t, ns, &appsv1.Deployment{})
		assert.Contains(c, template, `{"name":"WORKPULL_ADMIN_PORT","value":"8083"}`)
	})
}
