package dev

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/plugin/dev/manifest"
)

func TestSettingsOfTheServiceAreNamedAsIgnored(t *testing.T) {
	p := &v1alpha1.Producer{}
	p.Name = "jobs"
	p.SetDefaults()
	o := Options{Manifests: &manifest.Set{}}
	o.Manifests.Producers = []*v1alpha1.Producer{p}
	const note = "Ignored in Producer jobs: intake.service."
	require.NotContains(t, differences(&o), note)
	p.Spec.Intake.Service.Annotations = &map[string]string{"example.com/internal": "true"}
	require.Contains(t, differences(&o), note)
	p.Spec.Security.NetworkPolicy = &v1alpha1.NetworkPolicy{}
	require.Contains(t, differences(&o), "Ignored in Producer jobs: intake.service, security.networkPolicy.")
	p.Spec.Security = v1alpha1.Security{Transport: v1alpha1.TransportMutualTLS}
	require.Contains(t, differences(&o), "Ignored in Producer jobs: intake.service, security.transport.")
	require.Equal(t, v1alpha1.TransportPlain, children.TransportOf(&producerPod(p).Spec))
	p.Spec.Intake.TLS, p.Spec.Intake.Auth = &v1alpha1.IntakeTLS{SecretName: "https"}, &v1alpha1.IntakeAuth{}
	require.Contains(t, differences(&o), "Ignored in Producer jobs: intake.service, intake.tls, intake.auth, security.transport.")
	p.Spec.Intake.TLS, p.Spec.Intake.Auth.Callers = nil, []v1alpha1.Caller{{}}
	require.NotContains(t, differences(&o), "clear text")
	p.Spec.Intake.TLS = &v1alpha1.IntakeTLS{SecretName: "https"}
	pod := &producerPod(p).Spec
	require.NotRegexp(t, "(?i)https", fmt.Sprint(pod.Volumes))
	main := container(pod, v1alpha1.ProducerContainer)
	require.NotRegexp(t, "(?i)callers", fmt.Sprint(main.Env, main.Args))
}
