package controllers_test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/teardown"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
)

func TestOnlyWorkersOfADeletedNamespaceAreToldThatNoProducerComes(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	var requests atomic.Int64
	var told atomic.Value
	health := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 1 {
			w.WriteHeader(http.StatusConflict) // it has had no SIGTERM yet
			return
		}
		told.Store(r.Method + " " + r.URL.Path)
	}))
	defer health.Close()
	host, port, err := net.SplitHostPort(health.Listener.Addr().String())
	require.NoError(t, err)
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "pool-0", Labels: map[string]string{v1alpha1.LabelProducer: "jobs", v1alpha1.LabelComponent: "worker"}},
		Spec:       corev1.PodSpec{NodeName: "node", Containers: []corev1.Container{{Name: "worker", Image: "x", Env: []corev1.EnvVar{{Name: podenv.HealthPort, Value: port}}}}},
	}
	create(t, pod)
	report(t, pod, func(s *corev1.PodStatus) { runs(true)(s); s.PodIP = host })
	require.NoError(t, api.Delete(t.Context(), pod))
	looksAgain := func() bool {
		result, err := (&teardown.Reconciler{Client: api}).Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKey{Name: ns}})
		require.NoError(t, err)
		return result.RequeueAfter > 0
	}
	require.True(t, looksAgain())
	require.Zero(t, requests.Load(), "a producer may still come")

	require.NoError(t, api.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}))
	await.True(t, "the worker is asked, and will be again", func() bool { return looksAgain() && requests.Load() == 1 })
	operator(t, ns)
	await.True(t, "the operator tells the worker", func() bool { return told.Load() == "POST /no-producer/"+string(pod.UID) })
	require.False(t, looksAgain())
}
