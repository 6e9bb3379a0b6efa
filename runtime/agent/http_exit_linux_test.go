package agent

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

// oneJobServer answers one job without a length, and exits. It closes its port first, so that
// a busy machine cannot make it look alive.
const oneJobServer = `
import http.server, os, select, socket, sys

class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.server_close()
        self.send_response(200)
        self.end_headers()
        exec(sys.argv[2])

server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
print(flush=True)
server.handle_request()
`

// runOnOneJobServer starts a server that sends its body with a line of Python, and posts a job to it.
func runOnOneJobServer(t *testing.T, p *poster, line string) workertest.Report {
	t.Helper()
	command := exec.CommandContext(t.Context(), programs.Path(t, programs.Python), "-c", oneJobServer, strconv.Itoa(p.server.port), line)
	testchild.EndWithParent(command)
	out, err := command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())
	_, err = bufio.NewReader(out).ReadString('\n')
	require.NoError(t, err)
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	report := workertest.Run(t.Context(), p.post, worker.Job{})
	_ = await.Value(t, "the server exits", ended)
	return report
}

func posterOnAFreePort(t *testing.T) *poster {
	t.Helper()
	return newPoster(newServer(testport.Free(t, 1)[0], ""), &settings{Path: "/"}, clock.RealClock{})
}

func needExitCodes(t *testing.T) {
	t.Helper()
	var system unix.Utsname
	require.NoError(t, unix.Uname(&system))
	var major, minor int
	_, err := fmt.Sscanf(unix.ByteSliceToString(system.Release[:]), "%d.%d", &major, &minor)
	require.NoError(t, err)
	if major < 6 || major == 6 && minor < 15 {
		t.Skip("the exit code of another's child needs Linux 6.15")
	}
}

func TestAnswerWithoutALengthConfirmsIfItsServerExitsCleanly(t *testing.T) {
	needExitCodes(t)
	p := posterOnAFreePort(t) // it follows the server through all restarts
	for _, c := range []struct{ line, result, cause string }{
		{line: `self.wfile.write(b"done")`, result: "done"},
		{line: `os._exit(3)`, cause: "(exit code 3)"},
		{line: `pass`},
		{line: `self.wfile.write(b"{}\n"); os.kill(os.getpid(), 9)`, cause: "(signal: killed)"},
		{line: `os.kill(os.getpid(), 15)`, cause: "(signal: terminated)"},
		{line: `self.wfile.write(b"{}"); os._exit(0)`, result: "{}"},
		{line: `self.wfile.write(b"half"); sys.exit("no memory")`, cause: "(exit code 1)"},
	} {
		report := runOnOneJobServer(t, p, c.line)
		require.Equal(t, c.result, string(report.Result.Body), "%s: %v", c.line, report.Err)
		if c.cause == "" {
			require.NoError(t, report.Err, c.line)
			continue
		}
		require.ErrorContains(t, report.Err, c.cause, c.line)
		require.True(t, isUnanswered(report.Err), c.line)
		require.Equal(t, c.cause != "(signal: killed)", strings.Contains(report.Err.Error(), "confirmOnClose"), c.line)
	}
}

func TestCleanExitConfirmsNoAnswerThatItMayHaveCutOff(t *testing.T) {
	needExitCodes(t)
	p := posterOnAFreePort(t)
	endOther := p.bodies.begin()
	require.Regexp(t, "several responses.*confirmOnClose", runOnOneJobServer(t, p, "os._exit(0)").Err)
	require.False(t, endOther())
	require.NoError(t, runOnOneJobServer(t, p, "os._exit(0)").Err)
}

func TestAnswerThatEndsBeforeACleanExitConfirmsBesideOthers(t *testing.T) {
	needExitCodes(t)
	p := posterOnAFreePort(t)
	defer p.bodies.begin()()
	// The server ends its answer, and opens its port for a moment, so that it exits only after the agent has read that end.
	report := runOnOneJobServer(t, p, `port = socket.create_server(server.server_address); self.wfile.write(b"done"); `+
		`self.connection.shutdown(socket.SHUT_WR); select.select([port], [], []); os._exit(0)`)
	require.NoError(t, report.Err)
	require.Equal(t, "done", string(report.Result.Body))
}

func TestProcessIsExitingOnlyAfterItsEndHasBegun(t *testing.T) {
	needExitCodes(t)
	command := exec.CommandContext(t.Context(), programs.Path(t, programs.Python), "-c", "import signal; signal.pause()")
	testchild.EndWithParent(command)
	require.NoError(t, command.Start())
	fd, err := unix.PidfdOpen(command.Process.Pid, 0)
	require.NoError(t, err)
	process := os.NewFile(uintptr(fd), "pidfd")
	defer process.Close()
	require.False(t, isExiting(process))
	require.NoError(t, command.Process.Kill())
	require.Error(t, command.Wait())
	require.True(t, isExiting(process))
}

func TestConfirmOnCloseReplacesAnUnknownExitCode(t *testing.T) {
	outcome := func(confirmOnClose bool, answer string) error {
		k := newKeeper(t)
		k.settings.ConfirmOnClose = confirmOnClose
		ended := k.start(t.Context(), "a", "")
		p := k.accept().gets("a", "")
		require.NoError(t, k.listener.Close())
		p.says(answer).hangsUp()
		return k.outcome(ended)
	}
	const answer = "HTTP/1.0 200 OK\r\n\r\ndone"
	require.Regexp(t, `cannot read its exit code.*set spec.worker.handler.http.confirmOnClose: true`, outcome(false, answer))
	require.NoError(t, outcome(true, answer))
	require.ErrorContains(t, outcome(true, "HTTP/1.0 200 OK\r\nContent-Length: 9\r\n\r\nhalf"), "broke off in its body")
}
