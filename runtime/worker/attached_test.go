package worker_test

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/runtime/producer"
)

func TestABuildWithoutKubernetesRunsJobsButIsNoMember(t *testing.T) {
	parallel(t)
	program := filepath.Join(t.TempDir(), "hello")
	build := exec.CommandContext(t.Context(), "go", "build", "-tags", "workpull_attached", "-ldflags", "-s -w", "-o", program, "../../examples/hello")
	testchild.EndWithParent(build)
	output, err := build.CombinedOutput()
	require.NoError(t, err, string(output))

	f := newFarm(t, nil)
	hello := func(membership string) *exec.Cmd {
		command := exec.CommandContext(await.Context(t), program)
		testchild.EndWithParent(command)
		for name, value := range f.worker(map[string]string{podenv.Membership: membership, "HOME": t.TempDir()}) {
			command.Env = append(command.Env, name+"="+value)
		}
		return command
	}

	output, err = hello(podenv.MembershipMember).CombinedOutput()
	require.EqualError(t, err, "exit status 2")
	require.Contains(t, string(output), "setting WORKPULL_MEMBERSHIP cannot be used: this program was built with the tag workpull_attached")

	attached := hello(podenv.MembershipAttached)
	require.NoError(t, attached.Start())
	defer func() { _, _ = attached.Process.Kill(), attached.Wait() }()
	f.post("a", "Ada")
	f.becomes("a", producer.Done)
}
