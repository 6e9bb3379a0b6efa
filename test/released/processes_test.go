//go:build e2e

package released

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

// side is a version of Workpull. Its folder has the programs, and the repository's files in "sources".
type side struct{ folder string }

// build builds a revision, or the working tree for "".
func build(t *testing.T, revision string) side {
	succeed := func(program string, arguments ...string) string {
		out, err := exec.CommandContext(t.Context(), program, arguments...).CombinedOutput()
		require.NoError(t, err, "%s %q: %s", program, arguments, out)
		return strings.TrimSpace(string(out))
	}
	s := side{folder: t.TempDir()}
	root, sources := succeed("git", "rev-parse", "--show-toplevel"), filepath.Join(s.folder, "sources")
	if revision == "" {
		require.NoError(t, os.Symlink(root, sources))
	} else {
		succeed("git", "-C", root, "archive", "--prefix", "sources/", "-o", sources+".tar", revision)
		succeed("tar", "-xf", sources+".tar", "-C", s.folder)
	}
	succeed("go", "-C", sources, "build", "-ldflags", "-s -w", "-o", s.folder, "./cmd/workpull", "./cmd/kubectl-workpull")
	succeed("go", "-C", sources, "build", "-ldflags", "-s -w", "-o", s.folder, filepath.Join(root, "test/released/testdata/program.go"))
	return s
}

// ports are the variables that get a free port. The names are spelled out, because they are a part of the promise.
var ports = strings.Fields(`WORKPULL_ADMIN_PORT WORKPULL_INTAKE_PORT WORKPULL_CONTROL_PORT WORKPULL_LINK_PORT WORKPULL_PRODUCER_PORT
	WORKPULL_REMOTING_PORT WORKPULL_GOSSIP_PORT WORKPULL_PEERS_PORT WORKPULL_HANDLER_PORT WORKPULL_PULL_PORT
	member_gossip member_peers producer_health`)

// system is the running servers of a scenario, in a folder of their own.
type system struct {
	t           *testing.T
	folder      string
	environment []string
	adminPort   int
	servers     []*testchild.Server
}

func start(t *testing.T, of scenario, released, current side, replaced []string) *system {
	testdata, err := filepath.Abs("testdata")
	require.NoError(t, err)
	s := &system{t: t, folder: t.TempDir()}
	s.environment = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + s.folder, "testdata=" + testdata, "scenario=" + of.name}
	s.environment = append(s.environment, fmt.Sprint("later=", time.Now().Add(time.Hour).Unix())) // a repeated job must have the same time
	for _, part := range []string{"released", "plugin", "library", "worker", "producer"} {
		folder := released.folder
		if slices.Contains(replaced, part) {
			folder = current.folder
		}
		s.environment = append(s.environment, part+"="+folder)
	}
	free := testport.Free(t, len(ports))
	for i, name := range ports {
		s.environment = append(s.environment, fmt.Sprint(name, "=", free[i]))
	}
	t.Cleanup(s.stop)
	s.adminPort = free[0]
	s.serve(of.servers)
	return s
}

// serve starts servers, of which the first serves the API.
func (s *system) serve(commands []string) {
	t := s.t
	for i, command := range commands {
		server, err := testchild.StartServer(s.shell(context.WithoutCancel(t.Context()), command), filepath.Join(s.folder, fmt.Sprint(i, ".log")), syscall.SIGTERM)
		require.NoError(t, err)
		if s.servers = append(s.servers, server); i == 0 {
			server.AwaitListening(t, fmt.Sprint("127.0.0.1:", s.adminPort))
			s.run(`await /v1/status '"accepting":"yes"'`)
		}
	}
}

// stop ends the workers before their producer.
func (s *system) stop() {
	for _, server := range slices.Backward(s.servers) {
		assert.NoError(s.t, server.End(syscall.SIGTERM))
	}
	s.servers = nil
}

func (s *system) shell(ctx context.Context, command string) *exec.Cmd {
	shell := exec.CommandContext(ctx, "bash", "-c", `. "$testdata/functions.sh"; `+command)
	shell.Dir, shell.Env = s.folder, s.environment
	return shell
}

// run runs a step. It ends the test if the step hangs or a server exits.
func (s *system) run(command string) outcome {
	var stdout, stderr strings.Builder
	ctx, cancel := context.WithCancel(await.Context(s.t))
	defer cancel()
	for _, server := range s.servers {
		go func() {
			select {
			case <-server.Ended():
				cancel()
			case <-ctx.Done():
			}
		}()
	}
	shell := s.shell(ctx, command)
	shell.Stdout, shell.Stderr, shell.SysProcAttr = &stdout, &stderr, &syscall.SysProcAttr{Setpgid: true}
	shell.Cancel = func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }
	testchild.EndWithParent(shell)
	if err := shell.Run(); shell.ProcessState == nil || ctx.Err() != nil {
		for _, server := range s.servers {
			s.t.Log(server.Log())
		}
		s.t.Fatalf("%s has not run to its end: %v\n%s", command, err, &stderr)
	}
	return outcome{shell.ProcessState.ExitCode(), stdout.String(), stderr.String()}
}
