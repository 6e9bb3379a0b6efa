package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// rig is a producer with an embedded queue, and a worker once that is attached.
type rig struct {
	url         string
	environment map[string]string
	stop        func()

	mu   sync.Mutex
	runs map[string][]worker.Job // by id
}

func freePort(t *testing.T) string { return strconv.Itoa(testport.Free(t, 1)[0]) }

func newRig(t *testing.T, settings map[string]string) *rig {
	r := &rig{runs: map[string][]worker.Job{}, environment: map[string]string{
		podenv.Producer: "jobs", podenv.ControlPort: "0", podenv.AdminPort: "0",
		podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: t.TempDir(), podenv.ResultRetention: "1h",
	}}
	for _, port := range []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.IntakePort, podenv.HealthPort} {
		r.environment[port] = freePort(t)
	}
	maps.Copy(r.environment, settings)
	r.url = "http://127.0.0.1:" + r.environment[podenv.IntakePort]
	if admin := settings[podenv.AdminPort]; admin != "" { // it needs no credentials
		r.url = "http://127.0.0.1:" + admin
	}
	r.start(t)
	return r
}

// background runs a program until the test ends, or until stop is called.
func background(t *testing.T, run func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		assert.NoError(t, await.Value(t, "the program ends", ended))
	})
	t.Cleanup(stop)
	return stop
}

func (r *rig) start(t *testing.T) {
	settings := new(producer.Settings)
	require.NoError(t, node.Parse(settings, r.environment))
	r.stop = background(t, func(ctx context.Context) error {
		return producer.Run(ctx, settings, node.NewLogger(io.Discard, slog.LevelError))
	})
	await.True(t, "the producer accepts jobs", func() bool {
		var status producer.Status
		return r.request(t, "GET", "/v1/status", &status) == nil && status.Accepting == "yes"
	})
}

// request asks the producer without a client.
func (r *rig) request(t *testing.T, method, path string, into any) error {
	request, err := http.NewRequestWithContext(t.Context(), method, r.url+path, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	return json.NewDecoder(response.Body).Decode(into)
}

// attach starts a worker that returns each job's body as its result. The bodies "die", "fail" and "hang" do what they say.
func (r *rig) attach(t *testing.T) {
	handle := func(ctx context.Context, j *worker.Job) error {
		r.mu.Lock()
		r.runs[j.ID] = append(r.runs[j.ID], *j)
		r.mu.Unlock()
		switch string(j.Body) {
		case "die":
			return worker.Dead(errors.New("no recipient"))
		case "fail":
			return errors.New("500: NameError: no\nsuch\u202ename")
		case "hang":
			worker.SetProgress(ctx, 0.25, "<Zoë>\n🎉")
			<-ctx.Done()
			return ctx.Err()
		}
		worker.SetResult(ctx, j.Body, j.ContentType)
		return nil
	}
	r.attachHandler(t, handle)
}

func (r *rig) attachHandler(t *testing.T, handle worker.Handler) (stop func()) {
	environment := map[string]string{
		podenv.Producer: "jobs", podenv.ProducerHost: "127.0.0.1", node.ProducerPort: r.environment[podenv.RemotingPort],
		podenv.LinkPort: r.environment[podenv.LinkPort], podenv.RemotingPort: freePort(t), podenv.HealthPort: freePort(t),
		podenv.PodName: "worker", podenv.PodUID: "uid", podenv.DrainTimeout: "1ms",
	}
	return background(t, func(ctx context.Context) error {
		return worker.Run(ctx, handle, worker.WithEnvironment(environment), worker.WithLogger(slog.New(slog.DiscardHandler)))
	})
}

func (r *rig) runsOf(id string) []worker.Job {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.runs[id]
}
