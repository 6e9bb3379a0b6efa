package children_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// The operator has no deadline for a producer's start, so the kubelet must restart a hung producer.
func TestStartupProbeOfAProducerEndsAHangWithinTwelveMinutes(t *testing.T) {
	for image, want := range map[string]struct {
		path string
		load time.Duration
	}{
		"":                  {"/healthz?startup=10s", time.Minute},
		"example.com/own:1": {"/healthz", 10 * time.Minute},
	} {
		p := &v1alpha1.Producer{Spec: v1alpha1.ProducerSpec{
			Queue:    v1alpha1.Queue{Memory: &v1alpha1.MemoryQueue{}},
			Template: &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "producer", Image: image}}}},
		}}
		p.SetDefaults()
		probe := children.ProducerTemplate(p, children.StockImage{Name: "stock"}).Spec.Containers[0].StartupProbe
		require.Equal(t, want.path, probe.HTTPGet.Path)
		require.GreaterOrEqual(t, time.Duration(probe.FailureThreshold*probe.PeriodSeconds)*time.Second, want.load)
		require.LessOrEqual(t, time.Duration(probe.FailureThreshold*probe.TimeoutSeconds)*time.Second, 12*time.Minute)
	}
}

func TestStartupProbeOfAWorkerWaitsForReadinessAndOutlastsTheDeadline(t *testing.T) {
	own := &corev1.Probe{ProbeHandler: corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: []string{"true"}}}}
	startupProbe := func(c corev1.Container) *corev1.Probe {
		c.Name = "worker"
		w := &v1alpha1.WorkerPool{Spec: v1alpha1.WorkerPoolSpec{StartupDeadlineSeconds: new(int32(90))}}
		w.Spec.Template.Spec.Containers = []corev1.Container{c}
		w.SetDefaults()
		return children.WorkerPod(w, 0, "revision").Spec.Containers[0].StartupProbe
	}
	ours := &corev1.Probe{
		ProbeHandler:  corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/healthz?startup=60s", Port: intstr.FromInt32(8081), Scheme: "HTTP"}},
		PeriodSeconds: 1, TimeoutSeconds: 62, SuccessThreshold: 1, FailureThreshold: 120,
	}
	require.Equal(t, ours, startupProbe(corev1.Container{}))
	require.Equal(t, ours, startupProbe(corev1.Container{ReadinessProbe: own}))
	require.Equal(t, own, startupProbe(corev1.Container{StartupProbe: own}))
	require.Nil(t, startupProbe(corev1.Container{LivenessProbe: own, ReadinessProbe: own}), "the kubelet may not reach the health port")
	require.Equal(t, ours, startupProbe(corev1.Container{LivenessProbe: own}), "the operator's readiness probe would fail in each start")
}

func producerWithLivenessProbe(image string) *v1alpha1.Producer {
	p := &v1alpha1.Producer{Spec: v1alpha1.ProducerSpec{
		Queue: v1alpha1.Queue{Memory: &v1alpha1.MemoryQueue{}},
		Template: &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: "producer", Image: image, LivenessProbe: &corev1.Probe{InitialDelaySeconds: 3600},
		}}}},
	}}
	p.SetDefaults()
	return p
}

func TestOnlyTheStockProducerGetsAStartupProbeBesideItsOwnLivenessProbe(t *testing.T) {
	startupProbe := func(image string) *corev1.Probe {
		return children.ProducerTemplate(producerWithLivenessProbe(image), children.StockImage{Name: "stock"}).Spec.Containers[0].StartupProbe
	}
	require.NotNil(t, startupProbe(""))
	require.Nil(t, startupProbe("example.com/own:1"), "this program may load for as long as its liveness probe allows")
}

func TestRunningProducerWithoutAStartupProbeIsNotReplaced(t *testing.T) {
	p := producerWithLivenessProbe("")
	earlier := &children.Rendering{Spec: p.Spec, Template: corev1ac.PodTemplateSpec().WithSpec(corev1ac.PodSpec().WithContainers(
		corev1ac.Container().WithName("producer").WithLivenessProbe(corev1ac.Probe().WithInitialDelaySeconds(3600))))}
	replacing, _, err := earlier.Changes(p)
	require.NoError(t, err)
	require.Empty(t, replacing)
}
