package node_test

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/runtime/node"
)

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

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
