// Package relaytest runs a real producer, and a relay, for the tests of the relay's module.
package relaytest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/job"
)

// Producer is a process of `workpull producer` with an embedded queue. Its jobs stay until StartAgent.
type Producer struct {
	// URL is that of the intake.
	URL string
	// Admin is a client of the admin port.
	Admin *httpapi.Client
	// Process is the current process, which a restart replaces.
	*Process

	args                   []string
	remotingPort, linkPort int
}

// NewProducer starts a producer, which ends with the test. The flags replace the usual ones, as in "--max-pending=10".
func NewProducer(t testing.TB, flags ...string) *Producer {
	t.Helper()
	p := &Producer{args: []string{"producer", "--producer=mails", "--listen-ip=127.0.0.1", "--queue=embedded", "--queue-dir=" + t.TempDir(),
		"--control-port=0", "--health-port=0"}}
	ports := testport.Free(t, 6)
	for i, name := range []string{"intake", "admin", "remoting", "gossip", "peers", "link"} {
		p.args = append(p.args, fmt.Sprintf("--%s-port=%d", name, ports[i]))
	}
	p.args = append(p.args, flags...)
	p.URL = "http://127.0.0.1:" + strconv.Itoa(ports[0])
	p.Admin = &httpapi.Client{URL: "http://127.0.0.1:" + strconv.Itoa(ports[1]), Transport: httpapi.NewTransport(nil)}
	p.remotingPort, p.linkPort = ports[2], ports[5]
	p.Start(t)
	return p
}

// LanesFlag returns the flag that gives a producer these lanes.
func LanesFlag(t testing.TB, names ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "lanes.json")
	require.NoError(t, os.WriteFile(path, []byte(`{"lanes": [{"name": "`+strings.Join(names, `"}, {"name": "`)+`"}]}`), 0o600))
	return "--lanes-file=" + path
}

// Start starts a producer that was killed, with the same queue and ports. It returns when the producer accepts jobs.
func (p *Producer) Start(t testing.TB) {
	t.Helper()
	p.Process = start(t, workpullProgram, nil, p.args...)
	await.True(t, "the producer accepts jobs", func() bool {
		p.RequireRunning(t)
		var status job.Status
		return p.Admin.Call(t.Context(), http.MethodGet, "/v1/status", &status) == nil && status.Accepting == "yes"
	})
}

// StartAgent starts a worker that posts the jobs to an HTTP handler on a port of 127.0.0.1. It holds few jobs at a time,
// so a slow handler soon fills the backlog.
func (p *Producer) StartAgent(t testing.TB, handlerPort int) *Process {
	t.Helper()
	environment := []string{podenv.Producer + "=mails", podenv.ProducerHost + "=127.0.0.1", podenv.HandlerKeepAlive + "=true"}
	for name, value := range map[string]int{
		"WORKPULL_PRODUCER_PORT": p.remotingPort, podenv.LinkPort: p.linkPort, podenv.RemotingPort: testport.Free(t, 1)[0], podenv.HealthPort: 0,
		podenv.HandlerPort: handlerPort, podenv.Concurrency: 4, podenv.FlowControlWindow: 2,
	} {
		environment = append(environment, name+"="+strconv.Itoa(value))
	}
	return start(t, workpullProgram, environment, podenv.AgentCommand)
}

// IDs returns the ids of the unfinished jobs, in the order in which they were accepted.
func (p *Producer) IDs(t testing.TB) (ids []string) {
	t.Helper()
	for page, err := range p.Admin.Pages(await.Context(t), job.Filter{Limit: 1000}) {
		require.NoError(t, err)
		for _, j := range page.Jobs {
			ids = append(ids, j.ID)
		}
	}
	return ids
}

// Job waits until the producer knows a job, and returns it.
func (p *Producer) Job(t testing.TB, id string) (j job.Info) {
	t.Helper()
	await.Until(t, "the producer has the job "+id, func() (err error) {
		j, err = p.Admin.Get(t.Context(), id)
		return err
	})
	return j
}
