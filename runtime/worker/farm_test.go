package worker_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

func free(t *testing.T) string {
	t.Helper()
	return strconv.Itoa(testport.Free(t, 1)[0])
}

// parallel runs a test beside others. It does not suit a test that closes a port and then expects it to be
// free or to refuse: a process that another test forks holds all sockets for a moment.
func parallel(t *testing.T) {
	t.Helper()
	t.Parallel()
}

// farm is a producer in this process, and its workers' settings.
type farm struct {
	t      *testing.T
	intake string
	ports  map[string]string
	stop   func()
}

// newFarm takes settings of the producer; ports that are not among them are free ones.
func newFarm(t *testing.T, set map[string]string) *farm {
	t.Helper()
	return newLoggedFarm(t, set, slog.New(slog.DiscardHandler))
}

func newLoggedFarm(t *testing.T, set map[string]string, logger *slog.Logger) *farm {
	t.Helper()
	ports := map[string]string{}
	for _, name := range []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.IntakePort, podenv.HealthPort} {
		if set[name] == "" {
			ports[name] = free(t)
		}
	}
	maps.Copy(ports, set)
	environment := map[string]string{podenv.Producer: "thumbs", podenv.ControlPort: "0", podenv.AdminPort: "0"}
	maps.Copy(environment, ports)
	s := new(producer.Settings)
	require.NoError(t, node.Parse(s, environment))
	s.WorkerLease = time.Hour // no test is decided by a worker's silence
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- producer.Run(ctx, s, logger) }()
	f := &farm{t: t, ports: ports, intake: "http://127.0.0.1:" + ports[podenv.IntakePort]}
	stopped := false
	f.stop = func() {
		cancel()
		if !stopped {
			stopped = true
			require.NoError(t, await.Value(t, "the producer ends", ended))
		}
	}
	t.Cleanup(f.stop)
	await.Until(t, "the producer takes jobs", func() error {
		if len(ended) > 0 {
			f.stop() // fails the test with the producer's error
		}
		var s producer.Status
		if err := f.get("/v1/status", &s); err != nil {
			return err
		}
		if s.Accepting != "yes" {
			return errors.New(s.Accepting)
		}
		return nil
	})
	return f
}

// worker is the environment of a worker of this farm.
func (f *farm) worker(set map[string]string) map[string]string {
	f.t.Helper()
	environment := map[string]string{
		podenv.Producer: "thumbs", podenv.ProducerHost: "127.0.0.1", node.ProducerPort: f.ports[podenv.RemotingPort],
		podenv.LinkPort: f.ports[podenv.LinkPort], podenv.RemotingPort: free(f.t), podenv.HealthPort: free(f.t),
		podenv.PodName: "pod-" + f.t.Name(), podenv.PodUID: "uid",
	}
	maps.Copy(environment, set)
	return environment
}

// run starts a worker in this process; stop ends it and returns how. A test that
// has to look at it meanwhile calls stop in a goroutine.
func (f *farm) run(handler worker.Handler, environment map[string]string, options ...worker.Option) (stop func() error) {
	f.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	options = append([]worker.Option{worker.WithEnvironment(environment), worker.WithLogger(slog.New(slog.DiscardHandler))}, options...)
	go func() { ended <- worker.Run(ctx, handler, options...) }()
	stop = sync.OnceValue(func() error {
		cancel()
		select {
		case err := <-ended:
			return err
		case <-time.After(await.Patience): // a failed test may leave a job that never ends
			return errors.New("the worker does not end")
		}
	})
	f.t.Cleanup(func() { _ = stop() })
	return stop
}

// get asks the producer; any answer but 200 is an error.
func (f *farm) get(path string, into any) error {
	response, err := http.Get(f.intake + path)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: %s: %s", path, response.Status, text)
	}
	return json.Unmarshal(text, into)
}

// until waits for a status of the producer and returns it.
func (f *farm) until(what string, wanted func(producer.Status) bool) producer.Status {
	f.t.Helper()
	var s producer.Status
	await.Until(f.t, what, func() error {
		s = producer.Status{}
		if err := f.get("/v1/status", &s); err != nil {
			return err
		}
		if !wanted(s) {
			return fmt.Errorf("the status is %+v", s)
		}
		return nil
	})
	return s
}

func (f *farm) status() producer.Status {
	f.t.Helper()
	return f.until("the producer tells its status", func(producer.Status) bool { return true })
}

// becomes waits until a job is in a state.
func (f *farm) becomes(id string, state producer.State) producer.JobStatus {
	f.t.Helper()
	var j producer.JobStatus
	await.Until(f.t, fmt.Sprintf("job %q becomes %s", id, state), func() error {
		j = producer.JobStatus{}
		if err := f.get("/v1/jobs/"+url.PathEscape(id), &j); err != nil {
			return err
		}
		if j.State != state {
			return fmt.Errorf("it is %+v", j)
		}
		return nil
	})
	return j
}

// post submits a job. One that was not accepted in time is submitted again: by
// its id it runs once.
func (f *farm) post(id, body string) {
	f.t.Helper()
	await.Until(f.t, fmt.Sprintf("job %q is accepted", id), func() error {
		request, err := http.NewRequest("POST", f.intake+"/v1/jobs?id="+url.QueryEscape(id), strings.NewReader(body))
		if err != nil {
			return err
		}
		request.Header.Set("Content-Type", "text/plain")
		request.Header.Set("Workpull-Header-Width", "64")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		if err == nil && response.StatusCode == http.StatusServiceUnavailable {
			err = fmt.Errorf("503: %s", text)
		}
		if err == nil {
			require.Contains(f.t, []int{http.StatusAccepted, http.StatusOK}, response.StatusCode, string(text))
		}
		return err
	})
}

// health asks a worker's process on its health port.
func health(environment map[string]string, path string) (int, string) {
	response, err := http.Get("http://127.0.0.1:" + environment[podenv.HealthPort] + path)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err.Error()
	}
	return response.StatusCode, string(body)
}

func ready(environment map[string]string) (int, string) {
	return health(environment, podenv.ReadinessPath)
}

// becomesReady waits for a worker's registration.
func becomesReady(t *testing.T, environment map[string]string) {
	t.Helper()
	await.Until(t, "the worker is ready", func() error {
		if code, body := ready(environment); code != http.StatusOK {
			return fmt.Errorf("%d: %s", code, body)
		}
		return nil
	})
}

// linked waits until a worker's connection to the producer is up, or down.
func linked(t *testing.T, environment map[string]string, up int) {
	t.Helper()
	await.True(t, fmt.Sprintf("workpull_worker_link_up is %d", up), func() bool {
		_, metrics := health(environment, podenv.MetricsPath)
		return strings.Contains(metrics, fmt.Sprintf("\nworkpull_worker_link_up %d\n", up))
	})
}

// ledger counts what handlers did.
type ledger struct {
	mu   sync.Mutex
	runs map[string][]worker.Job
}

func (l *ledger) note(job *worker.Job) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.runs == nil {
		l.runs = map[string][]worker.Job{}
	}
	l.runs[job.ID] = append(l.runs[job.ID], *job)
	return len(l.runs[job.ID])
}

func (l *ledger) of(id string) []worker.Job {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.runs[id]
}
