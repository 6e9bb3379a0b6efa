package children

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// listing gives the reserved container of a Producer the user's ports.
func listing(ports ...corev1.ContainerPort) corev1.Container {
	return corev1.Container{Name: podenv.ProducerContainer, Ports: ports}
}

func targets(t *testing.T, service Child) map[string]intstr.IntOrString {
	t.Helper()
	config, ok := service.Config.(*corev1ac.ServiceApplyConfiguration)
	require.True(t, ok)
	ports := map[string]intstr.IntOrString{}
	for _, port := range config.Spec.Ports {
		ports[*port.Name] = *port.TargetPort
	}
	return ports
}

// A sidecar of the first release may listen on the port that the control service has now.
func TestControlServiceLeavesPortsToOthers(t *testing.T) {
	port := func(p int32) []corev1.ContainerPort { return []corev1.ContainerPort{{ContainerPort: p}} }
	for name, test := range map[string]struct {
		template corev1.PodSpec
		want     string // "" stands for the default
	}{
		"none":         {},
		"another port": {corev1.PodSpec{Containers: []corev1.Container{{Name: "exporter", Ports: port(9187)}}}, ""},
		"a sidecar":    {corev1.PodSpec{Containers: []corev1.Container{{Name: "exporter", Ports: port(9004)}}}, "9005"},
		"two sidecars": {corev1.PodSpec{
			InitContainers: []corev1.Container{{Name: "proxy", Ports: port(9005)}},
			Containers:     []corev1.Container{{Name: "exporter", Ports: port(9004)}},
		}, "9006"},
		"the user's choice": {corev1.PodSpec{Containers: []corev1.Container{
			{Name: podenv.ProducerContainer, Env: []corev1.EnvVar{{Name: podenv.ControlPort, Value: "7000"}}},
			{Name: "exporter", Ports: port(9004)},
		}}, "7000"},
	} {
		t.Run(name, func(t *testing.T) {
			template := ProducerTemplate(producer(func(p *v1alpha1.Producer) {
				p.Spec.Template = &corev1.PodTemplateSpec{Spec: test.template}
			}), stock)
			got := ""
			for _, e := range container(&template.Spec, podenv.ProducerContainer).Env {
				if e.Name == podenv.ControlPort {
					got = e.Value
				}
			}
			require.Equal(t, test.want, got)
		})
	}
}

// The Services lead to where the program listens, whatever ports the user lists.
func TestServicesLeadToTheProgram(t *testing.T) {
	withArgs := func(c corev1.Container, args ...string) corev1.Container {
		c.Args = args
		return c
	}
	withImage := func(c corev1.Container) corev1.Container {
		c.Image = "example.com/own:1"
		return c
	}
	for name, test := range map[string]struct {
		containers []corev1.Container
		intake     int32
	}{
		"none":                                 {nil, 8080},
		"the same number under another name":   {[]corev1.Container{listing(corev1.ContainerPort{Name: "http", ContainerPort: 8080})}, 8080},
		"the same number without a name":       {[]corev1.Container{listing(corev1.ContainerPort{ContainerPort: 8080})}, 8080},
		"the same number over UDP":             {[]corev1.Container{listing(corev1.ContainerPort{Name: "intake", ContainerPort: 8080, Protocol: corev1.ProtocolUDP})}, 8080},
		"the same number on the node":          {[]corev1.Container{listing(corev1.ContainerPort{Name: "http", ContainerPort: 8080, HostPort: 8080})}, 8080},
		"the same name with another number":    {[]corev1.Container{listing(corev1.ContainerPort{Name: "intake", ContainerPort: 9999})}, 8080},
		"the same name in another container":   {[]corev1.Container{{Name: "sidecar", Image: "x", Ports: []corev1.ContainerPort{{Name: "intake", ContainerPort: 9999}}}}, 8080},
		"the stock program in an image copied": {[]corev1.Container{withImage(withArgs(listing(corev1.ContainerPort{Name: "intake", ContainerPort: 9999}), "producer"))}, 8080},
		"the stock program told to use it":     {[]corev1.Container{withArgs(listing(corev1.ContainerPort{Name: "intake", ContainerPort: 9999}), "producer", "--intake-port=9999")}, 9999},
		"another program that says so":         {[]corev1.Container{withImage(listing(corev1.ContainerPort{Name: "intake", ContainerPort: 9999}))}, 9999},
		"another program that names no port":   {[]corev1.Container{withImage(listing(corev1.ContainerPort{ContainerPort: 9999}))}, 8080},
	} {
		t.Run(name, func(t *testing.T) {
			p := producer(func(p *v1alpha1.Producer) {
				if test.containers != nil {
					p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: test.containers}}
				}
			})
			require.Equal(t, map[string]intstr.IntOrString{"intake": intstr.FromInt32(test.intake)}, targets(t, IntakeService(p)))
			template := ProducerTemplate(p, stock)
			require.Equal(t, test.intake, IntakePort(&template.Spec), "the pod is asked where clients are sent")
			require.Equal(t, map[string]intstr.IntOrString{
				"remoting": intstr.FromInt32(9000), "gossip": intstr.FromInt32(9001),
				"peers": intstr.FromInt32(9002), "link": intstr.FromInt32(9003),
			}, targets(t, ClusterService(p)))
		})
	}
}

// A producer announces itself to the remoting port of the pods that it selects.
func TestAProducerSelectsTheWorkersOfItsPools(t *testing.T) {
	selector, err := labels.Parse(podenv.WorkerSelector("jobs"))
	require.NoError(t, err)
	require.True(t, selector.Matches(labels.Set(PoolLabels("workers", "jobs"))))
	require.False(t, selector.Matches(labels.Set(PoolLabels("workers", "mails"))))
	require.False(t, selector.Matches(labels.Set(ProducerLabels("jobs"))))
}
