package readiness

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/testport"
)

var (
	t0    = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	owner = types.NamespacedName{Namespace: "ns", Name: "pool"}
)

// unready is a worker's pod that has run since t0, with its health port on 127.0.0.1.
func unready(name string, port int) *corev1.Pod {
	probe := &corev1.Probe{ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Port: intstr.FromInt(port)}}}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name)},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: podenv.WorkerContainer, Env: []corev1.EnvVar{{Name: podenv.HealthPort, Value: strconv.Itoa(port)}},
			StartupProbe: probe, ReadinessProbe: probe,
		}}},
		Status: corev1.PodStatus{PodIP: "127.0.0.1", Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{
			Name: podenv.WorkerContainer, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(t0)}},
		}}},
	}
}

func serve(t *testing.T, handler http.HandlerFunc) int {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.Listener.Addr().(*net.TCPAddr).Port
}

func answers(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { http.Error(w, body, status) }
}

func TestCauses(t *testing.T) {
	var followed atomic.Bool
	elsewhere := serve(t, func(http.ResponseWriter, *http.Request) { followed.Store(true) })
	started := func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].Started = ptr.To(true) }
	named := func(name string) func(*corev1.Pod) {
		return func(pod *corev1.Pod) {
			started(pod)
			pod.Spec.Containers[0].Name, pod.Status.ContainerStatuses[0].Name = name, name
		}
	}
	for name, c := range map[string]struct {
		handler http.HandlerFunc // nil: nothing listens
		change  func(*corev1.Pod)
		want    string // a pattern
	}{
		"the program's own words": {handler: answers(503, "the queue is unavailable\nread tcp 10.0.0.5:40112->10.0.0.9:5432: timeout"),
			want: `^the queue is unavailable; read tcp 10.0.0.9:5432: timeout$`},
		"a long answer with bad bytes": {handler: answers(503, "\xff\x1b[2J"+strings.Repeat("é", 1<<20)), want: `^\[2Jé{298}…$`},
		"about to be ready":            {handler: answers(200, "ok"), want: `^$`},
		"a probe of the template": {handler: answers(200, "ok"), want: "the template's readinessProbe of container worker fails",
			change: func(pod *corev1.Pod) { pod.Spec.Containers[0].ReadinessProbe = &corev1.Probe{} }},
		"a dial that times out": {handler: answers(503, "no database (timeout: dial tcp 10.0.0.9:5432: i/o timeout)"), want: `^no database \(timeout\)$`},
		"its other form":        {handler: answers(503, "no database (timeout: context deadline exceeded)"), want: `^no database \(timeout\)$`},
		"another server":        {handler: answers(404, "not found"), want: "another server answers on port .* needs spec.worker.handler$"},
		"a redirect": {want: "with status 302", handler: func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "http://127.0.0.1:"+strconv.Itoa(elsewhere), http.StatusFound)
		}},
		"a program without the SDK": {want: "needs spec.worker.handler, or a NetworkPolicy .*; see kubectl logs p -c worker$"},
		"too little memory": {want: "its memory limit is 16Mi: raise it to at least 32Mi", change: func(pod *corev1.Pod) {
			pod.Spec.Containers[0].Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("16Mi")}
		}},
		"a policy that rejects":   {change: started, want: "NetworkPolicy .* ports 9000 to 9003"},
		"a policy for a producer": {change: named(podenv.ProducerContainer), want: "NetworkPolicy .* the API server"},
		"a policy for an agent":   {change: named(podenv.AgentContainer), want: "check the handler; see kubectl logs p -c workpull-agent$"},
		"a mesh that hangs up":    {handler: func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, want: "service mesh"},
	} {
		t.Run(name, func(t *testing.T) {
			port := testport.Free(t, 1)[0]
			if c.handler != nil {
				port = serve(t, c.handler)
			}
			pod := unready("p", port)
			if c.change != nil {
				c.change(pod)
			}
			p, ok := unreadyProgram(pod)
			require.True(t, ok)
			require.Regexp(t, c.want, p.ask(t.Context()))
		})
	}
	require.False(t, followed.Load())
}

// byHand returns an Asker whose questions the test answers.
func byHand() (a *Asker, asked *[]*question) {
	a, asked = &Asker{byOwner: map[types.NamespacedName]*question{}}, new([]*question)
	a.begin = func(_ types.NamespacedName, q *question, _ program) { *asked = append(*asked, q) }
	return a, asked
}

func TestOnePodIsAskedLessAndLessOften(t *testing.T) {
	a, asked := byHand()
	pods := []*corev1.Pod{unready("c", 1), unready("a", 1), unready("b", 1)}
	var times []time.Duration
	for now := t0; now.Before(t0.Add(3 * time.Minute)); now = now.Add(time.Second) {
		before := len(*asked)
		answer := a.Why(owner, pods, time.Time{}, now)
		require.True(t, answer.Again.After(now))
		if len(*asked) > before {
			times = append(times, now.Sub(t0)/time.Second)
			require.Equal(t, before == 0, a.finish((*asked)[before], "no database"), "only news wakes the owner")
		}
	}
	require.Equal(t, []time.Duration{5, 10, 15, 20, 25, 32, 40, 50, 63, 79, 99, 124, 154}, times)
	answer := a.Why(owner, pods, time.Time{}, t0.Add(3*time.Minute))
	require.Equal(t, "pod a is running but not ready: no database", answer.Message())
	require.Equal(t, "no database", answer.Of(pods[1]))
	require.Empty(t, answer.Of(pods[0]))
}

func TestAnAnswerEndsWithItsCause(t *testing.T) {
	later := t0.Add(time.Hour)
	for name, change := range map[string]func(*corev1.Pod){
		"ready":     func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].Ready = true },
		"deleted":   func(pod *corev1.Pod) { pod.DeletionTimestamp = &metav1.Time{Time: later} },
		"replaced":  func(pod *corev1.Pod) { pod.UID = "other" },
		"stopped":   func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].State.Running = nil },
		"restarted": func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].State.Running.StartedAt.Time = later },
	} {
		t.Run(name, func(t *testing.T) {
			a, asked := byHand()
			pods := []*corev1.Pod{unready("a", 1)}
			a.Why(owner, pods, time.Time{}, later)
			a.finish((*asked)[0], "no database")
			require.NotEmpty(t, a.Why(owner, pods, time.Time{}, later).Message())
			change(pods[0])
			require.Empty(t, a.Why(owner, pods, time.Time{}, later).Message())
		})
	}
}

func TestNoQuestionIsAskedBeforeTheLastIsAnswered(t *testing.T) {
	a, asked := byHand()
	pods := []*corev1.Pod{unready("a", 1)}
	a.Why(owner, pods, t0.Add(time.Hour), t0.Add(time.Hour))
	require.Empty(t, *asked, "the producer has only just become available")
	a.Why(owner, pods, t0.Add(time.Hour), t0.Add(2*time.Hour))
	a.Why(owner, pods, t0.Add(time.Hour), t0.Add(3*time.Hour))
	require.Len(t, *asked, 1)
}
