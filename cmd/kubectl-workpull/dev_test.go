package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/plugin/dev"
)

func TestPoolRisesFromZeroAndKeepsItsBusyWorker(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "autoscaling: {maxReplicas: 3, targetJobsPerSlot: 1, idleTimeoutSeconds: 1}, worker: {flowControlWindow: 1}"), runWorker)
	p.workers(0, "")
	p.submit("a", "b", "c", "d")
	p.workers(3, dev.Busy)
	p.finish("a", "c", "d")
	_, left := p.workers(1, dev.Busy)
	require.Equal(t, []string{"b"}, left[0].Running)
	p.finish("b")
	p.workers(0, "")
	require.Equal(t, 4, strings.Count(p.log(), "| start "))
	require.Equal(t, 4, strings.Count(p.log(), "| done "))
	require.Regexp(t, `mailers-\d +\| done b`, p.log())
}

func TestPoolAtZeroTriesItsCommandIfAsked(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "autoscaling: {maxReplicas: 3, idleTimeoutSeconds: 1}, strategy: {tryTemplate: true}"), runWorker)
	p.awaitLog("Scaling mailers from 0 to 1")
	p.awaitLog("Scaling mailers from 1 to 0")
	p.workers(0, "")
}

func TestFirstDecisionWaitsForTheProducer(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "autoscaling: {minReplicas: 1, maxReplicas: 1}"), runWorker)
	p.workers(1, dev.Idle)
	// On a stalled machine, the first answer can be late enough for a warning.
	require.Regexp(t, "Scaling mailers from 0 to 1.*minReplicas|Cannot get the state of workers", p.log())
}

func TestCtrlCFinishesTheRunningJobAndKeepsTheOthers(t *testing.T) {
	t.Parallel()
	dir := project(t, "drain: {timeout: 1h}, worker: {flowControlWindow: 1}")
	first := start(t, dir, runWorker)
	first.submit("a", "b", "c")
	first.workers(1, dev.Busy)
	first.awaitLog("| start a\n")
	first.ctrlC()
	first.awaitDrain()
	first.until("the state Stopping", func(_ dev.ProducerStatus, w []dev.WorkerStatus) bool {
		return len(w) == 1 && w[0].State == dev.Stopping
	})
	first.finish("a")
	require.Zero(t, first.exitCode())
	require.Contains(t, first.log(), "done a", "the handler's child process got no signal")

	second := start(t, dir, runWorker)
	second.finish("b", "c")
	second.awaitLog("done b")
	second.awaitLog("done c")
	require.NotContains(t, second.log(), "| start a\n")
}

func TestSecondCtrlCLeavesNoProcessAndLosesNoJob(t *testing.T) {
	t.Parallel()
	dir := project(t, "drain: {timeout: 1h}")
	first := start(t, dir, runWorker)
	first.submit("a")
	producer, workers := first.workers(1, dev.Busy)
	first.awaitLog("| start a\n")
	await.True(t, "the exit", func() bool { return first.command.Process.Signal(os.Interrupt) != nil })
	require.Equal(t, exitInterrupted, first.exitCode())
	await.True(t, "the end of both processes", func() bool { return gone(producer.PID) && gone(workers[0].PID) })
	second := start(t, dir, runWorker)
	second.finish("a")
	second.awaitLog("done a")
}

func TestKilledProcessesAreRestarted(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "replicas: 1"), runWorker)
	p.submit("a")
	producer, workers := p.workers(1, dev.Busy)
	p.awaitLog("| start a\n")
	kill(t, workers[0].PID)
	await.True(t, "the job runs again", func() bool { return strings.Count(p.log(), "| start a\n") >= 2 })
	kill(t, producer.PID)
	p.until("the restart", func(s dev.ProducerStatus, _ []dev.WorkerStatus) bool { return s.Restarts == 1 })
	p.submit("b")
	p.finish("a", "b")
	p.awaitLog("done a")
	p.awaitLog("done b")
}

func TestProducerIsRestartedDuringTheDrain(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "drain: {timeout: 1h}"), runWorker)
	p.submit("a")
	p.awaitLog("| start a\n")
	producer, _ := p.workers(1, dev.Busy)
	p.ctrlC()
	p.awaitLog("draining")
	kill(t, producer.PID)
	p.awaitLog("Restarting jobs-producer")
	p.finish("a")
	require.Zero(t, p.exitCode())
	require.Contains(t, p.log(), "kept=0\n", "the new producer has stored the worker's confirmation")
	require.NotContains(t, p.log(), "may run again")
}

func TestMovedQueueEndsLocalMode(t *testing.T) {
	t.Parallel()
	dir := project(t, "drain: {timeout: 1h}")
	p := start(t, dir, runWorker)
	p.submit("a")
	p.awaitLog("| start a\n")
	require.NoError(t, os.Rename(dir+"/.workpull", dir+"/moved"))
	require.Equal(t, 1, p.exitCode())
	require.Contains(t, p.log(), "was removed or moved")

	again := start(t, dir, runWorker, "--data-dir=moved")
	again.finish("a")
	again.awaitLog("done a")
}

func TestIntakeListensOnOneAddressOnly(t *testing.T) {
	t.Parallel()
	producer, _ := start(t, project(t, "replicas: 0")).workers(0, "")
	// Linux refuses this while another socket has the port on all addresses.
	listener, err := net.Listen("tcp", strings.Replace(producer.URL, "http://127.0.0.1", "127.0.0.2", 1))
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		t.Skip(err)
	}
	require.NoError(t, err)
	require.NoError(t, listener.Close())
}

func TestMembersJoinTheProducerAndItsSuccessor(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "worker: {membership: Member}"), runWorker, "--env=HOME="+t.TempDir())
	p.submit("a")
	p.finish("a")
	p.awaitLog("done a")
	require.Contains(t, p.log(), "membership=Member")
	producer, _ := p.workers(1, dev.Idle)
	kill(t, producer.PID)
	p.until("the restart", func(s dev.ProducerStatus, _ []dev.WorkerStatus) bool { return s.Restarts > 0 })
	p.submit("b")
	p.finish("b")
	p.awaitLog("done b")
	require.NotContains(t, p.log(), "Restarting mailers-0")
	// After a short outage the members would also find the producer, so the job alone proves nothing.
	require.Regexp(t, `jobs-producer +\| INFO discovered gossip peers gossip=\["127`, p.log())
}

func TestOneWorkerTriesABrokenCommandUntilItWorks(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "replicas: 2"), `--run=mailers=[ -e fixed ] || exit 3; TEST_ROLE=worker "$TEST_PROGRAM"`)
	p.awaitLog("Restarting mailers-0")
	require.Contains(t, p.log(), "mailers-0 ended (exit status 3)")
	require.NotContains(t, p.log(), "mailers-1")
	p.finish("fixed")
	p.workers(2, dev.Idle)
}

func TestWorkerIsKilledAtItsStartupDeadline(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "startupDeadlineSeconds: 1"), "--run=mailers=sleep 1000")
	p.awaitLog("not ready within its startup deadline of 1s")
	p.awaitLog("Restarting mailers-0")
}

func TestSuspendedPoolSaysWhy(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "suspend: true, replicas: 2"))
	p.workers(0, "")
	await.True(t, "the reason", func() bool { return strings.Contains(p.status.Load().Pools[0].Message, "suspended") })
}

func TestIgnoredPoolExplainsAnUnknownName(t *testing.T) {
	t.Parallel()
	dir := project(t, "replicas: 1")
	text, err := os.ReadFile(dir + "/all.yaml")
	require.NoError(t, err)
	mistyped := strings.Replace(string(text), "workpull.dev/v1alpha1\nkind: WorkerPool", "v1alpha1\nkind: WorkerPool", 1)
	require.NoError(t, os.WriteFile(dir+"/all.yaml", []byte(mistyped), 0o600))
	p := start(t, dir, runWorker)
	require.Equal(t, 1, p.exitCode())
	require.Contains(t, p.log(), "Ignored in the manifests: WorkerPool mailers of v1alpha1.")
	require.Contains(t, p.log(), "Producer jobs has no WorkerPool")
}

func TestMistakesAreNamed(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	other := project(t, "replicas: 0")
	start(t, other).workers(0, "")
	for want, flags := range map[string][]string{
		"add the command after --":                      nil,
		"want one of mailers, producer/jobs":            {"--run=mailer=x"},
		"want POOL=COMMAND":                             {"--run=go run ."},
		"--run mailers has no command":                  {"--run=mailers="},
		"quotes around the command":                     {"--run=mailers=go", "run"},
		"want 0 to 65535":                               {"--port=70000"},
		"such as 8080":                                  {"--port=localhost:8080"},
		"this variable is reserved":                     {"--env=WORKPULL_QUEUE=memory"},
		"is in use: choose another --port":              {runWorker, fmt.Sprint("--port=", taken.Addr().(*net.TCPAddr).Port)},
		"in use by another":                             {runWorker, "--data-dir=" + other + "/.workpull"},
		"could not start Producer jobs (exit status 7)": {runWorker, "--run=producer/jobs=exit 7"},
	} {
		p := start(t, project(t, "replicas: 1"), flags...)
		require.Equal(t, 1, p.exitCode(), want)
		require.Contains(t, p.log(), want)
	}
}
