package agent

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"sync/atomic"
)

// errNotServe is why an answer does not count in a program that uses serve.
var errNotServe = errors.New("the program uses serve, and the answer came from another server, such as one for health checks")

// serveClaim is the file by which the Python or TypeScript package says that its program uses serve. From then on,
// jobs go only to the port of serve, and PORT is the program's own. The file outlasts restarts of both containers.
// It is empty after an import of the package, and has content after the call of serve. The zero value is never made.
type serveClaim struct {
	file string
	port int
	// needsCall is true if the pool names a route. Only a plain HTTP handler needs one, so an import does not count.
	needsCall bool
	seen      atomic.Bool
}

func (c *serveClaim) made() bool {
	if c.file != "" && !c.seen.Load() {
		if info, err := os.Stat(c.file); err == nil && (info.Size() > 0 || !c.needsCall) {
			c.seen.Store(true)
		}
	}
	return c.seen.Load()
}

func (c *serveClaim) address() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(c.port)) }

// explain adds to a failure to connect to serve why no other server gets the jobs.
func (c *serveClaim) explain(cause error) error {
	if c.needsCall {
		return cause
	}
	return fmt.Errorf("the program imports the package workpull, and serve is not running; call serve, wait for Celery's worker, or for a plain HTTP handler "+
		"set spec.worker.handler.http.path to /?plain (without a manifest, put 'env WORKPULL_SERVE_FILE=' before its command): %w", cause)
}
