//go:build unix

package process

import (
	"io"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// sleeper starts a process group. end sends it SIGTERM, and returns the signal that has ended it.
func sleeper(t *testing.T) (group int, end func() string) {
	t.Helper()
	c := exec.Command("sleep", "1000")
	c.SysProcAttr = inGroup(0)
	require.NoError(t, c.Start())
	t.Cleanup(func() { _ = c.Process.Kill() })
	return c.Process.Pid, func() string {
		_ = c.Process.Signal(syscall.SIGTERM)
		return c.Wait().Error()
	}
}

// abandon does to a guard what the end of this program does, and waits for the guard's end.
func abandon(t *testing.T, g *otherGuard) {
	t.Helper()
	require.NoError(t, g.input.(io.Closer).Close())
	require.NoError(t, g.shell.Wait())
}

func TestAGuardThatIsUsedAgainKillsOnlyItsPresentGroup(t *testing.T) {
	var guards Guards
	first, endFirst := sleeper(t)
	second, endSecond := sleeper(t)
	guards.Guard(first)()
	guard := guards.idle[0]
	guards.Guard(second)
	abandon(t, guard)
	require.Equal(t, "signal: terminated", endFirst())
	require.Equal(t, "signal: killed", endSecond())
}

func TestAnIdleGuardKillsNothing(t *testing.T) {
	var guards Guards
	group, end := sleeper(t)
	guards.Guard(group)()
	abandon(t, guards.idle[0])
	require.Equal(t, "signal: terminated", end())
}

func TestAGuardThatWasKilledIsReplaced(t *testing.T) {
	var guards Guards
	group, _ := sleeper(t)
	guards.Guard(group)()
	killed := guards.idle[0]
	require.NoError(t, killed.shell.Process.Kill())
	_, err := killed.shell.Process.Wait()
	require.NoError(t, err)
	guards.Guard(group)()
	require.Len(t, guards.idle, 1)
	require.NotSame(t, killed, guards.idle[0])
	abandon(t, guards.idle[0])
}
