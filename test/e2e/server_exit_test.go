//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/workpull/operator/api/v1alpha1"
)

// oneJobServer answers one job without a length, and exits. It closes its port first, so that
// a busy machine cannot make it look alive.
const oneJobServer = `
import http.server, os

class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.server_close()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"done")

server = http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler)
while server.fileno() >= 0:
    server.handle_request()
`

// The agent reads the exit code of another container, without privileges.
func TestServerThatExitsAfterItsJobConfirmsIt(t *testing.T) {
	shareOperator(t)
	w := newRestrictedWorld(t, "server-exit")
	confirms := func(name string, change func(*v1alpha1.WorkerPool)) {
		in := w.start(w.producer(name, func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 1 }),
			w.pool(name+"-workers", name, 1, python(oneJobServer), change))
		in.submit("a", greeting{})
		in.awaitDone("a")
	}
	confirms("hidden", func(p *v1alpha1.WorkerPool) {
		p.Spec.Template.Spec.ShareProcessNamespace = new(false)
		p.Spec.Worker.Handler.HTTP.ConfirmOnClose = true
		// As process 1, Python would ignore SIGTERM.
		p.Spec.Template.Spec.Containers[0].Command[2] = "import signal, sys; signal.signal(signal.SIGTERM, lambda *_: sys.exit())" + oneJobServer
	})
	kernel := w.kubectl("get", "nodes", "-o", "jsonpath={.items[0].status.nodeInfo.kernelVersion}")
	if version.MustParseGeneric(kernel).LessThan(version.MajorMinor(6, 15)) {
		t.Skip("the other cases need Linux 6.15")
	}
	confirms("same-user", func(*v1alpha1.WorkerPool) {})
	confirms("other-user", func(p *v1alpha1.WorkerPool) {
		p.Spec.Template.Spec.Containers[0].SecurityContext = &corev1.SecurityContext{RunAsUser: new(int64(1000))}
	})
}
