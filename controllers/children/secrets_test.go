package children

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

func TestTheWorkerLearnsWhichVariablesComeFromSecrets(t *testing.T) {
	fromSecret := &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{Key: "a"}}
	variables := []corev1.EnvVar{{Name: "PARTNER", ValueFrom: fromSecret}, {Name: "COLOR", Value: "red"}, {Name: "DSN", ValueFrom: fromSecret}}
	const names = "WORKPULL_SECRET_VARIABLES"
	listed := func(variables ...corev1.EnvVar) string {
		return env(handlerPod(func(p *corev1.PodSpec) { p.Containers[0].Env = variables }).Containers[0])[names]
	}
	require.Equal(t, "PARTNER,DSN", listed(variables...))
	require.Equal(t, "OWN", listed(append(variables, corev1.EnvVar{Name: names, Value: "OWN"})...))
}
