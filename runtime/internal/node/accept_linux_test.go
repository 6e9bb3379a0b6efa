package node

import (
	"context"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

// childPort makes the test binary an actor system on that port.
const childPort = "NODE_TEST_PORT"

func TestTheProcessOutlivesALackOfFileDescriptors(t *testing.T) {
	if port, err := strconv.Atoi(os.Getenv(childPort)); err == nil {
		startWitness(t, port, slog.New(slog.NewTextHandler(os.Stdout, nil))).logger.Info("ready")
		_, _ = io.Copy(io.Discard, os.Stdin)
		return
	}
	port := testport.Free(t, 1)[0]
	var log record
	command := exec.CommandContext(await.Context(t), os.Args[0], "-test.run=^"+t.Name()+"$")
	command.Env, command.Stdout, command.Stderr = append(os.Environ(), childPort+"="+strconv.Itoa(port)), &log, &log
	testchild.EndWithParent(command)
	stdin, err := command.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())
	await.True(t, "the process is ready", func() bool { return len(log.lines("msg=ready")) == 1 })
	ask := func(ctx context.Context, client *caller) {
		t.Helper()
		await.Until(t, "the process answers", func() error {
			err := client.ask(ctx)
			return err
		})
	}
	early := newCaller(t, port)
	ask(await.Context(t), early)

	var limit unix.Rlimit
	require.NoError(t, unix.Prlimit(command.Process.Pid, unix.RLIMIT_NOFILE, nil, &limit))
	require.NoError(t, unix.Prlimit(command.Process.Pid, unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 1, Max: limit.Max}, nil))
	waiting, err := net.Dial("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	require.NoError(t, err)
	defer waiting.Close()
	await.True(t, "the process logs the cause", func() bool { return len(log.lines("too many open files")) > 0 })
	require.Regexp(t, "level=WARN .*ulimit -n", log.lines("too many open files")[0])
	ask(await.Context(t), early) // its connection is still served

	require.NoError(t, unix.Prlimit(command.Process.Pid, unix.RLIMIT_NOFILE, &limit, nil))
	ask(await.Context(t), newCaller(t, port))
	require.NoError(t, stdin.Close())
	require.NoError(t, command.Wait(), log.lines(""))
}
