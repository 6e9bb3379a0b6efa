package node_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/node"
)

// interrupted fails the first requests, as an API server that restarts does.
type interrupted struct {
	http.RoundTripper
	left atomic.Int32
}

func (i *interrupted) RoundTrip(r *http.Request) (*http.Response, error) {
	if i.left.Add(-1) >= 0 {
		return nil, errors.New("the API server restarts")
	}
	return i.RoundTripper.RoundTrip(r)
}

func TestDeletedPodIsFound(t *testing.T) {
	config := apitest.Start(t)
	var failing interrupted
	config.Wrap(func(rt http.RoundTripper) http.RoundTripper {
		failing.RoundTripper = rt
		return &failing
	})
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	pods := client.CoreV1().Pods("default")
	create := func(name string) string {
		t.Helper()
		pod, err := pods.Create(t.Context(), &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name},
			// A pod that has a node stays until its kubelet has stopped it.
			Spec: corev1.PodSpec{NodeName: "node1", Containers: []corev1.Container{{Name: "worker", Image: "none"}}},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
		return string(pod.UID)
	}
	alive, leaving := create("alive"), create("leaving")
	require.NoError(t, pods.Delete(t.Context(), "leaving", metav1.DeleteOptions{}))

	found := node.NewPods(client.CoreV1(), "default", quiet())
	for _, c := range []struct {
		what, name, uid string
		want            bool
	}{
		{"a pod that is being deleted", "leaving", leaving, true},
		{"a pod that stays", "alive", alive, false},
		{"a namesake of another namespace", "leaving", alive, false},
		{"a worker outside of this cluster", "elsewhere", alive, false},
		{"a worker outside of Kubernetes", "", "", false},
	} {
		t.Run(c.what, func(t *testing.T) { require.Equal(t, c.want, found.Deleted(t.Context(), c.name, c.uid)) })
	}

	failing.left.Store(2)
	require.True(t, found.Deleted(t.Context(), "leaving", leaving), "it asks until there is an answer")
	asNobody := rest.CopyConfig(config)
	asNobody.Impersonate = rest.ImpersonationConfig{UserName: "nobody"}
	nobody, err := kubernetes.NewForConfig(asNobody)
	require.NoError(t, err)
	require.False(t, node.NewPods(nobody.CoreV1(), "default", quiet()).Deleted(t.Context(), "leaving", leaving))

	ended, end := context.WithCancel(t.Context())
	end()
	require.False(t, found.Deleted(ended, "leaving", leaving))
}

func TestNoPodsOutsideOfKubernetes(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	found, err := node.FindPods(&node.Settings{}, quiet())
	require.NoError(t, err)
	require.Nil(t, found)

	t.Setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")
	t.Setenv("KUBERNETES_SERVICE_PORT", "1")
	_, err = node.FindPods(&node.Settings{}, quiet())
	require.Error(t, err, "there is no token of a ServiceAccount")
}

func TestPodWithoutATokenIsToldToMountIt(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")
	t.Setenv("KUBERNETES_SERVICE_PORT", "1")
	t.Setenv("HOME", t.TempDir())
	_, producer := node.FindPods(&node.Settings{}, quiet())
	_, member := node.Start(t.Context(), &node.Settings{}, node.Options{Role: node.Worker, Logger: quiet()})
	for _, err := range []error{producer, member} {
		require.ErrorIs(t, err, fs.ErrNotExist)
		require.Regexp(t, "^set spec.template.spec.automountServiceAccountToken: true", err.Error())
		require.LessOrEqual(t, len(err.Error()), 300, "conditions cut the rest")
	}
}

// A worker whose pod was deleted before it could be told by a signal hears of it
// from the producer.
func TestWorkerHearsThatItsPodIsDeleted(t *testing.T) {
	defer noLeaks(t)()
	asked, answers := make(chan node.Hello, 10), make(chan bool)
	server, err := node.ServeLinks("127.0.0.1:0", node.LinkOptions{
		System: "workpull-test", Lost: func(node.Hello) {}, Logger: quiet(),
		Deleted: func(ctx context.Context, worker node.Hello) bool {
			asked <- worker
			select {
			case answer := <-answers:
				return answer
			case <-ctx.Done():
				return false
			}
		},
	})
	require.NoError(t, err)
	defer server.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	run := func(port int) (told <-chan struct{}, link *node.Link) {
		deleted := make(chan struct{}, 10)
		link = &node.Link{
			Hello: hello, Port: port, Logger: quiet(), Deleted: func() { deleted <- struct{}{} },
			Find: func(context.Context) (string, error) { return "127.0.0.1", nil },
		}
		go link.Run(ctx)
		return deleted, link
	}
	told, link := run(portOf(t, server.Addr()))
	question := await.Value(t, "the producer is asked", asked)
	require.Equal(t, "thumbs-0", question.Pod)
	require.Equal(t, "uid", question.PodUID())
	held(t, server, link)
	answers <- true
	await.Value(t, "the worker hears that its pod is being deleted", told)

	// A worker that does not ask gets no answer.
	earlier, ended := hold(ctx, portOf(t, server.Addr()), hello)
	await.True(t, "an earlier worker is linked", earlier.Up)
	cancel()
	await.Value(t, "its end returns", ended)
	server.Close() // waits for the question, if there is one
	require.Empty(t, asked)
}

// The answer may be lost with the link, so the worker asks again by the next one.
// Once it has an answer it asks no more. Lines that it does not know are skipped.
func TestWorkerAsksUntilItHasAnAnswer(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	link := &node.Link{
		Hello: hello, Port: portOf(t, listener.Addr().String()), Logger: quiet(),
		Find:    func(context.Context) (string, error) { return "127.0.0.1", nil },
		Deleted: func() { t.Error("the answer was false") },
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go link.Run(ctx)
	for _, c := range []struct {
		answer string
		asks   bool
	}{
		{"ok\n", true},
		{"ok\n" + `{"weather":"fine"}` + "\n" + strings.Repeat("x", 8<<10) + "\n" + `{"deleted":false}` + "\n", true},
		{"ok\n", false},
	} {
		connection, err := listener.Accept()
		require.NoError(t, err)
		line, err := bufio.NewReader(connection).ReadBytes('\n')
		require.NoError(t, err)
		var greeting node.Hello
		require.NoError(t, json.Unmarshal(line, &greeting))
		require.Equal(t, c.asks, greeting.AskDeleted)
		_, err = io.WriteString(connection, c.answer)
		require.NoError(t, err)
		require.NoError(t, connection.Close())
	}
}
