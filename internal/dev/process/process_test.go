package process

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/await"
)

func shell(t *testing.T, script string, arguments ...string) (*Group, <-chan string) {
	t.Helper()
	lines := make(chan string, 100)
	g, err := Start(Command{Args: append([]string{"sh", "-c", script, "sh"}, arguments...)}, func(line string) { lines <- line })
	require.NoError(t, err)
	t.Cleanup(g.Kill)
	return g, lines
}

func TestCommandEndsWithoutWaitingForItsChildren(t *testing.T) {
	g, lines := shell(t, "sleep 1000 & printf unfinished; exit 3")
	require.Equal(t, "unfinished", await.Value(t, "the line", lines))
	await.Value(t, "the end", g.done)
	exit, _ := g.Ended()
	require.Equal(t, "exit status 3", exit)
}

func TestChildDrainsAfterItsShellWasTerminated(t *testing.T) {
	file := filepath.Join(t.TempDir(), "drained")
	g, lines := shell(t, `(trap 'sleep 0.2; touch "$1"; exit' TERM; echo ready; while :; do sleep 0.05; done) & wait`, file)
	await.Value(t, "the start", lines)
	require.False(t, g.Has(os.Getpid()))
	g.Terminate(0)
	await.Value(t, "the end", g.done)
	require.FileExists(t, file)
}

func TestLongLineIsSplit(t *testing.T) {
	_, lines := shell(t, "head -c 70000 /dev/zero")
	require.Len(t, await.Value(t, "the first part", lines), maxLineBytes)
	require.Len(t, await.Value(t, "the rest", lines), 70000-maxLineBytes)
}
