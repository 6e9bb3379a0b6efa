package children

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestWhichPortsOfAProducerBypassSidecars(t *testing.T) {
	const own = "8081,9000,9001,9002,9003,9004"
	for spec, want := range map[string]struct{ istio, linkerd, tlsMode, waypoint string }{
		"": {"8080," + own, "8080," + own, "disabled", "none"},
		"intake: {auth: {callers: [{anyone: true, roles: [Read]}]}}": {own, own, "", ""},
		"security: {transport: Plain}":                               {"", "", "", "none"},

		"template: {metadata: {annotations: {" + istioInbound + ": '9090, 8081', " + linkerdInbound + ": '25-30'}}}": {
			"9090,8081,8080,9000,9001,9002,9003,9004", "25-30,8080," + own, "disabled", "none"},
		"intake: {auth: {}}, template: {metadata: {annotations: {" + istioInbound + ": '8080, " + own + "'}}}": {
			"8080, " + own, own, "disabled", ""},
		"intake: {service: {labels: {" + istioWaypoint + ": mine}}}, template: {metadata: {labels: {" + istioTLSMode + ": istio}}}": {
			"8080," + own, "8080," + own, "istio", "mine"},
		"template: {spec: {containers: [{name: producer, args: [producer, --intake-port=7000], ports: [{name: intake, containerPort: 7000}]}, {name: b, image: b, ports: [{containerPort: 9004}]}]}}": {
			"7000,8081,9000,9001,9002,9003,9005", "7000,8081,9000,9001,9002,9003,9005", "disabled", "none"},
	} {
		p := producerWithSpec(t, spec)
		pod, service := ProducerTemplate(p, StockImage{}), IntakeService(p).Config.(*corev1ac.ServiceApplyConfiguration)
		got := want
		got.istio, got.linkerd = pod.Annotations[istioInbound], pod.Annotations[linkerdInbound]
		got.tlsMode, got.waypoint = pod.Labels[istioTLSMode], service.Labels[istioWaypoint]
		require.Equal(t, want, got, spec)
	}
}

func TestCallersAloneReplaceNoPod(t *testing.T) {
	for before, after := range map[string]string{"": "intake: {auth: {}}", "intake: {auth: {}}": ""} {
		p := producerWithSpec(t, before)
		rendered := &Rendering{Spec: p.Spec, Template: podTemplate(workload(t, p).Config)}
		others, settings, err := rendered.Changes(producerWithSpec(t, after))
		require.NoError(t, err)
		require.Empty(t, append(others, settings...))
	}
}

func TestWorkersAndRelaysBypassSidecarsAtTheirOwnPorts(t *testing.T) {
	pool := &v1alpha1.WorkerPool{}
	pool.Spec.Template.Annotations = map[string]string{istioOutbound: "5432"}
	pool.SetDefaults()
	pod := WorkerPod(pool, 0, "a")
	require.NotContains(t, pod.Annotations, istioInbound, "without mutual TLS, the mesh protects them")
	MountWorkerKeys(pool, pod)
	require.Subset(t, pod.Annotations, map[string]string{
		istioInbound: "8081,9000,9001,9002", istioOutbound: "5432,9000,9001,9002,9003",
		linkerdInbound: "8081,9000,9001,9002", linkerdOutbound: "9000,9001,9002,9003",
	})
	require.Equal(t, map[string]string{istioOutbound: "5432"}, pool.Spec.Template.Annotations)

	p := producerWithSpec(t, "sources: [{name: a, sqs: {queueURL: 'https://sqs.example/1/a'}}]")
	r := relayOf(p, &p.Spec.SourceList()[0])
	require.Equal(t, map[string]string{istioInbound: "8081", linkerdInbound: "8081"}, r.pod(StockImage{}).Annotations)
}
