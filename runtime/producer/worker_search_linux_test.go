package producer

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
)

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// The producer moves to another address, and its worker's DNS never learns of that.
func TestANewProducerFindsItsWorkers(t *testing.T) {
	config := sharedAPIServer(t)
	t.Run("a pod is silent", func(t *testing.T) { searchBeside(t, rest.CopyConfig(config), silentHost) })
	t.Run("a firewall refuses connections to a pod", func(t *testing.T) { searchBeside(t, rest.CopyConfig(config), refusingHost) })
	t.Run("a slot of a pod is late", func(t *testing.T) { searchBeside(t, rest.CopyConfig(config), "") })
}

const silentHost, refusingHost = "127.0.0.5", "127.0.0.6"

// searchBeside moves a producer while a started worker at missingHost does not register. Without a host,
// the busy pod should have a third slot.
func searchBeside(t *testing.T, config *rest.Config, missingHost string) {
	t.Helper()
	const oldHost, newHost, workerHost = "127.0.0.2", "127.0.0.3", "127.0.0.4"
	var newest, watches atomic.Int64 // the version of the last change to a pod
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if query := r.URL.Query(); query.Get("watch") == "true" && watches.Add(1) <= 2 {
				version, _ := strconv.ParseInt(query.Get("resourceVersion"), 10, 64)
				assert.GreaterOrEqual(t, version, newest.Load(), "the API server refuses a watch from an old version")
			}
			return next.RoundTrip(r)
		})
	})
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	pods := client.CoreV1().Pods("default")
	require.NoError(t, pods.DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	slots, awaited := "2", "missing"
	if missingHost == "" {
		slots, awaited = "3", "busy"
	}
	running := func(name, producer, component, host string) (uid string) {
		t.Helper()
		pod, err := pods.Create(t.Context(), &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"workpull.dev/producer": producer, "app.kubernetes.io/component": component}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: component, Image: "none", Env: []corev1.EnvVar{{Name: podenv.Concurrency, Value: slots}}}}},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
		pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: host}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: component, Started: new(name != "restarting")}}
		pod, err = pods.UpdateStatus(t.Context(), pod, metav1.UpdateOptions{})
		require.NoError(t, err)
		version, err := strconv.ParseInt(pod.ResourceVersion, 10, 64)
		require.NoError(t, err)
		newest.Store(version)
		return string(pod.UID)
	}
	running("thumbs-producer-0", "thumbs", "producer", silentHost)
	running("stranger", "icons", "worker", silentHost)
	running("missing", "thumbs", "worker", missingHost)
	running("restarting", "thumbs", "worker", refusingHost)
	uid := running("busy", "thumbs", "worker", workerHost)

	set := embedded(t)
	set[podenv.PodName], set[podenv.RemotingPort], set[podenv.LinkPort] = "thumbs-producer-0", free(t), free(t)
	silent, err := net.Listen("tcp", net.JoinHostPort(silentHost, set[podenv.RemotingPort]))
	require.NoError(t, err)
	defer silent.Close()
	set[podenv.PodIP] = oldHost
	_, old := ready(t, set)
	old.answers(t, 202, "POST", "/v1/jobs?id=long", "x")

	started, finish, ended := make(chan string, 16), make(chan struct{}), make(chan error, 1)
	ctx, leave := context.WithCancel(context.Background())
	defer leave()
	go func() {
		ended <- worker.Run(ctx, func(_ context.Context, job *worker.Job) error {
			if started <- job.ID; job.ID == "long" {
				<-finish
			}
			return nil
		}, worker.WithLogger(slog.New(slog.DiscardHandler)), worker.WithEnvironment(map[string]string{
			podenv.Producer: "thumbs", podenv.ProducerHost: oldHost, node.ProducerPort: set[podenv.RemotingPort], podenv.LinkPort: set[podenv.LinkPort],
			podenv.PodIP: workerHost, podenv.RemotingPort: set[podenv.RemotingPort], podenv.HealthPort: free(t),
			podenv.PodName: "busy", podenv.PodUID: uid, podenv.Concurrency: "2",
		}))
	}()
	require.Equal(t, "long", await.Value(t, "the long job starts", started))
	require.NoError(t, old.stop())
	set[podenv.PodIP] = "127.0.0.1" // where no worker looks
	_, meanwhile := ready(t, set)
	meanwhile.answers(t, 202, "POST", "/v1/jobs?id=stored", "x")
	require.NoError(t, meanwhile.stop())

	set[podenv.PodIP] = newHost
	p, r := patient(t, set)
	p.pods, p.searchTime = node.NewPods(client.CoreV1(), "default", p.logger), time.Hour
	r.runs(t, p)
	r.becomesReady(t, "the new producer becomes ready")
	r.becomes(t, "long", Running)
	await.True(t, "the worker's link follows", func() bool { return len(p.workerPods.Connected()) == 1 })

	// Without the missing pod, the next round of calls would begin the adoption time.
	<-time.After(adoptionTime + 4*searchPause)
	r.answers(t, 202, "POST", "/v1/jobs?id=new", "x")
	require.Equal(t, "new", await.Value(t, "a job starts", started), "the missing pod may run the stored job")
	require.NoError(t, pods.Delete(t.Context(), awaited, metav1.DeleteOptions{}))
	require.Equal(t, "stored", await.Value(t, "the stored job starts", started))

	close(finish)
	r.becomes(t, "long", Done)
	leave()
	require.NoError(t, ends(ended))
	require.Empty(t, started)
	require.EqualValues(t, 2, watches.Load(), "its own pod, and those of its pools")
}
