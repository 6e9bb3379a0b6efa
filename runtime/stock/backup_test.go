package stock

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

// asProgram makes the test binary run main.
const asProgram = "TEST_RUNS_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		Main()
	}
	os.Exit(m.Run())
}

// container runs the program's processes with the environment of one producer's pod.
type container struct {
	*testing.T
	environment map[string]string
	volume      string
}

func newContainer(t *testing.T, producer string) *container {
	c := &container{T: t, volume: t.TempDir()}
	c.environment = map[string]string{
		asProgram: "true", podenv.Producer: producer, podenv.PodIP: "127.0.0.1", podenv.PodName: producer + "-producer-0", podenv.PodNamespace: "shop",
		podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(c.volume, "queue"), podenv.AdminPort: "0",
	}
	names := []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.IntakePort, podenv.HealthPort, podenv.ControlPort}
	for i, port := range testport.Free(t, len(names)) {
		c.environment[names[i]] = strconv.Itoa(port)
	}
	return c
}

func (c *container) command(arguments ...string) *exec.Cmd {
	command := exec.CommandContext(await.Context(c), os.Args[0], arguments...)
	for name, value := range c.environment {
		command.Env = append(command.Env, name+"="+value)
	}
	testchild.EndWithParent(command)
	return command
}

// exec runs a command to its end, and checks its exit status.
func (c *container) exec(code int, input []byte, arguments ...string) (out []byte, message string) {
	c.Helper()
	var o, e bytes.Buffer
	command := c.command(arguments...)
	command.Stdin, command.Stdout, command.Stderr = bytes.NewReader(input), &o, &e
	err := command.Run()
	require.Equal(c, code, command.ProcessState.ExitCode(), "%v: %s", err, &e)
	return o.Bytes(), e.String()
}

// refuses checks that a command fails with one line that contains a text.
func (c *container) refuses(text string, input []byte, arguments ...string) {
	c.Helper()
	out, message := c.exec(1, input, arguments...)
	require.Contains(c, message, text)
	require.Equal(c, 1, strings.Count(message, "\n"), message)
	require.Empty(c, out)
}

// start runs the producer until it is killed.
func (c *container) start() (kill func()) {
	c.Helper()
	producer := c.command("producer")
	require.NoError(c, producer.Start())
	kill = sync.OnceFunc(func() { c.end(producer, syscall.SIGKILL) })
	c.Cleanup(kill)
	await.Until(c, "the producer is ready", func() error {
		return c.ask("GET", podenv.HealthPort, podenv.ReadinessPath, nil, http.StatusOK)
	})
	return kill
}

func (c *container) end(command *exec.Cmd, signal os.Signal) {
	_ = command.Process.Signal(signal) // it may have ended with the test's context
	require.Error(c, command.Wait())
}

func (c *container) ask(method, port, path string, body io.Reader, want int) error {
	request, err := http.NewRequestWithContext(c.Context(), method, "http://127.0.0.1:"+c.environment[port]+path, body)
	require.NoError(c, err)
	request.Close = true // the producer may be killed before the next request
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != want {
		return fmt.Errorf("%s %s: %s", method, path, answer.Status)
	}
	return nil
}

// submit submits jobs of 512 KiB, more than a pipe holds.
func (c *container) submit(ids ...string) {
	c.Helper()
	for _, id := range ids {
		require.NoError(c, c.ask("POST", podenv.IntakePort, "/v1/jobs?id="+id, io.LimitReader(rand.Reader, 512<<10), http.StatusAccepted))
	}
}

func (c *container) knows(id string) bool {
	return c.ask("GET", podenv.IntakePort, "/v1/jobs/"+id, nil, http.StatusOK) == nil
}

// schedule makes a periodic entry, as a client does.
func (c *container) schedule() {
	c.Helper()
	require.NoError(c, c.ask("PUT", podenv.IntakePort, "/v1/periodic/report", strings.NewReader(`{"every": "24h"}`), http.StatusOK))
}

// runEntry requires that the entry exists, and that the queue takes a run of it.
func (c *container) runEntry() {
	c.Helper()
	require.NoError(c, c.ask("POST", podenv.IntakePort, "/v1/periodic/report/run", nil, http.StatusAccepted))
}

// awaitFiles waits until that many paths of the volume match a pattern.
func (c *container) awaitFiles(pattern string, want int) {
	c.Helper()
	await.Until(c, fmt.Sprintf("%d of %s", want, pattern), func() error {
		found, err := filepath.Glob(filepath.Join(c.volume, pattern))
		if err == nil && len(found) != want {
			err = fmt.Errorf("found %v", found)
		}
		return err
	})
}

func TestBackupAndRestoreIntoAnotherProducer(t *testing.T) {
	from, to := newContainer(t, "jobs"), newContainer(t, "copy")
	from.start()
	from.submit("a", "b")
	from.schedule()
	archive, message := from.exec(0, nil, "backup")
	require.Regexp(t, `^Wrote a backup of shop/jobs from \S+Z \(2 jobs, \d\.\d MiB\)\.\n$`, message)
	from.awaitFiles("queue.backup*", 0)
	_, message = from.exec(0, archive, "restore", "--verify")
	require.Contains(t, message, "is intact")
	from.awaitFiles("queue.restore*", 0)

	kill := to.start()
	to.submit("own")
	to.refuses("the input is empty: run kubectl exec with -i", nil, "restore")
	to.refuses("it is truncated: use another backup", archive[:len(archive)/2], "restore")
	to.refuses("it is truncated", archive[:len(archive)/2], "restore", "--verify")
	to.refuses("no restore is pending", nil, "restore", "--cancel")
	to.exec(0, archive, "restore")
	to.refuses("an earlier restore is pending: restart the producer", archive, "restore")
	to.exec(0, nil, "restore", "--cancel")
	out, message := to.exec(0, archive, "restore")
	require.Empty(t, out)
	require.Contains(t, message, "(2 jobs, ")
	require.Contains(t, message, "kubectl delete pod -n shop copy-producer-0\n")
	require.NotContains(t, message, "Warning")
	_, message = to.exec(0, archive, "restore", "--queue-dir", filepath.Join(to.volume, "typo"))
	require.Contains(t, message, "This pod's producer uses "+to.environment[podenv.QueueDir])
	require.NotContains(t, message, "kubectl delete pod")
	require.Equal(t, []bool{false, true}, []bool{to.knows("a"), to.knows("own")}, "nothing changes before the restart")

	kill()
	kill = to.start()
	require.Equal(t, []bool{true, true, false}, []bool{to.knows("a"), to.knows("b"), to.knows("own")})
	to.runEntry()

	_, message = to.exec(0, archive, "restore", "--queue-dir", to.environment[podenv.QueueDir]+"/")
	require.Regexp(t, `(?s)Warning: the restart deletes the queue that the last restore replaced.*kubectl delete pod`, message)
	replaced, _ := to.exec(0, nil, "backup", "--replaced")
	to.exec(0, nil, "restore", "--cancel")
	to.exec(0, nil, "restore", "--delete-replaced")
	to.refuses("there is no replaced queue", nil, "backup", "--replaced")
	_, message = to.exec(0, replaced, "restore")
	require.Contains(t, message, "(1 job, ")
	kill()
	to.start()
	require.Equal(t, []bool{false, true}, []bool{to.knows("a"), to.knows("own")}, "the restore is undone")
}

func TestATruncatedLogIsReportedAndItsReadableJobsAreRestored(t *testing.T) {
	c := newContainer(t, "jobs")
	awaitReadiness := func(want int) {
		await.Until(t, "the readiness", func() error { return c.ask("GET", podenv.HealthPort, podenv.ReadinessPath, nil, want) })
	}
	producer := c.command("producer")
	require.NoError(t, producer.Start())
	awaitReadiness(http.StatusOK)
	c.schedule()
	c.submit("a", "b")
	require.NoError(t, producer.Process.Signal(syscall.SIGTERM))
	require.NoError(t, producer.Wait())
	logs, err := filepath.Glob(filepath.Join(c.environment[podenv.QueueDir], "*.log"))
	require.NoError(t, err)
	newest := logs[len(logs)-1]
	content, err := os.ReadFile(newest)
	require.NoError(t, err)
	require.NoError(t, os.Truncate(newest, int64(len(bytes.TrimRight(content, "\x00"))-100_000))) // zeros follow its records

	producer = c.command("producer")
	output, err := producer.StderrPipe()
	require.NoError(t, err)
	producer.Stdout = producer.Stderr
	require.NoError(t, producer.Start())
	lines := bufio.NewScanner(output)
	for lines.Scan() && !strings.Contains(lines.Text(), "corrupt") {
		t.Log(lines.Text())
	}
	require.Regexp(t, filepath.Base(newest)+" has .* bytes.*backup --damaged", lines.Text())
	awaitReadiness(http.StatusServiceUnavailable)
	archive, message := c.exec(0, nil, "backup", "--damaged")
	require.Contains(t, message, "Readable jobs: 1. Lost jobs: at least 1. Readable records of periodic entries, tags and finished jobs: ")
	require.Contains(t, message, "Lost records: at least 0. Damaged files: "+filepath.Base(newest))
	c.exec(0, archive, "restore")
	c.end(producer, syscall.SIGKILL)
	c.start()
	require.Equal(t, []bool{true, false}, []bool{c.knows("a"), c.knows("b")})
	c.runEntry()
	c.submit("b")
}

func TestInterruptedCommandsLeaveNothing(t *testing.T) {
	c := newContainer(t, "jobs")
	kill := c.start()
	c.submit("a")
	archive, _ := c.exec(0, nil, "backup")
	const checkpoints, staging = "queue.backup/*/checkpoint", "queue.restore.partial"
	blockedBackup := func() *exec.Cmd {
		backup := c.command("backup")
		out, err := backup.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, backup.Start())
		_, err = out.Read(make([]byte, 1)) // the producer has answered
		require.NoError(t, err)
		c.awaitFiles(checkpoints, 1)
		return backup
	}
	blockedRestore := func() *exec.Cmd {
		restore := c.command("restore")
		in, err := restore.StdinPipe()
		require.NoError(t, err)
		require.NoError(t, restore.Start())
		_, err = in.Write(archive[:len(archive)/2])
		require.NoError(t, err)
		c.awaitFiles(staging, 1)
		return restore
	}

	backup := blockedBackup()
	c.refuses("another backup or restore of this queue is running", nil, "backup")
	c.refuses("another backup or restore of this queue is running", archive, "restore")
	c.submit("during-the-backup")
	c.end(backup, syscall.SIGKILL)
	c.awaitFiles("queue.backup/*", 0)

	c.end(blockedRestore(), syscall.SIGTERM)
	c.awaitFiles("queue.restore*", 0)

	c.end(blockedRestore(), syscall.SIGKILL)
	backup = blockedBackup()
	c.awaitFiles("queue.restore*", 0)

	kill() // with the whole container
	c.end(backup, syscall.SIGKILL)
	c.awaitFiles(checkpoints, 1)
	c.start()
	c.awaitFiles("queue.[br]*", 0)
	require.True(t, c.knows("during-the-backup"))
}

func TestRefusalsOfBackupAndRestore(t *testing.T) {
	c := newContainer(t, "jobs")
	c.refuses("redirect it with > FILE", nil, "backup", "jobs.tar")
	c.refuses("redirect it with < FILE", nil, "restore", "jobs.tar")
	c.refuses("redirect it with < FILE", nil, "restore", "--verify", "jobs.tar")
	c.refuses("use the file exactly as one workpull backup wrote it", []byte("text"), "restore")
	c.refuses("no producer answers at 127.0.0.1:", nil, "backup")
	c.start()
	c.refuses("the backup was not started on this queue's volume", nil, "backup", "--queue-dir", filepath.Join(t.TempDir(), "queue"))
	c.awaitFiles("queue.backup*", 0)

	c.environment[podenv.QueueDir] = ""
	for queue, want := range map[string]string{
		podenv.QueueMemory:   "use a Producer with spec.queue.embedded",
		podenv.QueuePostgres: "use pg_dump and pg_restore",
		"":                   "run this in the pod of a Producer",
	} {
		c.environment[podenv.Queue] = queue
		c.refuses(want, nil, "backup")
		c.refuses(want, nil, "restore")
	}
}

// kubectl hangs if the process ends while there is input to send.
func TestARefusedRestoreReadsItsInput(t *testing.T) {
	const size = 4 << 20
	input, err := os.Create(filepath.Join(t.TempDir(), "zeros"))
	require.NoError(t, err)
	defer input.Close()
	require.NoError(t, input.Truncate(size))
	for line, want := range map[string]string{"restore": "not a Workpull backup", "restore -": "unexpected argument", "restore -f -": "unknown shorthand flag"} {
		_, err := input.Seek(0, io.SeekStart)
		require.NoError(t, err)
		restore := newContainer(t, "jobs").command(strings.Fields(line)...)
		restore.Stdin = input
		message, err := restore.CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(message), want)
		read, err := input.Seek(0, io.SeekCurrent)
		require.NoError(t, err)
		require.EqualValues(t, size, read, line)
	}
}

func TestATerminalIsRefused(t *testing.T) {
	pty, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	require.NoError(t, err)
	defer pty.Close()
	for command, want := range map[string]string{"backup": "standard output is a terminal", "restore": "standard input is a terminal"} {
		var message bytes.Buffer
		process := newContainer(t, "jobs").command(command)
		process.Stdin, process.Stdout, process.Stderr = pty, pty, &message
		require.Error(t, process.Run())
		require.Contains(t, message.String(), want)
	}
}

func TestMountsThatWouldLoseARestore(t *testing.T) {
	mounts := func(source, point string) string {
		return strings.Join([]string{
			"1 0 0:1 / / ro - overlay overlay rw",
			"2 1 8:1 " + source + " " + point + " rw - ext4 /dev/sda1 rw",
			"3 1 8:1 /var/lib/kubelet/pods/uid/volumes/kubernetes.io~empty-dir/scratch /var/lib/work rw - ext4 /dev/sda1 rw",
		}, "\n")
	}
	const emptyDir = "/var/lib/kubelet/pods/uid/volumes/kubernetes.io~empty-dir/workpull-queue"
	require.NoError(t, checkMount(mounts("/", podenv.QueueMountPath), podenv.DefaultQueueDir))
	require.ErrorContains(t, checkMount(mounts(emptyDir, podenv.QueueMountPath), podenv.DefaultQueueDir), "ephemeral")
	require.ErrorContains(t, checkMount(mounts("/", podenv.DefaultQueueDir), podenv.DefaultQueueDir), "mount point")
}

func TestAStalledStreamFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		unread, out := io.Pipe()
		defer unread.Close()
		s := newStream(t.Context(), "standard output", out.Write)
		for range 2 {
			_, err := s.Write([]byte("x"))
			require.EqualError(t, err, "standard output has been blocked for 1m0s")
		}
	})
}
