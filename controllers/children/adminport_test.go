package children

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

func TestAdminPortLeavesPortsToOthers(t *testing.T) {
	var upToRemoting []int32
	for port := int32(podenv.DefaultAdminPort); port < podenv.DefaultRemotingPort; port++ {
		upToRemoting = append(upToRemoting, port)
	}
	for name, test := range map[string]struct {
		listed         []int32
		env            []corev1.EnvVar
		admin, control string // "" stands for the default
	}{
		"none":                         {},
		"a sidecar":                    {listed: []int32{8082}, admin: "8083"},
		"both ports":                   {listed: []int32{8082, 8083, 9004}, admin: "8084", control: "9005"},
		"the user's choice":            {listed: []int32{8082}, env: []corev1.EnvVar{{Name: podenv.AdminPort, Value: "0"}}, admin: "0"},
		"the control port is there":    {env: []corev1.EnvVar{{Name: podenv.ControlPort, Value: "8082"}}, admin: "8083", control: "8082"},
		"the control port is next":     {listed: []int32{8082}, env: []corev1.EnvVar{{Name: podenv.ControlPort, Value: "8083"}}, admin: "8084", control: "8083"},
		"it displaces the control one": {env: []corev1.EnvVar{{Name: podenv.AdminPort, Value: "9004"}}, admin: "9004", control: "9005"},
		"past the producer's ports":    {listed: upToRemoting, admin: "9004", control: "9005"},
	} {
		t.Run(name, func(t *testing.T) {
			sidecar := corev1.Container{Name: "exporter"}
			for _, port := range test.listed {
				sidecar.Ports = append(sidecar.Ports, corev1.ContainerPort{ContainerPort: port})
			}
			p := producer(func(p *v1alpha1.Producer) {
				p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{
					Containers: []corev1.Container{{Name: podenv.ProducerContainer, Env: test.env}, sidecar},
				}}
			})
			main := ProducerTemplate(p, stock).Spec.Containers[0]
			require.Equal(t, test.admin, env(main)[podenv.AdminPort])
			require.Equal(t, test.control, env(main)[podenv.ControlPort])

			admin := []string{strconv.Itoa(podenv.DefaultAdminPort), test.admin}
			for _, port := range main.Ports {
				require.NotContains(t, admin, strconv.Itoa(int(port.ContainerPort)), "the container does not list it")
			}
			for _, service := range []Child{IntakeService(p), ClusterService(p)} {
				for _, target := range targets(t, service) {
					require.NotContains(t, admin, target.String(), "no Service leads to it")
				}
			}
		})
	}
}
