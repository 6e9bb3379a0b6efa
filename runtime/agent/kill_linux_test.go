package agent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

func TestAgentLearnsWhetherTheKillWorked(t *testing.T) {
	k := &killRequests{socket: filepath.Join(t.TempDir(), "s")}
	for _, failure := range []error{nil, errors.New("no permission")} {
		kill := func(context.Context) error { return failure }
		asked, _ := answerKillRequest(t.Context(), k.socket, kill)
		require.False(t, asked)

		learned := make(chan error, 1)
		go func() { learned <- k.awaitKill(t.Context()) }()
		await.True(t, "the agent asks", func() bool {
			asked, _ := answerKillRequest(t.Context(), k.socket, kill)
			return asked
		})
		if err := await.Value(t, "the agent learns the result", learned); failure == nil {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, failure.Error())
		}
	}
}

// The pod is a process namespace, and a container is a mount namespace in it. The pipe stays open while a process of the container runs.
func TestHookKillsItsOwnContainerOnly(t *testing.T) {
	const inPod = "WORKPULL_TEST_IN_POD"
	if os.Getenv(inPod) != "" {
		fmt.Println("hook:", killContainer(t.Context()))
		return
	}
	pod := func(script string) (string, error) {
		command := exec.CommandContext(await.Context(t), "unshare", "-Urp", "--kill-child", "--mount-proc", "sh", "-c", script, os.Args[0], "-test.run=^"+t.Name()+"$")
		command.Env = append(os.Environ(), inPod+"=1")
		output, err := command.CombinedOutput()
		return string(output), err
	}
	if output, err := pod("unshare -m true"); err != nil {
		t.Skipf("no user namespaces: %v: %s", err, output)
	}
	output, err := pod(`sleep 100000 & sidecar=$!
		unshare -m sh -c 'trap "" TERM; setsid sleep 100000 & "$0" "$1"; echo survived' "$0" "$1" | cat
		kill $sidecar; wait $sidecar; echo "sidecar: $?"`)
	require.NoError(t, err, output)
	require.Contains(t, output, "hook: <nil>")
	require.NotContains(t, output, "survived")
	require.Contains(t, output, "sidecar: 143")

	output, err = pod(`"$0" "$1"; echo survived`)
	require.NoError(t, err, output)
	require.Regexp(t, "(?s)the handler is process 1.*survived", output)
}
