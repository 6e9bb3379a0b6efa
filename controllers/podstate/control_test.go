package podstate

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/internal/podenv"
)

func TestControlPortIsThatOfTheProducersContainer(t *testing.T) {
	for name, test := range map[string]struct {
		container string
		env       []string
		want      int
	}{
		"not set":             {podenv.ProducerContainer, nil, 9004},
		"another container's": {"sidecar", []string{"9010"}, 9004},
		"set":                 {podenv.ProducerContainer, []string{"9010"}, 9010},
		"set twice":           {podenv.ProducerContainer, []string{"9010", "9011"}, 9011},
		"off":                 {podenv.ProducerContainer, []string{"0"}, 0},
		"from elsewhere":      {podenv.ProducerContainer, []string{""}, 9004},
	} {
		t.Run(name, func(t *testing.T) {
			c := corev1.Container{Name: test.container}
			for _, value := range test.env {
				c.Env = append(c.Env, corev1.EnvVar{Name: podenv.ControlPort, Value: value})
			}
			require.Equal(t, test.want, ControlPort(&corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{c}}}))
		})
	}
}
