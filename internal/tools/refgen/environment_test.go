package main

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// The operator does not read the from tags, so this test compares them with the pods that it renders.
func TestSetByMatchesTheOperatorsPods(t *testing.T) {
	var pods []corev1.PodSpec
	for _, spec := range []v1alpha1.ProducerSpec{
		{Queue: v1alpha1.Queue{Embedded: &v1alpha1.EmbeddedQueue{Ephemeral: true}}},
		{Queue: v1alpha1.Queue{Postgres: &v1alpha1.PostgresQueue{}}, Replicas: new(int32(2))},
	} {
		producer := &v1alpha1.Producer{Spec: spec}
		producer.Spec.Delivery.JobTimeout = &metav1.Duration{Duration: time.Minute}
		producer.Spec.Delivery.RateLimit, producer.Spec.Delivery.GroupConcurrency = &v1alpha1.RateLimit{Jobs: 1}, new(int32(1))
		producer.Spec.Delivery.Results = &v1alpha1.Results{}
		producer.Spec.Delivery.CircuitBreaker = &v1alpha1.CircuitBreaker{}
		producer.Spec.Security.Transport = v1alpha1.TransportMutualTLS
		producer.Spec.Intake.TLS, producer.Spec.Intake.Auth = &v1alpha1.IntakeTLS{}, &v1alpha1.IntakeAuth{APIKeysSecretName: "keys"}
		producer.SetDefaults()
		pods = append(pods, children.ProducerTemplate(producer, children.StockImage{}).Spec)
	}
	pool := &v1alpha1.WorkerPool{}
	pool.Spec.Template.Spec.Containers = []corev1.Container{{Name: v1alpha1.WorkerContainer}}
	pool.SetDefaults()
	pods = append(pods, children.WorkerPod(pool, 0, "revision").Spec)
	server := &v1alpha1.HTTPHandler{
		KeepAlive: true, ConfirmOnClose: true, StopsOnClose: true, IgnoresCancellation: true, ReadyPath: "/", UnavailableOn: &[]int32{}, FailOn: &v1alpha1.FailOn{}, Headers: &map[string]v1alpha1.HeaderValue{},
	}
	for _, handler := range []v1alpha1.Handler{{HTTP: server}, {Pull: &v1alpha1.PullHandler{}}} {
		pool.Spec.Worker.Handler = &handler
		pool.SetDefaults()
		pods = append(pods, children.WorkerPod(pool, 0, "revision").Spec)
	}

	set := map[string]corev1.EnvVar{}
	for _, pod := range pods {
		for _, e := range pod.Containers[len(pod.Containers)-1].Env { // with a handler, that of the agent
			set[e.Name] = e
		}
	}
	kinds, err := readKinds(repo)
	require.NoError(t, err)
	page, err := readEnvironment(repo, kinds)
	require.NoError(t, err)
	for _, v := range slices.Concat(page.Shared, page.Producer, page.Worker, page.Agent) {
		e, isSet := set[v.Name]
		require.Equal(t, isSet, v.SetBy != "you", "%s is set by %s", v.Name, v.SetBy)
		require.Equal(t, e.ValueFrom != nil && e.ValueFrom.SecretKeyRef == nil, v.SetBy == "downward API", "%s is set by %s", v.Name, v.SetBy)
		delete(set, v.Name)
	}
	require.Empty(t, set, "the operator sets variables that the page lacks")
}
