//go:build e2e

package e2e

import (
	"testing"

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

func TestServerThatExitsAfterItsJobConfirmsIt(t *testing.T) {
	shareOperator(t)
	w := newRestrictedWorld(t, "server-exit")
	in := w.start(w.producer("jobs", func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 1 }),
		w.pool("workers", "jobs", 1, python(oneJobServer), func(p *v1alpha1.WorkerPool) { p.Spec.Worker.Handler.HTTP.ConfirmOnClose = true }))
	in.submit("a", greeting{})
	in.awaitDone("a")
}
