package worker_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/runtime/producer"
)

func TestExecAgentAsProcessOne(t *testing.T) {
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	file := filepath.Join(t.TempDir(), "finish")
	environment := f.worker(map[string]string{
		asWorker: "exec", podenv.Concurrency: "8", podenv.DrainTimeout: "1h", "PATH": os.Getenv("PATH"), "FILE": file,
	})
	command := exec.CommandContext(await.Context(t), os.Args[0])
	command.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID}
	testchild.EndWithParent(command)
	for name, value := range environment {
		command.Env = append(command.Env, name+"="+value)
	}
	if err := command.Start(); errors.Is(err, syscall.EPERM) {
		t.Skip("only root may start the first process of a container: run as root")
	} else {
		require.NoError(t, err)
	}

	// A zombie still takes signals, so each job ends only after its orphan was reaped. It also keeps its own exit code.
	for i := range 40 {
		f.post(strconv.Itoa(i), `orphan=$(true & echo $!); while kill -0 $orphan 2>/dev/null; do sleep 0.02; done; exit $((WORKPULL_JOB_ID + 1))`)
	}
	for i := range 40 {
		require.Equal(t, "exit code "+strconv.Itoa(i+1), f.becomes(strconv.Itoa(i), producer.Dead).Reason)
	}

	// SIGQUIT is the STOPSIGNAL of some images.
	f.post("long", `until [ -e "$FILE" ]; do sleep 0.02; done`)
	f.becomes("long", producer.Running)
	require.NoError(t, command.Process.Signal(syscall.SIGQUIT))
	notReady(t, environment, podenv.Draining)
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	require.NoError(t, command.Wait())
	f.becomes("long", producer.Done)
}
