package controllers_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// program answers as that of a producer's pod does.
type program struct {
	status atomic.Value // string: what GET /summary says
	asked  chan struct{}
	port   int32
}

func startProgram(t *testing.T, status string, onAsk func(context.Context)) *program {
	t.Helper()
	p := &program{asked: make(chan struct{}, 1000)}
	p.status.Store(status)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != podenv.SummaryPath {
			http.NotFound(w, r)
			return
		}
		onAsk(r.Context())
		p.asked <- struct{}{}
		fmt.Fprint(w, p.status.Load())
	}))
	t.Cleanup(server.Close)
	address, err := netip.ParseAddrPort(server.Listener.Addr().String())
	require.NoError(t, err)
	p.port = int32(address.Port())
	return p
}

// runs makes a ready pod of a template, with this program in it.
func (p *program) runs(t *testing.T, ns, name string, template corev1.PodTemplateSpec) *corev1.Pod {
	t.Helper()
	main := template.Spec.Containers[0]
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{
		Name: "producer", Image: "x", Env: slices.Clone(main.Env),
	}}}}
	for i, variable := range main.Env {
		if variable.Name == podenv.HealthPort {
			pod.Spec.Containers[0].Env[i].Value = fmt.Sprint(p.port)
		}
	}
	pod.Name, pod.Namespace, pod.Labels = name, ns, template.Labels
	create(t, pod)
	schedule(t, pod)
	report(t, pod, func(s *corev1.PodStatus) {
		runs(true)(s)
		s.PodIP, s.PodIPs = "127.0.0.1", []corev1.PodIP{{IP: "127.0.0.1"}}
	})
	return pod
}

// A change that replaces the producer's pod is said before it happens, with what it
// costs.
func TestReplacementOfTheProducerIsAnnounced(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	p := newProducer(ns, "jobs")
	create(t, p)
	waitForCondition(t, p, "Available", "False PodNotReady")
	var deployment appsv1.Deployment
	read(t, ns, "jobs-producer", &deployment)
	generations := make(chan int64, 1000) // of the Deployment, when the pod was asked
	program := startProgram(t, `{"producer":"jobs","queue":"memory","waiting":1,"inFlight":2,"delayed":3,"scheduled":5,"dead":4,"running":1,"accepted":20,"workers":[]}`, func(ctx context.Context) {
		var now appsv1.Deployment
		if err := api.Get(ctx, client.ObjectKeyFromObject(&deployment), &now); err == nil {
			generations <- now.Generation
		}
	})
	program.runs(t, ns, "jobs-producer-x", deployment.Spec.Template)
	waitForCondition(t, p, "Available", "True Ready")

	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Intake.Service.Port = 81 })
	eventually(t, "the Service follows", func(c *complaints) {
		var service corev1.Service
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(p), &service))
		if assert.Len(c, service.Spec.Ports, 1) {
			assert.Equal(c, int32(81), service.Spec.Ports[0].Port)
		}
	})
	require.Empty(t, generations, "no pod is replaced, so none is asked")

	change(t, p, func(p *v1alpha1.Producer) {
		p.Spec.Delivery.MaxAttempts = 3 // this alone would replace no pod, so it is not named
		p.Spec.Delivery.Results = &v1alpha1.Results{Retention: &metav1.Duration{}}
		p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: "producer", Env: []corev1.EnvVar{{Name: "GOMEMLIMIT", Value: "1GiB"}},
		}}}}
	})
	eventually(t, "the event on the Producer", func(c *complaints) {
		assert.Equal(c, []string{"Warning: replacing pod jobs-producer-x because of a change to " +
			"spec.delivery.results.retention, spec.template.spec.containers[producer].env[GOMEMLIMIT]; " +
			"the queue is in memory, so unfinished jobs will be lost (currently 15)"}, eventsOf(t, c, p, v1alpha1.EventPodsReplaced))
	})
	require.Equal(t, deployment.Generation, <-generations, "the pod was asked before the Deployment was changed")
	eventually(t, "the Deployment follows", func(c *complaints) {
		var now appsv1.Deployment
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(&deployment), &now))
		assert.Greater(c, now.Generation, deployment.Generation)
	})
	read(t, ns, "jobs-producer", &deployment)
	require.Subset(t, deployment.Spec.Template.Spec.Containers[0].Env,
		[]corev1.EnvVar{{Name: podenv.ResultRetention, Value: "0s"}, {Name: podenv.MaxResultBytes, Value: "8388608"}})
}

// Settings that the producer's program takes up while it runs do not replace its pod.
func TestSettingsReachARunningProducer(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	count, _ := operator(t, ns)
	p := newProducer(ns, "jobs")
	create(t, p)
	waitForCondition(t, p, "Available", "False PodNotReady")
	var deployment appsv1.Deployment
	read(t, ns, "jobs-producer", &deployment)
	program := startProgram(t, `{"settings":{"WORKPULL_MAX_ATTEMPTS":"10","WORKPULL_BACKOFF":"1s","WORKPULL_JOB_TIMEOUT":"0s",
		"WORKPULL_RATE_LIMIT_JOBS":"0","WORKPULL_GROUP_CONCURRENCY":"0","WORKPULL_BREAKER_FAILED_JOBS":"10"}}`, func(context.Context) {})
	first := program.runs(t, ns, "jobs-producer-x", deployment.Spec.Template)
	waitForCondition(t, p, "Available", "True Ready")
	require.Empty(t, program.asked, "it began with the settings")
	goesOnWith := func(pod *corev1.Pod, name, value string) {
		t.Helper()
		eventually(t, name+" of pod "+pod.Name+" is "+value, func(c *complaints) {
			assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(pod), pod))
			settings := map[string]string{}
			_ = json.Unmarshal([]byte(pod.Annotations[podenv.SettingsAnnotation]), &settings) // there may be none yet
			assert.Equal(c, value, settings[name])
		})
	}

	change(t, p, func(p *v1alpha1.Producer) {
		p.Spec.Delivery.MaxAttempts, p.Spec.Delivery.Backoff.Initial.Duration = 3, 2*time.Second
	})
	goesOnWith(first, podenv.MaxAttempts, "3")
	goesOnWith(first, podenv.Backoff, "2s")
	eventually(t, "the event on the Producer", func(c *complaints) {
		assert.Contains(c, eventsOf(t, c, p, v1alpha1.EventSettingsChanged),
			"Normal: updated pod jobs-producer-x without a restart: spec.delivery.backoff.initial, spec.delivery.maxAttempts")
	})
	before := quiet(t, count)
	change(t, p, func(p *v1alpha1.Producer) { p.Labels = map[string]string{"edited": "yes"} })
	require.Equal(t, before, quiet(t, count), "nothing is written when nothing is to be done")

	// The next pod begins with the values of the template.
	second := program.runs(t, ns, "jobs-producer-y", deployment.Spec.Template)
	goesOnWith(second, podenv.MaxAttempts, "3")
	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 10 })
	goesOnWith(first, podenv.MaxAttempts, "10")
	goesOnWith(second, podenv.MaxAttempts, "10")
	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Delivery.JobTimeout = &metav1.Duration{Duration: 30 * time.Second} })
	goesOnWith(first, podenv.JobTimeout, "30s")
	goesOnWith(second, podenv.JobTimeout, "30s")
	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Delivery.JobTimeout = nil })
	goesOnWith(first, podenv.JobTimeout, "0s")
	goesOnWith(second, podenv.JobTimeout, "0s")
	change(t, p, func(p *v1alpha1.Producer) {
		p.Spec.Delivery.RateLimit, p.Spec.Delivery.GroupConcurrency = &v1alpha1.RateLimit{Jobs: 100}, new(int32(5))
	})
	goesOnWith(first, podenv.RateLimitJobs, "100")
	goesOnWith(second, podenv.GroupConcurrency, "5")
	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Delivery.RateLimit, p.Spec.Delivery.GroupConcurrency = nil, nil })
	goesOnWith(first, podenv.RateLimitJobs, "0")
	goesOnWith(second, podenv.GroupConcurrency, "0")
	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Delivery.CircuitBreaker = &v1alpha1.CircuitBreaker{FailedJobs: 50} })
	goesOnWith(first, podenv.BreakerFailedJobs, "50")
	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Delivery.CircuitBreaker = nil })
	goesOnWith(first, podenv.BreakerFailedJobs, "10")
	generation := deployment.Generation
	read(t, ns, "jobs-producer", &deployment)
	require.Equal(t, generation, deployment.Generation, "the template is as it was")
	require.Empty(t, eventsOf(t, t, p, v1alpha1.EventPodsReplaced))
}

// eventsOf returns the events of an object that have a reason.
func eventsOf(t *testing.T, c assert.TestingT, object client.Object, reason string) []string {
	var list eventsv1.EventList
	assert.NoError(c, api.List(t.Context(), &list, client.InNamespace(object.GetNamespace())))
	var notes []string
	for _, e := range list.Items {
		if e.Regarding.UID == object.GetUID() && e.Reason == reason {
			notes = append(notes, e.Type+": "+e.Note)
		}
	}
	return notes
}
