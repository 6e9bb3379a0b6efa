package sources

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
)

var jobs = client.ObjectKey{Namespace: "shop", Name: "jobs"}

// asked is a relay on loopback, and the Memory that asks it.
type asked struct {
	Memory
	pod   *corev1.Pod
	queue workqueue.TypedRateLimitingInterface[reconcile.Request]
	stop  context.CancelFunc
}

func startAsking(t *testing.T, timeout time.Duration, handler http.HandlerFunc) *asked {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	a := &asked{pod: podWith(running(0)), queue: workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())}
	t.Cleanup(a.queue.ShutDown)
	a.pod.Spec.Containers[0].Env = []corev1.EnvVar{{Name: relaystatus.EnvHealthAddress, Value: server.Listener.Addr().String()}}
	a.Reports.pace = pace{fast: time.Millisecond, slow: time.Millisecond, timeout: timeout}
	ctx, stop := context.WithCancel(t.Context())
	t.Cleanup(stop)
	a.stop = stop
	require.NoError(t, a.Reports.Start(ctx, a.queue))
	a.answer(ctx)
	return a
}

// answer returns what a reconcile would find.
func (a *asked) answer(ctx context.Context) answer {
	relays := []relay{{source: "orders", pod: a.pod}}
	a.recall(ctx, nil, jobs, relays, t0)
	return relays[0].answer
}

// next waits until a reconcile is due, and returns what it would find.
func (a *asked) next(t *testing.T) answer {
	t.Helper()
	await.True(t, "a reconcile", func() bool { return a.queue.Len() > 0 })
	request, _ := a.queue.Get()
	a.queue.Done(request)
	require.Equal(t, jobs, request.NamespacedName)
	return a.answer(t.Context())
}

func waitForPollers(t *testing.T, want int) {
	t.Helper()
	stacks := make([]byte, 1<<20)
	await.Until(t, "the end of the pollers", func() error {
		all := string(stacks[:runtime.Stack(stacks, true)])
		if pollers, connections := strings.Count(all, "(*Reports).poll("), strings.Count(all, "(*persistConn).readLoop("); pollers != want || connections > want {
			return fmt.Errorf("%d pollers run, with %d connections", pollers, connections)
		}
		return nil
	})
}

func TestOnlyAChangedReportCausesAReconcile(t *testing.T) {
	replies := make(chan string)
	a := startAsking(t, await.Patience, func(w http.ResponseWriter, r *http.Request) {
		select {
		case text := <-replies:
			_, _ = io.WriteString(w, text)
		case <-r.Context().Done():
		}
	})
	const working = `{"state":"Working","waiting":3,"relayed":7,"ofALaterRelay":1}`
	replies <- working
	require.Equal(t, &relaystatus.Report{State: relaystatus.Working, Waiting: new(int64(3)), Relayed: 7}, a.next(t).report)

	for range 2 {
		for range mostMisses - 1 {
			replies <- "garbage"
		}
		replies <- working
	}
	require.Zero(t, a.queue.Len(), "a few misses change nothing")

	replies <- `{"state":"Failing","message":"no table"}`
	require.Equal(t, says(relaystatus.Failing, "no table"), a.next(t))
}

func TestServerThatIsNoRelayCountsAsSilent(t *testing.T) {
	reply := func(code int, text string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(code)
			_, _ = io.WriteString(w, text)
		}
	}
	for name, handler := range map[string]http.HandlerFunc{
		"garbage":    reply(http.StatusOK, "<html>"),
		"other JSON": reply(http.StatusOK, `{"ok":true}`),
		"an error":   reply(http.StatusBadGateway, `{"state":"Working"}`),
		"a redirect": func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == relaystatus.Path {
				http.Redirect(w, r, "/other", http.StatusFound)
				return
			}
			reply(http.StatusOK, `{"state":"Working"}`)(w, r)
		},
		"an endless answer": func(w http.ResponseWriter, _ *http.Request) {
			for _, err := io.WriteString(w, `{"state":"Working","message":"`); err == nil; {
				_, err = io.WriteString(w, strings.Repeat("a", 4096))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, answer{silent: true}, startAsking(t, await.Patience, handler).next(t))
		})
	}
	t.Run("no answer", func(t *testing.T) {
		a := startAsking(t, 10*time.Millisecond, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		require.Equal(t, answer{silent: true}, a.next(t))
	})
}

func TestNothingOutlivesItsRelay(t *testing.T) {
	var hangs atomic.Bool
	a := startAsking(t, time.Hour, func(w http.ResponseWriter, r *http.Request) {
		if hangs.Load() {
			<-r.Context().Done()
		}
		_, _ = io.WriteString(w, `{"state":"Working"}`)
	})
	require.NotNil(t, a.next(t).report)
	hangs.Store(true)

	a.pod = a.pod.DeepCopy()
	a.pod.Status.ContainerStatuses[0].RestartCount++
	require.Zero(t, a.answer(t.Context()), "the report was that of the container's earlier run")
	waitForPollers(t, 1)

	a.recall(t.Context(), nil, jobs, []relay{{source: "other"}}, t0)
	waitForPollers(t, 0)
	require.NotContains(t, a.notes[jobs], "orders")

	a.answer(t.Context())
	a.Forget(jobs)
	waitForPollers(t, 0)
	require.Empty(t, a.notes)
	require.Empty(t, a.Reports.byProducer)

	a.answer(t.Context())
	a.stop()
	waitForPollers(t, 0)
}
