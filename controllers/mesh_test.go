package controllers_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

const (
	skippedPorts   = "config.linkerd.io/skip-inbound-ports"
	defaultCallers = `[{"ownNamespace":true,"roles":["Change"]}]`
)

// meshedPod makes the pod of the Producer jobs, with a sidecar as a mesh injects it.
func meshedPod(t *testing.T, ns, sidecar string, env ...corev1.EnvVar) *corev1.Pod {
	t.Helper()
	template := waitForTemplate(t, ns, mutualTLS)
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace, pod.Name = ns, "producer"
	pod.Spec.InitContainers = []corev1.Container{{Name: sidecar, Image: "proxy", Env: env, RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
	create(t, pod)
	return pod
}

func waitForCallers(t *testing.T, ns, callers string) {
	t.Helper()
	eventually(t, "the callers "+callers, func(c *complaints) {
		assert.Equal(c, callers, string(waitForKeys(t, ns, "jobs").Data["jobs.callers"]))
	})
}

func admitAnyone(p *v1alpha1.Producer) {
	p.Spec.Intake.Auth = &v1alpha1.IntakeAuth{Callers: []v1alpha1.Caller{{Anyone: true, Roles: []v1alpha1.CallerRole{v1alpha1.CallerRead}}}}
}

func TestListedCallersReturnTheIntakeToTheMesh(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	p := producerWithTransport(ns, "jobs", "")
	create(t, p)
	pod := meshedPod(t, ns, "linkerd-proxy", corev1.EnvVar{Name: "LINKERD2_PROXY_INBOUND_DEFAULT_POLICY", Value: "all-authenticated"})
	require.Contains(t, pod.Annotations[skippedPorts], "8080")
	require.Contains(t, waitForCondition(t, p, "Degraded", "True MeshDemandsTLS"), "Linkerd's default inbound policy all-authenticated")
	waitForCallers(t, ns, "[]")

	change(t, p, admitAnyone)
	require.Contains(t, waitForEvent(t, p, v1alpha1.EventPodsReplaced), "a change to spec.intake.auth;")
	eventually(t, "a template with the intake in the mesh", func(c *complaints) {
		assert.NotContains(c, waitForTemplate(t, ns, mutualTLS).Annotations[skippedPorts], "8080")
	})
	waitForCallers(t, ns, "[]") // the old pod would admit those whom the mesh refuses
	require.NoError(t, api.Delete(t.Context(), pod))
	waitForCallers(t, ns, `[{"anyone":true,"roles":["Read"]}]`)
}

func TestAMemoryQueueIsNotLostToReturnToTheMesh(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	p := newProducer(ns, "jobs")
	p.Spec.Security.Transport = mutualTLS
	create(t, p)
	meshedPod(t, ns, "linkerd-proxy")
	waitForCallers(t, ns, defaultCallers)
	change(t, p, admitAnyone)
	require.Contains(t, waitForCondition(t, p, "Degraded", "True IntakeOutsideMesh"), "kubectl workpull restart jobs")
	waitForCallers(t, ns, "[]")
	require.Contains(t, waitForTemplate(t, ns, mutualTLS).Annotations[skippedPorts], "8080")
}

func TestIstiosStrictModeClosesTheDefaultIntake(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	object := func(text string, values ...any) *unstructured.Unstructured {
		o := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal(fmt.Appendf(nil, text, values...), o))
		return o
	}
	for _, shared := range []client.Object{&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "istio-system"}}, object(`
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: peerauthentications.security.istio.io}, spec: {
  group: security.istio.io, scope: Namespaced, names: {kind: PeerAuthentication, plural: peerauthentications},
  versions: [{name: v1beta1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`)} {
		require.NoError(t, client.IgnoreAlreadyExists(api.Create(t.Context(), shared)))
	}
	o, _ := operator(t, ns)
	p := producerWithTransport(ns, "jobs", "")
	create(t, p)
	meshedPod(t, ns, "istio-proxy")

	for i, step := range []struct{ namespace, spec, callers string }{
		{"istio-system", "{mtls: {mode: STRICT}}", "[]"},
		{ns, "{mtls: {mode: PERMISSIVE}}", defaultCallers},
		{ns, "{selector: {matchLabels: {app: web}}, mtls: {mode: STRICT}}", defaultCallers},
		{ns, "{selector: {matchLabels: {workpull.dev/producer: jobs}}, mtls: {mode: UNSET}, portLevelMtls: {'8080': {mode: STRICT}}}", "[]"},
	} {
		policy := object("{apiVersion: security.istio.io/v1beta1, kind: PeerAuthentication, metadata: {namespace: %s, name: %s-%d}, spec: %s}", step.namespace, ns, i, step.spec)
		eventually(t, "the kind is served", func(c *complaints) { assert.NoError(c, api.Create(t.Context(), policy)) })
		reconcileAll(t, o)
		waitForCallers(t, ns, step.callers)
	}
	require.Contains(t, waitForCondition(t, p, "Ready", "False MeshDemandsTLS"), "PeerAuthentication "+ns+"/"+ns+"-3")
}

func TestTheStatusShowsWhomTheIntakeRefuses(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	p, program := newProducer(ns, "jobs"), controltest.New()
	port, _ := program.Serve(t)
	create(t, p)
	activeProducer(t, ns, "jobs-0", port)
	const refusals = "the intake keeps refusing clients"
	program.SetIntake(control.IntakeTrouble{Refusals: refusals})
	o, _ := operator(t, ns)
	require.Equal(t, refusals, waitForCondition(t, p, "ClientsRefused", "True RefusalsLast"))
	waitForCondition(t, p, "Degraded", "False AsExpected")
	require.Equal(t, "Warning: "+refusals, waitForEvent(t, p, v1alpha1.ReasonRefusalsLast))

	program.SetIntake(control.IntakeTrouble{PodsUnknown: true})
	eventually(t, "the other trouble", func(c *complaints) {
		reconcileAll(t, o)
		read(t, ns, p.Name, p)
		assert.Nil(c, meta.FindStatusCondition(p.Status.Conditions, "ClientsRefused"))
	})
	require.Contains(t, waitForCondition(t, p, "Degraded", "True PodsUnknown"), "allow the API server in your NetworkPolicy")
}
