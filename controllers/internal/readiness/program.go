package readiness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unicode"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/podenv"
)

const (
	// answerBytes is how much of an answer's header and of its body is read.
	answerBytes = 4 << 10
	// leastMemory is the smallest limit at which Workpull's programs are known to start.
	leastMemory = 32 << 20
)

// timeouts are the forms of one error. Which of them a dial returns depends on the timer that ends first.
var timeouts = regexp.MustCompile(`(timeout: )?((dial tcp \S+: )?i/o timeout|context deadline exceeded)`)

// client uses no proxy, and follows no redirect.
var client = &http.Client{
	Transport:     &http.Transport{DisableKeepAlives: true, MaxResponseHeaderBytes: answerBytes},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// program is the container that serves the health port: the producer, the agent, or a worker with the SDK.
type program struct {
	pod       *corev1.Pod
	container *corev1.Container
	status    *corev1.ContainerStatus
	port      int
}

// longestUnready returns the running program that has not been ready for longest, and since when. Its pod is nil if
// there is none. Among equals the pod's name decides, so that it is the same pod each time.
func longestUnready(pods []*corev1.Pod, notBefore time.Time) (longest program, since time.Time) {
	for _, pod := range pods {
		p, ok := unreadyProgram(pod)
		if !ok {
			continue
		}
		began := p.status.State.Running.StartedAt.Time
		if c := podstate.Condition(pod, corev1.PodReady); c != nil && c.LastTransitionTime.After(began) {
			began = c.LastTransitionTime.Time
		}
		if longest.pod == nil || began.Before(since) || began.Equal(since) && pod.Name < longest.pod.Name {
			longest, since = p, began
		}
	}
	if notBefore.After(since) {
		since = notBefore
	}
	return longest, since
}

func unreadyProgram(pod *corev1.Pod) (program, bool) {
	if podstate.Ready(pod) || pod.DeletionTimestamp != nil || pod.Status.PodIP == "" || podstate.Ended(pod) {
		return program{}, false
	}
	p, runs := runningProgram(pod)
	return p, runs && !p.status.Ready
}

func runningProgram(pod *corev1.Pod) (program, bool) {
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		port, _ := strconv.Atoi(env(c, podenv.HealthPort))
		if port > 0 && slices.Contains([]string{podenv.ProducerContainer, podenv.WorkerContainer, podenv.AgentContainer}, c.Name) {
			p := program{pod: pod, container: c, status: podstate.Container(pod, c.Name), port: port}
			return p, p.status != nil && p.status.State.Running != nil
		}
	}
	return program{}, false
}

// env returns the value of a container's variable, or "".
func env(c *corev1.Container, name string) string {
	if i := slices.IndexFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == name }); i >= 0 {
		return c.Env[i].Value
	}
	return ""
}

// ask returns why the program is not ready, or "" if it is about to be. The same cause gives the same text.
func (p program) ask(ctx context.Context) string {
	status, body, err := get(ctx, "http://"+net.JoinHostPort(p.pod.Status.PodIP, strconv.Itoa(p.port))+podenv.ReadinessPath)
	switch {
	case err != nil && p.memoryLimit() != nil:
		return fmt.Sprintf("container %s does not answer, and its memory limit is %s: raise it to at least 32Mi", p.container.Name, p.memoryLimit())
	case errors.Is(err, syscall.ECONNREFUSED) && !p.listens():
		return p.refused()
	case err != nil:
		return p.unreachable()
	case status == http.StatusServiceUnavailable:
		return podstate.Plain(timeouts.ReplaceAllString(strings.ReplaceAll(strings.TrimSpace(body), "\n", "; "), "timeout"))
	case status != http.StatusOK:
		return fmt.Sprintf("another server answers on port %d, with status %d: that port is Workpull's; a worker without the Go SDK needs spec.worker.handler", p.port, status)
	case !p.probes(p.container.ReadinessProbe):
		return fmt.Sprintf("the template's readinessProbe of container %s fails; see kubectl describe pod %s", p.container.Name, p.pod.Name)
	}
	return ""
}

func get(ctx context.Context, url string) (status int, body string, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, "", err
	}
	response, err := client.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, answerBytes))
	return response.StatusCode, strings.Map(printable, string(text)), err
}

// printable drops invalid bytes, and control characters that would reach a user's terminal.
func printable(r rune) rune {
	if r == utf8.RuneError || unicode.IsControl(r) && !unicode.IsSpace(r) {
		return -1
	}
	return r
}

// memoryLimit returns the container's memory limit if it is too small, or nil. The kernel need not kill such a
// program. It can keep dropping and reading its code instead.
func (p program) memoryLimit() *resource.Quantity {
	if limit := p.container.Resources.Limits.Memory(); !limit.IsZero() && limit.Value() < leastMemory {
		return limit
	}
	return nil
}

// listens reports whether the program is known to listen, because it has passed the startup probe on the health port. A
// refused connection is then the work of the network: some plug-ins enforce NetworkPolicies that way.
func (p program) listens() bool {
	return p.probes(p.container.StartupProbe) && ptr.Deref(p.status.Started, false)
}

// probes reports whether a probe asks the health port.
func (p program) probes(probe *corev1.Probe) bool {
	return probe != nil && probe.HTTPGet != nil && probe.HTTPGet.Port.IntValue() == p.port
}

func (p program) refused() string {
	cause := "is still loading,"
	if p.container.Name == podenv.WorkerContainer && env(p.container, podenv.Handler) == "" {
		cause = "is still loading, or does not use the Go SDK and needs spec.worker.handler,"
	}
	return fmt.Sprintf("port %d refuses the operator: the program %s or a NetworkPolicy rejects the connection; %s", p.port, cause, p.seeLog())
}

// unreachable names the usual cause. A policy that keeps the operator out often keeps the pod from working too.
func (p program) unreachable() string {
	needs := "DNS, and ports 9000 to 9003 to and from the producer"
	switch p.container.Name {
	case podenv.ProducerContainer:
		needs = "DNS, the API server and any database"
	case podenv.AgentContainer:
		needs += "; otherwise check the handler"
	}
	return fmt.Sprintf("the operator cannot reach port %d to ask why; if a NetworkPolicy or a service mesh restricts the pod, allow %s; %s",
		p.port, needs, p.seeLog())
}

func (p program) seeLog() string {
	return fmt.Sprintf("see kubectl logs %s -c %s", p.pod.Name, p.container.Name)
}
