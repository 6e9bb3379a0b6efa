package producer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
)

// workerPod runs a worker of the producer with these settings. The UID of its pod is "uid-" and the name.
func workerPod(t *testing.T, set map[string]string, name string, handle worker.Handler) (stop func()) {
	t.Helper()
	environment := map[string]string{
		podenv.Producer: "thumbs", podenv.ProducerHost: "127.0.0.1", node.ProducerPort: set[podenv.RemotingPort], podenv.LinkPort: set[podenv.LinkPort],
		podenv.RemotingPort: free(t), podenv.HealthPort: free(t), podenv.PodName: name, podenv.PodUID: "uid-" + name, podenv.DrainTimeout: "1ms",
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- worker.Run(ctx, handle, worker.WithEnvironment(environment), worker.WithLogger(slog.New(slog.DiscardHandler)))
	}()
	stop = sync.OnceFunc(func() {
		cancel()
		_ = ends(ended) // it reports the jobs that it has cut short
	})
	t.Cleanup(stop)
	return stop
}

func failEveryJob(context.Context, *worker.Job) error { return errors.New("the disk is full") }

func TestUnreadyAndPausedPodsAreReported(t *testing.T) {
	set := map[string]string{
		podenv.RemotingPort: free(t), podenv.LinkPort: free(t), podenv.ControlPort: free(t), podenv.Backoff: "1ms", podenv.BackoffMax: "1h",
	}
	r := start(t, set)
	w := watch(t, set[podenv.ControlPort])
	workerPod(t, set, "broken", failEveryJob)
	workerPod(t, set, "sound", func(context.Context, *worker.Job) error { return nil })
	r.until(t, "both workers register", func(s Status) bool { return len(s.Workers) == 2 && s.Workers[0].Pod != "" && s.Workers[1].Pod != "" })

	require.Error(t, w.SetUnready(t.Context(), "uid/boot"))
	require.NoError(t, w.SetUnready(t.Context(), "uid-sound"))
	w.sees(t, "the unready pod", func(v control.View) bool {
		return v.Snapshot != nil && len(v.Snapshot.Workers) == 2 && !v.Snapshot.Workers[0].Unready && v.Snapshot.Workers[1].Unready
	})
	require.NoError(t, w.SetUnready(t.Context()))

	var broken control.Worker
	jobs := 0
	await.True(t, "the pause", func() bool {
		for range 4 { // more than the sound pod takes at once
			jobs++
			r.answers(t, 202, "POST", fmt.Sprint("/v1/jobs?id=", jobs), "x")
		}
		select {
		case v := <-w.views:
			if v.Snapshot != nil {
				broken = v.Snapshot.Workers[0]
			}
		default:
		}
		return broken.Paused
	})
	require.Positive(t, broken.Pauses)
	require.Greater(t, broken.Failed, uint64(5))
	require.Equal(t, "broken", r.logs.line(t, "paused a worker pod")["pod"])
}

func TestJobNamesItsInterruptionsAndThePodThatFailedIt(t *testing.T) {
	set := map[string]string{podenv.RemotingPort: free(t), podenv.LinkPort: free(t), podenv.MaxAttempts: "1"}
	p, r := inProcess(t, settings(t, set))
	r.runs(t, p)
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "x")
	stop := workerPod(t, set, "evicted", func(ctx context.Context, _ *worker.Job) error {
		<-ctx.Done()
		return ctx.Err()
	})
	r.becomes(t, "a", Running)
	stop()
	r.becomes(t, "a", Waiting)
	require.Equal(t, 1, r.job(t, "a").Interruptions)

	stop = workerPod(t, set, "broken", failEveryJob)
	r.becomes(t, "a", Dead)
	await.True(t, "the name of the pod", func() bool { return r.job(t, "a").Pod == "broken" })
	stop()
	await.True(t, "the end of the link", func() bool { return len(p.workerPods.Connected()) == 0 })
	await.True(t, "the name of the pod after its end", func() bool { return r.job(t, "a").Pod == "broken" })
	require.Equal(t, 1, r.job(t, "a").Interruptions)
}
