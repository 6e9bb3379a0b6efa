package worker_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/runtime/node"
)

// A pod that is deleted while it starts gets its only SIGTERM before the worker's
// program runs. The kernel drops it, since the first process of a container has no
// handler yet. The worker leaves all the same, and long before its grace period
// ends: here that would be after a day.
func TestWorkerLeavesAfterALostSignal(t *testing.T) {
	asked, answer := make(chan node.Hello, 1), make(chan bool)
	links, err := node.ServeLinks("127.0.0.1:0", node.LinkOptions{
		System: node.SystemName("default", "thumbs"), Lost: func(node.Hello) {}, Logger: slog.New(slog.DiscardHandler),
		Deleted: func(ctx context.Context, worker node.Hello) bool {
			asked <- worker
			select {
			case deleted := <-answer:
				return deleted
			case <-ctx.Done():
				return false
			}
		},
	})
	require.NoError(t, err)
	defer links.Close()
	_, port, err := net.SplitHostPort(links.Addr())
	require.NoError(t, err)

	command := exec.CommandContext(await.Context(t), "/bin/sh", "-c", `kill -TERM $$ && exec "$0"`, os.Args[0])
	command.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID} // it is process 1 there
	testchild.EndWithParent(command)
	for name, value := range map[string]string{
		asWorker: "done", podenv.Producer: "thumbs", podenv.ProducerHost: "127.0.0.1", podenv.LinkPort: port,
		podenv.RemotingPort: free(t), podenv.HealthPort: free(t), podenv.PodName: "thumbs-0", podenv.PodUID: "uid",
		podenv.DrainTimeout: "24h",
	} {
		command.Env = append(command.Env, name+"="+value)
	}
	if err := command.Start(); errors.Is(err, syscall.EPERM) {
		t.Skip("only root may start the first process of a container: run as root")
	} else {
		require.NoError(t, err)
	}
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	require.Equal(t, "thumbs-0", await.Value(t, "the worker runs, and asks whether its pod is being deleted", asked).Pod)
	answer <- true
	require.NoError(t, await.Value(t, "the worker ends", ended))
}
