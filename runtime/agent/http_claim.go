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
// The zero value is never made.
type serveClaim struct {
	file string
	port int
	seen atomic.Bool
}

func (c *serveClaim) made() bool {
	if c.file != "" && !c.seen.Load() {
		if _, err := os.Stat(c.file); err == nil {
			c.seen.Store(true)
		}
	}
	return c.seen.Load()
}

func (c *serveClaim) address() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(c.port)) }

// explain adds to a failure to connect to serve why no other server gets the jobs.
func (c *serveClaim) explain(cause error) error {
	return fmt.Errorf("the program imports serve, which is not running, and no other server gets its jobs; call serve, "+
		"or start a plain HTTP handler from a file that does not lead to that import: %w", cause)
}
