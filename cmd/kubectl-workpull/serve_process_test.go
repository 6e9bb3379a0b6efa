package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
)

// Here the test is the agent, because local mode never restarts one without its handler.
func TestServeOutlastsItsAgentAndEndsAfterSIGTERM(t *testing.T) {
	t.Parallel()
	for _, script := range []string{"handlers.py", "handlers.mjs"} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			s := startServing(t, script)
			require.Contains(t, s.refusal("PORT="), `the variable PORT is ""; wanted a port`)
			require.Regexp(t, "cannot listen on port "+s.port+": .*ddress already in use", s.refusal("PORT="+s.port))
			for _, header := range []string{"Transfer-Encoding: chunked", "Content-Length: -1", "Content-Length: 99999999999"} {
				require.Contains(t, s.answer(s.send("POST / HTTP/1.1\r\n"+header+"\r\n\r\n")), "400 the body's length is invalid")
			}

			require.Regexp(t, "^503 .*the database is down", s.answer(s.send("POST / HTTP/1.1\r\nWorkpull-Header-Kind: unavailable\r\n\r\n")))

			canceled := s.begin("canceled")
			require.NoError(t, canceled.CloseWrite())
			s.awaitLog("canceled noticed\n")
			require.Equal(t, "429 an earlier run of the job has not stopped", s.answer(s.post("canceled")))
			require.NoError(t, s.begin("orphan").Close())
			require.Equal(t, "503 the handlers of earlier jobs have not stopped", s.answer(s.post("third")))
			s.finish("canceled")
			require.Regexp(t, "^500 .*the job is canceled", s.answer(canceled), "the connection is open until the handler has stopped")

			running := s.begin("running")
			idle := s.send("GET / HTTP/1.1\r\n\r\n")
			require.Equal(t, "200 ", s.answer(idle))
			require.NoError(t, s.process.Process.Signal(syscall.SIGTERM))
			_, err := idle.Read(make([]byte, 1))
			require.ErrorIs(t, err, io.EOF)
			s.finish("running")
			require.Equal(t, "200 finished", s.answer(running))
			ended := make(chan error, 1)
			go func() { ended <- s.process.Wait() }()
			require.EqualError(t, await.Value(t, "the exit", ended), "exit status 1")
			require.Regexp(t, `the handlers of these jobs have not stopped: \[.orphan.\]`, s.log())
		})
	}
}

// The program has an open connection, so serve has to end it. Its flush continues until a file exists.
func TestServeLetsANodeProgramFlush(t *testing.T) {
	t.Parallel()
	s := startServing(t, "handlers.mjs flush")
	require.NoError(t, s.process.Process.Signal(syscall.SIGTERM))
	s.awaitLog("serve has ended, and waits for what the program has begun")
	s.finish("flush")
	ended := make(chan error, 1)
	go func() { ended <- s.process.Wait() }()
	require.NoError(t, await.Value(t, "the exit", ended))
	require.Contains(t, s.log(), "flushed\n")
}

// serving is a program of testdata/serve with two slots, and without an agent.
type serving struct {
	t                  *testing.T
	dir, command, port string
	process            *exec.Cmd
}

func startServing(t *testing.T, script string) *serving {
	t.Helper()
	s := &serving{t: t, dir: t.TempDir()}
	require.NoError(t, os.CopyFS(s.dir, os.DirFS("testdata/serve")))
	s.command = withPackage(t, s.dir, script)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	s.port = fmt.Sprint(free.Addr().(*net.TCPAddr).Port)
	require.NoError(t, free.Close())
	s.process = s.shell(s.command+" >log 2>&1", "PORT="+s.port)
	require.NoError(t, s.process.Start())
	await.Until(t, "the port is open", func() error {
		c, err := net.Dial("tcp", "127.0.0.1:"+s.port)
		if err != nil {
			return err
		}
		return c.Close()
	})
	return s
}

func (s *serving) shell(line, port string) *exec.Cmd {
	command := exec.CommandContext(s.t.Context(), "sh", "-c", line)
	command.Dir, command.Env = s.dir, append(os.Environ(), port, "WORKPULL_CONCURRENCY=2")
	testchild.EndWithParent(command)
	return command
}

// refusal returns the output of a second process, which must fail.
func (s *serving) refusal(port string) string {
	out, err := s.shell(s.command, port).CombinedOutput()
	require.EqualError(s.t, err, "exit status 1")
	return string(out)
}

func (s *serving) send(request string) *net.TCPConn {
	c, err := net.Dial("tcp", "127.0.0.1:"+s.port)
	require.NoError(s.t, err)
	s.t.Cleanup(func() { _ = c.Close() })
	_, err = io.WriteString(c, request)
	require.NoError(s.t, err)
	return c.(*net.TCPConn)
}

// post sends a job that runs until finish is called.
func (s *serving) post(id string) *net.TCPConn {
	return s.send("POST / HTTP/1.1\r\nWorkpull-Header-Kind: ignore\r\nWorkpull-Id: " + id + "\r\nContent-Length: 0\r\n\r\n")
}

func (s *serving) begin(id string) *net.TCPConn {
	c := s.post(id)
	s.awaitLog(id + " started\n")
	return c
}

func (s *serving) finish(id string) {
	require.NoError(s.t, os.WriteFile(filepath.Join(s.dir, id), nil, 0o600))
}

func (s *serving) answer(c net.Conn) string {
	from := bufio.NewReader(c)
	response, err := http.ReadResponse(from, nil)
	if err == nil && response.StatusCode == http.StatusProcessing {
		response, err = http.ReadResponse(from, nil)
	}
	require.NoError(s.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(s.t, err)
	return fmt.Sprint(response.StatusCode, " ", string(body))
}

func (s *serving) log() string {
	text, err := os.ReadFile(filepath.Join(s.dir, "log"))
	require.NoError(s.t, err)
	return string(text)
}

func (s *serving) awaitLog(text string) {
	await.True(s.t, text, func() bool { return strings.Contains(s.log(), text) })
}
