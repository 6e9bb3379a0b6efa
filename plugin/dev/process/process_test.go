package process

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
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

func TestKillEndsACommandThatLeftItsGroup(t *testing.T) {
	programs.Need(t, programs.Setsid)
	g, lines := shell(t, "exec setsid sh -c 'echo left; exec sleep 1000'")
	await.Value(t, "the start", lines)
	g.Kill()
	await.Value(t, "the end", g.done)
}

func TestStopKillsACommandThatIgnoresSIGTERM(t *testing.T) {
	g, lines := shell(t, "trap '' TERM; echo ready; sleep 1000")
	await.Value(t, "the start", lines)
	g.Stop(time.Millisecond)
	exit, _ := g.Ended()
	require.Equal(t, "signal: killed", exit)
}

func TestOutputIsReadAfterItsDeadline(t *testing.T) {
	reader, writer, err := os.Pipe()
	require.NoError(t, err)
	defer reader.Close()
	defer writer.Close()
	_, err = writer.WriteString("last words\n")
	require.NoError(t, err)
	p := &pipe{file: reader}
	p.end()
	require.NoError(t, reader.SetReadDeadline(time.Now())) // as if the console had blocked until now
	var lines []string
	readLines(p, func(line string) { lines = append(lines, line) })
	require.Equal(t, []string{"last words"}, lines)
}

func TestLongLineIsSplit(t *testing.T) {
	_, lines := shell(t, "head -c 70000 /dev/zero")
	require.Len(t, await.Value(t, "the first part", lines), maxLineBytes)
	require.Len(t, await.Value(t, "the rest", lines), 70000-maxLineBytes)
}
