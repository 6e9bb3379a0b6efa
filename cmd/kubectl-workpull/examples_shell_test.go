package main

import (
	"fmt"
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

func TestShellExampleReachesFourStatesByItsExitCode(t *testing.T) {
	t.Parallel()
	dir := copyExample(t, "shell", "1h")
	// An hour's pause keeps the delayed jobs delayed.
	file := filepath.Join(dir, "workpull.yaml")
	manifest, err := os.ReadFile(file)
	require.NoError(t, err)
	patient := strings.Replace(string(manifest), "delivery: {", "delivery: {backoff: {initial: 1h, max: 1h}, ", 1)
	require.NoError(t, os.WriteFile(file, []byte(patient), 0o600))
	p := start(t, dir, "--env=GUEST_BOOK=books/guests")

	p.submitWith("exit-1", "Ann", nil)
	failed := p.awaitJob("exit-1", "delayed")
	require.Equal(t, 2, failed.Attempt, "a delayed job shows its next attempt")
	require.Regexp(t, `(?s)^exit code 1: .*cannot write to the guest book$`, failed.Reason)

	require.NoError(t, os.Mkdir(filepath.Join(dir, "books"), 0o700))
	p.submitWith("exit-0", "Ann", map[string]string{"Workpull-Header-Not-Before": "1"})
	require.Equal(t, "Hello, Ann!\n", p.do("result jobs exit-0 --wait"))
	p.awaitLog("| done job=exit-0 attempt=1\n")

	p.submitWith("exit-75", "Ann", map[string]string{"Workpull-Header-Not-Before": "9999999999"})
	require.Equal(t, exampleJob{State: "delayed", Attempt: 1}, p.awaitJob("exit-75", "delayed"), "no attempt is spent")

	for i, c := range []struct{ body, header, value, reason string }{
		{"\r\n", "Seconds", "0", "the job has no name"},
		{"Ann", "Seconds", "-1", "Seconds must be"},
		{"Ann", "Seconds", "99999999999999999999", "Seconds must be"},
		{"Ann", "Not-Before", "*", "Not-Before must be"},
	} {
		id := fmt.Sprint("exit-65-", i)
		p.submitWith(id, c.body, map[string]string{"Workpull-Header-" + c.header: c.value})
		dead := p.awaitJob(id, "dead")
		require.Equal(t, 1, dead.Attempt, c)
		require.Regexp(t, "(?s)^exit code 65: .*"+c.reason, dead.Reason)
	}
}

func TestShellExampleTreatsJobsAsText(t *testing.T) {
	t.Parallel()
	dir := copyExample(t, "shell", "1h")
	// The job "twice" has run before.
	book, entries := filepath.Join(dir, "-guests"), "twice: Hello, Ann!\n"
	require.NoError(t, os.WriteFile(book, []byte(entries), 0o600))
	p := start(t, dir, "--env=GUEST_BOOK=-guests")
	p.submitWith("twice", "Ann", nil)
	p.awaitJob("twice", "confirmed")

	for _, text := range []string{`-n`, `a\nb\c\`, `%s%d`, `*`, `Zoë  日本`, "$(echo x) `echo y` $HOME \"'"} {
		p.submitWith(text, text+"\r\n", nil)
		p.awaitJob(text, "confirmed")
		p.awaitJob(text, "confirmed")
		p.awaitLog("| Hello, " + text + "! job=")
		entries += text + ": Hello, " + text + "!\n"
	}
	written, err := os.ReadFile(book)
	require.NoError(t, err)
	require.Equal(t, entries, string(written))
}

func TestShellExampleFinishesItsJobAfterCtrlC(t *testing.T) {
	t.Parallel()
	p := start(t, copyExample(t, "shell", "1h"))
	p.submitWith("a", "Ann", map[string]string{"Workpull-Header-Seconds": "1"})
	p.awaitLog("| started job=a attempt=1\n")
	p.ctrlC()
	require.Zero(t, p.exitCode())
	require.Contains(t, p.log(), "| done job=a attempt=1\n")
}

// Local mode gives a cancelled job only seconds, so this test sends the signal itself.
func TestShellExampleStopsOnSIGTERM(t *testing.T) {
	t.Parallel()
	script := exec.CommandContext(t.Context(), "../../examples/shell/worker.sh")
	script.Env = append(os.Environ(), "WORKPULL_JOB_ID=a", "WORKPULL_JOB_ATTEMPT=1", "WORKPULL_JOB_HEADER_SECONDS=86400")
	script.Stdin, script.SysProcAttr = strings.NewReader("Ann"), &syscall.SysProcAttr{Setpgid: true}
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	defer log.Close()
	script.Stderr = log
	logged := func(line string) bool {
		text, err := os.ReadFile(log.Name())
		require.NoError(t, err)
		return strings.Contains(string(text), line)
	}
	testchild.EndWithParent(script)
	require.NoError(t, script.Start())

	await.True(t, "the start", func() bool { return logged("started\n") })
	// The first signal can come before the script has started its sleep.
	await.True(t, "the cancellation", func() bool {
		_ = syscall.Kill(-script.Process.Pid, syscall.SIGTERM)
		return logged("cancelled\n")
	})
	require.Error(t, script.Wait())
	require.False(t, logged("Hello"))
}
