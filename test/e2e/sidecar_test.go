//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/workpull/operator/api/v1alpha1"
)

// lateSidecar listens on 8082 only after the producer is ready.
const lateSidecar = `
import http.client, http.server, time
while True:
    try:
        connection = http.client.HTTPConnection("127.0.0.1", 8081)
        connection.request("GET", "/readyz")
        if connection.getresponse().status == 200:
            break
    except OSError:
        pass
    time.sleep(0.1)
http.server.HTTPServer(("0.0.0.0", 8082), http.server.BaseHTTPRequestHandler).serve_forever()
`

func TestSidecarKeepsPort8082(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "sidecar")
	sidecar := func(probe *corev1.Probe, args ...string) func(*v1alpha1.Producer) {
		return func(p *v1alpha1.Producer) {
			p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{
				ShareProcessNamespace: new(true), // as process 1, Python would ignore SIGTERM
				Containers: []corev1.Container{{
					Name: "exporter", Image: env.image("e2e-python"), Command: []string{"python3"}, Args: args, ReadinessProbe: probe,
				}},
			}}
		}
	}
	listening := &corev1.Probe{PeriodSeconds: 1, ProbeHandler: corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(8082)}}}
	const serve = `import http.server as s; s.HTTPServer(("0.0.0.0", %d), s.BaseHTTPRequestHandler).serve_forever()`
	w.create(
		w.producer("unlisted", withoutCallers, sidecar(listening, "-c", fmt.Sprintf(serve, 8082))),
		w.producer("elsewhere", sidecar(nil, "-c", fmt.Sprintf(serve, 7000))),
		w.producer("late", sidecar(nil, "-c", lateSidecar)))
	cli := w.plugin()

	w.awaitProducer("elsewhere")
	cli.run("jobs", "elsewhere")

	w.kubectl("wait", "producer/unlisted", "--for=condition=Available", patience)
	cli.refuses("containers[].ports", "jobs", "unlisted")
	for _, status := range w.producerPod("unlisted").Status.ContainerStatuses {
		require.Zero(t, status.RestartCount, status.Name)
	}

	w.eventually("the condition names the field", func() error {
		if messages := w.kubectl("get", "producer", "late", "-o", "jsonpath={.status.conditions[*].message}"); !strings.Contains(messages, "containers[exporter].ports") {
			return fmt.Errorf("the messages are %q", messages)
		}
		return nil
	})
	update(w, "late", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) {
		p.Spec.Template.Spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 8082}}
	})
	w.awaitProducer("late")
	cli.run("jobs", "late")
}
