//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"github.com/workpull/operator/api/v1alpha1"
)

// loadingServer listens at once, and answers 503 for a number of seconds after its first request.
const loadingServer = `
import functools, http.server, os, time

loaded = functools.cache(lambda: time.monotonic() + %d)

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if time.monotonic() > loaded() else 503)
        self.end_headers()

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        print("job attempt", self.headers["Workpull-Attempt"], time.monotonic() > loaded(), self.headers["X-Key"], flush=True)
        self.do_GET()

http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// The Producer's Service gives each pod a variable WORKPULL_PRODUCER_PORT, which is also the name of a setting.
func TestLoadingServerGetsItsJobWithThePoolsHeaders(t *testing.T) {
	shareOperator(t)
	const producer, key = "workpull-producer", "a$$b $(WORKPULL_POOL)"
	w := newRestrictedWorld(t, "loading-server")
	in := w.start(w.producer(producer))
	in.submit("a", greeting{})
	w.create(w.pool("workers", producer, 1, python(fmt.Sprintf(loadingServer, 10)), func(p *v1alpha1.WorkerPool) {
		p.Spec.Worker.Handler.HTTP.ReadyPath = "/health"
		p.Spec.Worker.Handler.HTTP.Headers = &map[string]v1alpha1.HeaderValue{"X-Key": key}
	}))
	in.awaitDone("a")
	w.follow("workers-0").await(w, "job attempt 1 True "+key)
}

// The agent tries a job every second, which must not restart the pod's deadline.
func TestServerThatStaysUnavailableIsReplaced(t *testing.T) {
	shareOperator(t)
	w := newRestrictedWorld(t, "unavailable-server")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1, python(fmt.Sprintf(loadingServer, 3600)), func(p *v1alpha1.WorkerPool) {
		p.Spec.Worker.Handler.HTTP.UnavailableOn = &[]int32{503}
		p.Spec.StartupDeadlineSeconds = new(int32(30))
	}))
	in.submit("a", greeting{})
	w.awaitGone("workers-0")
}
