package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/workpull/operator/plugin/dev"
)

// onTerminal runs a command line on a terminal, types a text, and returns what the terminal has received.
// Each of meanwhile runs after the command has asked a question, and before the text is typed.
func (p *plugin) onTerminal(status int, line, typed string, meanwhile ...func()) string {
	p.t.Helper()
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(p.t, err)
	defer keyboard.Close()
	require.NoError(p.t, unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	require.NoError(p.t, err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(p.t, err)
	command := p.shell(line)
	command.Stdin, command.Stdout, command.Stderr = terminal, terminal, terminal
	require.NoError(p.t, command.Start())
	require.NoError(p.t, terminal.Close())
	screen := bufio.NewReader(keyboard)
	for _, do := range meanwhile {
		_, err := screen.ReadString('?')
		require.NoError(p.t, err)
		do()
	}
	_, err = keyboard.WriteString(typed)
	require.NoError(p.t, err)
	shown, _ := io.ReadAll(screen) // it fails when the command has ended
	err = command.Wait()
	require.Equal(p.t, status, command.ProcessState.ExitCode(), "%v: %s", err, shown)
	return string(shown)
}

func TestCancelAsksOnATerminalAndABodyStaysText(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 0")
	p.write("body", "a\x1b[2Jb")
	p.do("submit jobs -d @body --id a")
	require.Equal(t, "a\ufffd[2Jb\r\n", p.onTerminal(0, "kubectl workpull explain jobs a --body --url $URL", ""))

	const cancel = "kubectl workpull cancel jobs --state waiting --url $URL"
	for _, typed := range []string{"\n", "yesterday\n", "\x04"} {
		require.Contains(t, p.onTerminal(1, cancel, typed), "Cancel 1 waiting job of jobs in local mode?")
	}
	require.Contains(t, p.onTerminal(0, cancel, "y\n"), "1 job canceled")
	p.awaitJobs(dev.Jobs{})
}

func TestCancelKeepsAJobThatDiesDuringTheQuestion(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1")
	p.submitDying("mail-", 2, "smtp %d")
	p.awaitJobs(dev.Jobs{Dead: 2})
	shown := p.onTerminal(0, "kubectl workpull cancel jobs --state dead --url $URL", "y\n", func() { p.dieAgain("mail-0") })
	require.Contains(t, shown, "1 job canceled")
	require.Regexp(t, "^ID .*\nmail-0 .*\n$", p.do("jobs jobs"))
}
