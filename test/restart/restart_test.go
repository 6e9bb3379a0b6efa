//go:build e2e

package restart

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/stock"
	"github.com/workpull/operator/runtime/worker"
)

// role makes the test binary the program of the pods, or a worker in Go.
const role = "TEST_ROLE"

// With a released producer after the fault, or a released agent, jobs may run twice. They must still end in the same way.
var (
	firstProducer = flag.String("first-producer", "", "a workpull program that is the producer until the first restart")
	nextProducer  = flag.String("next-producer", "", "a workpull program that is the producer after it")
	agent         = flag.String("agent", "", "a workpull program that is the agent")
)

func TestMain(m *testing.M) {
	switch os.Getenv(role) {
	case "stock":
		stock.Main()
	case "go":
		worker.Main(handle)
	}
	os.Exit(pgtest.Main(m))
}

// jobs has the handler's answer to each job, and the state that follows. The handler never answers 0.
var jobs = map[string]struct {
	answer int
	state  job.State
}{
	"done":      {http.StatusOK, job.Confirmed},
	"dead":      {http.StatusUnprocessableEntity, job.Dead},
	"snoozed":   {http.StatusTooManyRequests, job.Delayed},
	"failed":    {http.StatusInternalServerError, job.Dead},
	"timed-out": {0, job.Dead},
}

// handle is the handler in Go. It asks the test's HTTP handler what to do.
func handle(ctx context.Context, j *worker.Job) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://127.0.0.1:"+os.Getenv(podenv.HandlerPort), http.NoBody)
	if err != nil {
		return err
	}
	request.Header.Set("Workpull-Id", j.ID)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	_ = response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return nil
	case http.StatusUnprocessableEntity:
		return worker.Dead(errors.New("hopeless"))
	case http.StatusTooManyRequests:
		return worker.Snooze(time.Hour)
	}
	return errors.New("bad")
}

func TestOutcomesSurvive(t *testing.T) {
	faults := map[string]func(*system){
		"kill": func(s *system) {
			end(s.producer, syscall.SIGKILL)
			s.finishJobs()
			s.startProducer(*nextProducer)
		},
		"sigterm": func(s *system) {
			end(s.producer, syscall.SIGTERM)
			s.finishJobs()
			s.startProducer(*nextProducer)
		},
		"sigterm-of-both": func(s *system) {
			require.NoError(s, s.worker.Process.Signal(syscall.SIGTERM))
			end(s.producer, syscall.SIGTERM)
			s.finishJobs()
			s.startProducer(*nextProducer)
			require.NoError(s, s.worker.Wait())
			s.startWorker()
		},
		"outage": (*system).loseDatabase,
	}
	for name, fault := range faults {
		for _, queue := range []string{podenv.QueueEmbedded, podenv.QueuePostgres} {
			for _, kind := range []string{"go", "stock"} {
				if name == "outage" && queue != podenv.QueuePostgres {
					continue
				}
				t.Run(name+"/"+queue+"/"+strings.Replace(kind, "stock", "agent", 1), func(t *testing.T) {
					t.Parallel()
					s := start(t, queue, kind, nil)
					fault(s)
					s.checkOutcomes()
				})
			}
		}
	}
}

// The producer tries to store the outcomes for 50 s, and answers its workers meanwhile.
func TestOutcomesSurviveAStalledQueue(t *testing.T) {
	s := start(t, podenv.QueuePostgres, "go", map[string]string{podenv.QueueAttempts: "51", podenv.QueueBackoff: "1s"})
	s.loseDatabase()
	s.checkOutcomes()
}

// The worker still remembers that the job is dead when the next producer starts.
func TestARedriveSurvives(t *testing.T) {
	for _, queue := range []string{podenv.QueueEmbedded, podenv.QueuePostgres} {
		t.Run(queue, func(t *testing.T) {
			t.Parallel()
			s := start(t, queue, "go", nil)
			s.finishJobs()
			s.checkOutcomes()
			end(s.producer, syscall.SIGKILL)
			s.startProducer("")
			s.post("/v1/jobs/dead/redrive") // the job is held back, as all loaded ones are
			end(s.producer, syscall.SIGKILL)
			s.startProducer("")
			await.True(t, "the job runs again", func() bool { return s.count(s.runs)["dead"] == 2 })
		})
	}
}

// system is a producer, a worker and its handler.
type system struct {
	*testing.T
	producerEnv, workerEnv map[string]string
	producer, worker       *exec.Cmd
	database               *pgtest.Server

	release    chan struct{} // lets the handler answer
	mu         sync.Mutex
	runs, ends map[string]int
}

// start returns when all jobs run.
func start(t *testing.T, queue, kind string, settings map[string]string) *system {
	s := &system{T: t, producerEnv: ports(t), workerEnv: ports(t), release: make(chan struct{}), runs: map[string]int{}, ends: map[string]int{}}
	handler := httptest.NewServer(s)
	t.Cleanup(handler.Close)
	maps.Copy(s.producerEnv, map[string]string{role: "stock", podenv.Queue: queue, podenv.QueueDir: filepath.Join(t.TempDir(), "queue")})
	if maps.Copy(s.producerEnv, settings); queue == podenv.QueuePostgres {
		s.database = pgtest.New(t)
		s.producerEnv[podenv.QueueURL] = s.database.Database(t)
	}
	maps.Copy(s.workerEnv, map[string]string{
		role: kind, podenv.Concurrency: strconv.Itoa(len(jobs)), podenv.HandlerPort: strconv.Itoa(handler.Listener.Addr().(*net.TCPAddr).Port),
		podenv.HandlerStopsOnClose: "true",
		podenv.ProducerHost:        "127.0.0.1", podenv.LinkPort: s.producerEnv[podenv.LinkPort], "WORKPULL_PRODUCER_PORT": s.producerEnv[podenv.RemotingPort],
	})
	s.startProducer(*firstProducer)
	s.startWorker()
	for id := range jobs {
		if id != "timed-out" {
			s.post("/v1/jobs?id="+id, "Workpull-Max-Attempts", "1")
		}
	}
	await.True(t, "the jobs run", func() bool { return len(s.count(s.runs)) == len(jobs)-1 })
	s.post("/v1/jobs?id=timed-out", "Workpull-Max-Attempts", "1", "Workpull-Timeout", "4s")
	await.True(t, "the last job runs", func() bool { return len(s.count(s.runs)) == len(jobs) })
	return s
}

// ServeHTTP is the handler.
func (s *system) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body) // only then does the end of the connection end the context
	id := r.Header.Get("Workpull-Id")
	s.add(s.runs, id)
	defer s.add(s.ends, id)
	release := s.release
	if jobs[id].answer == 0 {
		release = nil
	}
	select {
	case <-release:
		w.Header().Set("Retry-After", "3600")
		w.WriteHeader(jobs[id].answer)
	case <-r.Context().Done():
	}
}

func (s *system) add(counts map[string]int, id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	counts[id]++
}

func (s *system) count(counts map[string]int) map[string]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(counts)
}

func (s *system) finishJobs() {
	close(s.release)
	await.True(s, "the jobs end", func() bool { return len(s.count(s.ends)) == len(jobs) })
}

// loseDatabase ends the jobs while the database is away, and starts it when the producer has given up its writes.
func (s *system) loseDatabase() {
	require.NoError(s, s.database.Stop())
	s.finishJobs()
	await.True(s, "the producer gives up its writes", func() bool { return !s.dispatches() })
	require.NoError(s, s.database.Start())
}

func (s *system) checkOutcomes() {
	for id, want := range jobs {
		await.Until(s, "job "+id+" is "+string(want.state), func() error {
			var info job.Info
			err := s.get("/v1/jobs/"+id, &info)
			if err == nil && info.State != want.state {
				err = fmt.Errorf("it is %+v", info)
			}
			return err
		})
	}
	runs := s.count(s.runs)
	s.Logf("runs: %v", runs)
	for id, n := range runs {
		if n != 1 && (id == "done" || s.producer.Path == os.Args[0] && s.worker.Path == os.Args[0]) {
			s.Errorf("job %s ran %d times", id, n)
		}
	}
}

func ports(t *testing.T) map[string]string {
	environment := map[string]string{podenv.Producer: "jobs"}
	names := []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.IntakePort, podenv.AdminPort, podenv.HealthPort, podenv.ControlPort}
	for i, port := range testport.Free(t, len(names)) {
		environment[names[i]] = strconv.Itoa(port)
	}
	return environment
}

// run starts a program, or else the test binary.
func (s *system) run(environment map[string]string, program, argument string) *exec.Cmd {
	command := exec.Command(cmp.Or(program, os.Args[0]), argument)
	for name, value := range environment {
		command.Env = append(command.Env, name+"="+value)
	}
	testchild.EndWithParent(command)
	require.NoError(s, command.Start())
	s.Cleanup(func() { end(command, syscall.SIGKILL) })
	return command
}

func end(command *exec.Cmd, signal syscall.Signal) {
	_ = command.Process.Signal(signal) // it may have ended
	_ = command.Wait()                 // the error is the signal
}

func (s *system) startProducer(program string) {
	s.producer = s.run(s.producerEnv, program, "producer")
	await.True(s, "the producer accepts jobs", func() bool {
		var status producer.Status
		return s.get("/v1/status", &status) == nil && status.Accepting == "yes"
	})
}

func (s *system) startWorker() {
	program := ""
	if s.workerEnv[role] == "stock" {
		program = *agent
	}
	s.worker = s.run(s.workerEnv, program, podenv.AgentCommand)
}

// dispatches reports whether the producer has a controller that knows its workers.
func (s *system) dispatches() bool {
	var status producer.Status
	return s.get("/v1/status", &status) == nil && len(status.Workers) > 0
}

func (s *system) get(path string, answer any) error {
	response, err := http.Get("http://127.0.0.1:" + s.producerEnv[podenv.IntakePort] + path)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	return json.NewDecoder(response.Body).Decode(answer)
}

// post sends a request that must succeed. The headers are names and values in turns.
func (s *system) post(path string, headers ...string) {
	port := s.producerEnv[podenv.IntakePort]
	if strings.HasSuffix(path, "/redrive") {
		port = s.producerEnv[podenv.AdminPort]
	}
	request, err := http.NewRequestWithContext(s.Context(), http.MethodPost, "http://127.0.0.1:"+port+path, http.NoBody)
	require.NoError(s, err)
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := http.DefaultClient.Do(request)
	require.NoError(s, err)
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body) // only for the message
	require.Less(s, response.StatusCode, http.StatusMultipleChoices, "%s", body)
}
