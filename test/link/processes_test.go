//go:build e2e && linux

package link

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/stock"
	"github.com/workpull/operator/runtime/worker"
)

const (
	// role makes the test binary a producer, a worker or a client.
	role = "TEST_ROLE"
	// started begins the line that a worker prints for each run of a job.
	started = "the handler starts "

	largest, largestResult = 15 << 20, 8 << 20
)

var (
	congestion    = flag.String("congestion", "cubic", "the congestion control of TCP")
	otherProducer = flag.String("producer", "", "this test's binary from another commit, to run the producer")
	otherWorker   = flag.String("worker", "", "this test's binary from another commit, to run the workers")
)

func TestMain(m *testing.M) {
	switch os.Getenv(role) {
	case "producer":
		stock.Main()
	case "worker":
		worker.Main(handle)
	case "client":
		driveGoClient()
	}
	os.Exit(m.Run())
}

func noise(size int) []byte {
	all := make([]byte, size)
	_, _ = rand.Read(all) // it never fails
	return all
}

// handle does what a job's headers ask for.
func handle(ctx context.Context, job *worker.Job) error {
	fmt.Println(started + job.ID)
	takes, _ := time.ParseDuration(job.Header["takes"]) // 0 without the header
	time.Sleep(takes)
	if size, _ := strconv.Atoi(job.Header["result"]); size > 0 {
		worker.SetResult(ctx, noise(size), "application/octet-stream")
	}
	return nil
}

// system is a producer and its workers.
type system struct {
	*testing.T
	network
	folder   string
	keys     map[string]string // the folder of each role, with TLS
	client   *http.Client
	process  *exec.Cmd // of the producer
	accepted int
}

func start(t *testing.T, l link, tls bool) *system {
	s := &system{T: t, network: l.build(t), folder: t.TempDir()}
	if tls {
		ring := testkeys.Rings(t, "shop/jobs", 0)[0]
		s.keys = map[string]string{"producer": testkeys.Write(t, t.TempDir(), ring.Producer, ring.Trust), "worker": testkeys.Write(t, t.TempDir(), ring.Worker, ring.Trust)}
	}
	s.client = &http.Client{Transport: &http.Transport{DialContext: s.producer.dial}}
	t.Cleanup(s.client.CloseIdleConnections)
	t.Cleanup(func() {
		if warnings := s.lines("WARN"); t.Failed() {
			t.Logf("%d warnings:\n%s", len(warnings), strings.Join(warnings[:min(10, len(warnings))], ""))
		}
	})
	s.startProducer()
	return s
}

// run starts a process. Its ports begin at firstPort.
func (s *system) run(in *namespace, firstPort int, settings map[string]string, program string, arguments ...string) *exec.Cmd {
	environment := map[string]string{podenv.Producer: "jobs", podenv.LinkPort: "7000", podenv.TLSDir: s.keys[settings[role]]}
	for i, name := range []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.IntakePort, podenv.HealthPort, podenv.ControlPort} {
		environment[name] = strconv.Itoa(firstPort + i)
	}
	maps.Copy(environment, settings)
	log, err := os.OpenFile(filepath.Join(s.folder, "log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	require.NoError(s, err)
	defer log.Close()
	command := exec.Command(cmp.Or(program, os.Args[0]), arguments...)
	command.Stdout, command.Stderr = log, log
	for name, value := range environment {
		command.Env = append(command.Env, name+"="+value)
	}
	testchild.EndWithParent(command)
	require.NoError(s, in.do(command.Start))
	s.Cleanup(func() { kill(command) })
	return command
}

func kill(command *exec.Cmd) {
	_ = command.Process.Kill() // it may have ended
	_ = command.Wait()         // the error is the signal
}

func (s *system) startProducer() {
	s.process = s.run(s.producer, 8000, map[string]string{
		role: "producer", podenv.PodIP: producerIP, podenv.AdminPort: "0", podenv.MemoryLimit: strconv.Itoa(512 << 20),
		podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(s.folder, "queue"),
		podenv.MaxJobBytes: strconv.Itoa(largest), podenv.ResultRetention: "1h", podenv.MaxResultBytes: strconv.Itoa(largestResult),
	}, *otherProducer, "producer")
	await.True(s, "the producer accepts jobs", func() bool { return s.status().Accepting == "yes" })
}

func (s *system) addWorkers(processes, slots int) {
	for i := range processes {
		s.run(s.workers, 9000+10*i, map[string]string{
			role: "worker", podenv.PodIP: workerIP, podenv.Concurrency: strconv.Itoa(slots),
			podenv.ProducerHost: producerIP, "WORKPULL_PRODUCER_PORT": "8000",
		}, *otherWorker)
	}
}

// lines returns the lines with a text that any process has printed.
func (s *system) lines(text string) (found []string) {
	log, err := os.ReadFile(filepath.Join(s.folder, "log"))
	require.NoError(s, err)
	for line := range strings.Lines(string(log)) {
		if strings.Contains(line, text) {
			found = append(found, line)
		}
	}
	return found
}

const intake = "http://" + producerIP + ":8003"

func (s *system) submit(payload, result int, takes time.Duration) {
	s.accepted++
	request, err := http.NewRequestWithContext(s.Context(), http.MethodPost, fmt.Sprint(intake, "/v1/jobs?id=job-", s.accepted), bytes.NewReader(noise(payload)))
	require.NoError(s, err)
	request.Header.Set("Workpull-Header-Result", strconv.Itoa(result))
	request.Header.Set("Workpull-Header-Takes", takes.String())
	response, err := s.client.Do(request)
	require.NoError(s, err)
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body) // only for the message
	require.Equal(s, http.StatusAccepted, response.StatusCode, "%s", answer)
}

// status is empty if the producer does not answer.
func (s *system) status() (status producer.Status) {
	if response, err := s.client.Get(intake + "/v1/status"); err == nil {
		defer response.Body.Close()
		_ = json.NewDecoder(response.Body).Decode(&status)
	}
	return status
}

// awaitRest waits until no job waits or runs, or the time is over.
func (s *system) awaitRest(limit time.Duration) (left int) {
	for end := time.Now().Add(limit); ; time.Sleep(50 * time.Millisecond) {
		status := s.status()
		if left = status.Waiting + status.InFlight + status.Delayed; left == 0 && status.Accepting == "yes" || time.Now().After(end) {
			return left
		}
	}
}
