// Package relaytest runs a real producer, and a relay, for the tests of the relay's module.
package relaytest

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/job"
)

// program builds the root module's cmd/workpull, so that this module needs none of its dependencies. The file stays
// in the build folder, because Go then links it only after a change.
var program = sync.OnceValues(func() (string, error) {
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/workpull/operator").Output()
	if err != nil {
		return "", fmt.Errorf("find the root module: %w", err)
	}
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", "build/relaytest/workpull", "./cmd/workpull")
	build.Dir = strings.TrimSpace(string(root))
	folder, err := os.Open(build.Dir)
	if err != nil {
		return "", err
	}
	defer folder.Close()
	if err := syscall.Flock(int(folder.Fd()), syscall.LOCK_EX); err != nil { // the tests of several packages run at once
		return "", fmt.Errorf("lock %s: %w", build.Dir, err)
	}
	if output, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the producer: %w\n%s", err, output)
	}
	return filepath.Join(build.Dir, "build", "relaytest", "workpull"), nil
})

// Producer is a process of `workpull producer` with an embedded queue. It has no worker, so its jobs stay.
type Producer struct {
	// URL is that of the intake.
	URL string
	// Admin is a client of the admin port.
	Admin *httpapi.Client

	args []string
	log  Log
	kill func()
}

// NewProducer starts a producer, which ends with the test. The flags replace the usual ones, as in "--max-pending=10".
func NewProducer(t testing.TB, flags ...string) *Producer {
	t.Helper()
	p := &Producer{args: []string{"producer", "--producer=mails", "--listen-ip=127.0.0.1", "--queue=embedded", "--queue-dir=" + t.TempDir(),
		"--control-port=0", "--health-port=0"}, kill: func() {}}
	ports := testport.Free(t, 6)
	for i, name := range []string{"intake", "admin", "remoting", "gossip", "peers", "link"} {
		p.args = append(p.args, fmt.Sprintf("--%s-port=%d", name, ports[i]))
	}
	p.args = append(p.args, flags...)
	p.URL = "http://127.0.0.1:" + strconv.Itoa(ports[0])
	p.Admin = &httpapi.Client{URL: "http://127.0.0.1:" + strconv.Itoa(ports[1]), Transport: httpapi.NewTransport(nil)}
	t.Cleanup(p.Kill)
	p.Start(t)
	return p
}

// Start starts a producer that was killed, with the same queue and ports. It returns when the producer accepts jobs.
func (p *Producer) Start(t testing.TB) {
	t.Helper()
	path, err := program()
	require.NoError(t, err)
	command := exec.Command(path, p.args...)
	command.Env, command.Stdout, command.Stderr = []string{}, &p.log, &p.log
	testchild.EndWithParent(command)
	require.NoError(t, command.Start())
	ended := make(chan struct{})
	go func() {
		_ = command.Wait() // its log says why
		close(ended)
	}()
	p.kill = func() {
		_ = command.Process.Kill() // it may have ended
		<-ended
	}
	await.True(t, "the producer accepts jobs", func() bool {
		select {
		case <-ended:
			t.Fatalf("the producer ended:\n%s", p.log.String())
		default:
		}
		var status job.Status
		return p.Admin.Call(t.Context(), http.MethodGet, "/v1/status", &status) == nil && status.Accepting == "yes"
	})
}

// Kill ends the producer with SIGKILL.
func (p *Producer) Kill() { p.kill() }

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
