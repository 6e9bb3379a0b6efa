package producer

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/runtime/internal/auth"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/intake"
)

// podNetwork runs functions in a network namespace of its own, in which all of 192.0.2.0/24 is local.
type podNetwork chan func()

func newPodNetwork(t *testing.T) podNetwork {
	ip, n, created := programs.Path(t, programs.IP), make(podNetwork), make(chan error)
	go func() {
		runtime.LockOSThread() // the thread ends with the goroutine
		created <- unix.Unshare(unix.CLONE_NEWNET)
		for call := range n {
			call()
		}
	}()
	t.Cleanup(func() { close(n) })
	if err := <-created; err != nil {
		t.Skipf("create a network namespace: %v", err)
	}
	for _, words := range []string{"link set lo up", "route add local 192.0.2.0/24 dev lo"} {
		output, err := inNetwork(n, exec.Command(ip, strings.Fields(words)...).CombinedOutput)
		require.NoError(t, err, "%s", output)
	}
	return n
}

func inNetwork[T any](n podNetwork, call func() (T, error)) (result T, err error) {
	done := make(chan struct{})
	n <- func() { result, err = call(); close(done) }
	<-done
	return result, err
}

func (n podNetwork) listen(t *testing.T, host string) net.Listener {
	listener, err := inNetwork(n, func() (net.Listener, error) { return net.Listen("tcp4", host+":0") })
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	return listener
}

// dial lets the kernel choose the source if from is empty.
func (n podNetwork) dial(from, to string) (net.Conn, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	return inNetwork(n, func() (net.Conn, error) { return dialer.Dial("tcp4", to) })
}

// forwarder returns the address of a proxy that passes bytes on from a source address, and adds none.
func (n podNetwork) forwarder(t *testing.T, from, to string) string {
	listener := n.listen(t, "192.0.2.100")
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			if server, err := n.dial(from, to); err == nil {
				go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
				_, _ = io.Copy(client, server)
			}
			_ = client.Close()
		}
	}()
	return listener.Addr().String()
}

func (n podNetwork) request(t *testing.T, from, to, route, body string) (int, string) {
	method, path, _ := strings.Cut(route, " ")
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+to+path, strings.NewReader(body))
	require.NoError(t, err)
	transport := http.Transport{DisableKeepAlives: true, DialContext: func(context.Context, string, string) (net.Conn, error) { return n.dial(from, to) }}
	response, err := transport.RoundTrip(request)
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, string(text)
}

// impatientClock lets each wait pass at once.
type impatientClock struct{ *clocktesting.FakeClock }

func (c impatientClock) After(d time.Duration) <-chan time.Time {
	defer c.Step(d)
	return c.FakeClock.After(d)
}

func TestAProxyMakesNoStrangerANeighbor(t *testing.T) {
	t.Parallel()
	const producerAt, webAt, standbyAt, waypointAt, gatewayAt, workerAt, strangerAt = "192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.4", "192.0.2.5", "192.0.2.6", "192.0.2.200"
	network, api := newPodNetwork(t), kubernetes.NewForConfigOrDie(apitest.Start(t)).CoreV1()
	for address, labels := range map[string]map[string]string{
		producerAt: nil, // the connection alone shows that address
		webAt:      {"app": "web", "security.istio.io/tlsMode": "istio"},
		standbyAt:  {"app.kubernetes.io/component": "producer", "workpull.dev/producer": "thumbs"},
		workerAt:   {"app.kubernetes.io/component": "worker", "workpull.dev/producer": "thumbs"},
		waypointAt: {"gateway.istio.io/managed": "istio.io-mesh-controller", "gateway.networking.k8s.io/gateway-name": "waypoint"},
		gatewayAt:  {"app.kubernetes.io/name": "ingress-nginx"},
	} {
		pod, err := api.Pods("default").Create(t.Context(), &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{GenerateName: "pod-", Labels: labels},
			Spec:       corev1.PodSpec{NodeName: "node1", Containers: []corev1.Container{{Name: "main", Image: "none"}}},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
		pod.Status.Phase, pod.Status.PodIPs = corev1.PodRunning, []corev1.PodIP{{IP: address}}
		_, err = api.Pods("default").UpdateStatus(t.Context(), pod, metav1.UpdateOptions{})
		require.NoError(t, err)
	}

	p, _ := ready(t, nil)
	clock := impatientClock{clocktesting.NewFakeClock(time.Now())}
	guard, err := auth.New(auth.Options{ // findCluster needs the files of a pod
		Namespace: "default", Producer: "thumbs", Neighbors: auth.NewNeighbors(clock), Logger: p.logger, Clock: clock,
		CallersFile: testkeys.Replace(t, t.TempDir(), "callers", []byte(`[{"ownNamespace": true, "roles": ["Change"]}]`)),
	})
	require.NoError(t, err)
	go node.NewPods(api, "default", p.logger).Addresses(t.Context(), "thumbs", guard.Neighbors)
	listener := network.listen(t, producerAt)
	go func() {
		_ = http.Serve(listener, p.intake.Handler(intake.Guarded(guard, p.admin.directions, p.logger)))
	}()
	direct := listener.Addr().String()
	await.True(t, "the pods are listed", func() bool {
		code, _ := network.request(t, strangerAt, direct, "GET /v1/status", "")
		return code == http.StatusForbidden
	})

	for name, c := range map[string]struct{ from, to string }{
		"the application":                     {webAt, direct},
		"the application through its sidecar": {webAt, network.forwarder(t, webAt, direct)},
		"a handler":                           {workerAt, direct},
	} {
		code, text := network.request(t, c.from, c.to, "POST /v1/jobs", "x")
		require.Equal(t, http.StatusAccepted, code, "%s: %s", name, text)
	}
	for name, c := range map[string]struct{ to, cause, seen string }{
		"no proxy":            {direct, "not that of a pod", strangerAt},
		"Linkerd's sidecar":   {network.forwarder(t, "", direct), "the producer's own pod", producerAt},
		"Istio's sidecar":     {network.forwarder(t, "127.0.0.6", direct), "loopback", "127.0.0.6"},
		"a standby's sidecar": {network.forwarder(t, standbyAt, direct), "the connections of others", standbyAt},
		"a waypoint":          {network.forwarder(t, waypointAt, direct), "the connections of others", waypointAt},
		"an Ingress for TCP":  {network.forwarder(t, gatewayAt, direct), "the connections of others", gatewayAt},
	} {
		for _, route := range []string{"POST /v1/jobs", "GET /v1/jobs/a", "POST /v1/jobs/a/cancel", "PUT /v1/periodic/a"} {
			code, text := network.request(t, strangerAt, c.to, route, `{"every":"24h"}`)
			require.Equal(t, http.StatusForbidden, code, "%s through %s: %s", route, name, text)
			require.Contains(t, text, c.cause, name)
			require.Contains(t, text, "not one from "+c.seen+",", name)
		}
	}
}

func TestTheOperatorLearnsOfClientsThatSpeakTLSToAPlainIntake(t *testing.T) {
	t.Parallel()
	p, r := ready(t, guarded(t))
	clock := clocktesting.NewFakeClock(time.Now())
	p.guard.Clock = clock
	refusals := func() string {
		_, err := tls.Dial("tcp", strings.TrimPrefix(r.base, "http://"), nil)
		require.Error(t, err)
		s, err := p.control.Inspect(t.Context())
		require.NoError(t, err)
		return s.Intake.Refusals
	}
	require.Empty(t, refusals())
	clock.Step(30 * time.Second)
	require.Regexp(t, "at 127.0.0.1: the client speaks TLS.* a service mesh demands its own TLS", refusals())
}
