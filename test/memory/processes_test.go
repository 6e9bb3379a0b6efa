//go:build e2e

package memory

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/stock"
	"github.com/workpull/operator/runtime/worker"
)

const (
	limit = 512 << 20
	// role makes the test binary a producer or a worker.
	role = "TEST_ROLE"
)

var firstProducer = flag.String("first-producer", "", "a workpull program that runs until the first restart, such as that of an earlier release")

var workerProgram = flag.String("worker", os.Args[0], "the workers' program, such as these tests compiled with an earlier release")

func TestMain(m *testing.M) {
	switch os.Getenv(role) {
	case "producer":
		stock.Main()
	case "worker":
		worker.Main(handle)
	}
	os.Exit(pgtest.Main(m))
}

// handle does what a job's headers ask for.
func handle(ctx context.Context, job *worker.Job) error {
	if folder := job.Header["runs"]; folder != "" { // it gets a file for each run
		if err := os.WriteFile(filepath.Join(folder, rand.Text()), nil, 0o600); err != nil {
			return err
		}
	}
	takes, _ := time.ParseDuration(job.Header["takes"]) // 0 without the header
	if ends, err := time.Parse(time.RFC3339, job.Header["ends"]); err == nil {
		takes = time.Until(ends)
	}
	select {
	case <-time.After(takes):
	case <-ctx.Done():
		return ctx.Err()
	}
	if job.Header["fails"] != "" {
		return errors.New(strings.Repeat(rand.Text(), 40)) // no two reasons are the same, and each has the greatest length
	}
	if size, err := strconv.Atoi(job.Header["result"]); err == nil {
		worker.SetResult(ctx, noise[:size], "application/octet-stream")
	}
	return nil
}

// system is a producer and its workers.
type system struct {
	testing.TB
	environment map[string]string
	url         string       // of the intake
	clients     *http.Client // keep their connections, as separate programs would
	producer    *exec.Cmd
	workerKeys  string // their folder, with mutual TLS
	workers     []*workerProcess
	logFile     *os.File
	logRead     int64 // bytes
	peaks       []string
}

// onEachQueue runs a test with each durable queue. Settings are environment variables and their values.
func onEachQueue(t *testing.T, settings map[string]string, test func(*system)) {
	for _, queue := range []string{podenv.QueueEmbedded, podenv.QueuePostgres} {
		t.Run(queue, func(t *testing.T) { test(start(t, queue, settings)) })
	}
}

func start(t testing.TB, queue string, settings map[string]string) *system {
	logFile, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	t.Cleanup(func() { _ = logFile.Close() })
	s := &system{TB: t, environment: ports(t), logFile: logFile}
	maps.Copy(s.environment, map[string]string{
		role: "producer", podenv.MemoryLimit: strconv.Itoa(limit), podenv.AdminPort: "0",
		podenv.Queue: queue, podenv.QueueDir: filepath.Join(t.TempDir(), "queue"),
	})
	if maps.Copy(s.environment, settings); queue == podenv.QueuePostgres {
		s.environment[podenv.QueueURL] = pgtest.Shared(t).Database(t)
	}
	transport := &http.Transport{MaxIdleConnsPerHost: 10_000, TLSClientConfig: &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS12}}
	s.url, s.clients = "http://127.0.0.1:"+s.environment[podenv.IntakePort], &http.Client{Transport: transport}
	if folder := s.environment[podenv.IntakeTLSDir]; folder != "" {
		transport.TLSClientConfig.RootCAs.AppendCertsFromPEM(testkeys.ServerCertificate(t, folder))
		s.url = strings.Replace(s.url, "http", "https", 1)
	}
	if folder := s.environment[podenv.TLSDir]; folder != "" {
		ring := testkeys.Rings(t, "shop/jobs", 0)[0]
		testkeys.Write(t, folder, ring.Producer, ring.Trust)
		s.workerKeys = testkeys.Write(t, t.TempDir(), ring.Worker, ring.Trust)
	}
	t.Cleanup(transport.CloseIdleConnections)
	s.startProducer(cmp.Or(*firstProducer, os.Args[0]))
	t.Cleanup(func() {
		s.stopWorkers()
		s.killProducer()
		t.Logf("peak resident memory: %s", strings.Join(s.peaks, ", after a restart "))
	})
	return s
}

func ports(t testing.TB) map[string]string {
	environment := map[string]string{podenv.Producer: "jobs"}
	names := []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.IntakePort, podenv.HealthPort, podenv.ControlPort}
	for i, port := range testport.Free(t, len(names)) {
		environment[names[i]] = strconv.Itoa(port)
	}
	return environment
}

func (s *system) command(ctx context.Context, environment map[string]string, program string, arguments ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, program, arguments...)
	for name, value := range environment {
		command.Env = append(command.Env, name+"="+value)
	}
	if environment[role] == "producer" {
		command.Stdout, command.Stderr = s.logFile, s.logFile
	}
	testchild.EndWithParent(command)
	return command
}

func (s *system) startProducer(program string) {
	s.producer = s.command(context.Background(), s.environment, program, "producer")
	require.NoError(s, s.producer.Start())
	await.Until(s, "the producer accepts jobs", func() error {
		status, err := s.status()
		if err == nil && status.Accepting != "yes" {
			err = errors.New(status.Accepting)
		}
		return err
	})
}

// peak returns the most resident memory that the producer has had, in MiB.
func (s *system) peak() int {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.producer.Process.Pid))
	require.NoError(s, err)
	found := regexp.MustCompile(`VmHWM:\s*(\d+) kB`).FindSubmatch(status)
	require.NotNil(s, found, "the producer has ended by itself")
	kibibytes, _ := strconv.Atoi(string(found[1])) // the pattern has only digits
	return kibibytes >> 10
}

func (s *system) logPeak(after string) { s.Logf("%d MiB after %s", s.peak(), after) }

// newLog returns the lines that the producers have logged since the last call.
func (s *system) newLog() string {
	text, err := io.ReadAll(io.NewSectionReader(s.logFile, s.logRead, 1<<40))
	require.NoError(s, err)
	s.logRead += int64(bytes.LastIndexByte(text, '\n') + 1)
	return string(text)
}

// killProducer checks the producer's peak, and ends it as the kernel would.
func (s *system) killProducer() {
	defer kill(s.producer)
	peak := s.peak()
	s.peaks = append(s.peaks, fmt.Sprintf("%d MiB", peak))
	if peak >= limit>>20 {
		s.Errorf("the producer had %d MiB, wanted less than %d", peak, limit>>20)
	}
}

func (s *system) restartProducer() {
	s.killProducer()
	s.startProducer(os.Args[0])
}

// addWorkers starts worker processes with a number of slots each.
func (s *system) addWorkers(processes, slots int) {
	for range processes {
		environment := map[string]string{
			podenv.Producer: "jobs", podenv.RemotingPort: strconv.Itoa(testport.Free(s, 1)[0]), podenv.HealthPort: "0",
			role: "worker", podenv.Concurrency: strconv.Itoa(slots), podenv.ProducerHost: "127.0.0.1", podenv.TLSDir: s.workerKeys,
			podenv.LinkPort: s.environment[podenv.LinkPort], "WORKPULL_PRODUCER_PORT": s.environment[podenv.RemotingPort],
		}
		s.workers = append(s.workers, s.startWorker(environment))
	}
}

// workerProcess is restarted if it exits with 1, as in a pod. A worker that fails every job does that.
type workerProcess struct {
	current atomic.Pointer[os.Process]
	stop    func()
}

func (s *system) startWorker(environment map[string]string) *workerProcess {
	ctx, cancel := context.WithCancel(context.Background())
	started, ended := make(chan struct{}), make(chan struct{})
	w := &workerProcess{stop: func() { cancel(); <-ended }}
	go func() {
		defer close(ended)
		for {
			command := s.command(ctx, environment, *workerProgram)
			if command.Start() != nil {
				return
			}
			if w.current.Swap(command.Process) == nil {
				close(started)
			}
			if command.Wait() == nil || command.ProcessState.ExitCode() != 1 {
				return
			}
			s.Log("a worker has exited, and is restarted")
		}
	}()
	await.Value(s, "a worker starts", started)
	return w
}

// addRegisteredWorkers is addWorkers for a producer that has none. It returns when all slots have registered.
func (s *system) addRegisteredWorkers(processes, slots int) {
	for len(s.workers) < processes {
		s.addWorkers(min(20, processes-len(s.workers)), slots)
		await.True(s, "the workers register", func() bool {
			status, err := s.status()
			return err == nil && len(status.Workers) == len(s.workers)*slots
		})
	}
}

// sent returns how many bytes the workers have written.
func (s *system) sent() (bytes int) {
	for _, w := range s.workers {
		counts, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", w.current.Load().Pid))
		require.NoError(s, err)
		var read, written int
		_, err = fmt.Sscanf(string(counts), "rchar: %d\nwchar: %d", &read, &written)
		require.NoError(s, err)
		bytes += written
	}
	return bytes
}

func (s *system) stopWorkers() {
	for _, w := range s.workers {
		w.stop()
	}
	s.workers = nil
}

func kill(command *exec.Cmd) {
	_ = command.Process.Kill() // it may have ended
	_ = command.Wait()         // the error is the signal
}
